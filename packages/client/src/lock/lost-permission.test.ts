// Nobody is granted a lock without the permission for it.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { sha256 } from '@noble/hashes/sha2.js';
import { Harness, until } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import {
  blockPrincipal,
  createToken,
  inspectLock,
  revokeToken,
  setAccessMode,
  setPrincipal,
  setRole,
} from '../admin.ts';
import type { Client } from '../client.ts';

const denied = { code: 'PERMISSION_DENIED', outcome: 'not-applied' };

async function untilWaiting(admin: Client, name: string, count: number): Promise<void> {
  await until(async () => (await inspectLock(admin, name)).waiting === count);
}

/** Returns an admin that holds `a`, and an application that may hold any lock. */
async function start(context: TestContext) {
  const { admin, harness, issue } = await startSecured(context);
  const { client: app, network } = await harness.client({ credentials: (await issue()).token });
  return { admin, app, harness, network, held: await admin.lock('a', { mode: 'shared' }) };
}

test('a lost permission ends the wait, and leaves the holds and the other waits of the session', async (context) => {
  const { admin, app, held } = await start(context);
  const [kept, blocker] = [await app.lock('kept'), await admin.lock('b')];
  const refused = assert.rejects(app.lockAll(['a', 'free']), denied);
  const other = app.lock('b');
  await untilWaiting(admin, 'a', 1);
  await untilWaiting(admin, 'b', 1);
  const [behind, reader] = [admin.lock('b'), admin.lock('a', { mode: 'shared' })];
  await untilWaiting(admin, 'a', 2);
  await setRole(admin, 'app', ['locks hold b', 'locks hold free']);
  await refused;
  (await reader).assertHeld();
  await Promise.all([held.release(), blocker.release()]);
  await (await other).release();
  await behind;
  kept.assertHeld();
});

for (const [change, apply] of Object.entries({
  'loses its role': async (admin: Client) => setPrincipal(admin, 'app', []),
  'is blocked': async (admin: Client) => blockPrincipal(admin, 'app'),
})) {
  test(`a waiter that is cut off is not granted the lock after its principal ${change}`, async (context) => {
    const { admin, app, held, network } = await start(context);
    app.lock('a').catch(() => {});
    await untilWaiting(admin, 'a', 1);
    network.cutOff();
    await apply(admin);
    await held.release();
    assert.deepEqual((await inspectLock(admin, 'a')).holders, []);
  });
}

test('a revoked token ends its wait, and a client with another token of the principal waits on', async (context) => {
  const { admin, harness, issue } = await startSecured(context);
  const [held, revoked, valid] = [await admin.lock('a'), await issue(), await issue()];
  const { client: leaked, network } = await harness.client({ credentials: revoked.token });
  leaked.lock('a').catch(() => {});
  await untilWaiting(admin, 'a', 1);
  network.cutOff();
  const next = (await harness.client({ credentials: valid.token })).client.lock('a', { timeoutMs: 5_000 });
  await untilWaiting(admin, 'a', 2);
  await revokeToken(admin, revoked.id);
  await held.release();
  (await next).assertHeld();
});

test('the call of a blocked waiter fails without waiting for its session to expire', async (context) => {
  const { admin, app } = await start(context);
  const refused = assert.rejects(app.lock('a', { ttlMs: 300_000, timeoutMs: 10_000 }), { code: 'UNAUTHENTICATED' });
  await untilWaiting(admin, 'a', 1);
  await blockPrincipal(admin, 'app');
  await refused;
});

test('a lost permission ends the wait for an upgrade, and the hold stays shared', async (context) => {
  const { admin, app, held } = await start(context);
  const lock = await app.lock('a', { mode: 'shared' });
  const { fence } = lock;
  const refused = assert.rejects(lock.upgrade(), denied);
  await untilWaiting(admin, 'a', 1);
  await setRole(admin, 'app', ['locks read *']);
  await held.release();
  await refused;
  lock.assertHeld();
  const holders = (await inspectLock(admin, 'a')).holders.map((holder) => [holder.mode, holder.fence]);
  assert.deepEqual(holders, [['shared', fence]]);
});

test('the start of enforcement ends the waits that no role allows', async (context) => {
  const harness = await Harness.start(context, 1, ['wss://m1:1'], { hash: sha256 });
  const { client: anonymous } = await harness.client();
  const connectAs = async (name: string, ...roles: string[]): Promise<Client> =>
    (await harness.client({ credentials: (await createToken(anonymous, name, { roles })).token })).client;
  const [admin, app] = [await connectAs('ana', 'admin'), await connectAs('app', 'viewer')];
  const held = await admin.lock('a');
  const refused = [assert.rejects(app.lock('a'), denied), assert.rejects(anonymous.lock('a'))];
  await untilWaiting(admin, 'a', 2);
  const next = admin.lock('a');
  await untilWaiting(admin, 'a', 3);
  await setAccessMode(admin, 'enforce');
  await held.release();
  (await next).assertHeld();
  await Promise.all(refused);
});
