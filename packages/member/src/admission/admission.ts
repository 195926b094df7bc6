import { defaultTuning } from '../tuning.ts';
import { admissionLimits, type PoolName, poolLimits } from './limits.ts';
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
  /** Shrinks the pools of memory while the process is short of it, or returns them to their size. */
  setPressure(isHigh: boolean): void;
}

export function createAdmission(options: ThrottleOptions, budgetBytes: number, tuning = defaultTuning): Admission {
  const { clock, timers } = options;
  const throttle = new Throttle(options);
  const entries = Object.entries(poolLimits(budgetBytes, tuning)).map(([name, limits]) => [
    name,
    new Pool(timers, limits),
  ]);
  const pools: Admission['pools'] = Object.fromEntries(entries);
  const setPressure = (isHigh: boolean): void => {
    const limits = poolLimits(isHigh ? budgetBytes * admissionLimits.pressureShare : budgetBytes, tuning);
    for (const name of Object.keys(pools) as PoolName[]) pools[name].resize(limits[name].total);
  };
  return { scheduler: new Scheduler(clock, timers, throttle), pools, throttle, setPressure };
}
