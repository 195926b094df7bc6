// An in-memory cluster for the tests of applications.
export { createTestCluster } from './create-test-cluster.ts';
export type { Side, TestCluster, TestClusterOptions } from './test-cluster.ts';
export type { SleepOptions, TestProcess } from './test-process.ts';
