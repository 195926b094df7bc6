import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/formats';
import { type LockDescription, wireLimits } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import type { Client } from '../client.ts';
import { perform } from '../internal.ts';

const name = { kind: 'lock', name: new TextEncoder().encode('l') } as const;

async function describeLock(client: Client): Promise<LockDescription> {
  return (await perform(client, { type: 'lock', name })).lock;
}

/** Returns the modes of all holders, such as `shared shared`. */
async function modes(client: Client): Promise<string> {
  return (await describeLock(client)).holders.map(({ mode }) => mode).join(' ');
}

const shared = { mode: 'shared' } as const;

test('an upgrade waits for the other holders, and each mode change gets a new fence', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const lock = await client.lock('l', shared);
  const reader = await other.lock('l', shared);
  assert.equal(await lock.tryUpgrade(), false);
  const [before, upgrading] = [lock.fence, lock.upgrade()];
  await until(async () => (await describeLock(client)).waiting === 1);
  assert.deepEqual([lock.mode, lock.fence], ['shared', before]);
  // The reader's member may apply the entry later.
  await until(async () => reader.isContended);
  const waiting = other.lock('l', shared);
  await until(async () => (await describeLock(client)).waiting === 2);
  await reader.release();
  await upgrading;
  assert.equal(lock.mode, 'exclusive');
  assert.ok(lock.fence > before);
  assert.equal(await modes(client), 'exclusive');
  const exclusive = lock.fence;
  assert.equal((await client.txn({ if: [lock.guard()], then: [{ put: 'k', value: 'v' }] })).ok, true);
  await lock.downgrade();
  assert.ok(lock.fence > exclusive);
  const second = await waiting;
  assert.equal((await client.txn({ if: [lock.guard()], then: [{ put: 'k', value: 'v' }] })).ok, true);
  assert.equal(await modes(client), 'shared shared');
  await lock.release();
  await second.release();
  assert.equal(await modes(client), '');
});

test('an abandoned upgrade leaves the lock shared, even if it races with the grant', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  const lock = await client.lock('l', shared);
  const reader = await other.lock('l', shared);
  await assert.rejects(lock.upgrade({ timeoutMs: 50 }), { code: 'LOCK_BUSY' });
  await until(async () => (await describeLock(client)).waiting === 0);
  // The upgrade was undone, so new readers are admitted again.
  await (await other.lock('l', shared)).release();

  const late = new AbortController();
  network.filters.toClient = (message) => {
    if (message.type === 'granted') late.abort();
    return true;
  };
  const race = until(async () =>
    lock.upgrade({ signal: late.signal }).then(
      () => true,
      (error: unknown) => {
        // The previous upgrade is still being undone.
        if (ConclaveError.is(error, 'INVALID_ARGUMENT')) return false;
        assert.ok(ConclaveError.is(error, 'CANCELLED'));
        return true;
      },
    ),
  );
  await until(async () => (await describeLock(client)).waiting === 1);
  await reader.release();
  await race;
  await until(async () => (await modes(client)) === 'shared' && (await describeLock(client)).waiting === 0);
  await until(async () => (await describeLock(client)).holders[0]?.fence === lock.fence);
  await lock.release();
  assert.equal(await modes(client), '');
});

test('a waiting upgrade survives a reconnect, and the lock can be released during the wait', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  for (const releases of [false, true]) {
    const lock = await client.lock('l', shared);
    const reader = await other.lock('l', shared);
    const upgrading = lock.upgrade().catch((error: unknown) => error);
    await until(async () => (await describeLock(other)).waiting === 1);
    // Drop the connection that carries the grant.
    let pushes = 0;
    network.filters.toClient = (message) => message.type !== 'granted' || pushes++ > 0;
    if (releases) await lock.release();
    await reader.release();
    const outcome = await upgrading;
    if (releases) assert.ok(ConclaveError.is(outcome, 'LOCK_LOST'));
    else assert.deepEqual([outcome, lock.mode, pushes], [undefined, 'exclusive', 1]);
    delete network.filters.toClient;
    await lock.release();
    await until(async () => (await modes(other)) === '');
  }
});

test('the second of two upgrades fails with DEADLOCK and keeps its shared lock', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const [one, two] = [await client.lock('l', shared), await other.lock('l', shared)];
  const upgrading = one.upgrade();
  await until(async () => (await describeLock(client)).waiting === 1);
  await assert.rejects(two.upgrade(), (error) => {
    return (
      ConclaveError.is(error, 'DEADLOCK') && error.outcome === 'not-applied' && /would deadlock/.test(error.message)
    );
  });
  two.assertHeld();
  await two.release();
  await upgrading;
  assert.equal(await modes(client), 'exclusive');
});

test('a hold stays alive during conversions, and a revocation ends a waiting upgrade', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const { client: other } = await harness.client();
  const session = await client.session({ ttlMs: 1_000 });
  const lock = await client.lock('l', { ...shared, session });
  const reader = await other.lock('l', shared);
  const sinceMs = harness.cluster.world.clock.nowMs();
  const first = lock.upgrade();
  await until(async () => (await describeLock(other)).waiting === 1);
  await assert.rejects(lock.downgrade(), { code: 'INVALID_ARGUMENT' });
  await reader.release();
  await first;
  await lock.downgrade();
  const again = await other.lock('l', shared);
  const upgrading = lock.upgrade().catch((error: unknown) => error);
  await until(async () => (await describeLock(other)).waiting === 1);
  // Wait longer than the TTL, to show that keepalives confirm the hold during the upgrade.
  await until(() => harness.cluster.world.clock.nowMs() - sinceMs > 1_600);
  lock.assertHeld();
  await perform(other, { type: 'lockRevoke', name, fence: lock.fence, holder: lock.guard().holder, now: true });
  assert.ok(ConclaveError.is(await upgrading, 'LOCK_LOST'));
  assert.equal((await describeLock(other)).waiting, 0);
  await again.release();
});

test('a hold whose upgrade notification was lost is not mistaken for revoked', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const { client: other } = await harness.client();
  let dropsGrants = true;
  network.filters.replace = (message) =>
    message.type === 'granted' && dropsGrants ? { type: 'contended', session: 999_999, sequence: 1 } : message;
  network.current?.cut();
  await until(() => client.state === 'ready');
  const session = await client.session({ ttlMs: 3_000 });
  // These fill the keepalive, so the next hold is confirmed by guard queries.
  const names = Array.from({ length: wireLimits.maxHoldsPerKeepalive }, (_, i) => `${i}`);
  await Promise.all(names.map(async (each) => client.lock(each, { session })));
  const lock = await client.lock('l', { ...shared, session });
  const reader = await other.lock('l', shared);
  const upgrading = lock.upgrade();
  await until(async () => (await describeLock(other)).waiting === 1);
  await reader.release();
  const countQueries = (): number => network.framesSent.flat().filter(({ type }) => type === 'query').length;
  const before = countQueries();
  await until(() => countQueries() > before + 1);
  lock.assertHeld();
  dropsGrants = false;
  network.current?.cut();
  await upgrading;
  assert.equal(lock.mode, 'exclusive');
});

test('a canceled mode change never leaves a handle exclusive while the lock is shared', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const lock = await client.lock('l');
  const signal = AbortSignal.abort();
  await lock.upgrade({ signal }).catch(() => {});
  // This write commits after any conversion that the session sent in the background.
  await client.put('k', 'v');
  assert.deepEqual([lock.mode, await modes(client)], ['exclusive', 'exclusive']);

  await assert.rejects(lock.downgrade({ signal }), { code: 'CANCELLED', outcome: 'unknown' });
  await client.put('k', 'v');
  assert.deepEqual([lock.mode, await modes(client)], ['shared', 'shared']);
});

test('an owner cannot reenter exclusively once a downgrade has started', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const owner = {};
  const lock = await client.lock('l', { owner });
  await Promise.all([lock.downgrade(), assert.rejects(client.lock('l', { owner }), { code: 'INVALID_ARGUMENT' })]);
});
