export type { WorkloadName } from './options.ts';
export { defaultConnections, type LoadOptions, workloadNames } from './options.ts';
export type { LoadProgress, LoadReport, Verification } from './report.ts';
export { runLoad } from './run-load.ts';
