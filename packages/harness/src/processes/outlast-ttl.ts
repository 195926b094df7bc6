import type { Client } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { waitTimeoutMs } from './process-cluster.ts';
import { waitFor } from './wait-for.ts';

/** Waits for a new lease to expire. Unlike a sleep, this proves that a full TTL has passed for the leader. */
export async function outlastTtl(client: Client, ttlMs: number): Promise<void> {
  const { lease } = await perform(client, { type: 'leaseGrant', ttlMs });
  const key = `expiring/${lease}`;
  await client.put(key, '', { lease });
  await waitFor(
    async () => (await client.get(key)) === null,
    waitTimeoutMs,
    () => `lease ${lease} has not expired`,
  );
}
