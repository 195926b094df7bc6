import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { inspectLease, inspectLock, listLeaseKeys, listLeases, listLocks, revokeLock } from '../admin.ts';
import { leaseTimesLeft } from '../internal.ts';
import { grantLease, renewLease, revokeLease } from '../leases.ts';

test('inspectLock shows the holders and waiters', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client({ metadata: { host: 'a' } });
  const { client: other } = await harness.client();
  const { client: operator } = await harness.client({ identity: 'idempotency-key' });
  const lock = await client.lock('orders/42');
  const pendingLock = other.lock('orders/42');
  await until(async () => (await inspectLock(operator, 'orders/42')).waiting === 1);
  const info = await inspectLock(operator, 'orders/42');
  assert.deepEqual(
    [info.kind, info.name, info.permits, info.holding, info.holders[0]?.fence],
    ['lock', 'orders/42', null, 1, lock.fence],
  );
  const holder = await inspectLease(operator, info.holders[0]?.session ?? 0);
  assert.deepEqual([holder?.isSession, holder?.holds, holder?.metadata['host']], [true, 1, 'a']);
  const revoked = await revokeLock(operator, 'orders/42', { fence: lock.fence, now: true, reason: 'stuck' });
  assert.deepEqual(revoked, { revoked: true, delayMs: 0 });
  const granted = await pendingLock;
  assert.deepEqual(await revokeLock(operator, 'orders/42', { fence: lock.fence }), { revoked: false, delayMs: 0 });
  granted.assertHeld();
});

test('listLocks lists held locks by kind', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  await client.lock('b');
  await client.lock('a', { mode: 'shared' });
  await client.semaphore('s', { permits: 4 }).acquire({ count: 3 });
  await client.election('e').campaign('me');
  const listed: string[] = [];
  for (const kind of ['lock', 'semaphore', 'election'] as const) {
    for await (const lock of listLocks(client, { kind })) listed.push(`${lock.kind} ${lock.name} ${lock.holder?.mode}`);
  }
  assert.deepEqual(listed, ['lock a shared', 'lock b exclusive', 'semaphore s permits', 'election e exclusive']);
  const rest: string[] = [];
  for await (const { name } of listLocks(client, { after: 'a' })) rest.push(name);
  assert.deepEqual(rest, ['b']);
  assert.equal((await inspectLock(client, 's', { kind: 'semaphore' })).permits, 4);
});

test('leases can be granted, listed in pages, and revoked with their keys', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const leases = await Promise.all(Array.from({ length: 1_005 }, async () => grantLease(client, { ttlMs: 60_000 })));
  const [first = 0] = leases;
  await client.put('k', 'v', { lease: first });
  const found: number[] = [];
  for await (const { id, isSession } of listLeases(client)) if (!isSession) found.push(id);
  assert.deepEqual(
    found,
    leases.toSorted((a, b) => a - b),
  );
  const last: number[] = [];
  for await (const { id } of listLeases(client, { after: found.at(-3) ?? 0 })) last.push(id);
  assert.deepEqual(last, found.slice(-2));
  assert.equal((await inspectLease(client, first))?.keys, 1);
  assert.equal(await revokeLease(client, first, { reason: 'done' }), true);
  assert.equal(await revokeLease(client, first), false);
  assert.equal(await inspectLease(client, first), null);
  assert.equal(await client.get('k'), null);
});

test('any client can renew a lease, but only the owner can renew a session', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const lease = await grantLease(client, { ttlMs: 9_000_000_000_000 });
  assert.equal(await renewLease(other, lease), 9_000_000_000_000);
  assert.equal((await inspectLease(other, lease))?.ttlMs, 9_000_000_000_000);
  assert.ok(((await leaseTimesLeft(other, [lease]))[0] ?? 0) > 1_999_000_000, 'the lease has too little time left');
  const session = await client.session();
  await assert.rejects(renewLease(other, session.id), { code: 'FENCED' });
  assert.equal(await renewLease(client, session.id), 15_000);
  await revokeLease(client, lease);
  assert.equal(await renewLease(other, lease), null);
});

test('leaseTimesLeft works through any member and does not renew the lease', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const lease = await grantLease(client, { ttlMs: 60_000 });
  const session = await client.session({ ttlMs: 10_000 });
  const leases = [lease, session.id, lease + 1_000];
  let previousLeft = 60_001;
  for (const endpoint of harness.cluster.endpoints) {
    const { client: other } = await harness.client({ endpoints: [endpoint] });
    // If the query renewed the lease, the remaining time would never decrease.
    await until(async () => {
      const [left = null, sessionLeft = null, unknownLeft] = await leaseTimesLeft(other, leases);
      assert.ok(left !== null && left <= previousLeft && left > 50_000, `${left} after ${previousLeft}`);
      assert.ok(sessionLeft !== null && sessionLeft <= 10_000, `${sessionLeft}`);
      assert.equal(unknownLeft, null);
      const hasDecreased = left < previousLeft - 1;
      if (hasDecreased) previousLeft = left;
      return hasDecreased;
    });
  }
  assert.deepEqual(await leaseTimesLeft(client, []), []);
});

test('listLeaseKeys returns all keys in order, across pages', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const lease = await grantLease(client, { ttlMs: 60_000 });
  const keys = Array.from({ length: 1_005 }, (_, n) => `of/${String(n).padStart(5, '0')}`);
  await Promise.all(keys.toReversed().map(async (key) => client.put(key, '', { lease })));
  const found: string[] = [];
  for await (const key of listLeaseKeys(client, lease)) found.push(Buffer.from(key).toString());
  assert.deepEqual(found, keys);
  await revokeLease(client, lease);
  for await (const _ of listLeaseKeys(client, lease)) assert.fail('a revoked lease still has keys');
});
