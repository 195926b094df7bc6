import type { Client } from '@conclave/client';
import { type ReadonlySignal, signal } from '@preact/signals';
import { client } from './connection.ts';
import { tick } from './polling.ts';

export type ClusterStatus = Awaited<ReturnType<Client['status']>>;
export type MemberStatus = ClusterStatus['members'][number];

const latest = signal<ClusterStatus | null>(null);

/** The connected member's view of the cluster, or `null` before the first response. */
export const status: ReadonlySignal<ClusterStatus | null> = latest;

let isInFlight = false;

async function refreshStatus(): Promise<void> {
  if (isInFlight) return;
  isInFlight = true;
  try {
    latest.value = await client.status();
  } catch {
    // Keep the last status. The outage banner reports a lost connection.
  }
  isInFlight = false;
}

tick.subscribe(() => void refreshStatus());
