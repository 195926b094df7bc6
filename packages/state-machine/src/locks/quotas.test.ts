// Limits on waiting lock requests: per session, per client, per lock and per cluster.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Flow, limits, type Operation } from '@conclave/protocol';
import { codeOf } from '../../testing/lock-scenarios.ts';
import { MachineMember } from '../../testing/member.ts';
import { acquire, acquireAll, expire, lock, session, sessionOpen, share } from '../../testing/operations.ts';
import type { Applied } from '../apply.ts';
import { maxWaitingRequestsPerSession } from '../bounds.ts';

const perSession = maxWaitingRequestsPerSession;
const flood: Flow = { client: '10.0.0.1', connection: 1 };
const neighbor: Flow = { client: '10.0.0.1', connection: 2 };
const other: Flow = { client: '10.0.0.2', connection: 1 };

/** Session 1 holds locks 0 to 19, and others wait for them. */
class Waiters {
  readonly member: MachineMember = new MachineMember();
  readonly #next = new Map<number, number>();
  #sessions = 0;

  constructor() {
    const holder = this.open({ client: '10.0.0.9', connection: 1 });
    for (let i = 0; i < 20; i++) this.send(holder, acquire(lock(`${i}`)));
  }

  open(flow: Flow): number {
    this.#sessions += 1;
    const secretHash = new Uint8Array(32);
    new DataView(secretHash.buffer).setUint32(0, this.#sessions);
    this.member.do({ ...sessionOpen(), secretHash }, { flow });
    return this.#sessions;
  }

  send(id: number, operation: Operation): Applied {
    const sequence = this.#next.get(id) ?? 1;
    this.#next.set(id, sequence + 1);
    return this.member.do(operation, session(id, sequence, Math.max(1, sequence - 500)));
  }

  /** Sends up to `max` lock requests and returns how many were accepted. */
  wait(id: number, max: number, name?: string): number {
    for (let count = 0; count < max; count++) {
      if (codeOf(this.send(id, share(lock(name ?? `${count % 20}`)))) !== null) return count;
    }
    return max;
  }

  /** Queues requests from new sessions until the client's quota is used up. Returns their number. */
  floodFrom(flow: Flow): number {
    let waiting = 0;
    for (let more = -1; more !== 0; waiting += more) more = this.wait(this.open(flow), perSession);
    return waiting;
  }
}

test('one session cannot use up the share of its client, and the error names the limit', () => {
  const waiters = new Waiters();
  const id = waiters.open(flood);
  assert.equal(waiters.wait(id, perSession), perSession);
  const { response } = waiters.send(id, acquire(lock('0')));
  assert.ok(response?.type === 'error');
  assert.deepEqual([response.code, response.details], ['LIMIT_EXCEEDED', { limit: perSession }]);
  assert.match(response.message, /session has too many waiting/);
  assert.equal(codeOf(waiters.send(id, acquire(lock('free')))), null, 'an immediate grant needs no waiter quota');
  assert.equal(waiters.wait(waiters.open(flood), 1), 1, 'another session of the same client');
  waiters.member.checkpoint();
  waiters.member.restart();
  assert.equal(waiters.wait(id, 1), 0);
  waiters.send(id, { type: 'lockCancel', sequence: 7, loss: null });
  assert.equal(waiters.wait(id, 2), 1);
});

test('a request for several locks takes a slot for each', () => {
  const [single, several] = [new Waiters(), new Waiters()];
  const request = acquireAll(Array.from({ length: 20 }, (_, i) => ({ mode: 'shared', name: lock(`${i}`) })));
  let accepted = 0;
  while (codeOf(several.send(several.open(flood), request)) === null) accepted++;
  assert.equal(accepted, Math.ceil(single.floodFrom(flood) / 20));
});

test('a client with many sessions leaves quota for other connections and clients', () => {
  const waiters = new Waiters();
  const waiting = waiters.floodFrom(flood);
  assert.ok(waiting > limits.maxWaitingRequests / 3 && waiting < limits.maxWaitingRequests / 2, `${waiting} wait`);
  const first = 2;
  const hasRoom = (flow: Flow): boolean => waiters.wait(waiters.open(flow), 1) === 1;
  assert.deepEqual([hasRoom(flood), hasRoom(neighbor), hasRoom(other)], [false, true, true]);
  waiters.member.checkpoint();
  waiters.member.restart();
  assert.deepEqual([hasRoom(flood), hasRoom(neighbor), hasRoom(other)], [false, true, true]);
  // A pending upgrade counts as a waiter.
  const id = waiters.open(flood);
  for (const holder of [id, waiters.open(flood)]) waiters.send(holder, share(lock('shared')));
  const upgrade = { type: 'lockConvert', sequence: 1, mode: 'exclusive', wait: true, heldLocks: [] } as const;
  assert.equal(codeOf(waiters.send(id, upgrade)), 'LIMIT_EXCEEDED');
  // Ending a session frees its quota.
  waiters.member.do(expire(first, waiters.member.term));
  assert.equal(codeOf(waiters.send(id, upgrade)), null);
  assert.equal(hasRoom(flood), true);
});

test('one client cannot fill the queue of a lock', () => {
  const waiters = new Waiters();
  const taken = [waiters.open(flood), waiters.open(flood)].map((id) => waiters.wait(id, perSession, 'popular'));
  const total = taken[0]! + taken[1]!;
  assert.ok(total > limits.maxLockQueue / 3 && total < limits.maxLockQueue / 2, `${total} requests`);
  const { response } = waiters.send(waiters.open(flood), share(lock('popular')));
  assert.ok(
    response?.type === 'error' && /10\.0\.0\.1 has used up its share .* requests for this lock/.test(response.message),
  );
  assert.equal(waiters.wait(waiters.open(flood), 1, '0'), 1, 'another lock');
  const others = (): number[] => [neighbor, other].map((flow) => waiters.wait(waiters.open(flow), 1, 'popular'));
  assert.deepEqual(others(), [1, 1]);
  waiters.member.checkpoint();
  waiters.member.restart();
  assert.deepEqual([...others(), waiters.wait(waiters.open(flood), 1, 'popular')], [1, 1, 0]);
  waiters.member.do(expire(2, waiters.member.term));
  assert.equal(waiters.wait(waiters.open(flood), 1, 'popular'), 1, 'ending a session frees its quota');
});

test('a lock has at most maxLockQueue requests across all clients', () => {
  const waiters = new Waiters();
  let count = 0;
  for (let client = 0; count <= limits.maxLockQueue; client++) {
    const more = waiters.wait(waiters.open({ client: `h${client}`, connection: 1 }), 100, 'popular');
    if (more === 0) break;
    count += more;
  }
  assert.equal(count, limits.maxLockQueue);
});
