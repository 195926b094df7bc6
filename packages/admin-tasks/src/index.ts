export {
  describeFailures,
  type FailedElection,
  groupFailures,
  listFailingElections,
  parseFailedElection,
} from './failed-elections.ts';
export { controlJob, deleteJob, type JobActionResult, requestRun, stopRun } from './job-actions.ts';
export { createNamespace } from './namespaces.ts';
export { findProblems, type Problem } from './problems.ts';
export { keepFairShares, type Timeline, type TimelineEntry } from './timeline/entry.ts';
export { describeEpisode } from './timeline/episodes.ts';
export { describeIncident } from './timeline/incidents.ts';
export { openTimeline, readTimeline } from './timeline/timeline.ts';
export { assessUpgrade } from './upgrade.ts';
