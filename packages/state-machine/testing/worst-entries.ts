// Measures how long the most expensive entries take to apply. Run from the repository root:
//   node --conditions=conclave-source packages/state-machine/testing/worst-entries.ts [part of a name]
import { readFileSync } from 'node:fs';
import { clusterQuotas, type LockClaim, limits, type Operation, type TxnOperation } from '@conclave/protocol';
import { maxComparedBytes, maxContendedNotifications } from '../src/bounds.ts';
import { MachineMember } from './member.ts';
import {
  acquire,
  acquireAll,
  everything,
  lock,
  permits,
  put,
  range,
  remove,
  semaphore,
  session,
  sessionOpen,
  share,
  txn,
} from './operations.ts';
import { bytes } from './plain.ts';

const only = process.argv[2] ?? '';

/** Opens sessions and sends their commands, acknowledging responses to stay within the session window. */
class Sessions {
  readonly member = new MachineMember();
  #opened = 0;
  readonly #next = new Map<number, number>();
  #client = 0;

  open(count = 1): number {
    for (let left = count; left > 0; left--) {
      this.#opened += 1;
      const secretHash = new Uint8Array(32);
      new DataView(secretHash.buffer).setUint32(0, this.#opened);
      // One client per session keeps quotas out of the measurement.
      this.#client += 1;
      this.member.do({ ...sessionOpen(), secretHash }, { flow: { client: `h${this.#client}`, connection: 1 } });
    }
    return this.#opened - count + 1;
  }

  do(id: number, operation: Operation): ReturnType<MachineMember['do']> {
    const sequence = this.#next.get(id) ?? 1;
    this.#next.set(id, sequence + 1);
    const applied = this.member.do(operation, session(id, sequence, Math.max(1, sequence - 500)));
    if (applied.response?.type === 'error') throw new Error(`${operation.type}: ${applied.response.message}`);
    if (applied.response?.type === 'lockRelease' && applied.response.outcome === 'ended')
      throw new Error('the release has missed its hold, and so would measure nothing');
    return applied;
  }
}

/** Returns the main thread's CPU time, which does not depend on system load. Linux only. */
function mainThreadMs(): number {
  const [ns] = readFileSync(`/proc/self/task/${process.pid}/schedstat`, 'utf8').split(' ');
  return Number(ns) / 1e6;
}

function measure(name: string, prepare: () => () => ReturnType<MachineMember['do']> | undefined): void {
  if (!name.includes(only)) return;
  let applied: ReturnType<MachineMember['do']> | undefined;
  let took = Number.POSITIVE_INFINITY;
  // Best of three, because the first run includes JIT warm-up.
  for (let run = 0; run < 3; run++) {
    const act = prepare();
    const began = mainThreadMs();
    applied = act();
    took = Math.min(took, mainThreadMs() - began);
  }
  const granted = applied?.notifications.filter(({ type }) => type === 'granted').length ?? 0;
  const code = applied?.response?.type === 'error' ? `, ${applied.response.code}: ${applied.response.message}` : '';
  console.log(`${took.toFixed(1).padStart(8)} ms  ${name} (${granted} granted${code})`);
}

/** Few enough requests that no client uses up its share. */
const perSession = 20;
const longest = 9_500;
/** An empty state is at revision 1. */
const firstFence = 2;

const { maxLockClaims } = limits;
/** As many requests for the longest list as can wait, with room for each client's share. */
const waitingLists = Math.floor(38_400 / maxLockClaims);

function listOf(mode: 'exclusive' | 'shared', nameOf: (i: number) => string = String): LockClaim[] {
  return Array.from({ length: maxLockClaims }, (_, i) => ({ mode, name: lock(nameOf(i)) }));
}

for (const count of [1_000, longest]) {
  measure(`release with ${count} shared waiters`, () => {
    const all = new Sessions();
    const first = all.open(1 + Math.ceil(count / perSession));
    all.do(first, acquire(lock('a')));
    for (let i = 0; i < count; i++) all.do(first + 1 + Math.floor(i / perSession), share(lock('a')));
    return () => all.do(first, { type: 'lockRelease', sequence: 1, fence: firstFence, successor: null });
  });
}

measure('release with full queues of shared lists, ahead of one that stays blocked', () => {
  const all = new Sessions();
  const first = all.open(2 + waitingLists);
  const claims = listOf('shared');
  const blocked = [...claims.slice(0, -1), ...listOf('exclusive').slice(-1)];
  all.do(first, acquire(lock('0')));
  for (let i = 0; i <= waitingLists; i++) all.do(first + 1 + i, acquireAll(i === waitingLists ? blocked : claims));
  return () => all.do(first, { type: 'lockRelease', sequence: 1, fence: firstFence, successor: null });
});

measure('acquire of a list with the longest names', () => {
  const all = new Sessions();
  const first = all.open();
  const claims = listOf('exclusive', (i) => `${i}`.padStart(limits.maxLockNameBytes, 'n'));
  return () => all.do(first, acquireAll(claims));
});

measure('acquire of a list that notifies the most holders', () => {
  const all = new Sessions();
  const first = all.open(1 + maxContendedNotifications);
  for (let i = 1; i <= maxContendedNotifications; i++) all.do(first + i, acquireAll(listOf('shared')));
  return () => all.do(first, acquireAll(listOf('exclusive')));
});

measure('deadlock search through full queues of lists', () => {
  const all = new Sessions();
  const first = all.open(2 + waitingLists);
  for (let i = 0; i <= waitingLists; i++) all.do(first + 1 + i, acquireAll(listOf('exclusive')));
  all.do(first, acquire(lock('kept')));
  return () => all.do(first, acquireAll(listOf('exclusive'), { heldLocks: [1] }));
});

measure('revoke the shared lists that one release has granted', () => {
  const all = new Sessions();
  const first = all.open(1 + waitingLists);
  all.do(first, acquire(lock('0')));
  for (let i = 0; i < waitingLists; i++) all.do(first + 1 + i, acquireAll(listOf('shared')));
  all.do(first, { type: 'lockRelease', sequence: 1, fence: firstFence, successor: null });
  return () => all.do(first, { type: 'lockRevoke', name: lock('0'), fence: firstFence + 1, holder: null, now: true });
});

// Each lock that becomes free makes the state machine check the list of its first waiter again.
measure('end of a session whose locks pass through shared lists that overlap', () => {
  const all = new Sessions();
  const [groups, layers] = [Math.floor(4_990 / maxLockClaims), 8];
  const first = all.open(1 + 2 * groups * layers);
  let waiter = first;
  for (let group = 0; group < groups; group++) {
    const claims = listOf('shared', (i) => `${group}/${i}`);
    for (const { name } of claims) all.do(first, acquire(name));
    // Alternating halves keep two blocked lists at the front of the queues.
    const halves = [0, 1].map((half) => claims.filter((_, i) => i % 2 === half));
    for (let layer = 0; layer < layers; layer++)
      for (const list of layer % 2 === 0 ? [claims] : halves) all.do(++waiter, acquireAll(list));
  }
  return () => all.do(first, { type: 'sessionClose', session: first, loss: null });
});

// Two lists are first in alternate queues, and each is blocked only by its last lock.
measure('release that grants lists, each ahead of two lists that stay blocked', () => {
  const all = new Sessions();
  const groups = Math.floor(waitingLists / 2);
  const first = all.open(1 + 3 * groups);
  all.do(first, acquire(lock('a')));
  all.do(first, acquire(lock('kept')));
  let waiter = first;
  for (let group = 0; group < groups; group++) {
    const claims = listOf('shared', (i) => (i === 0 ? 'a' : `${group}/${i}`));
    all.do(++waiter, acquireAll(claims));
    for (const half of [0, 1]) {
      const own = claims.filter((_, i) => i > 0 && i % 2 === half);
      all.do(++waiter, acquireAll([...own, ...acquire(lock('kept')).claims]));
    }
  }
  return () => all.do(first, { type: 'lockRelease', sequence: 1, fence: firstFence, successor: null });
});

measure('acquire behind 9,500 waiters', () => {
  const all = new Sessions();
  const first = all.open(2 + longest / perSession);
  all.do(first, acquire(lock('a')));
  for (let i = 0; i < longest; i++) all.do(first + 1 + Math.floor(i / perSession), acquire(lock('a')));
  return () => all.do(first + 1, acquire(lock('a')));
});

measure('revoke 9,500 shared holds', () => {
  const all = new Sessions();
  const first = all.open(2 + longest / perSession);
  all.do(first, acquire(lock('a')));
  for (let i = 0; i < longest; i++) all.do(first + 1 + Math.floor(i / perSession), share(lock('a')));
  all.do(first, { type: 'lockRelease', sequence: 1, fence: firstFence, successor: null });
  return () => all.do(first, { type: 'lockRevoke', name: lock('a'), fence: firstFence + 1, holder: null, now: false });
});

for (const [locks, waiters] of [
  [4_990, 0],
  [4_990, 8],
  [5, 8_000],
] as const) {
  measure(`end of a session with ${locks} holds, ${waiters} shared waiters for each`, () => {
    const all = new Sessions();
    const first = all.open(2 + Math.ceil((locks * waiters) / perSession));
    for (let i = 0; i < locks; i++) all.do(first, acquire(lock(`${i}`)));
    let sent = 0;
    for (let waiter = 0; waiter < waiters; waiter++) {
      for (let i = 0; i < locks; i++) all.do(first + 1 + Math.floor(sent++ / perSession), share(lock(`${i}`)));
    }
    return () => all.do(first, { type: 'sessionClose', session: first, loss: null });
  });
}

measure('end of a session with 2,200 waits for one lock', () => {
  const all = new Sessions();
  const first = all.open(3);
  all.do(first, acquire(lock('a')));
  for (let i = 0; i < 2_200; i++) all.do(first + 1, acquire(lock('a')));
  return () => all.do(first + 1, { type: 'sessionClose', session: first + 1, loss: null });
});

measure('end of a session that waits for lists of 4,800 locks, ahead of four times as many', () => {
  const all = new Sessions();
  const lists = Math.floor(4_800 / maxLockClaims);
  const first = all.open(8);
  all.do(first, acquireAll(listOf('shared')));
  for (let i = 0; i < lists; i++) all.do(first + 1, acquireAll(listOf('exclusive')));
  for (let offset = 2; offset < 6; offset++)
    for (let i = 0; i < lists; i++) all.do(first + offset, acquireAll(listOf('shared')));
  return () => all.do(first + 1, { type: 'sessionClose', session: first + 1, loss: null });
});

measure('release of a semaphore with 9,500 waiters', () => {
  const all = new Sessions();
  const first = all.open(2 + longest / perSession);
  const limit = limits.maxPermits;
  all.do(first, permits(semaphore('a'), limit, limit));
  for (let i = 0; i < longest; i++) all.do(first + 1 + Math.floor(i / perSession), permits(semaphore('a'), 1, limit));
  return () => all.do(first, { type: 'lockRelease', sequence: 1, fence: firstFence, successor: null });
});

measure('1,024 compares on a lock with 9,500 holders', () => {
  const all = new Sessions();
  const first = all.open(2 + longest / perSession);
  for (let i = 0; i < longest; i++) all.do(first + Math.floor(i / perSession), share(lock('a')));
  const compares = Array.from(
    { length: limits.maxTxnCompares },
    () => ({ target: 'lock', name: lock('a'), fence: longest, holder: null }) as const,
  );
  return () => all.member.do(txn([], { compares }));
});

measure('deadlock search', () => {
  const all = new Sessions();
  const first = all.open(2 + longest / perSession);
  all.do(first + 1, acquire(lock('kept')));
  all.do(first, acquire(lock('a')));
  for (let i = 0; i < longest; i++) all.do(first + 1 + Math.floor(i / perSession), acquire(lock('a')));
  return () => all.do(first + 1, acquire(lock('a'), { heldLocks: [1] }));
});

measure('end of a lease with 10,000 keys', () => {
  const { member } = new Sessions();
  member.do({ type: 'leaseGrant', ttlMs: 1_000 });
  for (let i = 0; i < limits.maxLeaseChanges; i++) member.do(put(`${i}`, 'v'.repeat(100), { lease: 1 }));
  return () => member.do({ type: 'leaseRevoke', lease: 1 });
});

const { deleteKeys, txnOps } = clusterQuotas;

for (const [count, keyBytes] of [
  [deleteKeys.initial, 50],
  [deleteKeys.initial, 320],
  [deleteKeys.max, 50],
  [deleteKeys.max, 155],
] as const) {
  measure(`delete of ${count} keys of ${keyBytes} bytes`, () => {
    const { member } = new Sessions();
    member.do({ type: 'quotaSet', prefixes: [], principals: [], cluster: [{ resource: 'deleteKeys', limit: count }] });
    for (let i = 0; i < count; i++) member.do(put(`${i}`.padStart(keyBytes, 'k'), 'v'));
    return () => member.do(remove(everything));
  });
}

measure(`transaction that deletes ${deleteKeys.initial} keys, beside 64 namespaces with quotas`, () => {
  const { member } = new Sessions();
  const quota = (i: number) => ({ prefix: bytes(`team${i}/`), resource: 'keys', limit: deleteKeys.max }) as const;
  member.do({
    type: 'quotaSet',
    prefixes: Array.from({ length: 64 }, (_, i) => quota(i)),
    principals: [],
    cluster: [],
  });
  for (let i = 0; i < deleteKeys.initial; i++) member.do(put(`team63/${i}`.padEnd(40, 'k'), 'v'));
  return () => member.do(txn([remove(everything)]));
});

for (const type of ['put', 'range'] as const) {
  measure(`transaction with ${2 * txnOps.max} operations of type ${type}, beside 300,000 keys`, () => {
    const { member } = new Sessions();
    for (let i = 0; i < 300_000; i++) member.do(put(`${i}`, ''));
    const step = (_: unknown, i: number): TxnOperation => (type === 'put' ? put(`${i}x`, 'v') : range(everything));
    const steps = Array.from({ length: 2 * txnOps.max - 1 }, step);
    return () => member.do(txn([put('x', ''), ...steps]));
  });
}

measure('1,024 ranges over 300,000 deleted keys', () => {
  const { member } = new Sessions();
  for (let i = 0; i < 300_000; i++) member.do(put(String(i).padStart(9, '0'), ''));
  for (let at = 0; at < 300_000; at += 10_000)
    member.do(remove({ key: bytes(String(at).padStart(9, '0')), end: bytes(String(at + 10_000).padStart(9, '0')) }));
  member.do(put('1', ''));
  const reads: TxnOperation[] = Array.from({ length: 1_023 }, () => range(everything, { limit: 1 }));
  return () => member.do(txn([put('2', ''), ...reads]));
});

measure('compares that read 6 values of 1.5 MiB', () => {
  const { member } = new Sessions();
  const keys = Array.from({ length: maxComparedBytes / limits.maxValueBytes }, (_, i) => bytes(`${i}`));
  for (const key of keys) member.do({ ...put('', ''), key, value: new Uint8Array(limits.maxValueBytes).fill(9) });
  member.checkpoint();
  const compares = keys.map((key) => ({ target: 'value', key, relation: '>', operand: bytes('\u0001') }) as const);
  return () => member.do(txn([put('x', '')], { compares }));
});

measure('the first entry after 100,000 idempotency keys have expired', () => {
  const { member } = new Sessions();
  for (let i = 0; i < 100_000; i++)
    member.do(put('a', ''), {
      identity: { by: 'key', key: bytes(`${i}`) },
      flow: { client: `${i % 500}`, connection: 1 },
    });
  return () => member.do(put('a', ''), { clusterTimeMs: limits.idempotencyTtlMs * 2 });
});
