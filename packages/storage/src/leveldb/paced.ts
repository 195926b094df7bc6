import type { Pace } from '../storage.ts';

/** A computation that yields the number of bytes it has processed after each step. */
export type Steps<T> = Generator<number, T, void>;

/** A few milliseconds of work at most. */
const pauseEveryBytes = 256 * 1024;

/** Runs the steps, and awaits `pace` periodically. Without it, they run at once. */
export async function runPaced<T>(steps: Steps<T>, pace?: Pace): Promise<T> {
  let sincePause = 0;
  for (;;) {
    const step = steps.next();
    if (step.done === true) {
      await pace?.(sincePause);
      return step.value;
    }
    sincePause += step.value;
    if (pace === undefined || sincePause < pauseEveryBytes) continue;
    await pace(sincePause);
    sincePause = 0;
  }
}
