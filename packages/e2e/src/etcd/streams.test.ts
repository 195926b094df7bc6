// The Watch and Lease services of one member, through the npm package `etcd3`.
import assert from 'node:assert/strict';
import type { Duplex } from 'node:stream';
import { after, before, test } from 'node:test';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { until } from '@conclave/member/testing/until.ts';
import { Etcd3, type IWatchRequest, type IWatchResponse } from 'etcd3';

let cluster: ProcessCluster;
let client: Etcd3;

before(async () => {
  cluster = await ProcessCluster.start({ members: 1, etcd: true });
  client = new Etcd3({ hosts: new URL(cluster.endpoint(1)).host });
});

after(async () => {
  client.close();
  await cluster[Symbol.asyncDispose]();
});

const create = (key: string, options = {}): IWatchRequest => ({
  create_request: { key: Buffer.from(key), ...options },
});

/** Opens a stream. `next` waits for that many responses, and returns them like `0 created` or `0 a b`. */
async function openWatch(...requests: readonly IWatchRequest[]) {
  // `etcd3` closes its channel after a canceled stream, so each stream gets a client of its own.
  const own = new Etcd3({ hosts: new URL(cluster.endpoint(1)).host });
  const stream = (await own.watchClient.watch()) as unknown as Duplex & { cancel(): void };
  const lines: string[] = [];
  const responses: IWatchResponse[] = [];
  stream.on('error', () => {});
  stream.on('data', (response: IWatchResponse) => {
    const { canceled, created, events, watch_id } = response;
    responses.push(response);
    const words = [
      watch_id,
      created && 'created',
      canceled && 'canceled',
      ...events.map(({ kv }) => kv.key.toString()),
    ];
    lines.push(words.filter((word) => word !== false).join(' '));
  });
  for (const request of requests) stream.write(request);
  const next = async (count: number): Promise<string[]> =>
    waitFor(
      () => lines.length >= count && lines.splice(0, count),
      waitTimeoutMs,
      () => lines.join(),
    );
  const close = (): void => {
    stream.cancel();
    own.close();
  };
  return { stream, responses, next, [Symbol.dispose]: close };
}

test('requests are answered in order, and a refused watch takes no ID', async () => {
  const empty = create('b', { range_end: Buffer.from('a') });
  const cancel = { cancel_request: { watch_id: 0 } };
  using watch = await openWatch(create('a'), empty, create('a'), create('a', { watch_id: 1 }), cancel);
  const refused = '-1 created canceled';
  assert.deepEqual(await watch.next(5), ['0 created', refused, '1 created', refused, '0 canceled']);
  watch.stream.end();
  await client.put('a').value('1');
  assert.deepEqual(await watch.next(1), ['1 a']);
});

test('progress follows the events, and is shared only if every watch has caught up', async () => {
  const { header } = await client.put('p').value('1');
  const progress = { progress_request: {} };
  using watch = await openWatch(create('p', { start_revision: header.revision }), progress);
  assert.deepEqual(await watch.next(3), ['0 created', '0 p', '-1']);
  watch.stream.write(create('p', { start_revision: 1_000_000 }));
  watch.stream.write(progress);
  assert.deepEqual(await watch.next(2), ['1 created', '0']);
});

test('a large event reaches each of many watches on one connection', async () => {
  const count = 60;
  using watch = await openWatch(...Array.from({ length: count }, () => create('large')));
  await watch.next(count);
  await client.put('large').value(Buffer.alloc(500_000));
  assert.equal(new Set(await watch.next(count)).size, count);
});

test('a revision arrives whole, or in fragments if the watch allows them', async () => {
  const keys = ['f1', 'f2', 'f3'];
  for (const key of keys) await client.put(key).value(Buffer.alloc(700_000));
  const options = { range_end: Buffer.from('g'), prev_kv: true };
  using watch = await openWatch(create('f', options), create('f', { ...options, fragment: true }));
  await watch.next(2);
  await client.delete().prefix('f');
  // The revision exceeds the credit of both watches, which must recover from that.
  await client.put('f4').value('1');
  assert.deepEqual((await watch.next(6)).toSorted(), ['0 f1 f2 f3', '0 f4', '1 f1', '1 f2', '1 f3', '1 f4']);
  const fragmented = watch.responses.filter(({ created, watch_id }) => !created && watch_id === '1');
  assert.deepEqual(
    fragmented.map((response) => (response as { fragment?: boolean }).fragment),
    [true, true, false, false],
  );
});

test('a slow reader catches up from history, unless that was compacted', async () => {
  using resumed = await openWatch(create('slow'));
  using compacted = await openWatch(create('slow'));
  for (const watch of [resumed, compacted]) {
    await watch.next(1);
    watch.stream.pause();
  }
  const written: string[] = [];
  while (written.length < 100) written.push((await client.put('slow').value(Buffer.alloc(65_536))).header.revision);
  const revisionsOf = (responses: readonly IWatchResponse[]): string[] =>
    responses.flatMap(({ events }) => events.map(({ kv }) => kv.mod_revision));

  resumed.stream.resume();
  await until(() => revisionsOf(resumed.responses).length >= written.length);
  assert.deepEqual(revisionsOf(resumed.responses), written);

  await client.kv.compact({ revision: written.at(-1)! });
  compacted.stream.resume();
  await until(() => compacted.responses.at(-1)!.canceled);
  const received = revisionsOf(compacted.responses);
  assert.deepEqual(received, written.slice(0, received.length));
  assert.equal(compacted.responses.at(-1)!.compact_revision, written.at(-1));
});

test('a lease that is not renewed expires, and watchers see its keys deleted', async () => {
  using watch = await openWatch(create('expiring', { filters: ['Noput'] }));
  await watch.next(1);
  const { ID } = await client.leaseClient.leaseGrant({ TTL: 2 });
  await client.put('expiring').lease(ID);
  assert.deepEqual(await watch.next(1), ['0 expiring']);
  assert.equal((await client.leaseClient.leaseTimeToLive({ ID })).TTL, '-1');
});

test('a lease is renewed, lists its keys, and takes them along', async () => {
  const lease = client.lease(600, { autoKeepAlive: false });
  await lease.put('leased').value('1');
  const ID = await lease.grant();
  assert.equal((await lease.keepaliveOnce()).TTL, '600');
  assert.equal((await client.leaseClient.leaseTimeToLive({ ID, keys: true })).keys.join(), 'leased');
  assert.deepEqual((await client.leaseClient.leaseLeases()).leases, [{ ID }]);
  await lease.revoke();
  assert.equal((await client.leaseClient.leaseTimeToLive({ ID })).TTL, '-1');
  assert.equal(await client.get('leased'), null);
});
