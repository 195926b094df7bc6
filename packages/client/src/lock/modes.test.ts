import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { inspectLock } from '../admin/locks.ts';
import type { Client } from '../client.ts';
import { perform } from '../internal.ts';

async function waiting(client: Client, name: string, kind: 'lock' | 'semaphore' = 'lock'): Promise<number> {
  const operation = { type: 'lock', name: { kind, name: new TextEncoder().encode(name) } } as const;
  return (await perform(client, operation)).lock.waiting;
}

test('readers share a lock, and a writer gets it after the last one releases', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const one = await client.lock('l', { mode: 'shared' });
  const two = await other.lock('l', { mode: 'shared' });
  assert.equal(await other.tryLock('l'), null);
  const writing = other.lock('l');
  await until(async () => (await waiting(client, 'l')) === 1);
  await one.release();
  // A guard belongs to one reader, even while others still hold the lock.
  assert.throws(() => one.guard(), { code: 'LOCK_LOST' });
  const { ok } = await client.txn({ if: [two.guard()], then: [{ put: 'k', value: 'v' }] });
  assert.equal(ok, true);
  await two.release();
  const writer = await writing;
  assert.ok(writer.fence > two.fence);
});

test('a semaphore limits its permits, and a large request is not overtaken', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const semaphore = client.semaphore('s', { permits: 3 });
  const one = await semaphore.acquire({ count: 2 });
  const many = other.semaphore('s', { permits: 3 }).acquire({ count: 2 });
  await until(async () => (await waiting(client, 's', 'semaphore')) === 1);
  assert.equal(await semaphore.tryAcquire(), null);
  await one.release();
  const granted = await many;
  const rest = await semaphore.tryAcquire();
  assert.ok(rest !== null);
  await assert.rejects(other.semaphore('s', { permits: 4 }).acquire(), { code: 'INVALID_ARGUMENT' });
  await granted.release();
});

test('a semaphore gets another limit under a new name, or once it is unused', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const old = await client.semaphore('s', { permits: 3 }).acquire({ count: 3 });
  const message = 'the semaphore is in use with 3 permits, but the request specifies 5';
  await assert.rejects(client.semaphore('s', { permits: 5 }).tryAcquire(), { code: 'INVALID_ARGUMENT', message });
  assert.notEqual(await client.semaphore('s-5', { permits: 5 }).tryAcquire({ count: 5 }), null);
  await old.release();
  assert.notEqual(await client.semaphore('s', { permits: 5 }).tryAcquire({ count: 5 }), null);
});

test('lockAll acquires all locks or none', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const b = await client.lock('b');
  const both = other.lockAll(['a', { name: 'b', mode: 'shared' }]);
  await until(async () => (await waiting(client, 'b')) === 1);
  // `a` is free, but a later request cannot overtake the queued one.
  assert.equal(await client.tryLock('a'), null);
  await b.release();
  const held = await both;
  assert.equal(held.name, 'a, b');
  const shared = await client.tryLock('b', { mode: 'shared' });
  assert.ok(shared !== null);
  await held.release();
  assert.ok((await client.tryLock('a')) !== null);
});

test('the holder is notified when another request waits', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const lock = await client.lock('l');
  const contended = new Promise<void>((resolve) => {
    lock.on('contended', resolve);
  });
  const next = other.lock('l');
  await contended;
  assert.equal(lock.isContended, true);
  const third = client.lock('l');
  await until(async () => (await waiting(client, 'l')) === 2);
  await lock.release();
  const second = await next;
  await until(() => second.isContended);
  await second.release();
  assert.equal((await third).isContended, false);
});

test('a request that completes a cycle through heldLocks fails with DEADLOCK', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const a = await client.lock('a');
  const b = await other.lock('b');
  const first = client.lock('b', { heldLocks: [a] });
  await until(async () => (await waiting(client, 'b')) === 1);
  await assert.rejects(other.lock('a', { heldLocks: [b] }), (error: Error & { code?: string; details?: object }) => {
    assert.equal(error.code, 'DEADLOCK');
    assert.match(JSON.stringify(error.details), /lock \\"a\\" .* → lock \\"b\\" .* → lock \\"a\\"/);
    return true;
  });
  await b.release();
  await (await first).release();
  await a.release();
  await assert.rejects(client.lock('b', { heldLocks: [a] }), { code: 'LOCK_LOST' });
});

test('heldLocks accepts only locks of the same session', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const session = await client.session();
  const a = await client.lock('a', { session });
  await assert.rejects(
    client.lock('b', { heldLocks: [a] }),
    /heldLocks must list locks of the same session, but a belongs to another/,
  );
  assert.ok(await client.lock('b', { session, heldLocks: [a] }));
});

test('higher priorities are granted first and appear in inspectLock', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const held = await client.lock('l');
  const order: string[] = [];
  const enqueue = async (label: string, priority: number): Promise<void> => {
    const before = (await inspectLock(client, 'l')).waiting;
    const granted = other.lock('l', { priority }).then(async (lock) => {
      order.push(label);
      await lock.release();
    });
    turns.push(granted);
    await until(async () => (await inspectLock(client, 'l')).waiting === before + 1);
  };
  const turns: Promise<void>[] = [];
  await enqueue('plain', 0);
  await enqueue('urgent', 200);
  await enqueue('soon', 7);
  const { queue } = await inspectLock(client, 'l');
  assert.deepEqual(
    queue.map(({ priority }) => priority),
    [200, 7, 0],
  );
  await held.release();
  await Promise.all(turns);
  assert.deepEqual(order, ['urgent', 'soon', 'plain']);
  await assert.rejects(client.lock('l', { priority: 256 }), { code: 'INVALID_ARGUMENT', message: /priority/ });
  await assert.rejects(client.lock('l', { priority: -1 }), { code: 'INVALID_ARGUMENT', message: /priority/ });
});
