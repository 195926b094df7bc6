// The request service behind a third transport, which has neither sockets nor frames. Time is virtual.
import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { encodeOperation, type Operation, type ProtocolError, type Put } from '@conclave/protocol';
import { DamagedStateError, StateMachine } from '@conclave/state-machine';
import { bytes, get, put } from '../../testing/raw-client.ts';
import { watch } from '../../testing/secure-members.ts';
import { virtualTime } from '../../testing/virtual-time.ts';
import { InvariantError } from '../errors.ts';
import { clientUrls, MemberCluster, Random, VirtualScheduler } from '../in-memory/index.ts';
import type { Member } from '../member.ts';
import type { Call, CallOf, Notice, Reply } from './calls.ts';
import type { ServiceClient } from './service-client.ts';
import { PendingWrites } from './writes/pending-writes.ts';

const largeValue = 'x'.repeat(1_000_000);

/** The whole transport: calls and replies are plain objects. */
class DirectClient {
  readonly client: ServiceClient;
  readonly notices: Notice[] = [];
  endedWith: ProtocolError | null = null;
  readonly #member: Member;

  constructor(member: Member, client = 'local') {
    this.#member = member;
    this.client = member.service.open({
      flow: { client, connection: 1 },
      notify: (notice) => this.notices.push(notice),
      ended: (error) => (this.endedWith = error),
    });
    member.service.authenticate(this.client, { credentials: null, author: 'direct', clusterId: null }, () => {});
  }

  /** Returns the list that receives the call's replies. */
  send(call: Call): Reply[] {
    const replies: Reply[] = [];
    const size = 'operation' in call ? call.operation.length : 0;
    this.#member.service.submit(this.client, call, { bytes: size, respond: (reply) => replies.push(reply) });
    return replies;
  }
}

function mutate(operation: Operation, deadlineMs: number | null = null): Call {
  const identity = { by: 'none' } as const;
  return {
    type: 'mutate',
    id: 1,
    identity,
    reason: null,
    emergency: null,
    deadlineMs,
    operation: encodeOperation(operation),
  };
}

function query(operation: Operation, consistency: 'linearizable' | 'local' = 'linearizable'): Call {
  return { type: 'query', id: 1, consistency, minRevision: 0, deadlineMs: null, operation: encodeOperation(operation) };
}

/** Describes the replies to one call, like `put`, `pong` or `UNAVAILABLE unknown`. It is empty while the call waits. */
function outcome(replies: readonly Reply[]): string {
  const describe = (reply: Reply): string => {
    if (reply.type === 'error') return `${reply.error.code} ${reply.error.outcome}`;
    return reply.type === 'result' ? reply.result.type : reply.type;
  };
  return replies.map(describe).join();
}

/** A cluster of one member. */
class World {
  readonly #time = new VirtualScheduler();
  readonly cluster = new MemberCluster(
    { ...virtualTime(this.#time), carry: () => {}, prng: (id) => new Random(id) },
    { urls: clientUrls(1), heartbeatMs: 10, electionMs: 100 },
  );

  static async start(): Promise<World> {
    const world = new World();
    await world.cluster.start();
    await world.advance(1_000);
    return world;
  }

  get member(): Member {
    return this.cluster.member(1) ?? assert.fail('the member is not running');
  }

  async advance(ms: number): Promise<void> {
    const untilMs = this.#time.now + ms;
    do await turn();
    while (this.#time.step(untilMs));
  }

  /** Sends more large writes than the log has room for. */
  async flood(client: DirectClient, deadlineMs: number | null = null): Promise<Reply[][]> {
    const writes = Array.from({ length: 6 }, (_, i) => client.send(mutate(put(`${i}`, largeValue), deadlineMs)));
    await this.advance(50);
    return writes;
  }
}

function assertHoldsNothing({ client }: DirectClient): void {
  assert.deepEqual(
    [client.pendingRequests, client.requests.used, client.output.used, client.writes.used],
    [0, 0, 0, 0],
  );
}

test('a transport without frames writes, reads and watches', async () => {
  const world = await World.start();
  const client = new DirectClient(world.member);
  client.send(watch({ key: bytes('k'), end: null })(1));
  const write = client.send(mutate(put('k', 'v')));
  await world.advance(50);
  const [read] = client.send(query(get('k'), 'local'));
  assert.equal(outcome(write), 'put');
  assert.ok(read?.type === 'result' && read.result.type === 'range');
  assert.deepEqual(read.result.entries[0]?.value, bytes('v'));
  assert.deepEqual(
    client.notices.map(({ type }) => type),
    ['watchCreated', 'watchEvents'],
  );
  assertHoldsNothing(client);
});

test('large deletes of a client enter the log one at a time, and leave room for another client', async () => {
  const world = await World.start();
  const client = new DirectClient(world.member);
  for (let batch = 0; batch < 20; batch++) {
    const then = Array.from({ length: 1_000 }, (_, i) => put(`k${batch}/${i}`, '') as Put);
    client.send(mutate({ type: 'txn', compares: [], then, else: [] }));
  }
  await world.advance(2_000);
  const submit = mock.method(PendingWrites.prototype, 'submit', () => {});
  const range = { key: bytes('k'), end: bytes('l') };
  for (let i = 0; i < 5; i++) client.send(mutate({ type: 'delete', range, returnPrevious: false }));
  await world.advance(2_000);
  const deletes = submit.mock.callCount();
  new DirectClient(world.member, 'other').send(mutate(put('other', '')));
  await world.advance(50);
  const writes = submit.mock.callCount();
  submit.mock.restore();
  assert.deepEqual([deletes, writes], [1, 2]);
});

test('an invalid call gets one error, and the client stays open', async () => {
  const world = await World.start();
  const client = new DirectClient(world.member);
  for (const call of [mutate(get('k')), query(put('k', 'v'))])
    assert.equal(outcome(client.send(call)), 'INVALID_ARGUMENT not-applied');
  assert.equal(outcome(client.send({ type: 'ping', id: 1 })), 'pong');
  assertHoldsNothing(client);
});

for (const [event, code] of [
  ['their deadline', 'DEADLINE_EXCEEDED'],
  ['a stop', 'UNAVAILABLE'],
] as const) {
  test(`at ${event}, writes in the log fail as unknown, and writes that waited for room as not applied`, async () => {
    const world = await World.start();
    const client = new DirectClient(world.member);
    const resumeDisk = world.cluster.stallDisk(1);
    const writes = await world.flood(client, 500);
    if (event === 'a stop') void world.member.stop();
    await world.advance(1_000);
    resumeDisk();
    await world.advance(50);
    assert.deepEqual([writes[0]!, writes.at(-1)!].map(outcome), [`${code} unknown`, `${code} not-applied`]);
    assertHoldsNothing(client);
  });
}

test('a closed client gets no reply, and keeps its room in the pools only until its writes are applied', async () => {
  const world = await World.start();
  const { pools } = world.member.admission;
  const client = new DirectClient(world.member);
  const resumeDisk = world.cluster.stallDisk(1);
  const writes = await world.flood(client);
  client.client.close();
  assert.deepEqual([pools.requests.used > 0, pools.writes.used > 0], [true, true]);
  resumeDisk();
  await world.advance(50);
  assert.deepEqual(writes.flat(), []);
  assert.ok(world.member.service.cluster.revision < writes.length, 'the waiting writes were dropped');
  assertHoldsNothing(client);
});

test('a client that does not read can still write, but gets no large response', async () => {
  const world = await World.start();
  const client = new DirectClient(world.member);
  client.send(mutate(put('large', largeValue)));
  await world.advance(50);
  client.client.output.add(world.member.admission.pools.output.limits.perAccount);
  const calls = [client.send(query(get('large'))), client.send(mutate(put('k', 'v')))];
  await world.advance(50);
  assert.deepEqual(calls.map(outcome), ['', 'put']);
});

test('a client whose unsent output overdraws the pool is evicted, and the others are served again', async () => {
  const world = await World.start();
  const { output } = world.member.admission.pools;
  const [slow, other] = [new DirectClient(world.member), new DirectClient(world.member)];
  other.send(mutate(put('large', largeValue)));
  await world.advance(50);
  slow.client.output.add(2 * output.limits.total);
  const read = other.send(query(get('large'), 'local'));
  assert.equal(outcome(read), '');
  await world.advance(50);
  assert.deepEqual([slow.endedWith?.code, other.endedWith, outcome(read)], ['OVERLOADED', null, 'range']);
  assert.equal(output.used, 0);
});

// A client disconnects from a member that does not answer its ping, which leaves the outcome of its writes unknown.
test('pings and small reads overtake writes that wait for room', async () => {
  const world = await World.start();
  const client = new DirectClient(world.member);
  client.client.writes.add(world.member.admission.pools.writes.limits.total);
  const calls = [mutate(put('k', 'v')), { type: 'ping', id: 1 } as const, query(get('k'))].map((c) => client.send(c));
  await world.advance(500);
  assert.deepEqual(calls.map(outcome), ['', 'pong', 'range']);
});

test("reads that a revision releases are estimated in their client's turn", async (context) => {
  const world = await World.start();
  const reader = new DirectClient(world.member, 'reader');
  const list = { ...get('k'), range: { key: bytes('k'), end: bytes('l') } } as Operation;
  const read = { ...query(list, 'local'), minRevision: 2 } as Call;
  const reads = Array.from({ length: 100 }, () => reader.send(read));
  const estimate = context.mock.method(StateMachine.prototype, 'estimateResponseBytes');
  const write = new DirectClient(world.member).send(mutate(put('k', 'v')));
  world.member.admission.scheduler.pause(1_000);
  await world.advance(500);
  assert.deepEqual([outcome(write), estimate.mock.callCount()], ['put', 1]);
  await world.advance(1_000);
  assert.deepEqual(new Set(reads.map(outcome)), new Set(['range']));
});

test('a call that the protocol forbids is refused, whatever its transport', async () => {
  const world = await World.start();
  const client = new DirectClient(world.member);
  const write = mutate(put('k', 'v')) as CallOf<'mutate'>;
  const calls: Call[] = [
    { ...write, reason: '\ufeffpasted from a file' },
    { ...write, reason: '\ud800' },
    { ...write, identity: { by: 'key', key: new Uint8Array(0) } },
    { type: 'keepalive', id: 1, leases: [-1], holds: [] },
    { type: 'leaseTimes', id: 1, leases: [0.5] },
  ];
  for (const call of calls) assert.equal(outcome(client.send(call)), 'INVALID_ARGUMENT not-applied');
  assertHoldsNothing(client);
});

test('a write that cannot be encoded fails alone, and the puts that share its entry succeed', async () => {
  const world = await World.start();
  const [client, broken] = [new DirectClient(world.member), new DirectClient(world.member)];
  broken.client.author = '\ufeff';
  const writes = [client, broken, client].map((sender) => sender.send(mutate(put('k', 'v'))));
  await world.advance(50);
  assert.deepEqual(writes.map(outcome), ['put', 'INTERNAL not-applied', 'put']);
  assertHoldsNothing(broken);
});

test('a broken invariant of the write path stops the member, although a request has met it', async (context) => {
  const world = await World.start();
  context.mock.method(PendingWrites.prototype, 'submit', () => {
    throw new InvariantError('a write went astray');
  });
  new DirectClient(world.member).send(mutate(put('k', 'v')));
  await world.advance(50);
  assert.equal(world.member.unready, 'this member is stopping');
});

test('a bug in a read fails only that read, but a disk fault stops the member', async (context) => {
  const world = await World.start();
  const client = new DirectClient(world.member);
  let error = new Error('a bug');
  context.mock.method(StateMachine.prototype, 'query', () => {
    throw error;
  });
  const read = client.send(query(get('k')));
  await world.advance(50);
  assert.deepEqual([outcome(read), world.member.unready], ['INTERNAL not-applied', null]);
  assertHoldsNothing(client);
  error = new DamagedStateError('a flipped bit');
  client.send(query(get('k'), 'local'));
  assert.equal(world.member.unready, 'this member is stopping');
});

test('a bug in a transport fails its request or ends its client, and an applied write is not denied', async () => {
  const world = await World.start();
  const watcher = new DirectClient(world.member);
  watcher.send(watch({ key: bytes('k'), end: null })(1));
  Object.freeze(watcher.notices);
  const replies: Reply[] = [];
  const respond = (reply: Reply): void => void (reply.type === 'error' ? replies.push(reply) : assert.fail('a bug'));
  world.member.service.submit(new DirectClient(world.member).client, mutate(put('k', 'v')), { bytes: 0, respond });
  await world.advance(50);
  assert.deepEqual(
    [outcome(replies), watcher.endedWith?.code, world.member.unready],
    ['INTERNAL unknown', 'INTERNAL', null],
  );
});
