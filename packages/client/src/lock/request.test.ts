import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { decodeOperation, type ErrorCode, type Operation } from '@conclave/protocol';
import { fillQueue } from '../../testing/full-queue.ts';
import { Harness, until } from '../../testing/harness.ts';
import type { TestNetwork } from '../../testing/network.ts';
import { inspectLock } from '../admin/locks.ts';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import { perform } from '../internal.ts';
import { getIdentity } from '../session/session.ts';

async function countWaiters(client: Client, name: string): Promise<number> {
  const operation = { type: 'lock', name: { kind: 'lock', name: new TextEncoder().encode(name) } } as const;
  return (await perform(client, operation)).lock.waiting;
}

test('release, cancel and session close are accepted while the queue is full', async (context) => {
  const harness = await Harness.start(context);
  const { client: other } = await harness.client();
  const { client, network } = await harness.client();
  const lock = await client.lock('held');
  const session = await client.session({ ttlMs: 60_000 });
  await client.lock('of the session', { session });
  const first = await other.lock('awaited');
  const controller = new AbortController();
  const waiting = client.lock('awaited', { signal: controller.signal });
  await until(async () => (await countWaiters(other, 'awaited')) === 1);

  const reads = await fillQueue(harness, client, network);
  controller.abort('never mind');
  await assert.rejects(waiting, { code: 'CANCELLED' });
  const cleanedUp = Promise.all([lock.release(), session.close()]);
  network.down.clear();
  await Promise.all([reads.settled, cleanedUp]);

  assert.notEqual(await other.tryLock('held'), null, 'the lock was not released');
  assert.notEqual(await other.tryLock('of the session'), null, 'the session was not closed');
  await until(async () => (await countWaiters(other, 'awaited')) === 0);
  await first.release();
});

/** Counts the operations of one type, and rejects the first `times` of them before they reach the member. */
function rejectOperations(
  network: TestNetwork,
  type: Operation['type'],
  code: ErrorCode,
  times = 1,
): { readonly sent: number } {
  const counted = { sent: 0 };
  network.filters.reject = (message) => {
    if (message.type !== 'mutate' || decodeOperation(message.operation).type !== type) return null;
    return ++counted.sent <= times ? { code, message: 'not now', outcome: 'unknown', details: {} } : null;
  };
  return counted;
}

/** Errors that do not come from the log. */
const memberErrors = ['INTERNAL', 'NO_SPACE', 'OUTCOME_UNKNOWN'] as const;

async function startClients(context: TestContext): Promise<{ client: Client; network: TestNetwork; other: Client }> {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  return { client, network, other };
}

test('a failed acquire is canceled only if it may have been applied', async (context) => {
  const { client, network } = await startClients(context);
  const cancelsAfter = async (outcome: 'not-applied' | 'unknown'): Promise<number> => {
    let cancels = 0;
    network.filters.reject = (message) => {
      const type = message.type === 'mutate' ? decodeOperation(message.operation).type : null;
      if (type === 'lockCancel') cancels++;
      return type === 'lockAcquire' ? { code: 'INTERNAL', message: 'not now', outcome, details: {} } : null;
    };
    await assert.rejects(client.lock('l'), { code: 'INTERNAL' });
    await client.put('after the cancel', '');
    return cancels;
  };
  assert.deepEqual([await cancelsAfter('not-applied'), await cancelsAfter('unknown')], [0, 1]);
});

test('a release is retried until it commits', async (context) => {
  const { client, network, other } = await startClients(context);
  for (const code of memberErrors) {
    const lock = await client.lock('l');
    const releases = rejectOperations(network, 'lockRelease', code);
    await lock.release();
    assert.equal(releases.sent, 2, code);
    await (await other.lock('l')).release();
  }
});

test('a cancel is retried until it commits', { timeout: 20_000 }, async (context) => {
  const { client, network, other } = await startClients(context);
  await other.lock('l');
  for (const code of memberErrors) {
    const cancels = rejectOperations(network, 'lockCancel', code);
    const waiting = client.lock('l', { timeoutMs: 200 });
    waiting.catch(() => {});
    await until(async () => (await countWaiters(other, 'l')) === 1);
    await assert.rejects(waiting, { code: 'LOCK_BUSY' });
    await until(async () => (await countWaiters(other, 'l')) === 0);
    assert.equal(cancels.sent, 2, code);
  }
});

test('a session close is retried until it commits', async (context) => {
  const { client, network, other } = await startClients(context);
  for (const code of memberErrors) {
    const session = await client.session({ ttlMs: 60_000 });
    await client.lock(code, { session });
    const closes = rejectOperations(network, 'sessionClose', code);
    await session.close();
    assert.equal(closes.sent, 2, code);
    assert.notEqual(await other.tryLock(code), null);
  }
});

test('a release that keeps failing does not block closing the session or the client', {
  timeout: 20_000,
}, async (context) => {
  const { client, network, other } = await startClients(context);
  const session = await client.session({ ttlMs: 60_000 });
  const lock = await client.lock('l', { session });
  const releases = rejectOperations(network, 'lockRelease', 'INTERNAL', Number.POSITIVE_INFINITY);
  const released = lock.release();
  await until(() => releases.sent >= 2);
  await session.close();
  await released;
  assert.notEqual(await other.tryLock('l'), null);
  await client.close();
  await until(() => network.timersRunning === 0);
});

test('a hold that is not confirmed in time is canceled, although its session stays alive', {
  timeout: 20_000,
}, async (context) => {
  const harness = await Harness.start(context);
  const { client: other } = await harness.client();
  const { client, network } = await harness.client();
  const session = await client.session({ ttlMs: 1_500 });
  const lock = await client.lock('held', { session });
  // Writes renew the session but do not confirm its holds.
  network.filters.reject = ({ type }) =>
    type === 'keepalive' ? { code: 'UNAVAILABLE', message: 'not now', outcome: 'not-applied', details: {} } : null;
  await until(async () => {
    await client.put('mine', 'x', { session });
    return lock.signal.aborted;
  });
  assert.match(String(lock.signal.reason), /not renewed within its TTL/);
  assert.equal(session.state, 'active');
  await until(async () => {
    await client.put('mine', 'x', { session });
    return (await other.tryLock('held')) !== null;
  });
});

test('a grant whose response took longer than the TTL is canceled, so the retry does not queue behind it', async (context) => {
  const { client, network, other } = await startClients(context);
  const ttlMs = 60_000;
  const session = await client.session({ ttlMs });
  const { environment } = network;
  const { liveness } = getIdentity(getCore(client), session);
  const cancels = rejectOperations(network, 'lockCancel', 'INTERNAL', 0);
  for (const [halves, expectedCancels] of [
    [1, 0],
    [2, 1],
  ] as const) {
    const deliver = network.holdBack();
    const acquiring = client.lock('l', { session });
    await until(async () => (await inspectLock(other, 'l')).holding === 1);
    // Keep the session alive while the response ages, half a TTL at a time.
    for (let half = 0; half < halves; half++) {
      network.skippedMs += ttlMs / 2;
      liveness.confirm(environment.clock.nowMs());
    }
    deliver();
    const lock = await acquiring;
    lock.assertHeld();
    assert.equal(cancels.sent, expectedCancels);
    await lock.release();
  }
});

test('a grant that arrives in the same turn as the queued response is not missed', async (context) => {
  const { client, network, other } = await startClients(context);
  const session = await client.session();
  const first = await other.lock('l');
  let isGranted = false;
  network.filters.toClient = ({ type }) => {
    isGranted ||= type === 'granted';
    return true;
  };
  const deliver = network.holdBack();
  const acquiring = client.lock('l', { session, timeoutMs: 5_000 });
  await until(async () => (await countWaiters(other, 'l')) === 1);
  await first.release();
  await until(() => isGranted);
  deliver();
  (await acquiring).assertHeld();
});

test('a SESSION_EXPIRED response aborts the holds before any caller resumes', async (context) => {
  const { client, network } = await startClients(context);
  const session = await client.session();
  const lock = await client.lock('l', { session });
  const puts = rejectOperations(network, 'put', 'SESSION_EXPIRED');
  const deliver = network.holdBack();
  const put = client.put('k', 'v', { session });
  await until(() => puts.sent === 1);
  deliver();
  assert.equal(lock.signal.aborted, true);
  await assert.rejects(put, { code: 'OUTCOME_UNKNOWN', outcome: 'unknown' });
});
