// `ProcessCluster` knows each server by the ID of its first member, which a repair changes.

import { findProblems } from '@conclave/admin-tasks';
import type { Client, ClusterStatus } from '@conclave/client';
import { clusterHealth } from '@conclave/client/internal';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { type ClusterOptions, ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { findFile } from './damage.ts';

const repairTimeoutMs = 60_000;
const pollMs = 250;

/** Starts a cluster, and waits until each member has stored what it needs for a repair. */
export async function startRepairable(options: ClusterOptions = {}): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.start({ electionMs: 300, ...options });
  const hasRoster = (id: number): boolean => findFile(cluster.directoryOf(id), 'roster.json') !== null;
  await waitFor(
    () => cluster.ids.every(hasRoster),
    waitTimeoutMs,
    () => cluster.output(),
  );
  return cluster;
}

/** Starts a server with its unchanged command, and again whenever it exits, until all voters are healthy. */
export async function superviseUntilHealthy(cluster: ProcessCluster, server: number): Promise<ClusterStatus> {
  await using client = await cluster.connect();
  return await waitFor(
    async () => {
      if (!cluster.isRunning(server)) cluster.run(server).expectExit();
      return healthyStatus(client, cluster.ids.length).catch(() => null);
    },
    repairTimeoutMs,
    () => `the cluster is not healthy\n${cluster.output()}`,
    pollMs,
  );
}

export async function healthyStatus(client: Client, voters: number): Promise<ClusterStatus | null> {
  const status = await client.status({ timeoutMs: 1_000 });
  const { alarms } = await clusterHealth(client, { timeoutMs: 1_000 });
  const { members } = status;
  const isComplete = members.length === voters && members.every(({ membership }) => membership === 'voter');
  const problems = findProblems(status, alarms).filter(
    ({ detail, kind }) => ['noLeader', 'memberDown', 'dataLost'].includes(kind) || detail.startsWith('it is replacing'),
  );
  return isComplete && problems.length === 0 ? status : null;
}

/** Resolves to the server that runs the leader. */
export async function leadingServer(cluster: ProcessCluster, client: Client): Promise<number> {
  return waitFor(
    async () => {
      const status = await client.status({ timeoutMs: 1_000 }).catch(() => null);
      const url = status?.members.find(({ id }) => id === status.leader)?.clientUrl;
      return cluster.ids.find((server) => cluster.endpoint(server) === url) ?? null;
    },
    waitTimeoutMs,
    () => `no leader\n${cluster.output()}`,
    pollMs,
  );
}

/** Runs `conclave check` until its output matches, and resolves to its result. */
export async function checkUntil(cluster: ProcessCluster, pattern: RegExp): ReturnType<typeof runConclave> {
  let output = '';
  return waitFor(
    async () => {
      const result = await runConclave(['check'], { env: cluster.environment });
      output = result.stdout;
      return pattern.test(output) ? result : null;
    },
    waitTimeoutMs,
    () => `conclave check does not print ${pattern}:\n${output}\n${cluster.output()}`,
    pollMs,
  );
}
