// The load generator behind `conclave bench`. The benchmarks of this repository import it as `@conclave/cli/load`.
export type { WorkloadName } from './load/options.ts';
export { defaultConnections, type LoadOptions, workloadNames } from './load/options.ts';
export type { LoadProgress, LoadReport, Verification } from './load/report.ts';
export { runLoad } from './load/run-load.ts';
