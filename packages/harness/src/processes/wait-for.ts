import { setTimeout as delay } from 'node:timers/promises';

/**
 * Polls `condition` and returns its first result that is not false, null or undefined. On timeout, the error includes
 * the result of `describe`.
 */
export async function waitFor<T>(
  condition: () => T | Promise<T>,
  timeoutMs: number,
  describe: () => string,
  pollMs = 10,
): Promise<Exclude<T, false | null | undefined>> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const value = await condition();
    if (value !== false && value !== null && value !== undefined) return value as Exclude<T, false | null | undefined>;
    if (performance.now() >= deadline) throw new Error(`condition not met within ${timeoutMs} ms: ${describe()}`);
    await delay(pollMs);
  }
}
