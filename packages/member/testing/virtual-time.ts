import type { Environment } from '../src/environment.ts';
import type { VirtualScheduler } from '../src/in-memory/scheduler.ts';

/** Returns a clock and timers that follow the scheduler. Computing takes no time. */
export function virtualTime(scheduler: VirtualScheduler): Pick<Environment, 'clock' | 'timers'> {
  return {
    clock: { nowMs: () => scheduler.now, wallMs: () => Math.floor(scheduler.now) },
    timers: {
      after: (delayMs, run) => {
        const event = scheduler.after(delayMs, run);
        return () => scheduler.cancel(event);
      },
      soon: (run) => scheduler.after(0, run),
    },
  };
}
