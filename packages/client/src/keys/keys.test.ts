import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import { compact } from '../admin.ts';
import { KeySpace } from '../entries/key-space.ts';
import type { CompareFailed, Entry, KeyEntry, PutDone } from '../index.ts';

/** Evaluates to `true` only if the two types are the same. */
type Same<A, B> = [A] extends [B] ? ([B] extends [A] ? true : false) : false;

test('a large range is listed at one revision, in both directions, awaited or iterated', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const value = new Uint8Array(30_000);
  const keys = Array.from({ length: 100 }, (_, n) => `k/${`${n}`.padStart(3, '0')}`);
  await Promise.all(keys.map((key) => client.put(key, value)));
  const all = await client.list({ prefix: 'k/' });
  assert.deepEqual(
    all.entries.map(({ key }) => key),
    keys,
  );
  assert.deepEqual([all.more, all.count], [false, 100]);
  const some = await client.list({ from: 'k/050' }, { limit: 10, reverse: true, keysOnly: true });
  assert.deepEqual(
    some.entries.map(({ key }) => key),
    keys.toReversed().slice(0, 10),
  );
  assert.equal(some.more, true);
  const taken: string[] = [];
  for await (const { key } of client.list({ prefix: 'k/' }, { reverse: true })) {
    // A write during the iteration is not visible to it.
    if (taken.length === 1) await client.delete({ prefix: 'k/00' });
    taken.push(key);
  }
  assert.deepEqual(taken, keys.toReversed());
  for await (const { key } of client.list({ prefix: 'k/' })) {
    assert.equal(key, 'k/010');
    break;
  }
  const old = await client.list({ from: 'k/000', to: 'k/010' }, { revision: all.revision, countOnly: true });
  assert.deepEqual([old.count, old.entries.length], [10, 0]);
  await assert.rejects(client.list({ prefix: 'k/' }, { limit: -1 }), { code: 'INVALID_ARGUMENT' });
});

test('a listing that was awaited still yields every page when it is iterated', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const keys = Array.from({ length: 1_001 }, (_, n) => `k/${n}`).toSorted();
  await client.txn({ then: keys.map((key) => ({ put: key, value: '' })) });
  const listing = client.list('k/');
  await listing;
  const iterated: string[] = [];
  for await (const { key } of listing) iterated.push(key);
  assert.deepEqual(iterated, keys);
});

test('a namespace adds its prefix to keys and locks, and strips it from returned keys', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const space = client.namespace('app/').namespace('one/');
  const watcher = await space.watch({ prefix: '' }, { initial: 'snapshot' });
  await watcher.next();
  await space.put('k', 'v');
  await client.put('app/two/k', 'w');
  assert.equal((await client.get('app/one/k'))?.text(), 'v');
  assert.deepEqual(
    (await space.list({ from: '' })).entries.map(({ key }) => key),
    ['k'],
  );
  const { value: batch } = await watcher.next();
  assert.deepEqual(batch?.type === 'events' && batch.events.map(({ key }) => key), ['k']);
  const lock = await space.lock('l');
  assert.equal(await client.tryLock('app/one/l'), null);
  const done = await client.txn({ if: [lock.guard()], then: [{ get: 'app/one/k' }] });
  assert.equal(done.ok, true);
});

test('binary keys and values are copied and returned unchanged', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const key = Uint8Array.of(1, 0xff, 0);
  const value = Uint8Array.of(0, 1, 2);
  const written = client.put(key, value);
  value.fill(9);
  await written;
  const entry = await client.get(key);
  assert.deepEqual([...(entry?.value ?? [])], [0, 1, 2]);
  assert.deepEqual([...(entry?.keyBytes ?? [])], [1, 0xff, 0]);
  assert.equal(Buffer.isBuffer(entry?.value), false);
  const { entries } = await client.list({ prefix: Uint8Array.of(1, 0xff) });
  assert.equal(entries.length, 1);
  await assert.rejects(client.put('', 'x'), { code: 'INVALID_ARGUMENT', outcome: 'not-applied' });
});

test('a prefix of 0xff bytes ends at the last key', () => {
  const { end } = new KeySpace().range({ prefix: Uint8Array.of(0xff, 0xff) });
  assert.equal(end?.length, 0);
  assert.deepEqual([...(new KeySpace().range({ prefix: Uint8Array.of(1, 0xff) }).end ?? [])], [2]);
});

test('the result of a transaction has the types of its steps', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const done = await client.txn({
    if: [{ key: 'a', target: 'version', op: '=', value: 0 }],
    then: [{ put: 'a', value: '1', previous: true }, { get: 'a' }, { list: { prefix: '' } }, { delete: 'nothing' }],
    else: [{ get: 'a' }],
  });
  if (done.branch === 'then') {
    const [put, get, list, deleted] = done.results;
    void (true satisfies Same<typeof put, { readonly previous: Entry | null }>);
    void (true satisfies Same<typeof get, Entry | null>);
    void (true satisfies Same<typeof list.entries, readonly Entry[]>);
    void (true satisfies Same<typeof deleted.deleted, number>);
    assert.deepEqual([put.previous, get?.text(), list.count, deleted.deleted], [null, '1', 1, 0]);
  } else {
    void (true satisfies Same<typeof done.results, readonly [Entry | null]>);
    assert.fail('the key was there');
  }
  const plain = await client.put('b', 'x');
  void (true satisfies Same<typeof plain, PutDone>);
  const compared = await client.put('b', 'y', { ifRevision: plain.revision });
  void (true satisfies Same<typeof compared, PutDone | CompareFailed>);
  const keys = await client.list('b', { keysOnly: true });
  void (true satisfies Same<typeof keys.entries, readonly KeyEntry[]>);
  // @ts-expect-error `then` is required
  await assert.rejects(client.txn({ if: [] }));
});

test('ifModifiedSince transfers the value only if it has changed', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other, network } = await harness.client();
  let bytes = 0;
  network.filters.replace = (message) => {
    if (message.type === 'result') bytes += message.result.length;
    return message;
  };
  const { revision } = await client.put('k', new Uint8Array(100_000));
  assert.equal(await other.get('k', { ifModifiedSince: revision }), 'unchanged');
  assert.equal(bytes < 100, true, `${bytes} bytes`);
  await client.put('k', 'new');
  const entry = await other.get('k', { ifModifiedSince: revision });
  assert.equal(entry !== null && entry !== 'unchanged' && entry.text(), 'new');
  await client.delete('k');
  assert.equal(await other.get('k', { ifModifiedSince: revision }), null);
});

test('a slow iteration does not time out, but fails if its revision is compacted', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  const value = new Uint8Array(400_000);
  for (let n = 0; n < 8; n++) await client.put(`k/${n}`, value);
  let taken = 0;
  for await (const _ of client.list({ prefix: 'k/' }, { timeoutMs: 5_000 })) {
    network.skippedMs += 2_000;
    taken++;
  }
  assert.equal(taken, 8);
  const reading = async (): Promise<void> => {
    for await (const { key } of client.list({ prefix: 'k/' })) {
      if (key !== 'k/0') continue;
      const { revision } = await client.put('other', '');
      await compact(client, revision);
    }
  };
  await assert.rejects(reading(), { code: 'COMPACTED', message: /list: revision 9 was compacted between two pages/ });
});

test('json() ignores a byte order mark and rejects invalid UTF-8', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  await client.put('bom', '\ufeff{"a":1}');
  assert.deepEqual((await client.get('bom'))?.json(), { a: 1 });
  await client.put('binary', Uint8Array.of(0x22, 0xff, 0x22));
  const binary = await client.get('binary');
  assert.throws(() => binary?.json(), { code: 'INVALID_ARGUMENT' });
});

test('a txn reads the largest value, and does not take a full response for a missing key', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  for (const key of ['a', 'b']) await client.put(key, new Uint8Array(1_572_864));
  assert.equal((await client.txn({ then: [{ get: 'a' }] })).results[0]?.value.length, 1_572_864);
  await assert.rejects(client.txn({ then: [{ get: 'a' }, { get: 'b' }] }), { code: 'TOO_LARGE' });
});
