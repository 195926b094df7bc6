// The Watch and Lease services of an in-process member.
import assert from 'node:assert/strict';
import { Duplex } from 'node:stream';
import { test } from 'node:test';
import { until } from '@conclave/member/testing/until.ts';
import { type EtcdCall, type Message, prefix, startEtcd } from '../testing/etcd-member.ts';
import { etcdLimits } from './limits.ts';

const { cluster, etcd } = await startEtcd();
const [noPut, noDelete] = [0, 1];

const create = (key: string, options = {}): Message => ({ create_request: { key, ...options } });
const watch = (...requests: readonly Message[]): EtcdCall => etcd.start('Watch', requests);

/** Returns a response like `0 created` or `0 a b`. */
function describe({ canceled, created, events, watch_id = 0 }: Message): string {
  const words = [watch_id, created && 'created', canceled && 'canceled', ...events.map(({ kv }: Message) => kv.key)];
  return words.filter((word) => word !== undefined).join(' ');
}

const next = async (stream: EtcdCall, count: number): Promise<string[]> => (await stream.next(count)).map(describe);

test('requests are answered in order, and a refused watch takes no ID', async () => {
  const cancel = { cancel_request: { watch_id: 0 } };
  using stream = watch(create('a'), create('b', { range_end: 'a' }), create('a'), create('a', { watch_id: 1 }), cancel);
  const refused = '-1 created canceled';
  assert.deepEqual(await next(stream, 5), ['0 created', refused, '1 created', refused, '0 canceled']);
  stream.stream.end();
  await etcd.put('a');
  assert.deepEqual(await next(stream, 1), ['1 a']);
});

test('a watch starts at its revision, applies its filter, and ends with its stream', async () => {
  await etcd.put('history', '1');
  const start_revision = await etcd.put('history', '2');
  await etcd.call('DeleteRange', { key: 'history' });
  const putEvent = `put 2 at ${start_revision} after 1`;
  const deleteEvent = `delete at ${start_revision + 1} after 2`;
  for (const [filters, expected] of [
    [[], [putEvent, deleteEvent]],
    [[noPut], [deleteEvent]],
    [[noDelete], [putEvent]],
  ]) {
    using stream = watch(create('history', { start_revision, filters, prev_kv: true }), { progress_request: {} });
    await until(() => stream.responses.at(-1)?.watch_id === -1);
    const events = stream.responses.flatMap((response) => response.events);
    assert.deepEqual(
      events.map(
        ({ kv, prev_kv, type }) =>
          `${type ? 'delete' : `put ${kv.value}`} at ${kv.mod_revision} after ${prev_kv.value}`,
      ),
      expected,
    );
  }
  await until(() => cluster.member().service.counts.watches === 0);
});

test('progress follows the events, and is shared only if every watch has caught up', async () => {
  const progress = { progress_request: {} };
  using stream = watch(create('p', { start_revision: await etcd.put('p') }), progress);
  assert.deepEqual(await next(stream, 3), ['0 created', '0 p', '-1']);
  stream.send(create('p', { start_revision: 1_000_000 }));
  stream.send(progress);
  assert.deepEqual(await next(stream, 2), ['1 created', '0']);
});

test('a large event reaches each of many watches on one connection', async () => {
  const count = 60;
  using stream = watch(...Array.from({ length: count }, () => create('large')));
  await stream.next(count);
  await etcd.put('large', 'x'.repeat(500_000));
  assert.equal(new Set(await next(stream, count)).size, count);
});

test('a stream passes large events to its transport in small writes', async (context) => {
  using stream = watch(create('copied'), create('copied'));
  await stream.next(2);
  const { mock } = context.mock.method(Duplex.prototype, 'write');
  await etcd.put('copied', 'x'.repeat(500_000));
  await stream.next(2);
  // Only the member's streams can respond.
  const writes = mock.calls.filter((call) => 'respond' in (call.this as object));
  assert.equal(Math.max(...writes.map((call) => (call.arguments[0] as Buffer).length)), etcdLimits.maxPieceBytes);
});

test('the streams that get a large event share its bytes', async (context) => {
  using first = watch(create('shared'));
  using second = watch(create('shared'));
  await Promise.all([first.next(1), second.next(1)]);
  const { mock } = context.mock.method(Duplex.prototype, 'write');
  const value = 'x'.repeat(50_000);
  await etcd.put('shared', value);
  for (const stream of [first, second]) assert.equal((await stream.next(1))[0]?.['events'][0].kv.value, value);
  const chunks = mock.calls.flatMap((call) =>
    'respond' in (call.this as object) ? [call.arguments[0] as Buffer] : [],
  );
  const buffers = chunks.filter(({ length }) => length > value.length).map(({ buffer }) => buffer);
  assert.deepEqual([buffers.length, new Set(buffers).size], [2, 1]);
});

test('a small response that waits for its client keeps no slab of the buffer pool', async (context) => {
  const { service } = cluster.member();
  using stream = watch(create('stalled'));
  await stream.next(1);
  stream.stream.pause();
  await etcd.put('stalled', 'x'.repeat(500_000));
  await until(() => stream.stream.readableLength > 0);
  const before = service.counts.watches;
  stream.send(create('stalled', { watch_id: 0x7e7e }));
  await until(() => service.counts.watches > before);
  const { mock } = context.mock.method(Buffer, 'concat');
  stream.stream.resume();
  await stream.next(2);
  const created = Buffer.from([0x10, 0xfe, 0xfc, 0x01]);
  const write = mock.calls.find(({ result }) => result?.includes(created))?.arguments[0] ?? [];
  assert.equal(write.length, 2);
  for (const piece of write) assert.equal(piece.buffer.byteLength, piece.length);
});

test('a revision arrives whole, or in fragments if the watch allows them', async () => {
  for (const key of ['f1', 'f2', 'f3']) await etcd.put(key, 'x'.repeat(700_000));
  const options = { range_end: 'g', prev_kv: true };
  using stream = watch(create('f', options), create('f', { ...options, fragment: true }));
  await stream.next(2);
  await etcd.call('DeleteRange', { key: 'f', range_end: 'g' });
  // The revision exceeds the credit of both watches, which must recover from that.
  await etcd.put('f4');
  const lines = (await stream.next(6)).map((response) => `${describe(response)}${response.fragment ? '…' : ''}`);
  assert.deepEqual(lines.toSorted(), ['0 f1 f2 f3', '0 f4', '1 f1…', '1 f2…', '1 f3', '1 f4']);
});

test('a slow reader catches up from history, unless that was compacted', async () => {
  using resumed = watch(create('slow'));
  using compacted = watch(create('slow'));
  for (const stream of [resumed, compacted]) {
    await stream.next(1);
    stream.stream.pause();
  }
  const written: number[] = [];
  while (written.length < 30) written.push(await etcd.put('slow', 'x'.repeat(65_536)));
  const revisionsOf = ({ responses }: EtcdCall): number[] =>
    responses.flatMap(({ events }) => events.map(({ kv }: Message) => kv.mod_revision));

  resumed.stream.resume();
  await until(() => revisionsOf(resumed).length >= written.length);
  assert.deepEqual(revisionsOf(resumed), written);

  await etcd.call('Compact', { revision: written.at(-1) });
  compacted.stream.resume();
  await until(() => compacted.responses.at(-1)?.canceled === true);
  const received = revisionsOf(compacted);
  assert.deepEqual(received, written.slice(0, received.length));
  assert.equal(compacted.responses.at(-1).compact_revision, written.at(-1));
});

test('a lease is renewed, lists its keys, and takes them along', async () => {
  const ID = await etcd.grant(600);
  await etcd.put('leased/a', 'v', { lease: ID });
  using keepalives = etcd.start('LeaseKeepAlive', [{ ID }]);
  // A slow response reports less than the full TTL.
  assert.equal(Math.ceil((await keepalives.next(1))[0].TTL / 100), 6);
  const { grantedTTL, keys } = await etcd.call('LeaseTimeToLive', { ID, keys: true });
  assert.deepEqual([grantedTTL, keys], [600, ['leased/a']]);
  assert.deepEqual((await etcd.call('LeaseLeases')).leases, [{ ID }]);

  using stream = watch({ create_request: prefix('leased/') });
  await stream.next(1);
  await etcd.call('LeaseRevoke', { ID });
  assert.deepEqual(await next(stream, 1), ['0 leased/a']);
  assert.deepEqual(await etcd.get('leased/a'), []);
  assert.equal((await etcd.call('LeaseTimeToLive', { ID })).TTL, -1);
  assert.equal(await etcd.statusOf('LeaseRevoke', { ID }), '5 etcdserver: requested lease not found');
  keepalives.send({ ID });
  assert.equal((await keepalives.next(1))[0].TTL ?? 0, 0);
});
