import { Throttle } from '../src/admission/throttle.ts';

const ignore = (): void => {};

/** Returns a throttle that is turned off, for tests of other components. */
export function disabledThrottle(): Throttle {
  const clock = { nowMs: () => 0, wallMs: () => 0 };
  const timers = { after: () => ignore, soon: ignore };
  const log = { info: ignore, warn: ignore, error: ignore };
  return new Throttle(
    { clock, timers, log, meters: { throttledMs: 0 }, broadcast: ignore, writesAllowed: ignore },
    false,
  );
}
