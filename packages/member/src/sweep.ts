import type { Cancel, Clock, Timers } from './environment.ts';
import type { Queries } from './gateway/reads/read-pipeline.ts';
import type { RequestScheduler } from './gateway/request-scheduler.ts';
import type { Mutations } from './gateway/writes/write-pipeline.ts';

/** How often deadlines of requests are looked at. */
const sweepIntervalMs = 250;

/** Ends what has waited for longer than its client does, again and again until it is cancelled. */
export function sweepDeadlines(
  timers: Timers,
  clock: Clock,
  mutations: Mutations,
  queries: Queries,
  scheduler: RequestScheduler,
): Cancel {
  let cancel: Cancel;
  const next = (): void => {
    cancel = timers.after(sweepIntervalMs, () => {
      const now = clock.nowMs();
      mutations.expire(now);
      queries.expire(now);
      queries.retry();
      scheduler.expire(now);
      next();
    });
  };
  next();
  return () => cancel();
}
