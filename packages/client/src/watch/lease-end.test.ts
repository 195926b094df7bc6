import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import { revokeSession } from '../admin.ts';
import type { Watcher } from './watcher.ts';

async function readDeletions(watcher: Watcher, count: number): Promise<unknown[]> {
  const deletions: unknown[] = [];
  for await (const batch of watcher) {
    for (const event of batch.type === 'events' ? batch.events : [])
      if (event.type === 'delete') deletions.push([event.key, event.cause, event.leaseEnd]);
    if (deletions.length === count) break;
  }
  return deletions;
}

test('a watcher tells an expiry from a close and a revocation, live and from history', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const { client: crashing, network } = await harness.client();
  const live = await client.watch({ prefix: 'k/' });
  const { revision } = await client.put('k/deleted', '');
  await client.delete('k/deleted');
  await (await client.announce('k/closed', '')).close();
  const session = await client.session();
  await client.put('k/revoked', '', { session });
  await revokeSession(client, session.id);
  await crashing.announce('k/expired', '');
  network.cutOff();
  const expected = [
    ['k/deleted', 'delete', null],
    ['k/closed', 'lease', 'closed'],
    ['k/revoked', 'lease', 'revoked'],
    ['k/expired', 'lease', 'expired'],
  ];
  assert.deepEqual(await readDeletions(live, 4), expected);
  assert.deepEqual(await readDeletions(await client.watch({ prefix: 'k/' }, { from: revision }), 4), expected);
});
