// A member passes its clients on before it stops. Time is virtual.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Member } from '@conclave/member';
import { Harness } from '../../testing/harness.ts';
import type { Client } from '../client.ts';
import { connectedMember } from '../internal.ts';

/** The number of clients that a member disconnects at once when it stops. */
const few = 250;

/** Connects `count` clients to a follower. */
async function start(context: TestContext, count: number) {
  const harness = await Harness.start(context);
  const { cluster } = harness;
  const id = cluster.ids.find((other) => other !== cluster.leader) as number;
  const member = cluster.member(id) as Member;
  const join = async (): Promise<Client> =>
    (await harness.client({ endpoints: [cluster.endpoints[id - 1] as string], preferLeader: false })).client;
  const clients = await Promise.all(Array.from({ length: count }, join));
  await harness.sleep(1_000);
  /** Returns how long the drain took. */
  const drain = async (maxMs: number): Promise<number> => {
    const startedMs = member.clock.nowMs();
    member.announceStop();
    await member.drain(maxMs);
    return member.clock.nowMs() - startedMs;
  };
  const countStaying = (): number => clients.filter((client) => connectedMember(client) === id).length;
  return { harness, id, clients, drain, countStaying };
}

test('a stopping member passes its clients on gradually, those with the shortest TTL first', async (context) => {
  const { clients, countStaying, drain, harness, id } = await start(context, few + 100);
  const [long, short] = clients.slice(-2) as [Client, Client];
  const locks = [await long.lock('long'), await short.lock('short', { ttlMs: 1_000 })];
  const order: Client[] = [];
  for (const client of clients) client.on('state', (state) => state === 'reconnecting' && order.push(client));

  const draining = drain(7_000);
  await harness.sleep(200);
  assert.ok(order.length > 0 && order.length <= 50, `${order.length} clients have left after 200 ms`);
  assert.ok(order[0] === short && order[1] === long, 'clients with sessions go first');
  await draining;
  await harness.sleep(2_000);
  assert.equal(countStaying(), few);
  assert.equal(order.length, 100, 'no client was disconnected twice');
  for (const lock of locks) lock.assertHeld();

  const { client, network } = await harness.client();
  for (let round = 0; round < 5; round++) {
    network.current?.cut();
    await client.get('k');
    assert.notEqual(connectedMember(client), id, 'it accepts no new client');
  }
});

test('a drain speeds up to finish in time', async (context) => {
  const { countStaying, drain, harness } = await start(context, few + 100);
  assert.ok((await drain(100)) < 150, 'at the usual rate, it would take 400 ms');
  await harness.sleep(100);
  assert.equal(countStaying(), few);
});

test('a member with few clients stops at once', async (context) => {
  const { drain } = await start(context, few);
  assert.equal(await drain(7_000), 0);
});

test('a drain ends when another member stops too, because the clients then have no majority', async (context) => {
  const { drain, harness } = await start(context, few + 100);
  const draining = drain(7_000);
  harness.cluster.member(harness.cluster.leader as number)?.announceStop();
  assert.ok((await draining) < 100, 'the whole drain would take 400 ms');
});
