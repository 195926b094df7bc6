import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeResult, limits, type Operation, type Query, type Result, type Txn } from '@conclave/protocol';
import * as fc from 'fast-check';
import { MachineMember } from '../testing/member.ts';
import { between, compact, everything, one, put, range, remove, txn } from '../testing/operations.ts';
import { bytes, plain, plainEvents } from '../testing/plain.ts';
import { maxWholeRevisionBytes, maxWholeRevisionReads } from './bounds.ts';
import { visitsPerStep } from './steps.ts';

const keys = 2 * visitsPerStep + 100;
const keyOf = (at: number): string => `k${String(at).padStart(5, '0')}`;

/** Returns a member with enough keys that a full range takes several steps. */
function populatedMember(count = keys): MachineMember {
  const member = new MachineMember();
  for (let i = 0; i < count; i++) member.do(put(keyOf((i * 7) % count), `${i}`));
  return member;
}

const reads: readonly (Query | Txn)[] = [
  range(everything),
  range(everything, { order: 'descending', limit: 1_500 }),
  range(everything, { countOnly: true }),
  range(between(keyOf(100), keyOf(1_800)), { keysOnly: true }),
  range(everything, { limit: 10 }),
];

/** Activity between two steps of a query. */
const event = fc.record({
  type: fc.constantFrom('put', 'put', 'delete', 'create', 'checkpoint', 'sweep'),
  at: fc.nat({ max: keys - 1 }),
  count: fc.nat({ max: 100 }),
});
type Event = typeof event extends fc.Arbitrary<infer Value> ? Value : never;

function applyEvent(member: MachineMember, { at, count, type }: Event): void {
  if (type === 'checkpoint') member.checkpoint();
  else if (type === 'sweep') member.machine.sweep(count);
  else if (type === 'delete') member.do(remove(between(keyOf(at), keyOf(at + count))));
  else if (type === 'put') member.do(put(keyOf(at), 'later'));
  else for (let next = 0; next < count; next++) member.do(put(`${keyOf(at)}/${next}`, 'new'));
}

function runInSteps(
  member: MachineMember,
  query: Query | Txn,
  betweenSteps: () => void,
): { result: unknown; steps: number } {
  const steps = member.machine.queryInSteps(query);
  for (let count = 1; ; count++) {
    const { done, value } = steps.next();
    if (done === true) return { result: plain(value), steps: count };
    betweenSteps();
  }
}

test('an incremental query reads one revision despite concurrent writes', async () => {
  let most = 0;
  await fc.assert(
    fc.property(fc.array(event, { minLength: 1, maxLength: 12 }), (events) => {
      const member = populatedMember();
      const { revision } = member.machine;
      let eventCount = 0;
      const next = (): void => applyEvent(member, events[eventCount++ % events.length]!);
      const expected = reads.map((query) => plain(member.machine.query(query)));
      for (const [i, query] of reads.entries()) {
        // `revision` gets older with each query, because the writes accumulate.
        const { result, steps } = runInSteps(member, { ...query, revision } as Query, next);
        assert.deepEqual(result, expected[i]);
        most = Math.max(most, steps);
        const present = txn([range(everything, { limit: 5 }), range(everything, { countOnly: true })]);
        const now = plain(member.machine.query(present));
        assert.deepEqual(runInSteps(member, present, next).result, now);
      }
    }),
    { numRuns: 6 },
  );
  assert.equal(most > 3, true, `${most} steps`);
});

test('a compaction restarts an incremental query, or fails it if its revision was compacted', () => {
  const member = populatedMember();
  const { revision } = member.machine;
  const compacting = (): void => {
    member.do(put('new', ''));
    member.do(compact(member.machine.revision));
    member.checkpoint();
    member.machine.sweep(keys);
  };
  const old = runInSteps(member, range(everything, { revision }), compacting).result;
  assert.equal((old as { code?: string }).code, 'COMPACTED');
  let compactions = 0;
  const { result } = runInSteps(member, range(everything), () => {
    if (compactions++ < 2) compacting();
  });
  assert.deepEqual(result, plain(member.machine.query(range(everything))));
  // Finishing in one step could block the member for a second.
  const starved = runInSteps(member, range(everything), compacting).result;
  assert.equal((starved as { code?: string }).code, 'OVERLOADED');
});

test('a revision that replaces many small values is too large for one step, live and in history', () => {
  const member = populatedMember();
  const { isLarge, revision } = member.do(remove(between(keyOf(0), keyOf(maxWholeRevisionReads + 1)))).events!;
  assert.equal(isLarge, true);
  assert.deepEqual(member.machine.history(revision, 1e9), { revisions: [], next: revision, done: false });
});

test('previous values count toward the size of a revision, live and in history', () => {
  const member = new MachineMember();
  for (let i = 0; i < 4; i++) member.do(put(keyOf(i), 'x'.repeat(maxWholeRevisionBytes / 4)));
  const { isLarge, revision } = member.do(remove(everything)).events!;
  assert.equal(isLarge, true);
  assert.deepEqual(member.machine.history(revision, 1e9), { revisions: [], next: revision, done: false });
});

test('a page of history is read incrementally, even during a compaction', () => {
  const member = populatedMember();
  const { revision } = member.do(remove(between(keyOf(0), keyOf(maxWholeRevisionReads)))).events!;
  member.checkpoint();
  const expected = plainEvents(member.machine.history(revision, 1).revisions);
  for (const compacts of [false, true]) {
    const steps = member.machine.historyInSteps(revision, 1);
    for (let count = 1; ; count++) {
      const { done, value } = steps.next();
      if (done !== true) {
        member.do(put('new', `${count}`));
        if (compacts && count === 3) member.do(compact(revision - 1));
        member.checkpoint();
        member.machine.sweep(keys);
        continue;
      }
      assert.deepEqual(plainEvents(value.revisions), expected);
      assert.equal(count > 10, true, `${count} steps`);
      break;
    }
  }
});

test('a range over deleted keys does not visit them', () => {
  const member = populatedMember();
  member.do(remove(everything));
  member.do(put(keyOf(keys), 'last'));
  const many = txn(Array.from({ length: 8 }, () => range(everything)));
  for (const query of [range(everything), range(everything, { order: 'descending' }), many]) {
    assert.equal(runInSteps(member, query, () => {}).steps, 1);
  }
});

test('the response size estimate is an upper bound, and slow operations count as maximum size', () => {
  const member = populatedMember();
  const { machine } = member;
  member.do(put('large', 'x'.repeat(100_000)));
  const small: readonly (Query | Txn)[] = [
    range(one('large')),
    range(one('none')),
    range(everything, { limit: 60 }),
    range(everything, { limit: 3, order: 'descending' }),
    range(between(keyOf(5), keyOf(25))),
    txn([range(one('large')), range(one('large'))]),
  ];
  for (const query of small) {
    const { length } = encodeResult(machine.query(query) as Result);
    const estimate = machine.estimateResponseBytes(query);
    assert.equal(estimate >= length && estimate < 2 * length + 10_000, true, `${estimate} for ${length}`);
  }
  const large: readonly Operation[] = [
    range(everything),
    range(everything, { countOnly: true, revision: 1 }),
    remove(everything, true),
    remove(everything),
    txn(Array.from({ length: 1_024 }, () => range(everything, { countOnly: true }))),
    { type: 'history', key: bytes('large'), before: null, limit: 0 },
    txn([remove(one(keyOf(0))), range(everything, { limit: 1 })]),
    // A write that is ahead in the log can make this value large.
    { ...txn([]), compares: [{ target: 'value', key: bytes('none'), relation: '>', operand: bytes('') }] },
  ];
  for (const operation of large) assert.equal(machine.estimateResponseBytes(operation) >= limits.maxRangeBytes, true);
  for (const write of [put('large', 'y'), remove(one('large'))])
    assert.equal(machine.estimateResponseBytes(write) < 100, true);
});
