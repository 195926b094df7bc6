import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Channel, Member, MemberId } from '@conclave/member';
import { decodeEvents, limits, type Operation } from '@conclave/protocol';
import { startMembers } from '../testing/cluster.ts';
import { bytes, get, put, RawClient } from '../testing/raw-client.ts';
import { until } from '../testing/until.ts';
import { decodePeerFrame } from './peers/codec.ts';

/** Starts a cluster for this test, and connects one client to each member. */
async function clientsOf(context: TestContext): Promise<[RawClient, RawClient, RawClient]> {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  const [a, b, c] = cluster.ids.map((id) => cluster.member(id)) as [Member, Member, Member];
  const clients: [RawClient, RawClient, RawClient] = [new RawClient(a), new RawClient(b), new RawClient(c)];
  for (const client of clients) await client.wait('welcome');
  return clients;
}

test('a write through any member is read through any other, and a watch sees it', async (context) => {
  const clients = await clientsOf(context);
  clients[2].send({
    type: 'watchCreate',
    isPacked: null,
    watch: 1,
    selectors: [{ key: bytes('k'), end: bytes('l') }],
    from: { at: 'revision', revision: 1 },
    keysOnly: false,
    previous: false,
    events: 'all',
    progressMs: null,
    onCompaction: 'error',
    creditBytes: 100_000,
  });
  for (const [i, client] of clients.entries()) {
    assert.deepEqual(await client.call(put(`k${i}`, `v${i}`)), { type: 'put', revision: i + 2, previous: null });
  }
  for (const client of clients) {
    const result = await client.call(get('k1'));
    assert.equal(result.type === 'range' ? new TextDecoder().decode(result.entries[0]?.value ?? undefined) : '', 'v1');
  }
  await clients[2].wait('watchEvents', ({ bytes: events }) => decodeEvents(events).revision === 4);
  const seen = clients[2].received.flatMap((message) =>
    message.type === 'watchEvents' ? [decodeEvents(message.bytes).revision] : [],
  );
  assert.deepEqual(seen, [2, 3, 4]);
});

test('a lock passes to the next waiter when it is released or its session expires', async (context) => {
  const [a, b, c] = await clientsOf(context);
  const name = { kind: 'lock', name: bytes('deploy') } as const;
  const claims = [{ mode: 'exclusive', name }] as const;
  const rest = { wait: true, value: null, lockDelayMs: 0, heldLocks: [], priority: 0 };
  const acquire: Operation = { type: 'lockAcquire', claims, ...rest };
  const [first, second, third] = [await a.openSession(60_000), await b.openSession(1_000), await c.openSession(60_000)];
  const held = await a.call(acquire, { session: first, sequence: 1 });
  assert.equal(held.type === 'lockAcquire' && held.state, 'held');
  const queued = await b.call(acquire, { session: second, sequence: 1 });
  assert.deepEqual(queued.type === 'lockAcquire' && queued.state, 'queued');
  await c.call(acquire, { session: third, sequence: 1 });
  const fence = held.type === 'lockAcquire' && held.state === 'held' ? held.fence : 0;
  await a.call({ type: 'lockRelease', sequence: 1, fence, successor: null }, { session: first, sequence: 2 });
  const granted = await b.wait('granted');
  assert.ok(granted.fence > fence);
  // The second session is never renewed, so it expires and the third gets the lock.
  const last = await c.wait('granted');
  assert.ok(last.fence > granted.fence);
  assert.equal((await b.wait('sessionEnded')).cause, 'expired');
});

test('a stopping member fails pending keepalives before it says goodbye', async (context) => {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  for (const id of cluster.ids) {
    const other = new RawClient(cluster.member(id) as Member);
    await other.wait('welcome');
    // The longest TTL has the longest batching delay, so the keepalive stays pending.
    const session = await other.openSession(limits.maxTtlMs);
    other.send({ type: 'keepalive', id: 99, leases: [session], holds: [] }, { type: 'statusRequest', id: 100 });
    await other.wait('status');
    await cluster.kill(id);
    const last = other.received.slice(-2);
    assert.deepEqual(
      last.map(({ type }) => type),
      ['error', 'goodbye'],
      `member ${id}`,
    );
    assert.ok(last[0]?.type === 'error' && last[0].id === 99 && last[0].error.code === 'UNAVAILABLE');
    await cluster.restart(id);
    await until(() => cluster.leader !== null);
  }
});

test('only the loss of the control channel makes a follower suspect its leader', async (context) => {
  const cluster = await startMembers();
  context.after(() => cluster.stop());
  const turn = async (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  while (!cluster.ids.every((id) => (cluster.member(id)?.status.leader ?? null) !== null)) await turn();
  const leader = cluster.leader as MemberId;
  const follower = cluster.member(cluster.ids.find((id) => id !== leader) ?? 0) as Member;
  /** Reports the channel as lost until the follower drops its leader. Returns the number of reports. */
  const timesUntilItActs = async (channel: Channel, max: number): Promise<number> => {
    let times = 0;
    for (; times < max && follower.status.leader !== null; times++) {
      follower.peerLost(leader, channel);
      await turn();
    }
    return times;
  };
  assert.equal(await timesUntilItActs('bulk', 500), 500);
  assert.equal(await timesUntilItActs('snapshot', 500), 500);
  assert.ok((await timesUntilItActs('control', 100_000)) < 100_000);
});

for (const hasClient of [false, true]) {
  test(`a follower that starts ${hasClient ? 'with' : 'without'} a client tells its leader so`, async (context) => {
    const cluster = await startMembers();
    context.after(() => cluster.stop());
    let reports: boolean[] = [];
    const { carry } = cluster.world;
    context.mock.method(cluster.world, 'carry', (...[path, deliver, frame]: Parameters<typeof carry>) => {
      const [from, to] = path.split('>').map(Number) as [MemberId, MemberId];
      for (const sent of from === 1 ? decodePeerFrame(frame, from, to) : [])
        if (sent.type === 'raft' && sent.message.type === 'heartbeatResponse') reports.push(sent.message.hasWaiters);
      carry(path, deliver, frame);
    });
    await cluster.kill(1);
    await until(() => cluster.leader !== null);
    reports = [];
    await cluster.restart(1, (member) => hasClient && new RawClient(member));
    await until(() => reports.length > 0);
    assert.equal(reports[0], hasClient);
  });
}
