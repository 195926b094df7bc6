// `@conclave/client/jobs`: work that runs on one of many instances: continuously, in shards, once, or on a schedule.

export { type CronInfo, type CronRun, type OnceInfo } from '@conclave/formats';
export { type CronContext, type CronHandle, type CronOptions, cron } from './jobs/cron.ts';
export { listCronRuns } from './jobs/cron-history.ts';
export { deleteCron, inspectCron } from './jobs/cron-state.ts';
export { type LeaderOptions, runAsLeader } from './jobs/leader.ts';
export type { LeaderContext } from './jobs/leader-loop.ts';
export { deleteOnce, inspectOnce, type OnceOptions, once } from './jobs/once.ts';
export { runShards, type ShardContext, type ShardOptions } from './jobs/shards.ts';
export type { JobContext } from './jobs/turn.ts';
