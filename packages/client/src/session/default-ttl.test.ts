// The TTL that the cluster chooses, and the order in which a large fleet reconnects. Time is virtual.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import { inspectSession } from '../admin.ts';
import { LocalLease, SessionTtl } from './local-lease.ts';
import type { Session } from './session.ts';

const defaultTtl = { shortMs: 15_000, longMs: 60_000, largeFleetClients: 2 };

/** Connects one client. `grow` adds clients without sessions until the fleet is large. */
async function start(context: TestContext) {
  const harness = await Harness.start(context, 3, undefined, { tuning: { defaultTtl } });
  const grow = async (): Promise<void> => {
    for (const endpoint of harness.cluster.endpoints) await harness.client({ endpoints: [endpoint] });
    await harness.sleep(2_000);
  };
  return { harness, grow, ...(await harness.client()) };
}

test('the default TTL depends on the clients of all members, and an explicit one does not', async (context) => {
  const { client, grow } = await start(context);
  assert.equal((await client.session()).ttlMs, 15_000);
  await grow();
  const session = await client.session();
  assert.equal(session.ttlMs, 60_000);
  assert.equal((await inspectSession(client, session.id))?.ttlMs, 60_000);
  assert.equal((await client.session({ ttlMs: 15_000 })).ttlMs, 15_000);
  assert.ok((await client.lock('default')).remainingMs() > 55_000, 'a lock uses the default');
  assert.ok((await client.lock('explicit', { ttlMs: 15_000 })).remainingMs() < 15_000, 'unless it has a TTL');
});

test('a default TTL grows with the fleet, and an explicit one stays', async (context) => {
  const { client, grow, harness, network } = await start(context);
  const [chosen, explicit] = [await client.session(), await client.session({ ttlMs: 15_000 })];
  const lock = await client.lock('held', { session: chosen });
  await grow();
  await harness.sleep(15_000);
  const logged = async ({ id }: Session) => (await inspectSession(client, id))?.ttlMs;
  assert.deepEqual([chosen.ttlMs, await logged(chosen)], [60_000, 60_000]);
  assert.deepEqual([explicit.ttlMs, await logged(explicit)], [15_000, 15_000]);

  network.filters = { toClient: () => false, toMember: () => false };
  await harness.sleep(30_000);
  network.filters = {};
  await harness.sleep(40_000);
  lock.assertHeld();
  assert.equal(explicit.state, 'expired');
});

test('an extension covers only the requests that are sent after the client has learned of it', () => {
  const ttl = new SessionTtl(null);
  const lease = new LocalLease(ttl);
  ttl.reported(60_000, 100);
  lease.confirm(100);
  assert.equal(lease.ttlMs, 15_000);
  lease.confirm(101);
  assert.equal(lease.ttlMs, 60_000);
});

test('a waiter whose TTL has grown does not count a pushed grant from its old request', async (context) => {
  const { client, grow, harness } = await start(context);
  const held = await (await harness.client()).client.lock('contended');
  const waiting = client.lock('contended');
  await grow();
  await harness.sleep(15_000);
  await held.release();
  const lock = await waiting;
  assert.ok(lock.remainingMs() > 55_000, 'the grant was confirmed');
  assert.equal(lock.fence, held.fence + 1, 'it is the first grant after the release');
});

test('an open that is retried after the fleet has grown gets the TTL of the first attempt', async (context) => {
  const { client, grow, network } = await start(context);
  network.filters = { toClient: () => false };
  const opening = client.session();
  await grow();
  network.filters = {};
  const session = await opening;
  assert.equal(session.ttlMs, 15_000);
  assert.equal((await inspectSession(client, session.id))?.ttlMs, 15_000);
});

test('a watcher in a large fleet probes less, and still keeps its lock if its member goes silent', async (context) => {
  const { client, grow, harness, network } = await start(context);
  await grow();
  const lock = await client.lock('held');
  await client.mirror('limits');
  await harness.sleep(60_000);
  const pings = network.framesSent.flat().filter(({ type }) => type === 'ping').length;
  assert.ok(pings <= 12, `${pings} pings in a minute`);
  network.current?.silence();
  await harness.sleep(60_000);
  lock.assertHeld();
});
