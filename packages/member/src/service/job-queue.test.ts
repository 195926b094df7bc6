import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Flow, limits, ProtocolError } from '@conclave/protocol';
import { AdmissionWorld } from '../../testing/event-loop.ts';
import { writeCostMs } from '../admission/cost.ts';
import { admissionLimits } from '../admission/limits.ts';
import type { Account } from '../admission/pool.ts';
import type { WaitingRequest } from './job.ts';
import { JobQueue } from './job-queue.ts';

const { quantumMs, turnMs } = admissionLimits;
const megabyte = 1_000_000;

/** A request that stays in flight until the test completes it. */
class TestRequest implements WaitingRequest {
  readonly bytes: number;
  readonly #client: Client;
  deadlineMs = Number.POSITIVE_INFINITY;
  outputBytes = 0;
  writeUs = 0;
  /** `waiting`, `started`, `completed` or an error code. */
  state = 'waiting';

  constructor(client: Client, bytes: number) {
    this.#client = client;
    this.bytes = bytes;
  }

  complete(state = 'completed'): void {
    this.state = state;
    this.#client.output.add(-this.outputBytes);
    this.#client.writes.add(-this.writeUs);
  }

  fail({ code }: ProtocolError): void {
    this.complete(code);
  }
}

/** One connection's queue and accounts. */
class Client {
  readonly flow: Flow;
  readonly output: Account;
  readonly writes: Account;
  readonly queue: JobQueue;
  readonly #world: AdmissionWorld;

  constructor(world: AdmissionWorld, client = 'a') {
    this.#world = world;
    this.flow = world.flow(client);
    this.output = world.admission.pools.output.open(this.flow);
    this.writes = world.admission.pools.writes.open(this.flow);
    this.queue = new JobQueue(world.admission, this.flow, this);
  }

  write(bytes: number, { responseBytes = 0, steps = 0 } = {}): TestRequest {
    const request = new TestRequest(this, bytes);
    const execute = (): void => void (request.state = 'started');
    this.queue.add({ request, writeCostMs: writeCostMs(bytes, steps), execute }, responseBytes);
    this.queue.start();
    return request;
  }

  /** Each step takes a quantum. The read counts as started after the last one. */
  read(responseBytes: number, steps = 1): TestRequest {
    const request = new TestRequest(this, 100);
    const execute = (): boolean => {
      this.#world.work(quantumMs);
      if (--steps === 0) request.state = 'started';
      return steps > 0;
    };
    this.queue.add({ request, execute }, responseBytes);
    this.queue.start();
    return request;
  }

  /** Fills the output with unread responses. Returns the function that reads them. */
  stopReading(): () => void {
    this.output.add(10 * megabyte);
    return () => this.output.add(-10 * megabyte);
  }
}

function times<T>(count: number, create: () => T): T[] {
  return Array.from({ length: count }, create);
}

function started(requests: readonly TestRequest[]): TestRequest[] {
  return requests.filter(({ state }) => state === 'started');
}

/** Completes the requests in flight, as one committed batch would. */
function commit(world: AdmissionWorld, requests: readonly TestRequest[]): void {
  for (const request of started(requests)) request.complete();
  world.settle();
}

test('the log has room for many small writes, but for few large values, long transactions or large responses', () => {
  const inFlight = (...write: Parameters<Client['write']>): number => {
    const client = new Client(new AdmissionWorld());
    return started(times(2_000, () => client.write(...write))).length;
  };
  assert.ok(inFlight(100) > 500 && inFlight(100) < 2_000, `${inFlight(100)} small writes`);
  const large = [inFlight(megabyte), inFlight(20_000, { steps: 1_000 }), inFlight(100, { responseBytes: megabyte })];
  for (const count of large) assert.ok(count >= 2 && count <= 4, `${large.join(', ')} large writes`);
});

test('writes with large responses are limited across connections, and the next starts when one completes', () => {
  const world = new AdmissionWorld();
  const writes = times(20, () => new Client(world).write(100, { responseBytes: limits.maxRangeBytes }));
  const { length } = started(writes);
  assert.ok(length <= 4, `${length} in flight`);
  commit(world, writes.slice(0, 1));
  assert.deepEqual(started(writes), writes.slice(1, length + 1));
});

test('the writes of a connection start in order, so a small one does not overtake', () => {
  const world = new AdmissionWorld();
  const client = new Client(world);
  const writes = [...times(10, () => client.write(megabyte)), client.write(100)];
  const order: TestRequest[] = [];
  while (started(writes).length > 0) {
    order.push(...started(writes));
    commit(world, writes);
  }
  assert.ok(writes.every((write, i) => write === order[i]));
  assert.equal(world.admission.pools.writes.used, 0);
});

test('a small write of another connection passes a flood, and a large one waits for one round', () => {
  const world = new AdmissionWorld();
  const flood = times(4, () => new Client(world)).flatMap((client) => times(100, () => client.write(megabyte)));
  const [small, large] = [new Client(world).write(100), new Client(world).write(megabyte)];
  assert.deepEqual([small.state, large.state], ['started', 'waiting']);
  for (let round = 0; round < 2; round++) commit(world, flood);
  assert.equal(large.state, 'started');
});

test('ten thousand connections of one client leave room for the writes of another client', () => {
  const world = new AdmissionWorld();
  const flood = times(10_000, () => new Client(world, 'a').write(100));
  const other = new Client(world, 'b');
  assert.ok(started(flood).length < flood.length / 2);
  assert.deepEqual([other.write(100).state, other.write(100_000).state], ['started', 'started']);
});

test('clients share the log by cost, so small writes are not crowded out by large ones', () => {
  const world = new AdmissionWorld();
  const [a, b] = [new Client(world, 'a'), new Client(world, 'b')];
  const [large, small] = [times(100, () => a.write(megabyte)), times(5_000, () => b.write(100))];
  for (let round = 0; round < 3; round++) {
    commit(world, [...large, ...small]);
    const counts = [started(large).length, started(small).length] as const;
    assert.ok(counts[0] > 0 && counts[1] > 300, `${counts.join(' large and ')} small writes`);
  }
});

test('a connection with a hundred long reads does not delay a connection with one', () => {
  const world = new AdmissionWorld();
  const greedy = new Client(world);
  world.fillTurn();
  times(100, () => greedy.read(10_000, 40));
  const other = new Client(world).read(10_000, 40);
  world.advance(2 * 40 * quantumMs + turnMs);
  assert.equal(other.state, 'started');
});

test('the reads of a client that does not read wait until it has room', () => {
  const world = new AdmissionWorld();
  const client = new Client(world);
  const readAgain = client.stopReading();
  const read = client.read(megabyte);
  world.advance(1_000);
  assert.equal(read.state, 'waiting');
  readAgain();
  world.settle();
  assert.deepEqual([read.state, client.output.used], ['started', megabyte]);
});

test('unread responses are bounded across connections, and small responses and other clients still have room', () => {
  const world = new AdmissionWorld();
  const reads = times(1_000, () => new Client(world, 'a').read(megabyte));
  world.settle();
  const { length } = started(reads);
  assert.ok(length > 100 && length * megabyte <= world.admission.pools.output.limits.total, `${length} responses`);
  const others = [new Client(world, 'a').read(1_000), new Client(world, 'b').read(megabyte)];
  world.settle();
  assert.equal(started(others).length, 2);
});

test('a job that waits past its deadline fails, releases its room, and lets the next one start', () => {
  const world = new AdmissionWorld();
  const flood = times(10, () => new Client(world).write(megabyte));
  const client = new Client(world);
  const [overdue, next] = [client.write(megabyte, { responseBytes: megabyte }), client.write(100)];
  overdue.deadlineMs = 100;
  client.queue.sweep(99);
  assert.deepEqual([overdue.state, next.state, client.output.used], ['waiting', 'waiting', megabyte]);
  client.queue.sweep(100);
  world.settle();
  assert.deepEqual([overdue.state, next.state, client.output.used], ['DEADLINE_EXCEEDED', 'started', 0]);
  commit(world, [...flood, next]);
  assert.equal(client.writes.used, 0);
});

test('failed jobs never start, and take nothing once there is room', () => {
  const world = new AdmissionWorld();
  const client = new Client(world);
  const readAgain = client.stopReading();
  const reads = times(2, () => client.read(megabyte));
  client.queue.fail(new ProtocolError('UNAVAILABLE', 'this member is stopping'));
  readAgain();
  world.settle();
  assert.deepEqual([...reads.map(({ state }) => state), client.output.used], ['UNAVAILABLE', 'UNAVAILABLE', 0]);
});

test('a job whose response closes the client is not failed with the jobs behind it', () => {
  const world = new AdmissionWorld();
  const client = new Client(world);
  world.fillTurn();
  const closing = new TestRequest(client, 100);
  client.queue.add(
    { request: closing, execute: () => client.queue.fail(new ProtocolError('UNAVAILABLE', 'closed')) },
    100,
  );
  client.queue.start();
  const behind = client.read(100);
  world.settle();
  assert.deepEqual([closing.state, behind.state, client.queue.length], ['waiting', 'UNAVAILABLE', 0]);
});
