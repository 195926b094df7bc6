import assert from 'node:assert/strict';
import { ConclaveError } from '@conclave/formats';
import { bounds } from '../src/bounds.ts';
import type { Client } from '../src/client.ts';
import { type Harness, until } from './harness.ts';
import type { TestNetwork } from './network.ts';

/** Disconnects the client and fills its send queue with reads. */
export async function fillQueue(
  harness: Harness,
  client: Client,
  network: TestNetwork,
): Promise<{ readonly settled: Promise<unknown> }> {
  for (const id of harness.cluster.ids) network.down.add(id);
  network.current?.cut();
  await until(() => client.state === 'reconnecting');
  // The client's own requests take up room too, so some of these may be rejected.
  const reads = Array.from({ length: bounds.maxQueuedRequests }, async () =>
    client.get('k').catch((error: unknown) => assert.ok(ConclaveError.is(error, 'OVERLOADED'), String(error))),
  );
  await assert.rejects(client.get('k'), { code: 'OVERLOADED' });
  return { settled: Promise.all(reads) };
}
