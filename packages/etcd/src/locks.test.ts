// The Lock and Election services of an in-process member, under contention.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytes } from '@conclave/member/testing/raw-client.ts';
import { until } from '@conclave/member/testing/until.ts';
import { type EtcdCall, type Message, prefix, startEtcd } from '../testing/etcd-member.ts';

const { api, cluster, dial, etcd } = await startEtcd();

const lock = async (name: string): Promise<Message> => etcd.call('Lock', { name, lease: await etcd.grant() });
const queueLength = async (name: string): Promise<number> => (await etcd.call('Range', prefix(`${name}/`))).count ?? 0;
const waiting = (): number => cluster.member().service.counts.watches;

/** Releases a lock. Returns the revision of that. */
const unlock = async ({ key }: Message): Promise<number> => (await etcd.call('Unlock', { key })).header.revision;

/** Starts a call, and resolves once it waits for the contender ahead of it. */
async function contend(start: (lease: number) => EtcdCall): Promise<EtcdCall> {
  const lease = await etcd.grant();
  const before = waiting();
  const call = start(lease);
  await until(() => waiting() > before);
  return call;
}

test('contenders never hold a lock at the same time', async () => {
  const increment = async (): Promise<void> => {
    for (let round = 0; round < 4; round++) {
      const held = await lock('exclusive');
      await etcd.put('counter', `${(await etcd.get('counter'))[0]?.value ?? ''}+`);
      await unlock(held);
    }
  };
  await Promise.all(Array.from({ length: 5 }, increment));
  assert.equal((await etcd.get('counter'))[0].value.length, 20);
});

test('a canceled waiter deletes its key, and the next one keeps waiting for the holder', async () => {
  const held = await lock('cancel');
  const canceled = await contend((lease) => etcd.start('Lock', [{ name: 'cancel', lease }]));
  const next = await contend((lease) => etcd.start('Lock', [{ name: 'cancel', lease }]));
  canceled.stream.destroy();
  await until(async () => (await queueLength('cancel')) === 2);
  const released = await unlock(held);
  assert.equal((await next.next(1))[0].header.revision, released);
});

test('a waiter leaves the queue at its deadline, and when its connection closes', async (t) => {
  await lock('late');
  const late = await contend((lease) => etcd.start('Lock', [{ name: 'late', lease }], { 'grpc-timeout': '1H' }));
  const now = t.mock.method(cluster.member().clock, 'nowMs', () => Number.MAX_SAFE_INTEGER);
  api.sweep();
  now.mock.restore();
  assert.equal(await late.status, '4 context deadline exceeded');
  await until(async () => (await queueLength('late')) === 1);

  const leaving = dial();
  await contend((lease) => leaving.start('Lock', [{ name: 'late', lease }]));
  leaving.session.destroy();
  await until(async () => (await queueLength('late')) === 1);
});

test('a waiter whose lease ends fails (etcd #11456)', async () => {
  await lock('revoked');
  let ID = 0;
  const waiter = await contend((lease) => etcd.start('Lock', [{ name: 'revoked', lease: (ID = lease) }]));
  await etcd.call('LeaseRevoke', { ID });
  assert.equal(await waiter.status, '2 mutex: session is expired');
});

test('an observer sees each leader and value, and a former leader cannot proclaim', async () => {
  const name = 'office';
  const { leader } = await etcd.call('Campaign', { name, lease: await etcd.grant(), value: 'first' });
  const second = await contend((lease) => etcd.start('Campaign', [{ name, lease, value: 'second' }]));
  using observer = etcd.start('Observe', [{ name }]);
  const observed = async (): Promise<string> => (await observer.next(1))[0].kv.value;
  assert.equal(await observed(), 'first');
  await etcd.call('Proclaim', { leader, value: 'changed' });
  assert.equal(await observed(), 'changed');
  await etcd.call('Resign', { leader });
  assert.deepEqual([await observed(), await second.status], ['second', 'OK']);
  assert.equal(await etcd.statusOf('Proclaim', { leader, value: 'late' }), '2 election: not leader');
  assert.equal((await etcd.call('Leader', { name })).kv.value, 'second');
});

test("the Election service does not reveal Conclave's own elections", async () => {
  const client = cluster.admin();
  const claims = [{ mode: 'exclusive', name: { kind: 'election', name: bytes('jobs/nightly') } }] as const;
  const options = { priority: 0, wait: false, lockDelayMs: 0, heldLocks: [] };
  const session = await client.openSession(60_000);
  const result = await client.call(
    { type: 'lockAcquire', claims, value: bytes('me'), ...options },
    { session, sequence: 1 },
  );
  assert.equal(result.type === 'lockAcquire' && result.state, 'held');
  assert.equal(await etcd.statusOf('Leader', { name: '\0ejobs' }), '2 election: no leader');
});
