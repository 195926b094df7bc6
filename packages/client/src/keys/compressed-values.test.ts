import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isPackedOperation, packOperation, supportedLevels } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import { largeText } from '../../testing/large-text.ts';
import type { TestNetwork } from '../../testing/network.ts';
import { compact, setQuota } from '../admin.ts';
import { getCore } from '../client-handle.ts';
import { encode } from '../exchange/exchange.ts';

const [first, second] = [largeText('first'), largeText('second')];

function countPacked({ framesSent }: TestNetwork): number {
  return framesSent.flat().filter((message) => message.type === 'mutate' && isPackedOperation(message.operation))
    .length;
}

test('a compressed value reads back whole in every way, also from disk after compaction', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const { revision } = await client.put('k', first);
  const swap = {
    if: [{ key: 'k', target: 'value', op: '=', value: first }],
    then: [{ put: 'k', value: second }],
  } as const;
  assert.equal((await client.txn(swap)).ok, true);
  assert.equal((await client.txn(swap)).ok, false);
  assert.ok((await client.get('k', { revision }))?.text() === first, 'the old value differs');
  assert.equal(countPacked(network), 3);
  await compact(client, (await client.put('small', 'v')).revision);
  await harness.sleep(3_000);
  await network.kill(1);
  await network.restart(1);
  await until(() => harness.cluster.leader !== null);
  const { entries } = await client.list('');
  assert.ok(entries.map((entry) => entry.text()).join() === `${second},v`, 'the list differs');
  assert.ok((await client.get('k'))?.text() === second, 'the value differs');
});

test('a quota counts the real size of a compressed value', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  await setQuota(client, { prefix: 'q/', bytes: 60_000 });
  await client.put('q/a', first);
  await assert.rejects(client.put('q/b', 'x'.repeat(20_000)), { code: 'LIMIT_EXCEEDED' });
  await client.delete('q/a');
  await client.put('q/b', second);
  assert.equal(countPacked(network), 3);
});

test('a member refuses a damaged frame before it enters the log', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const put = {
    type: 'put',
    key: Buffer.from('k'),
    value: Buffer.from(first.slice(0, 20_000)),
    lease: null,
    returnPrevious: false,
  } as const;
  const packed = packOperation(encode(put).bytes);
  const options = { label: 'put', deadline: { atMs: Number.POSITIVE_INFINITY }, key: new Uint8Array(16) };
  await client.put('other', '');
  const { applied } = harness.cluster.member(1)!;
  const sending = getCore(client).exchange.mutate({ type: 'put', bytes: packed.with(100, packed[100]! ^ 1) }, options);
  await assert.rejects(sending, { code: 'INVALID_ARGUMENT', outcome: 'not-applied', message: /cannot decompress/ });
  assert.equal(harness.cluster.member(1)!.applied, applied);
});

test('no value is compressed below level 3, even for a client that assumes a higher level', async (context) => {
  context.mock.property(supportedLevels, 'maxLevel', 2);
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  await client.put('k', first);
  assert.equal(countPacked(network), 0);
  network.filters.replace = (sent) => (sent.type === 'welcome' ? { ...sent, level: 3 } : sent);
  network.current?.cut();
  await client.get('k');
  await assert.rejects(client.put('k', second, { timeoutMs: 1_000 }), { outcome: 'not-applied', message: /level 3/ });
});
