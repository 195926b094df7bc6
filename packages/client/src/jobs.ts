// `@conclave/client/jobs`: one-time and scheduled jobs that run on one of many instances.
export {
  type CatchUp,
  type CronContext,
  type CronHandle,
  type CronOptions,
  type CronRun,
  cron,
  cronRuns,
  type RunsOptions,
} from './jobs/cron.ts';
export { type CronInfo, inspectCron, resetCron } from './jobs/cron-state.ts';
export {
  forgetOnce,
  inspectOnce,
  type OnceContext,
  type OnceInfo,
  type OnceOptions,
  type OnceOutcome,
  once,
  onceOutcome,
} from './jobs/once.ts';
export { type JobContext, JobNotStartedError, type JobOutcome } from './jobs/run.ts';
