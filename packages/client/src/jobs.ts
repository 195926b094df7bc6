// `@conclave/client/jobs`: work that runs on one of many instances: continuously, in shards, once, or on a schedule.
export { type CronContext, type CronHandle, type CronOptions, cron } from './jobs/cron.ts';
export { type CronRun, listCronRuns } from './jobs/cron-history.ts';
export { type CronInfo, deleteCron, inspectCron } from './jobs/cron-state.ts';
export { type LeaderOptions, runAsLeader } from './jobs/leader.ts';
export type { LeaderContext } from './jobs/leader-loop.ts';
export { deleteOnce, inspectOnce, type OnceInfo, type OnceOptions, once } from './jobs/once.ts';
export { runShards, type ShardContext, type ShardOptions } from './jobs/shards.ts';
export type { JobContext } from './jobs/turn.ts';
