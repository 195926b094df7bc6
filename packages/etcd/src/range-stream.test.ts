// The RangeStream call of an in-process member.
import assert from 'node:assert/strict';
import { constants } from 'node:http2';
import { test } from 'node:test';
import { until } from '@conclave/member/testing/until.ts';
import { limits } from '@conclave/protocol';
import { type EtcdCall, type Message, prefix, startEtcd } from '../testing/etcd-member.ts';
import { methodsByJsonPath } from './methods.ts';
import { sortOrders, sortTargets } from './schema/kv.ts';

const { cluster, etcd } = await startEtcd();
const { lists, output } = cluster.member().admission.pools;

/** The keys under `long/` fill three pages. */
const keyCount = 60;
const keyAt = (index: number): string => `long/${`${index}`.padStart(2, '0')}`;
for (let index = 0; index < keyCount; index++) await etcd.put(keyAt(index), 'x'.repeat(40_000));

const chunksOf = ({ responses }: EtcdCall): Message[] => responses.map(({ range_response }) => range_response);
const merge = (chunks: Message[]): Message => ({ ...chunks.at(-1), kvs: chunks.flatMap(({ kvs }) => kvs) });

/** Starts a stream, and stops reading it once its first bytes have arrived. */
async function stall(): Promise<EtcdCall> {
  const call = etcd.start('RangeStream', [prefix('long/')]);
  call.stream.end().pause();
  await until(() => call.stream.readableLength > 0);
  return call;
}

test('the responses add up to that of Range, and only the last has the header, the count and `more`', async () => {
  const revision = (await etcd.put('short/a')) - 5;
  for (const request of [
    prefix('long/'),
    { ...prefix('long/'), limit: 1, sort_order: sortOrders.ascend },
    { ...prefix('long/'), limit: 40, serializable: true },
    { ...prefix('long/'), limit: keyCount, keys_only: true },
    { ...prefix('long/'), revision, keys_only: true },
    { ...prefix('long/'), count_only: true },
    prefix('empty/'),
    { key: 'short/a' },
  ]) {
    const name = JSON.stringify(request);
    using call = etcd.start('RangeStream', [request]);
    assert.equal(await call.status, 'OK', name);
    const chunks = chunksOf(call);
    assert.deepEqual(merge(chunks), await etcd.call('Range', request), name);
    for (const chunk of chunks.slice(0, -1)) assert.deepEqual(Object.keys(chunk), ['kvs'], name);
    assert.ok(chunks.length === 1 || chunks.every(({ kvs }) => kvs.length > 0), `an empty response for ${name}`);
  }
});

test('sort orders, filters and invalid requests are refused, and JSON is not served', async () => {
  const sorted = '12 RangeStream does not support custom sort orders';
  for (const [options, status] of [
    [{ sort_order: sortOrders.descend }, sorted],
    [{ sort_target: sortTargets.version }, sorted],
    [{ min_mod_revision: 1 }, '12 RangeStream does not support revision filters'],
    [{ sort_target: 99 }, '3 etcdserver: invalid sort option'],
    [{ key: '' }, '3 etcdserver: key is not provided'],
    [{ revision: 1_000_000 }, '11 etcdserver: mvcc: required revision is a future revision'],
  ] as const)
    assert.equal(await etcd.statusOf('RangeStream', { ...prefix('long/'), ...options }), status);
  using empty = etcd.start('RangeStream');
  empty.stream.end();
  assert.equal(await empty.status, '13 the call ended without a request');
  assert.equal(methodsByJsonPath.has('/v3/kv/rangestream'), false);
});

test('a slow reader holds one page, does not stop other calls, and sees one revision', async () => {
  const before = await etcd.call('Range', prefix('long/'));
  using resumed = await stall();
  const canceled = [await stall(), await stall(), await stall()];
  assert.equal(lists.used, 4 * 2 * limits.maxRangeBytes);
  assert.ok(output.used < limits.maxRangeBytes, `${output.used} bytes of output`);
  await etcd.put(keyAt(keyCount - 1), 'changed');
  assert.equal((await etcd.get(keyAt(keyCount - 1)))[0].value, 'changed');

  for (const { stream } of canceled) stream.close(constants.NGHTTP2_CANCEL);
  resumed.stream.resume();
  assert.equal(await resumed.status, 'OK');
  assert.deepEqual(merge(chunksOf(resumed)), before);
  await until(() => lists.used === 0 && output.used === 0);
});

test('a stream without room waits for it', async () => {
  const other = lists.open({ client: 'other', connection: 0 });
  other.add(lists.limits.total);
  using call = etcd.start('RangeStream', [prefix('long/')]);
  await until(() => lists.hasWaiters);
  other.close();
  assert.equal(await call.status, 'OK');
  assert.equal(merge(chunksOf(call)).kvs.length, keyCount);
});

test('a compaction ends a stream without a header', async () => {
  using call = await stall();
  await etcd.call('Compact', { revision: await etcd.put('later') });
  call.stream.resume();
  assert.equal(await call.status, '11 etcdserver: mvcc: required revision has been compacted');
  assert.deepEqual(Object.keys(merge(chunksOf(call))), ['kvs']);
});
