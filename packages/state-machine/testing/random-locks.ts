// Generators for lock workloads.
import type { LockClaim, Operation } from '@conclave/protocol';
import * as fc from 'fast-check';
import type { Model } from './model.ts';
import { acquireAll, election, lock, proclaim, release, semaphore, withPriority } from './operations.ts';
import { bytes } from './plain.ts';
import { holdOf, type Intent, leaseIn, name, opening, type Resolve, rarely, slot, value } from './random-intent.ts';

/** Deliberately requests one semaphore with two different limits. */
const claimTable: readonly (readonly LockClaim[])[] = [
  [{ mode: 'exclusive', name: lock('x') }],
  [{ mode: 'exclusive', name: lock('y') }],
  [{ mode: 'exclusive', name: election('x') }],
  [{ mode: 'exclusive', name: election('x') }],
  [{ mode: 'shared', name: lock('x') }],
  [{ mode: 'shared', name: lock('y') }],
  [{ mode: 'shared', name: lock('x') }],
  [{ mode: 'permits', name: semaphore('s'), limit: 3, count: 1 }],
  [{ mode: 'permits', name: semaphore('s'), limit: 3, count: 2 }],
  [{ mode: 'permits', name: semaphore('s'), limit: 2, count: 1 }],
  [
    { mode: 'exclusive', name: lock('y') },
    { mode: 'exclusive', name: lock('x') },
  ],
  [
    { mode: 'shared', name: lock('x') },
    { mode: 'permits', name: semaphore('s'), limit: 3, count: 1 },
    { mode: 'exclusive', name: lock('y') },
  ],
];

const priority = fc.constantFrom(0, 0, 0, 0, 1, 2, 255);

/** Picks a `heldLocks` list: either empty or all holds of one session. */
function keptIn(model: Model, at: number, wait: boolean): readonly number[] {
  const holds = model.requests.filter(({ delayMs, fence }) => fence > 0 && delayMs === 0);
  const hold = holds[at % Math.max(1, holds.length)];
  if (!wait || at > 5 || hold === undefined) return [];
  return holds.filter(({ session }) => session === hold.session).map(({ sequence }) => sequence);
}
export const onLocks: readonly { weight: number; arbitrary: fc.Arbitrary<Resolve<Operation>> }[] = [
  {
    weight: 14,
    arbitrary: fc
      .record({
        claims: fc.constantFrom(...claimTable),
        wait: rarely.map((refuses) => !refuses),
        delay: fc.constantFrom(0, 0, 900),
        keep: fc.nat({ max: 9 }),
        value,
        priority,
      })
      .map((of) => (model: Model): Operation => {
        const published = of.claims[0]!.name.kind === 'election' ? bytes(of.value) : null;
        const heldLocks = keptIn(model, of.keep, of.wait);
        const asked = acquireAll(of.claims, { wait: of.wait, lockDelayMs: of.delay, value: published, heldLocks });
        return withPriority(asked, of.priority);
      }),
  },
  {
    weight: 4,
    arbitrary: fc.tuple(name, rarely, fc.nat({ max: 5 })).map(([of, miss, inherits]) => (model: Model) => {
      const { fence, sequence } = holdOf(model, of, miss);
      const successor = model.queue(of)[inherits];
      return release(
        sequence,
        fence,
        successor === undefined ? null : { session: successor.session, sequence: successor.sequence },
      );
    }),
  },
  {
    weight: 2,
    arbitrary: fc
      .tuple(name, rarely, fc.boolean(), fc.boolean())
      .map(([of, miss, now, all]) => (model: Model): Operation => {
        const { fence, sequence, session } = holdOf(model, of, miss);
        return { type: 'lockBreak', name: of, fence, holder: all ? null : { session, sequence }, now };
      }),
  },
  {
    weight: 3,
    arbitrary: fc.nat({ max: 9 }).map(
      (at) =>
        (model: Model): Operation => ({ type: 'lockCancel', sequence: model.requests[at]?.sequence ?? at + 1 }),
    ),
  },
  {
    weight: 5,
    arbitrary: fc
      .tuple(name, fc.nat({ max: 9 }), fc.boolean(), rarely, fc.nat({ max: 9 }))
      .map(([of, at, down, tries, keep]) => (model: Model): Operation => {
        const holders = model.holders(of);
        const sequence = holders[at % Math.max(1, holders.length)]?.sequence ?? at + 1;
        const wait = !down && !tries;
        const heldLocks = keptIn(model, keep, wait).filter((kept) => kept !== sequence);
        return { type: 'lockConvert', sequence, mode: down ? 'shared' : 'exclusive', wait, heldLocks };
      }),
  },
  {
    weight: 2,
    arbitrary: fc.tuple(value, rarely).map(
      ([of, miss]) =>
        (model: Model) =>
          proclaim(election('x'), holdOf(model, election('x'), miss).fence, of),
    ),
  },
  {
    weight: 2,
    arbitrary: fc.nat({ max: 3 }).map((at) => (model: Model): Operation => {
      const delayed = model.requests.filter(({ delayMs }) => delayMs > 0)[at];
      const { sequence, session } = delayed ?? { sequence: 1, session: 1 };
      return { type: 'lockDelayEnd', session, sequence, term: Math.max(1, model.term) };
    }),
  },
];
/** Six sessions that compete for a few locks. */
export const contention: fc.Arbitrary<Intent[]> = fc
  .array(
    fc.record({
      operation: fc.oneof(...onLocks, {
        weight: 1,
        arbitrary: fc.tuple(slot, fc.boolean()).map(([at, expires]) => (model: Model): Operation => {
          const lease = leaseIn(model, at) ?? 1;
          if (!expires) return { type: 'leaseRevoke', lease };
          return { type: 'leaseExpire', lease, generation: 1, term: Math.max(1, model.term) };
        }),
      }),
      identity: fc.constant('session' as const),
      slot: fc.nat({ max: 4 }),
      back: fc.constantFrom(0, 0, 0, 0, 0, 0, 0, 1),
      acknowledge: fc.boolean(),
      key: fc.constant(0),
      passesMs: fc.constant(1),
      newTerm: fc.constant(false),
      isLate: fc.constant(false),
      author: fc.constant(null),
    }),
    { minLength: 20, maxLength: 80, size: 'large' },
  )
  .map((rest) => Array.from({ length: 6 }, () => opening).concat(rest));

const tangleTable: readonly (readonly LockClaim[])[] = [
  ...['x', 'y', 'z'].flatMap((one) =>
    (['shared', 'shared', 'shared', 'exclusive'] as const).map((mode) => [{ mode, name: lock(one) }]),
  ),
  ...[1, 3].map((count) => [{ mode: 'permits' as const, name: semaphore('s'), limit: 4, count }]),
  [
    { mode: 'shared', name: lock('x') },
    { mode: 'exclusive', name: lock('y') },
  ],
  [
    { mode: 'shared', name: lock('x') },
    { mode: 'shared', name: lock('z') },
  ],
  [
    { mode: 'shared', name: lock('y') },
    { mode: 'permits', name: semaphore('t'), limit: 2, count: 1 },
  ],
  [
    { mode: 'permits', name: semaphore('s'), limit: 4, count: 1 },
    { mode: 'permits', name: semaphore('t'), limit: 2, count: 1 },
  ],
];

/** Returns the session's holds, except the one at index `skipped`. */
function keptBy(model: Model, session: number, sparing: number): readonly number[] {
  const holds = model.requests.filter(
    (request) => request.session === session && request.fence > 0 && request.delayMs === 0,
  );
  return holds.filter((_, at) => at !== sparing).map(({ sequence }) => sequence);
}

/** Five sessions that request more locks while keeping their holds, which often deadlocks. */
export const entanglement: fc.Arbitrary<Intent[]> = fc
  .array(
    fc
      .record({
        claims: fc.constantFrom(...tangleTable),
        what: fc.constantFrom('take', 'take', 'take', 'give', 'upgrade'),
        slot: fc.nat({ max: 4 }),
        sparing: fc.nat({ max: 9 }),
        priority,
      })
      .map(({ claims, priority: before, slot: at, sparing, what }): Intent => {
        const wanted = (model: Model): Operation => {
          const session = (at % 5) + 1;
          const kept = keptBy(model, session, sparing);
          const hold = model.requests.find((request) => request.session === session && request.sequence === kept[0]);
          if (what === 'take' || hold === undefined)
            return withPriority(acquireAll(claims, { heldLocks: kept }), before);
          if (what === 'give') return release(hold.sequence, hold.fence);
          return {
            type: 'lockConvert',
            sequence: hold.sequence,
            mode: 'exclusive',
            wait: true,
            heldLocks: kept.slice(1),
          };
        };
        return { ...opening, operation: wanted, identity: 'session', slot: at };
      }),
    { minLength: 10, maxLength: 40, size: 'large' },
  )
  .map((rest) => Array.from({ length: 5 }, () => opening).concat(rest));
