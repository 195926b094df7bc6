import {
  callback,
  checkArgumentCount,
  checkOptions,
  integer,
  milliseconds,
  oneOf,
  type Rules,
} from '@conclave/formats';
import type { TestCluster, TestClusterOptions } from './test-cluster.ts';
import { TestClusterHandle } from './test-cluster-handle.ts';

const maxMembers = 7;

const clusterRules: Rules<TestClusterOptions> = {
  members: integer(1, maxMembers),
  seed: { expected: 'an integer', accepts: Number.isSafeInteger },
  time: oneOf('virtual', 'real'),
  startTime: {
    expected: 'a Date in the years 1970 to 9999',
    accepts: (value) => value instanceof Date && value.getTime() >= 0 && value.getUTCFullYear() <= 9_999,
  },
  tick: callback,
  limitMs: milliseconds,
};

/** Starts an in-memory cluster, which also enforces policies and runs releases. Resolves once it has a leader. */
export async function createTestCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  checkArgumentCount('createTestCluster', arguments, 1);
  checkOptions(options, clusterRules);
  const cluster = new TestClusterHandle(options);
  await cluster.start();
  return cluster;
}
