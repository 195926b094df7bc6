// `@conclave/client/testing`: an in-memory cluster for tests. Requires @conclave/member and @conclave/storage.
export { createTestCluster, type Side, type TestCluster, type TestClusterOptions } from './test-cluster.ts';
export type { TestProcess } from './test-process.ts';
