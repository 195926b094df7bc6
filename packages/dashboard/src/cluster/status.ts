import { findProblems, type Problem } from '@conclave/admin-tasks';
import type { Client } from '@conclave/client';
import { clusterHealth } from '@conclave/client/internal';
import { computed, effect, type ReadonlySignal, signal } from '@preact/signals';
import { may } from '../auth/user.ts';
import { client } from './connection.ts';
import { outage } from './freshness.ts';
import { poll } from './polling.ts';

export type ClusterStatus = Awaited<ReturnType<Client['status']>>;
export type MemberStatus = ClusterStatus['members'][number];

const latest = signal<{ status: ClusterStatus; problems: readonly Problem[] } | null>(null);

/** The connected member's view of the cluster. `null` before the first response, or if the user may not see it. */
export const status: ReadonlySignal<ClusterStatus | null> = computed(() => latest.value?.status ?? null);

/** The cluster's problems, worst first. `null` if they are unknown, because no member responds. */
export const problems: ReadonlySignal<readonly Problem[] | null> = computed(() =>
  outage.value?.kind === 'disconnected' ? null : (latest.value?.problems ?? null),
);

async function refreshStatus(stopped: AbortSignal): Promise<void> {
  const options = { signal: stopped };
  const [cluster, { alarms }] = await Promise.all([client.status(options), clusterHealth(client, options)]);
  latest.value = { status: cluster, problems: findProblems(cluster, alarms) };
}

effect(() => {
  if (may.value.readCluster) return poll(refreshStatus, { isDirect: true });
  latest.value = null;
  return undefined;
});
