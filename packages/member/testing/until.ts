import type { VirtualTime } from '@conclave/member/in-memory';

/** Taken before a test can mock the timers. */
const { setTimeout } = globalThis;
const timeoutMs = 60_000;
const pollMs = 5;

/** The timelines of the virtual clusters that have not stopped. */
export const runningTimes: Set<VirtualTime> = new Set();

const realTime: Pick<VirtualTime, 'nowMs' | 'sleep'> = {
  get nowMs() {
    return performance.now();
  },
  sleep: async (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
};

/**
 * Polls until `condition` holds. The error after a minute quotes the condition's source, or `describe`.
 * While a virtual cluster runs, this polls in its time, because a real pause would last an arbitrary virtual time.
 */
export async function until(
  condition: () => boolean | Promise<boolean>,
  describe: () => string = () => String(condition),
): Promise<void> {
  const time = [...runningTimes].at(-1) ?? realTime;
  const deadlineMs = time.nowMs + timeoutMs;
  // The test runner retries a file after "within N ms". In virtual time, a retry would fail in the same way.
  const limit = time === realTime ? `within ${timeoutMs} ms` : `after ${timeoutMs} ms of virtual time`;
  while (!(await condition())) {
    if (time.nowMs > deadlineMs) throw new Error(`condition not met ${limit}: ${describe()}`);
    await time.sleep(pollMs);
  }
}
