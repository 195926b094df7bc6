import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { encodeOperation, limits, type Operation } from '@conclave/protocol';
import { startMembers } from '../../testing/cluster.ts';
import { bytes, get, put, RawClient } from '../../testing/raw-client.ts';
import { until } from '../../testing/until.ts';
import type { Member } from '../member.ts';
import { MemoryGuard } from './memory-guard.ts';

const capacityBytes = 262_144;
/** Far more than it takes to fill the state. */
const maxWrites = 2_000;

const stateIsFull = /NO_SPACE memory is low: the state takes 0\.2 MiB, and the limit is 0\.2 MiB\. Delete keys/;
const shareIsFull = /NO_SPACE memory is low: this client's sessions, leases, locks and results take/;
const grant: Operation = { type: 'leaseGrant', ttlMs: limits.maxLeaseTtlMs };

function remove(key: string, end: string, returnPrevious = false): Operation {
  return { type: 'delete', range: { key: bytes(key), end: bytes(end) }, returnPrevious };
}

function longKey(index: number): Operation {
  return put(`long/${index}`.padEnd(limits.maxKeyBytes), '');
}

async function setUp(context: TestContext, count = 1) {
  const cluster = await startMembers(count, undefined, { memory: new MemoryGuard(capacityBytes) });
  context.after(() => cluster.stop());
  await until(() => cluster.leader !== null);
  const leader = (): Member => cluster.member(cluster.leader!)!;
  return {
    cluster,
    leader,
    connect: (address: string, member = leader()) => new RawClient(member, { address }),
  };
}

/** Writes without an idempotency key, so that nothing counts toward the client's share. */
async function write(client: RawClient, operation: Operation, reason: string | null = null): Promise<void> {
  const rest = { identity: { by: 'none' }, reason, deadlineMs: null, operation: encodeOperation(operation) } as const;
  const response = await client.request((id) => ({ type: 'mutate', id, ...rest }));
  if (response.type === 'error') throw new Error(`${response.error.code} ${response.error.message}`);
}

async function repeat(step: (index: number) => Promise<unknown>): Promise<void> {
  for (let index = 1; index <= maxWrites; index++) await step(index);
}

async function succeeds(call: Promise<unknown>): Promise<boolean> {
  return call.then(
    () => true,
    () => false,
  );
}

test('keys that fill the memory stop puts, but not locks or rollbacks, and one deletion ends it', async (context) => {
  const { cluster, connect, leader } = await setUp(context, 3);
  const follower = cluster.member(cluster.ids.find((id) => id !== cluster.leader)!);
  const writer = connect('10.0.0.1', follower);
  await assert.rejects(
    repeat(async (index) => write(writer, longKey(index))),
    stateIsFull,
  );
  await until(() => leader().stats.alarms.some(({ kind }) => kind === 'writesRefused'));
  assert.ok(
    leader().stats.quotas.some(({ limit, resource, used }) => resource === 'memory' && used >= limit),
    'the metrics show it',
  );

  const claims = [{ mode: 'exclusive', name: { kind: 'lock', name: bytes('deploy') } }] as const;
  const rest = { wait: true, value: null, lockDelayMs: 0, heldLocks: [], priority: 0 };
  const operator = connect('10.0.0.2');
  const session = await operator.openSession(limits.maxTtlMs);
  await operator.call({ type: 'lockAcquire', claims, ...rest }, { session, sequence: 1 });
  await write(operator, put('config/app', '{}'), 'rollback');
  await operator.call(remove('long/', 'long0'));
  await operator.call(put('after', ''));
});

test('a client that fills the tables gets half of the memory, and can still free it', async (context) => {
  const { connect } = await setUp(context);
  const greedy = connect('10.0.0.1');
  const session = await greedy.openSession(limits.maxTtlMs);
  await assert.rejects(
    repeat(async () => write(greedy, grant)),
    shareIsFull,
  );
  await assert.rejects(greedy.openSession(limits.maxTtlMs), shareIsFull);
  // Deletes take memory too, if their stored results are large or many.
  await assert.rejects(greedy.call(remove('a', 'b', true)), shareIsFull);
  await assert.rejects(greedy.call(remove('a', 'b'), { session, sequence: limits.maxSessionWindow }), shareIsFull);
  await greedy.call(remove('a', 'b'), { session, sequence: 1 });

  const other = connect('10.0.0.2');
  await other.openSession(limits.maxTtlMs);
  await other.call(put('k', 'v'));

  for (let lease = session; lease < session + 30; lease++) await greedy.call({ type: 'leaseRevoke', lease });
  await write(greedy, grant);
});

test('history that fills the memory is compacted, long before its retention ends', async (context) => {
  const client = (await setUp(context)).connect('10.0.0.1');
  const writtenBytes = 3 * capacityBytes;
  for (let index = 0; index < writtenBytes / limits.maxKeyBytes; index++) {
    await until(async () => succeeds(write(client, longKey(index))));
    await write(client, remove('long/', 'long0'));
  }
  await assert.rejects(client.call({ ...get('k'), revision: 2 } as Operation), /COMPACTED/);
});

test('idempotency keys expire even if every write is rejected', async (context) => {
  const { cluster, connect } = await setUp(context);
  const client = connect('10.0.0.1');
  await assert.rejects(
    repeat(async () => client.call(put('k', 'v'))),
    shareIsFull,
  );
  cluster.skip(limits.idempotencyTtlMs);
  await until(async () => succeeds(connect('10.0.0.1').call(put('k', 'v'))));
});
