import { defaultTuning } from '../tuning.ts';
import { type PoolName, poolLimits } from './limits.ts';
import { Pool } from './pool.ts';
import { Scheduler } from './scheduler.ts';
import { Throttle, type ThrottleOptions } from './throttle.ts';

/** Shares one member's time and memory among its clients. The member and all its transports use the same instance. */
export interface Admission {
  /** Work that a client causes runs as one of its tasks. */
  readonly scheduler: Scheduler;
  /** A resource that clients compete for is one of these. To add one, extend the table in `limits.ts`. */
  readonly pools: Readonly<Record<PoolName, Pool>>;
  readonly throttle: Throttle;
}

export function createAdmission(options: ThrottleOptions, budgetBytes: number, tuning = defaultTuning): Admission {
  const { clock, timers } = options;
  const throttle = new Throttle(options);
  const pools = Object.entries(poolLimits(budgetBytes, tuning)).map(([name, limits]) => [
    name,
    new Pool(timers, limits),
  ]);
  return { scheduler: new Scheduler(clock, timers, throttle), pools: Object.fromEntries(pools), throttle };
}
