import type { Client } from '@conclave/client';
import { clusterHealth, findProblems, type Problem } from '@conclave/client/internal';
import { computed, type ReadonlySignal, signal } from '@preact/signals';
import { may } from '../auth/user.ts';
import { nowMs } from '../design/time.tsx';
import { client, connection } from './connection.ts';
import { skipWhileRunning, tick } from './polling.ts';

export type ClusterStatus = Awaited<ReturnType<Client['status']>>;
export type MemberStatus = ClusterStatus['members'][number];

/** A member that is frozen or overloaded can keep the connection open for longer than this without responding. */
const staleAfterMs = 4_000;

const latest = signal<{ status: ClusterStatus; problems: readonly Problem[]; atMs: number } | null>(null);

/** The connected member's view of the cluster. `null` before the first response, or if the user may not see it. */
export const status: ReadonlySignal<ClusterStatus | null> = computed(() => latest.value?.status ?? null);

/** The cluster's problems, worst first. `null` if they are unknown, because no member has responded recently. */
export const problems: ReadonlySignal<readonly Problem[] | null> = computed(() => {
  if (latest.value === null || nowMs.value - latest.value.atMs > staleAfterMs) return null;
  // Known problems outlast a reconnect, because the client keeps trying other members while there is no leader.
  return connection.value.state === 'ready' || latest.value.problems.length > 0 ? latest.value.problems : null;
});

const refreshStatus = skipWhileRunning(async () => {
  if (!may.peek().readCluster) return void (latest.value = null);
  try {
    const [cluster, { alarms }] = await Promise.all([client.status(), clusterHealth(client)]);
    latest.value = { status: cluster, problems: findProblems(cluster, alarms), atMs: Date.now() };
  } catch {
    // Keep the last status. Its problems become unknown as it ages.
  }
});

tick.subscribe(refreshStatus);
may.subscribe(refreshStatus);
