import type { Environment } from '../environment.ts';
import { defaultTuning } from '../tuning.ts';
import { type PoolName, poolLimits } from './limits.ts';
import { Pool } from './pool.ts';
import { Scheduler } from './scheduler.ts';

/** Shares one member's time and memory among its clients. The member and all its transports use the same instance. */
export interface Admission {
  /** Work that a client causes runs as one of its tasks. */
  readonly scheduler: Scheduler;
  /** A resource that clients compete for is one of these. To add one, extend the table in `limits.ts`. */
  readonly pools: Readonly<Record<PoolName, Pool>>;
  /** Sizes the memory pools for `share` of the budget. The watch pool uses `watchShare` instead, if it is given. */
  resizePools(share: number, watchShare?: number): void;
}

export function createAdmission(
  { clock, timers }: Pick<Environment, 'clock' | 'timers'>,
  budgetBytes: number,
  tuning = defaultTuning,
): Admission {
  const entries = Object.entries(poolLimits(budgetBytes, tuning)).map(([name, limits]) => [
    name,
    new Pool(timers, limits),
  ]);
  const pools: Admission['pools'] = Object.fromEntries(entries);
  const resizePools = (share: number, watchShare = share): void => {
    const { watches } = poolLimits(budgetBytes * watchShare, tuning);
    const limits = { ...poolLimits(budgetBytes * share, tuning), watches };
    for (const name of Object.keys(pools) as PoolName[]) pools[name].resize(limits[name].total);
  };
  return { scheduler: new Scheduler(clock, timers), pools, resizePools };
}
