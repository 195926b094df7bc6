// Keys and names are compared as bytes, even if they decode to the same string.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { createTestCluster, type TestCluster } from '../index.ts';

/** All three decode to U+FFFD. */
const [first, second, replacement] = [Uint8Array.of(0xfe), Uint8Array.of(0xff), '\ufffd'];

let cluster: TestCluster;
let client: Client;
let rival: Client;

before(async () => {
  cluster = await createTestCluster({ members: 1 });
  [client, rival] = [await cluster.connect(), await cluster.connect()];
});
after(async () => cluster?.close());

test('a mirror distinguishes keys that decode to the same string', async () => {
  const keys = [first, second, replacement];
  for (const [i, key] of keys.entries()) await client.put(key, `${i}`);
  await using mirror = await client.mirror(keys);
  const values = (): unknown[] => keys.map((key) => mirror.get(key)?.text());
  assert.deepEqual(values(), ['0', '1', '2']);
  await client.delete(first);
  await mirror.waitFor((await client.put('later', '')).revision);
  assert.deepEqual(values(), [undefined, '1', '2']);
});

test('elections and semaphores distinguish names that decode to the same string', async () => {
  const leaderships = [
    await client.election(first).campaign('leader of the first'),
    await rival.election(second).campaign('leader of the second'),
  ];
  assert.equal((await rival.election(first).leader())?.text(), 'leader of the first');
  assert.equal((await client.election(second).leader())?.text(), 'leader of the second');
  const permits = [
    await client.semaphore(first, { permits: 1 }).tryAcquire(),
    await rival.semaphore(second, { permits: 1 }).tryAcquire(),
  ];
  assert.equal(permits.includes(null), false);
  for (const leadership of leaderships) await leadership.resign();
  for (const permit of permits) await permit?.release();
});

test('reentrant locks distinguish namespaces that decode to the same string', async () => {
  const owner = {};
  const locks = [
    await client.namespace(first).lock('same', { owner }),
    await client.namespace(second).lock('same', { owner }),
  ];
  assert.notEqual(locks[0]?.fence, locks[1]?.fence);
  for (const lock of locks) await lock.release();
});

test('a lone surrogate is rejected in keys, names and values', async () => {
  const loneSurrogate = 'a\ud83d';
  const rejected = { code: 'INVALID_ARGUMENT', message: /well-formed Unicode/ };
  await assert.rejects(client.put(loneSurrogate, ''), rejected);
  await assert.rejects(client.put('a', loneSurrogate), rejected);
  await assert.rejects(client.lock(loneSurrogate), rejected);
  assert.throws(() => client.namespace(loneSurrogate), rejected);
});
