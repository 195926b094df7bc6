// Code shared by the benchmark `leaders` and the leader processes that it starts.
import { once } from 'node:events';
import type { Client } from '@conclave/client';
import type { Etcd3 } from 'etcd3';

export const endings = [
  'resigns first',
  'process.exit()',
  'uncaught exception',
  'unhandled rejection',
  'SIGKILL',
] as const;
export type Ending = (typeof endings)[number];

/** Conclave's default. That of `etcd3` is a minute. */
const ttlSeconds = 15;

/** Resolves once this candidate leads, with the function that resigns. */
export async function campaignInConclave(client: Client, name: string): Promise<() => Promise<void>> {
  const leadership = await client.election(name).campaign('candidate');
  return async () => leadership.resign();
}

export async function campaignInEtcd(etcd: Etcd3, name: string): Promise<() => Promise<void>> {
  const campaign = etcd.election(name, ttlSeconds).campaign('candidate');
  await once(campaign, 'elected');
  return async () => campaign.resign();
}
