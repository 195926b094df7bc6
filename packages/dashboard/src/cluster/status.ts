import type { Client } from '@conclave/client';
import { type ReadonlySignal, signal } from '@preact/signals';
import { may } from '../auth/user.ts';
import { client } from './connection.ts';
import { skipWhileRunning, tick } from './polling.ts';

export type ClusterStatus = Awaited<ReturnType<Client['status']>>;
export type MemberStatus = ClusterStatus['members'][number];

const latest = signal<ClusterStatus | null>(null);

/** The connected member's view of the cluster. `null` before the first response, or if the user may not see it. */
export const status: ReadonlySignal<ClusterStatus | null> = latest;

const refreshStatus = skipWhileRunning(async () => {
  try {
    latest.value = may.peek().readCluster ? await client.status() : null;
  } catch {
    // Keep the last status. The outage banner reports a lost connection.
  }
});

tick.subscribe(refreshStatus);
may.subscribe(refreshStatus);
