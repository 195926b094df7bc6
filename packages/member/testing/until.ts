/** Taken before a test can mock the timers. */
const { setTimeout } = globalThis;
const timeoutMs = 60_000;
const pollMs = 5;

/**
 * Polls in real time until `condition` holds. The error after a minute quotes the condition's source, or `describe`.
 * For virtual time, see `until` in the client's test harness.
 */
export async function until(
  condition: () => boolean | Promise<boolean>,
  describe: () => string = () => String(condition),
): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  while (!(await condition())) {
    if (performance.now() > deadlineMs) throw new Error(`condition not met within ${timeoutMs} ms: ${describe()}`);
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}
