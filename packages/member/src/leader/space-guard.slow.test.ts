import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Member } from '@conclave/member';
import type { Operation, TxnOperation } from '@conclave/protocol';
import { startMembers, type VirtualCluster } from '../../testing/cluster.ts';
import { bytes, get, put, RawClient } from '../../testing/raw-client.ts';
import { until } from '../../testing/until.ts';

/** Starts a cluster, and connects one client to each member. */
async function setUp(context: TestContext, count = 3): Promise<{ cluster: VirtualCluster; clients: RawClient[] }> {
  const cluster = await startMembers(count);
  context.after(() => cluster.stop());
  const clients = cluster.ids.map((id) => new RawClient(cluster.member(id) as Member));
  for (const client of clients) await client.wait('welcome');
  await clients[0]?.call(put('before', '1'));
  return { cluster, clients };
}

function isNoSpaceError(error: unknown): boolean {
  return error instanceof Error && error.message.startsWith('NO_SPACE disk space is low');
}

/** Writes until the cluster responds with `NO_SPACE`. */
async function untilOutOfSpace(client: RawClient): Promise<void> {
  await until(async () => !(await isAccepted(client)));
}

async function isAccepted(client: RawClient): Promise<boolean> {
  try {
    assert.equal((await client.call(put('k', 'v'))).type, 'put');
    return true;
  } catch (error) {
    assert.ok(isNoSpaceError(error), String(error));
    return false;
  }
}

const remove = (key: string): Operation & TxnOperation => ({
  type: 'delete',
  range: { key: bytes(key), end: null },
  returnPrevious: false,
});

test('a leader that is low on disk space transfers leadership, and no write is rejected', async (context) => {
  const { clients, cluster } = await setUp(context);
  const low = cluster.leader ?? 0;
  cluster.setDiskLow(low, true);
  let writes = 0;
  while (cluster.leader === low || cluster.leader === null) {
    await clients[writes % clients.length]?.call(put('k', `${writes++}`));
    await cluster.sleep(10);
  }
  assert.ok(cluster.logs.some(({ by, message }) => by === low && message.startsWith('the disk is low: transferring')));
  const next = cluster.leader;
  for (const client of clients) await client.call(put('k', 'after'));
  const isKnown = (id: number): boolean => {
    const { members = [] } = cluster.member(id)?.status ?? {};
    return members.every(({ diskLow, id: member }) => diskLow === (member === low));
  };
  await until(() => cluster.ids.every(isKnown));
  // One follower that is low on disk space causes neither rejections nor another transfer.
  const untilMs = cluster.virtualTime.nowMs + 1_500;
  while (cluster.virtualTime.nowMs < untilMs) {
    await clients[0]?.call(put('k', 'still'));
    await cluster.sleep(10);
  }
  assert.equal(cluster.leader, next);
});

test('while no majority has space, only operations that grow the state are rejected, through any member', async (context) => {
  const { clients, cluster } = await setUp(context);
  const [first] = clients as [RawClient];
  const session = await first.openSession(60_000);
  const name = { kind: 'lock', name: bytes('deploy') } as const;
  const rest = { wait: true, value: null, lockDelayMs: 0, heldLocks: [], priority: 0 };
  const acquire: Operation = { type: 'lockAcquire', claims: [{ mode: 'exclusive', name }], ...rest };
  const held = await first.call(acquire, { session, sequence: 1 });
  const fence = held.type === 'lockAcquire' && held.state === 'held' ? held.fence : 0;
  const granted = await first.call({ type: 'leaseGrant', ttlMs: 60_000 });
  const lease = granted.type === 'leaseGrant' ? granted.lease : 0;

  for (const id of cluster.ids.slice(1)) cluster.setDiskLow(id, true);
  for (const client of clients) await untilOutOfSpace(client);
  const growing: readonly Operation[] = [
    put('k', 'v'),
    { type: 'txn', compares: [], then: [remove('before')], else: [put('x', 'y') as TxnOperation] },
    { type: 'leaseGrant', ttlMs: 60_000 },
  ];
  for (const client of clients)
    for (const operation of growing) await assert.rejects(client.call(operation), isNoSpaceError, operation.type);
  await assert.rejects(first.call(acquire, { session, sequence: 2 }), isNoSpaceError);
  for (const client of clients) assert.equal((await client.call(get('before'))).type, 'range');

  assert.equal((await first.call(remove('before'))).type, 'delete');
  const txn = await first.call({ type: 'txn', compares: [], then: [remove('a'), get('b') as TxnOperation], else: [] });
  assert.equal(txn.type, 'txn');
  assert.equal((await first.call({ type: 'leaseRevoke', lease })).type, 'leaseRevoke');
  const release: Operation = { type: 'lockRelease', sequence: 1, fence, successor: null };
  assert.equal((await first.call(release, { session, sequence: 3 })).type, 'lockRelease');
  await first.call({ type: 'sessionClose', session, loss: null });
  const joinSecretHash = new Uint8Array(32);
  const urls = { clientUrl: 'ws://m4:1', peerUrl: 'ws://p4:1' };
  const add: Operation = { type: 'memberAdd', name: null, ...urls, joinSecretHash, role: 'learner' };
  assert.equal((await first.call(add)).type, 'memberAdd');

  for (const id of cluster.ids) cluster.setDiskLow(id, false);
  for (const client of clients) await until(async () => isAccepted(client));
});

test('with one of three voters down, writes are rejected only if another is low on disk space', async (context) => {
  const { cluster } = await setUp(context);
  const leader = cluster.leader ?? 0;
  const [low = 0, down = 0] = cluster.ids.filter((id) => id !== leader);
  await cluster.kill(down);
  const client = new RawClient(cluster.member(leader) as Member);
  await client.wait('welcome');
  const isReportedDown = (): boolean =>
    cluster.member(leader)?.status.members.some(({ id, diskLow }) => id === down && diskLow === null) ?? false;
  await until(isReportedDown);
  const untilMs = cluster.virtualTime.nowMs + 1_500;
  while (cluster.virtualTime.nowMs < untilMs) {
    await client.call(put('k', 'one is down'));
    await cluster.sleep(10);
  }
  cluster.setDiskLow(low, true);
  await untilOutOfSpace(client);
  cluster.setDiskLow(low, false);
  await until(async () => isAccepted(client));
});

test('a single member rejects writes that grow the state while it is low on disk space', async (context) => {
  const { clients, cluster } = await setUp(context, 1);
  const [client] = clients as [RawClient];
  cluster.setDiskLow(1, true);
  await untilOutOfSpace(client);
  assert.equal((await client.call(remove('before'))).type, 'delete');
  await assert.rejects(client.call(put('k', 'v')), isNoSpaceError);
  cluster.setDiskLow(1, false);
  await until(async () => isAccepted(client));
});

test('values that fill the disks stop their own application, and leave room for another', async (context) => {
  const { clients, cluster } = await setUp(context);
  const [client] = clients as [RawClient];
  const value = 'x'.repeat(100_000);
  for (let index = 0; index < 10; index++) await client.call(put(`leaky/${index}`, value));
  cluster.setDiskRoom(1, 200_000);
  await cluster.sleep(3_000);
  await client.call(put('leaky/one-tight-disk', ''));

  for (const id of cluster.ids) cluster.setDiskRoom(id, 200_000);
  await cluster.sleep(3_000);
  await assert.rejects(
    client.call(put('leaky/new', '')),
    /NO_SPACE .* the keys under "leaky\/" have used up their share/,
  );
  await client.call(put('leaky/0', 'shorter'));
  await client.call(put('shop/order', 'x'));
  await client.openSession(10_000);
  const leader = cluster.member(cluster.leader!)!;
  await until(() =>
    leader.stats.alarms.some(({ detail, kind }) => kind === 'writesRefused' && detail.includes('leaky/')),
  );
});
