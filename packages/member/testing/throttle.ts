import { Throttle } from '../src/admission/throttle.ts';
import type { Clock, Timers } from '../src/environment.ts';

const ignore = (): void => {};

/** Returns a throttle that is turned off, for tests of other components. */
export function disabledThrottle(clock: Clock, timers: Timers): Throttle {
  const log = { info: ignore, warn: ignore, error: ignore };
  return new Throttle({ clock, timers, log, meters: { throttledMs: 0 }, broadcast: ignore }, false);
}
