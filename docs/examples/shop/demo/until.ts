import { setTimeout as sleep } from 'node:timers/promises';

const timeoutMs = 90_000;
const pollMs = 100;

/** Polls `condition`, and returns its first truthy result. */
export async function until<T>(what: string, condition: () => T | Promise<T>): Promise<NonNullable<T>> {
  for (const deadline = performance.now() + timeoutMs; performance.now() < deadline; await sleep(pollMs)) {
    const result = await condition();
    if (result) return result;
  }
  throw new Error(`timed out after ${timeoutMs} ms waiting until ${what}`);
}
