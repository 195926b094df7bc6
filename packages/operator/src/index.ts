export { namespaceRoles } from '@conclave/protocol';
export { formatAge, formatDuration } from './durations.ts';
export { deleteJob, type JobActionResult, requestRun, stopRun } from './job-actions.ts';
export { createNamespace } from './namespaces.ts';
export { keepFairShares, type Timeline, type TimelineEntry } from './timeline/entry.ts';
export { describeEpisode } from './timeline/episodes.ts';
export { describeIncident } from './timeline/incidents.ts';
export { openTimeline, readTimeline } from './timeline/timeline.ts';
