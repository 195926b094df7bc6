import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeResult, encodeOperation } from '@conclave/protocol';
import { startMembers } from '../../../testing/cluster.ts';
import { get, put, RawClient } from '../../../testing/raw-client.ts';
import { until } from '../../../testing/until.ts';

interface LocalRead {
  readonly value: string;
  readonly stalenessMs: number;
}

let nextId = 1_000;

async function readLocally(client: RawClient): Promise<LocalRead> {
  const id = nextId++;
  const operation = encodeOperation(get('k'));
  client.send({ type: 'query', id, consistency: 'local', minRevision: 0, deadlineMs: null, operation });
  const { result, stalenessMs } = await client.wait('result', (message) => message.id === id);
  const read = decodeResult(result);
  assert.ok(read.type === 'range' && stalenessMs !== null);
  return { value: new TextDecoder().decode(read.entries[0]?.value ?? undefined), stalenessMs };
}

test('the staleness bound holds on a follower that receives heartbeats while its disk is stalled', async (context) => {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  await until(() => cluster.leader !== null);
  const { leader } = cluster;
  const follower = cluster.ids.find((id) => id !== leader) ?? 0;
  const [writer, reader] = [leader ?? 0, follower].map((id) => new RawClient(cluster.member(id)!)) as [
    RawClient,
    RawClient,
  ];
  await writer.wait('welcome');
  await reader.wait('welcome');
  await writer.call(put('k', 'old'));
  await until(async () => (await readLocally(reader)).value === 'old');
  // The member keeps refreshing its bound while it has clients.
  await until(async () => (await readLocally(reader)).stalenessMs < 1_000);

  const resume = cluster.stallDisk(follower);
  await writer.call(put('k', 'new'));
  const overwrittenMs = cluster.virtualTime.nowMs;
  let sentMs = overwrittenMs;
  let last = await readLocally(reader);
  while (last.stalenessMs < 200) {
    if (last.value === 'old') {
      const sinceMs = sentMs - overwrittenMs;
      assert.ok(last.stalenessMs >= sinceMs, `${last.stalenessMs} ms, of a value overwritten ${sinceMs} ms ago`);
    }
    await cluster.sleep(5);
    sentMs = cluster.virtualTime.nowMs;
    last = await readLocally(reader);
  }
  assert.equal(last.value, 'old');
  resume();
  await until(async () => (await readLocally(reader)).value === 'new');
  await until(async () => (await readLocally(reader)).stalenessMs < 1_000);
});

test('without a quorum, local reads succeed with growing staleness', async (context) => {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  await until(() => cluster.leader !== null);
  const { leader } = cluster;
  const client = new RawClient(cluster.member(leader ?? 0)!);
  await client.wait('welcome');
  await client.call(put('k', 'v'));
  for (const id of cluster.ids) if (id !== leader) await cluster.kill(id);
  const first = await readLocally(client);
  await until(async () => {
    const next = await readLocally(client);
    assert.equal(next.value, 'v');
    return next.stalenessMs > first.stalenessMs + 300;
  });
});
