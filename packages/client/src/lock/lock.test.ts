import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError, type ConclaveErrorCode } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import type { Client } from '../client.ts';
import { perform } from '../internal.ts';

async function holderOf(client: Client, name: string): Promise<{ fence: number | null; waiting: number }> {
  const operation = { type: 'lock', name: { kind: 'lock', name: new TextEncoder().encode(name) } } as const;
  const { lock } = await perform(client, operation);
  return { fence: lock.holders.find(({ delayMs }) => delayMs === null)?.fence ?? null, waiting: lock.waiting };
}

test('a lock survives moving to another member', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  const lock = await client.lock('l');
  const before = network.current?.memberId;
  await network.kill(before ?? 0);
  await until(() => client.state === 'ready');
  assert.notEqual(network.current?.memberId, before);
  assert.equal(lock.signal.aborted, false);
  lock.assertHeld();
  assert.deepEqual(await holderOf(other, 'l'), { fence: lock.fence, waiting: 0 });
  await lock.release();
  assert.deepEqual(await holderOf(other, 'l'), { fence: null, waiting: 0 });
});

test('the signal aborts before the server can grant the next one', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: next } = await harness.client();
  const lock = await client.lock('l', { ttlMs: 1_000 });
  const granted = next.lock('l');
  await until(async () => (await holderOf(next, 'l')).waiting === 1);
  const order: string[] = [];
  lock.signal.addEventListener('abort', () => order.push('aborted'));
  // Partition the holder silently.
  for (const id of harness.cluster.ids) network.down.add(id);
  network.current?.silence();
  const second = await granted;
  order.push('granted');
  assert.deepEqual(order, ['aborted', 'granted']);
  assert.ok(second.fence > lock.fence);
  assert.throws(() => lock.assertHeld(), { code: 'LOCK_LOST' });
  assert.throws(() => lock.guard(), { code: 'LOCK_LOST' });
  assert.ok(ConclaveError.is(lock.signal.reason, 'LOCK_LOST'));
  await lock.release();
  assert.equal((await holderOf(next, 'l')).fence, second.fence);
});

test('after a process pause, assertHeld detects the loss before any timer runs', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const session = await client.session({ ttlMs: 2_000 });
  const lock = await client.lock('l', { session });
  assert.ok(session.remainingMs() > 1_000);
  network.skippedMs = 2_000;
  assert.throws(() => lock.assertHeld(), { code: 'LOCK_LOST' });
  assert.equal(session.state, 'expired');
  assert.equal(session.signal.aborted, true);
  assert.equal(session.remainingMs(), 0);
});

test('after a process pause, holds abort before any response is delivered', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const lock = await client.lock('l', { ttlMs: 2_000 });
  let abortedAtResponse: boolean | null = null;
  const read = (async () => {
    await client.get('k');
    abortedAtResponse = lock.signal.aborted;
  })();
  network.skippedMs = 2_000;
  await read;
  assert.equal(abortedAtResponse, true);
});

test('the signal of a partitioned holder aborts before a revoked lock is granted again', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: next } = await harness.client();
  const lock = await client.lock('l', { ttlMs: 1_000 });
  const granted = next.lock('l');
  await until(async () => (await holderOf(next, 'l')).waiting === 1);
  const order: string[] = [];
  lock.signal.addEventListener('abort', () => order.push('aborted'));
  for (const id of harness.cluster.ids) network.down.add(id);
  network.current?.silence();
  const name = { kind: 'lock', name: new TextEncoder().encode('l') } as const;
  const { revoked } = await perform(next, { type: 'lockRevoke', name, fence: lock.fence, holder: null, now: false });
  assert.equal(revoked, true);
  await granted;
  order.push('granted');
  assert.deepEqual(order, ['aborted', 'granted']);
});

test('a revocation is pushed to the holder with author and reason, and affects only that lock', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: operator } = await harness.client({ author: 'ops' });
  const session = await client.session({ ttlMs: 60_000 });
  const lock = await client.lock('l', { session });
  const other = await client.lock('other', { session });
  const granted = operator.lock('l');
  granted.catch(() => {});
  await until(async () => (await holderOf(operator, 'l')).waiting === 1);
  network.framesSent.length = 0;
  const name = { kind: 'lock', name: new TextEncoder().encode('l') } as const;
  const operation = { type: 'lockRevoke', name, fence: lock.fence, holder: null, now: false } as const;
  const { delayMs } = await perform(operator, operation, { reason: 'node 7 hangs' });
  assert.equal(delayMs, 60_000);
  await until(() => lock.signal.aborted);
  // The client sent nothing, so it learned of the revocation from the push.
  assert.deepEqual(network.framesSent, []);
  const reason: unknown = lock.signal.reason;
  assert.ok(ConclaveError.is(reason, 'LOCK_LOST'));
  assert.match(reason.message, /revoked by ops: node 7 hangs; the next grant is delayed by 60000 ms/);
  assert.throws(() => lock.assertHeld(), { code: 'LOCK_LOST' });
  other.assertHeld();
  assert.equal(session.state, 'active');
  // The next grant still waits for the holder's TTL.
  assert.deepEqual(await holderOf(operator, 'l'), { fence: null, waiting: 1 });
  await lock.release();
  assert.equal((await holderOf(operator, 'other')).fence, other.fence);
});

test('an immediate revocation grants the lock at once and still notifies the holder', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: operator } = await harness.client();
  const lock = await client.lock('l', { ttlMs: 60_000 });
  const granted = operator.lock('l');
  await until(async () => (await holderOf(operator, 'l')).waiting === 1);
  network.framesSent.length = 0;
  const name = { kind: 'lock', name: new TextEncoder().encode('l') } as const;
  await perform(operator, { type: 'lockRevoke', name, fence: lock.fence, holder: null, now: true });
  const next = await granted;
  assert.ok(next.fence > lock.fence);
  await until(() => lock.signal.aborted);
  assert.deepEqual(network.framesSent, []);
  assert.match(String(lock.signal.reason), /another client may already hold it/);
});

test('a grant that arrives together with its revocation is not returned to the caller', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: operator } = await harness.client();
  const session = await client.session({ ttlMs: 60_000 });
  let isRevoked = false;
  network.filters.toClient = (message) => {
    isRevoked ||= message.type === 'revoked';
    return true;
  };
  const deliver = network.holdBack();
  const acquiring = client.lock('l', { session });
  await until(async () => (await holderOf(operator, 'l')).fence !== null);
  const fence = (await holderOf(operator, 'l')).fence ?? 0;
  const name = { kind: 'lock', name: new TextEncoder().encode('l') } as const;
  await perform(operator, { type: 'lockRevoke', name, fence, holder: null, now: true });
  await until(() => isRevoked);
  deliver();
  const lock = await acquiring;
  assert.ok(lock.fence > fence, `got fence ${lock.fence}, but ${fence} was revoked`);
  lock.assertHeld();
});

test('a holder that was disconnected detects a revocation when it reconnects', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: operator } = await harness.client();
  const lock = await client.lock('l', { ttlMs: 60_000 });
  for (const id of harness.cluster.ids) network.down.add(id);
  network.current?.cut();
  await until(() => client.state === 'reconnecting');
  const name = { kind: 'lock', name: new TextEncoder().encode('l') } as const;
  await perform(operator, { type: 'lockRevoke', name, fence: lock.fence, holder: null, now: false });
  network.down.clear();
  await until(() => lock.signal.aborted);
  assert.ok(ConclaveError.is(lock.signal.reason, 'LOCK_LOST'));
});

test('a wait that is canceled or times out leaves no grant behind', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: waiter, network } = await harness.client();
  const lock = await client.lock('l');
  const controller = new AbortController();
  const cancelled = waiter.lock('l', { signal: controller.signal }).catch((error: unknown) => error);
  const timedOut = waiter.lock('l', { timeoutMs: 50 }).catch((error: unknown) => error);
  await until(async () => (await holderOf(client, 'l')).waiting === 2);
  controller.abort('never mind');
  const first = await cancelled;
  const second = await timedOut;
  assert.ok(ConclaveError.is(first, 'CANCELLED') && first.outcome === 'not-applied');
  assert.ok(ConclaveError.is(second, 'LOCK_BUSY') && second.outcome === 'not-applied');
  await until(async () => (await holderOf(client, 'l')).waiting === 0);

  // A grant that races with the cancellation is released.
  const late = new AbortController();
  network.filters.toClient = (message) => {
    if (message.type === 'granted') late.abort();
    return true;
  };
  const race = waiter.lock('l', { signal: late.signal }).catch((error: unknown) => error);
  await until(async () => (await holderOf(client, 'l')).waiting === 1);
  await lock.release();
  assert.ok(ConclaveError.is(await race, 'CANCELLED'));
  await until(async () => (await holderOf(client, 'l')).fence === null);
});

test('a wait survives a reconnect, even if the grant was pushed to the old connection', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: waiter, network } = await harness.client();
  const lock = await client.lock('l');
  const waiting = waiter.lock('l');
  await until(async () => (await holderOf(client, 'l')).waiting === 1);
  let pushes = 0;
  network.filters.toClient = (message) => message.type !== 'granted' || pushes++ > 0;
  await lock.release();
  const second = await waiting;
  assert.equal(pushes, 1);
  assert.equal((await holderOf(client, 'l')).fence, second.fence);
});

test('a prompt grant counts its TTL from the acquire, and a late one is confirmed by a query', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: waiter, network } = await harness.client();
  const countQueries = (): number => network.framesSent.flat().filter(({ type }) => type === 'query').length;
  const waitFor = async (ttlMs: number, enough: (sinceMs: number) => boolean): Promise<readonly [number, number]> => {
    const session = await waiter.session({ ttlMs });
    const lock = await client.lock('l', { ttlMs: 60_000 });
    const sinceMs = harness.cluster.world.clock.nowMs();
    const waiting = waiter.lock('l', { session });
    await until(async () => (await holderOf(client, 'l')).waiting === 1);
    await until(() => enough(harness.cluster.world.clock.nowMs() - sinceMs));
    // This write renews the session, but it must not extend the hold.
    await waiter.put('k', 'v', { session });
    network.framesSent.length = 0;
    await lock.release();
    const next = await waiting;
    const polls = countQueries();
    const left = next.remainingMs() + (harness.cluster.world.clock.nowMs() - sinceMs);
    await next.release();
    await session.close();
    return [polls, left];
  };
  const ttlMs = 9_000;
  const [polls, counted] = await waitFor(ttlMs, (sinceMs) => sinceMs > 400);
  assert.equal(polls, 0);
  assert.ok(counted <= ttlMs, `the hold lasts ${counted} ms from the acquire, but the TTL is ${ttlMs}`);
  const [latePolls] = await waitFor(1_000, (sinceMs) => sinceMs > 400);
  assert.ok(latePolls > 0, 'the late grant was not confirmed');
});

test('a long wait does not hold up the other mutations of its session', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: busy, network } = await harness.client();
  const lock = await client.lock('l');
  const waiting = busy.lock('l');
  await until(async () => (await holderOf(client, 'l')).waiting === 1);
  await Promise.all(Array.from({ length: 1_500 }, (_, n) => busy.put(`k${n % 5}`, `${n}`)));
  network.current?.cut();
  await until(() => busy.state === 'ready');
  await lock.release();
  await (await waiting).release();
});

test('lock requests survive a reconnect even if they outnumber the session window', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: busy, network } = await harness.client();
  const lock = await client.lock('l');
  const count = limits.maxSessionWindow + 76;
  const waiting = Promise.all(Array.from({ length: count }, () => busy.lock('l', { mode: 'shared' })));
  waiting.catch(() => {});
  await until(async () => (await holderOf(client, 'l')).waiting === count);
  network.current?.cut();
  await busy.put('k', 'v');
  await lock.release();
  assert.equal((await waiting).length, count);
});

test('a retried release never frees a newer hold', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  const lock = await client.lock('l');
  let lost = 0;
  network.filters.toClient = (message) => message.type !== 'result' || lost++ > 0;
  const next = other.lock('l');
  await until(async () => (await holderOf(other, 'l')).waiting === 1);
  await lock.release();
  assert.equal(lost > 1, true);
  const newer = await next;
  await lock.release();
  assert.equal((await holderOf(other, 'l')).fence, newer.fence);
  newer.assertHeld();
});

test('withLock releases the lock if the work throws, and concurrent calls run one at a time', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  await assert.rejects(
    client.withLock('l', () => Promise.reject(new Error('work failed'))),
    /work failed/,
  );
  let inside = 0;
  const fences: number[] = [];
  await Promise.all(
    Array.from({ length: 10 }, () =>
      client.withLock('l', async ({ fence }) => {
        assert.equal(++inside, 1);
        fences.push(fence);
        await client.get('k');
        inside--;
      }),
    ),
  );
  assert.deepEqual(
    fences,
    fences.toSorted((a, b) => a - b),
  );
  assert.equal(new Set(fences).size, 10);
});

test('invalid lock arguments are rejected with the right error code', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const long = 'x'.repeat(1_025);
  const cases: readonly (readonly [() => Promise<unknown>, ConclaveErrorCode])[] = [
    [() => client.lock(''), 'INVALID_ARGUMENT'],
    [() => client.lock(long), 'TOO_LARGE'],
    [() => client.tryLock(''), 'INVALID_ARGUMENT'],
    [() => client.lock('l', { lockDelayMs: -1 }), 'INVALID_ARGUMENT'],
    [() => client.lock('l', { mode: 'none' as 'shared' }), 'INVALID_ARGUMENT'],
    [() => client.lockAll('ab' as never), 'INVALID_ARGUMENT'],
    [() => client.withLock(['a'], async () => {}, { owner: {} } as object), 'INVALID_ARGUMENT'],
    [async () => client.semaphore('s', { permits: 0 }).acquire(), 'INVALID_ARGUMENT'],
    [() => client.semaphore('s', { permits: 2 }).tryAcquire({ count: 3 }), 'INVALID_ARGUMENT'],
    [async () => client.election('').campaign('v'), 'INVALID_ARGUMENT'],
    [async () => client.election(long).campaign('v'), 'TOO_LARGE'],
  ];
  for (const [call, code] of cases) {
    await assert.rejects(
      call,
      (error) => ConclaveError.is(error, code) && error.outcome === 'not-applied',
      call.toString(),
    );
  }
});
