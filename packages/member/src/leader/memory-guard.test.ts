import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { auditKey, encodeOperation, limits, type Operation, ProtocolError, unnumbered } from '@conclave/protocol';
import { type ClusterSettings, startMembers } from '../../testing/cluster.ts';
import { bytes, get, put, RawClient } from '../../testing/raw-client.ts';
import { SecureMembers } from '../../testing/secure-members.ts';
import { stubMemory } from '../../testing/stubs.ts';
import { until } from '../../testing/until.ts';
import type { ControlledMemory } from '../admission/memory-controller.ts';
import type { Cancel, LeaderDuty } from '../environment.ts';
import type { Member } from '../member.ts';
import { StateTooLargeError } from '../replication/boot.ts';

const capacityBytes = 262_144;
/** Far more than it takes to fill the state. */
const maxWrites = 2_000;

const stateIsFull =
  /NO_SPACE memory is low: the state takes 0\.2 MiB, and the limit on member \d is 0\.2 MiB\. Delete keys/;
const shareIsFull = /NO_SPACE memory is low: the sessions, locks, leases and results of client \S+ take/;
const grant: Operation = { type: 'leaseGrant', ttlMs: limits.maxLeaseTtlMs };

function remove(key: string, end: string, returnPrevious = false): Operation {
  return { type: 'delete', range: { key: bytes(key), end: bytes(end) }, returnPrevious };
}

function acquire(name: string): Operation {
  const claims = [{ mode: 'exclusive', name: { kind: 'lock', name: bytes(name) } }] as const;
  return { type: 'lockAcquire', claims, wait: true, value: null, lockDelayMs: 0, heldLocks: [], priority: 0 };
}

function longKey(index: number): Operation {
  return put(`long/${index}`.padEnd(limits.maxKeyBytes), '');
}

async function setUp(context: TestContext, count = 1, settings: ClusterSettings = {}) {
  const cluster = await startMembers(count, undefined, { stateCapacityBytes: capacityBytes, ...settings });
  context.after(() => cluster.stop());
  await until(() => cluster.leader !== null);
  const leader = (): Member => cluster.member(cluster.leader!)!;
  return {
    cluster,
    leader,
    connect: (address: string, member = leader()) => new RawClient(member, { address }),
  };
}

/** Writes without an idempotency key. Without a session too, nothing counts toward the client's share. */
async function write(
  client: RawClient,
  operation: Operation,
  emergency: 'rollback' | null = null,
  session = 0,
  sequence = 0,
): Promise<void> {
  const identity =
    session === 0
      ? ({ by: 'none' } as const)
      : ({ by: 'session', session, sequence, acknowledgedBelow: 1, epoch: 0 } as const);
  const rest = { identity, reason: null, emergency, deadlineMs: null, operation: encodeOperation(operation) } as const;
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

  const operator = connect('10.0.0.2');
  const session = await operator.openSession(limits.maxTtlMs);
  await operator.call(acquire('deploy'), { session, sequence: 1 });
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
  await greedy.call(remove('a', 'b'), { session, sequence: 1 });

  const other = connect('10.0.0.2');
  await other.openSession(limits.maxTtlMs);
  await other.call(put('k', 'v'));

  for (let lease = session; lease < session + 30; lease++) await greedy.call({ type: 'leaseRevoke', lease });
  await write(greedy, grant);
});

test('leases that fill the share of a client raise an alarm, and leave room for its sessions and locks', async (context) => {
  const { cluster, connect, leader } = await setUp(context);
  const greedy = connect('10.0.0.1');
  await assert.rejects(
    repeat(async () => write(greedy, grant)),
    /let keys that expire at about the same time share one/,
  );
  const session = await greedy.openSession(limits.maxTtlMs);
  await greedy.call(acquire('orders/1'), { session, sequence: 1 });
  const alarm = () => leader().stats.alarms.find(({ kind }) => kind === 'writesRefused');
  await until(() => alarm() !== undefined);
  assert.match(alarm()!.detail, /of client 10\.0\.0\.1 take/);
  assert.equal(leader().isOutOfSpace, false, 'releases and webhooks would pause for all clients');
  await assert.rejects(
    repeat(async () => connect('10.0.0.1').openSession(limits.maxTtlMs)),
    shareIsFull,
  );
  await cluster.sleep(62_000);
  assert.equal(alarm(), undefined);
});

for (const [leaky, shop, areCreated] of [
  ['leaky/', 'shop/', true],
  ['leaky/', 'shop/', false],
  ['prod/leaky/', 'prod/shop/', false],
  ['', 'shop/', true],
] as const) {
  test(`keys that fill "${leaky}" leave room for "${shop}", ${areCreated ? 'a' : 'no'} namespace`, async (context) => {
    const { connect, leader } = await setUp(context);
    const client = connect('10.0.0.1');
    if (areCreated) await write(client, { type: 'namespaceSet', prefix: bytes(shop), rolePrefix: 'shop' });
    await assert.rejects(
      repeat(async (index) => write(client, put(`${leaky}${index}/`.padEnd(1_000, 'x'), ''))),
      new RegExp(`NO_SPACE memory is low: .* Delete keys${leaky && ` under "${leaky}"`}, revoke`),
    );
    for (let index = 0; index < 10; index++) await write(client, put(`${shop}orders/${index}`, ''));
    await write(client, grant);
    assert.equal(leader().isOutOfSpace, false, 'releases and webhooks would pause for all applications');
  });
}

for (const [leak, nameOf] of [
  ['in no folder', (index: number) => `seen-${index}`],
  ['in five folders', (index: number) => `${index % 5}/${index}`],
] as const) {
  test(`keys ${leak} leave room for a namespace that nobody created`, async (context) => {
    const client = (await setUp(context)).connect('10.0.0.1');
    const filling = repeat(async (index) => write(client, put(nameOf(index).padEnd(1_000, 'x'), '')));
    await assert.rejects(filling, stateIsFull);
    for (let index = 0; index < 10; index++) await write(client, put(`shop/orders/${index}`, ''));
  });
}

test('a state that is full for all applications rejects leases together with puts, and before sessions', async (context) => {
  const { connect } = await setUp(context);
  const client = connect('10.0.0.1');
  for (const folder of ['a', 'b', 'c']) {
    await assert.rejects(
      repeat(async (index) => write(client, put(`${folder}/${index}`.padEnd(limits.maxKeyBytes), ''))),
      stateIsFull,
    );
  }
  await assert.rejects(write(client, grant), stateIsFull);
  await client.openSession(limits.maxTtlMs);
});

/** Returns a client of a cluster that enforces access rules, which apply to the leader's compactions too. */
async function setUpSecured(context: TestContext): Promise<RawClient> {
  const cluster = await SecureMembers.start(1, { stateCapacityBytes: capacityBytes });
  context.after(() => cluster.members.stop());
  return (await cluster.user('admin')).client;
}

test('history that fills the memory is compacted, long before its retention ends', async (context) => {
  const client = await setUpSecured(context);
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

type Flood = (client: RawClient, session: number, sequence: number) => Promise<unknown>;
const manyDeletes: Operation = {
  type: 'txn',
  compares: [],
  then: Array.from({ length: 100 }, (_, i) => ({
    type: 'delete',
    range: { key: bytes(`${i}`), end: null },
    returnPrevious: false,
  })),
  else: [],
};
const waysOut: Readonly<Record<string, Flood>> = {
  cancels: async (client, session, sequence) =>
    client.call({ type: 'lockCancel', sequence: sequence + 500, loss: null }, { session, sequence }),
  'cancels without a number': async (client, session, sequence) =>
    client.call({ type: 'lockCancel', sequence, loss: null }, { session, sequence: unnumbered }),
  'releases at the end of the window': async (client, session, sequence) =>
    client.call(
      { type: 'lockRelease', sequence: 1, fence: 1, successor: null },
      { session, sequence: 1_000 + sequence },
    ),
  'transactions of deletes': async (client, session, sequence) => client.call(manyDeletes, { session, sequence }),
  'deletes with idempotency keys': async (client) => client.call(remove('a', 'b')),
  'emergency writes': async (client, session, sequence) =>
    write(client, put(`config/${session}/${sequence}`, ''), 'rollback', session, sequence + 100),
};

for (const [name, flood] of Object.entries(waysOut)) {
  test(`a client that has used its share cannot stop the others with ${name}`, async (context) => {
    const { connect } = await setUp(context, 1, { stateCapacityBytes: 4 * capacityBytes });
    const greedy = connect('10.0.0.1');
    const sessions: number[] = [];
    const open = async (): Promise<number> => sessions.push(await greedy.openSession(limits.maxTtlMs));
    for (let count = 0; count < 60; count++) await open();
    await assert.rejects(
      repeat(async () => write(greedy, grant)),
      shareIsFull,
    );
    for (const session of sessions)
      for (let sequence = 1; sequence <= 16; sequence++) await succeeds(flood(greedy, session, sequence));

    const other = connect('10.0.0.2');
    await other.openSession(limits.maxTtlMs);
    await other.call(put('k', 'v'));
  });
}

test('a full cluster serves reads, renewals, releases and the commands that make room', async (context) => {
  const { connect } = await setUp(context);
  const holder = connect('10.0.0.1');
  const session = await holder.openSession(limits.maxTtlMs);
  await holder.call(acquire('deploy'), { session, sequence: 1 });
  await assert.rejects(
    repeat(async (index) => write(holder, longKey(index))),
    stateIsFull,
  );
  // Each newcomer gets a share of what is left, until nothing is.
  await assert.rejects(
    repeat(async (index) => connect(`10.1.${index >> 8}.${index & 255}`).openSession(limits.maxTtlMs)),
    /the state takes/,
  );

  await holder.call(get('k'));
  const renewed = await holder.request((id) => ({ type: 'keepalive', id, leases: [session], holds: [] }));
  assert.equal(renewed.type, 'keepaliveResponse');
  await holder.call({ type: 'lockCancel', sequence: 1, loss: null }, { session, sequence: unnumbered });
  await holder.call(remove('long/1', 'long/2'), { session, sequence: 2 });
  await connect('10.0.0.2').call(remove('long/', 'long0'));
  await until(async () => succeeds(write(holder, put('after', ''))));
});

test("one client's emergency writes leave room for the rollback of another", async (context) => {
  const { connect } = await setUp(context, 1, { stateCapacityBytes: 8 * capacityBytes });
  const greedy = connect('10.0.0.1');
  await assert.rejects(
    repeat(async (index) => write(greedy, longKey(index))),
    /the state takes/,
  );
  await assert.rejects(
    repeat(async (index) => write(greedy, put(`config/${index}`, ''), 'rollback')),
    /the state takes/,
  );
  await write(connect('10.0.0.2'), put('config/app', '{}'), 'rollback');
});

/** Stands for processes in which the state of `member` takes `factor()` times its estimate. */
function withRealMemory(limitBytes: number, factor: (id: number) => number) {
  const estimates = new Map<number, () => number>();
  const shareOf = (id: number): number => ((estimates.get(id)?.() ?? 0) * factor(id)) / limitBytes;
  const memoryOf = (id: number): ControlledMemory => stubMemory(() => shareOf(id));
  const attach = (id: number, { stats }: Member): unknown => estimates.set(id, () => stats.quotas.at(-1)?.used ?? 0);
  return { attach, memoryOf, shareOf };
}

test('a follower whose real memory is twenty times the estimate stops the largest client first', async (context) => {
  let [wrongId, factor] = [0, 20];
  const { attach, memoryOf, shareOf } = withRealMemory(16 * capacityBytes, (id) => (id === wrongId ? factor : 1));
  const { cluster, connect } = await setUp(context, 3, { stateCapacityBytes: 3 * capacityBytes, memoryOf });
  for (const id of cluster.ids) attach(id, cluster.member(id)!);
  wrongId = cluster.ids.find((id) => id !== cluster.leader)!;
  const hasAlarm = (): boolean => cluster.member(wrongId)!.stats.alarms.some(({ kind }) => kind === 'memoryHigh');

  const greedy = connect('10.0.0.1');
  const grantSlowly = async (): Promise<void> => {
    await write(greedy, grant);
    await new Promise<void>((resolve) => void cluster.world.timers.after(50, resolve));
  };
  await assert.rejects(repeat(grantSlowly), new RegExp(`${shareIsFull.source}.* on member ${wrongId} `));
  assert.ok(shareOf(wrongId) < 0.75, `member ${wrongId} uses ${shareOf(wrongId)} of its memory`);
  await until(hasAlarm);
  const other = connect('10.0.0.2');
  await other.call(acquire('deploy'), { session: await other.openSession(limits.maxTtlMs), sequence: 1 });

  factor = 1;
  await until(async () => !hasAlarm() && succeeds(write(greedy, grant)));
});

test('a member whose stored state does not fit says how much memory it needs, and starts with it', async (context) => {
  let share = 0;
  const memoryOf = (): ControlledMemory => stubMemory(() => share);
  const { cluster, connect } = await setUp(context, 1, { memoryOf });
  await connect('10.0.0.1').call(put('k', 'v'));
  await until(() => cluster.countStoredVersions(1) > 0);
  await cluster.kill(1);
  share = 0.95;
  await assert.rejects(cluster.restart(1), (error) => error instanceof StateTooLargeError && error.factor > 1);
  await cluster.kill(1);
  share = 0.5;
  await cluster.restart(1);
  await until(() => cluster.leader !== null);
  await connect('10.0.0.1').call(get('k'));
});

test('upgrades that list held locks count as growth', async (context) => {
  const { connect } = await setUp(context);
  const greedy = connect('10.0.0.1');
  const session = await greedy.openSession(limits.maxTtlMs);
  await assert.rejects(
    repeat(async () => connect('10.0.0.1').openSession(limits.maxTtlMs)),
    shareIsFull,
  );
  const upgrade = { type: 'lockConvert', sequence: 1, mode: 'exclusive', wait: true, heldLocks: [2] } as const;
  await assert.rejects(greedy.call(upgrade, { session, sequence: 3 }), shareIsFull);
});

test('extended history gives way only if its own owner fills the memory', async (context) => {
  const client = await setUpSecured(context);
  const churn = async (prefix: string): Promise<void> => {
    for (let index = 0; index < (2 * capacityBytes) / limits.maxKeyBytes; index++) {
      await until(async () => succeeds(write(client, put(`${prefix}/${index}`.padEnd(limits.maxKeyBytes), ''))));
      await write(client, remove(`${prefix}/`, `${prefix}0`));
    }
  };
  const { revision } = (await client.call(put('config/app', 'old'))) as { readonly revision: number };
  await write(client, put('config/app', 'new'));
  const readOld = async () => client.call({ ...get('config/app'), revision } as Operation);
  await write(client, { type: 'namespaceSet', prefix: bytes('shop/'), rolePrefix: 'shop' });
  const countAuditRecords = async (): Promise<number> => {
    const history = await client.call({ type: 'history', key: auditKey('settings'), before: null, limit: 0 });
    return history.type === 'history' ? history.changes.length : 0;
  };
  await churn('ordinary');
  await churn('shop/config');
  await readOld();
  assert.equal(await countAuditRecords(), 1);
  await churn('config/junk');
  await assert.rejects(readOld(), /COMPACTED/);
});

test('history that is not compacted yet leaves room for the sessions of others', async (context) => {
  const { connect } = await setUp(context);
  const greedy = connect('10.0.0.1');
  const churn = async (index: number): Promise<void> => {
    await write(greedy, put(`config/${index}`.padEnd(1_000), ''));
    await write(greedy, remove('config/', 'config0'));
  };
  await succeeds(repeat(churn));
  await assert.rejects(
    repeat(async () => greedy.openSession(limits.maxTtlMs)),
    shareIsFull,
  );
  await connect('10.0.0.2').openSession(limits.maxTtlMs);
});

test('the reserve gets back the results that expire, but not those that stay', async (context) => {
  const { cluster, connect } = await setUp(context);
  const [greedy, operator] = [connect('10.0.0.1'), connect('10.0.0.2')];
  const session = await greedy.openSession(limits.maxTtlMs);
  await assert.rejects(
    repeat(async () => write(greedy, grant)),
    shareIsFull,
  );
  await assert.rejects(
    repeat(async (index) => write(operator, longKey(index))),
    stateIsFull,
  );
  let sequence = 4;
  const cancel = async (): Promise<unknown> =>
    greedy.call({ type: 'lockCancel', sequence: ++sequence, loss: null }, { session, sequence: unnumbered });
  await assert.rejects(repeat(cancel), /NO_SPACE/);
  await assert.rejects(
    repeat(async () => operator.call(remove('a', 'b'))),
    /NO_SPACE/,
  );

  for (let waitedMs = 0; waitedMs < 2 * limits.idempotencyTtlMs; waitedMs += 100_000) {
    cluster.skip(100_000);
    await greedy.call(remove('a', 'b'), { session, sequence: 1 });
  }
  await until(async () => succeeds(operator.call(remove('a', 'b'))));
  await assert.rejects(repeat(cancel), /NO_SPACE/);
  assert.ok(sequence < 150, `the client has stored ${sequence} results`);
});

test('high memory that a small state cannot explain shrinks the buffers, and stops no lock', async (context) => {
  let share = 0;
  const memoryOf = (): ControlledMemory => stubMemory(() => share);
  const { connect, leader } = await setUp(context, 1, { stateCapacityBytes: 64 * capacityBytes, memoryOf });
  const client = connect('10.0.0.1');
  for (const value of ['a', 'b', 'c']) await client.call(put('k', value));
  const { total } = leader().admission.pools.output.limits;
  share = 0.9;
  await until(() => leader().stats.alarms.some(({ kind }) => kind === 'memoryHigh'));
  assert.equal(leader().admission.pools.output.limits.total, total / 4);
  await client.call(acquire('deploy'), { session: await client.openSession(limits.maxTtlMs), sequence: 1 });
  await client.call({ ...get('k'), revision: 2 } as Operation);
  share = 0;
  await until(() => leader().admission.pools.output.limits.total === total);
});

test('a leader stops its own client before that fills the memory, and starts it again later', async (context) => {
  let [share, peakShare, starts] = [0, 0, 0];
  let cancelGrowth: Cancel | null = null;
  const memoryOf = (): ControlledMemory => stubMemory(() => share);
  const grow = (): void => {
    peakShare = Math.max(peakShare, (share += 0.02));
    cancelGrowth = cluster.world.timers.after(100, grow);
  };
  const leakingDuty: LeaderDuty = {
    wake: () => {
      starts++;
      grow();
    },
    stop: () => {
      cancelGrowth?.();
      share = 0;
    },
  };
  const releases = (): LeaderDuty => leakingDuty;
  const { cluster, connect } = await setUp(context, 1, { memoryOf, releases, review: async () => null });
  await connect('10.0.0.1').call(put('conclave/release/config/app', '{}'));
  await until(() => starts === 3 || peakShare > 1);
  assert.ok(peakShare < 0.85, `the leader has used ${peakShare} of its memory`);
});

/** Reads the key `go` if it exists. Otherwise it runs `otherwise`. */
function readIfGo(...otherwise: Operation[]): Operation {
  const compares = [{ target: 'version', key: bytes('go'), relation: '>', operand: 0 }];
  return { type: 'txn', compares, then: [put('x', ''), get('go')], else: otherwise } as Operation;
}

test('writes whose responses grow while they are in flight cannot overrun the limit', async (context) => {
  const { connect, leader } = await setUp(context, 3, { stateCapacityBytes: 8 * capacityBytes });
  const client = connect('10.0.0.1');
  const sessions: number[] = [];
  for (let i = 0; i < 100; i++) sessions.push(await client.openSession(limits.maxTtlMs));
  await Promise.all([
    write(client, put('go', 'x'.repeat(65_000))),
    ...sessions.map(async (session) => succeeds(write(client, readIfGo(), null, session, 1))),
  ]);
  const other = connect('10.0.0.2', leader());
  await other.openSession(limits.maxTtlMs);
  await other.call(put('k', 'v'));
});

test('writes that have waited for a review need room in the log again', async (context) => {
  let release: (() => void) | null = null;
  const review = async (): Promise<null> => new Promise((resolve) => (release = () => resolve(null)));
  const { cluster, connect, leader } = await setUp(context, 3, { review, tuning: { writePoolUs: 2_000 } });
  const client = connect('10.0.0.1');
  await client.wait('welcome');
  const parked = readIfGo(put('conclave/policy/config/a', '{}'));
  const writes = Array.from({ length: 100 }, async () => write(client, parked));
  await write(client, put('go', ''));

  const { batches } = leader().stats.meters;
  const before = batches.writes;
  const resumes = cluster.ids.map((id) => cluster.stallDisk(id));
  release!();
  await cluster.sleep(200);
  assert.ok(batches.writes - before < 20, `${batches.writes - before} writes were proposed at once`);
  for (const resume of resumes) resume();
  await Promise.all(writes);
});

test('the writes of clients that have left count until they are applied', async (context) => {
  const { cluster, connect, leader } = await setUp(context, 3, { tuning: { maxUnappliedMs: 20 } });
  const { batches } = leader().stats.meters;
  const before = batches.writes;
  for (const id of cluster.ids) context.after(cluster.stallDisk(id));
  for (let i = 0; i < 5; i++) {
    const client = connect('10.0.0.1');
    for (let j = 0; j < 10; j++) void succeeds(write(client, readIfGo()));
    await cluster.sleep(25);
    client.close();
  }
  assert.ok(batches.writes - before <= 20, `${batches.writes - before} writes were proposed`);
});

test('a queue of reviews that end at once lets other work run in between', async (context) => {
  let release: (() => void) | null = null;
  let reviews = 0;
  const review = async (): Promise<null> => {
    if (++reviews === 1) await new Promise<void>((resolve) => (release = resolve));
    throw new ProtocolError('OVERLOADED', 'no room');
  };
  const { cluster, connect } = await setUp(context, 1, { review });
  const client = connect('10.0.0.1');
  const writes = Array.from({ length: 50 }, async () => succeeds(write(client, put('conclave/policy/config/a', '{}'))));
  await write(client, put('k', ''));
  await until(() => release !== null);

  release!();
  await new Promise<void>((resolve) => cluster.world.timers.soon(resolve));
  assert.ok(reviews < 10, `${reviews} reviews ran in one turn`);
  await Promise.all(writes);
});
