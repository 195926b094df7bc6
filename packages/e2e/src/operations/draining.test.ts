import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, connect, type Lock } from '@conclave/client';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';

/** More than a stopping member disconnects at once. */
const clientCount = 400;

test('a leader that gets SIGTERM drains its clients, and they keep their locks', {
  timeout: 120_000,
}, async (context) => {
  await using cluster = await ProcessCluster.start({ logLevel: 'info', electionMs: 3_000 });
  const id = await cluster.leader();
  const leader = cluster.member(id);
  const holders: { readonly client: Client; readonly lock: Lock }[] = [];
  context.after(async () => Promise.all(holders.map(async ({ client }) => client.close())));
  for (let index = 0; index < clientCount; index++) {
    const client = await connect({ endpoints: [cluster.endpoint(id)], preferLeader: false });
    holders.push({ client, lock: await client.lock(`worker/${index}`) });
  }

  leader.signal('SIGTERM');
  assert.equal((await leader.waitForExit(waitTimeoutMs)).code, 0, leader.output());
  assert.match(leader.output(), /draining clients/);
  await Promise.all(holders.map(async ({ client }) => client.get('k')));
  for (const { lock } of holders) lock.assertHeld();
});
