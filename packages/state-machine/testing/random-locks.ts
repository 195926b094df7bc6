// Generators for lock workloads.
import type { LockClaim, Operation } from '@conclave/protocol';
import * as fc from 'fast-check';
import type { Model } from './model.ts';
import { acquireAll, election, lock, proclaim, release, semaphore, withPriority } from './operations.ts';
import { bytes } from './plain.ts';
import {
  type Intent,
  name,
  openSession,
  pickHold,
  pickLease,
  type Resolve,
  rarely,
  slot,
  value,
} from './random-intent.ts';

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
function pickHeldLocks(model: Model, at: number, wait: boolean): readonly number[] {
  const holds = model.requests.filter(({ delayMs, fence }) => fence > 0 && delayMs === 0);
  const hold = holds[at % Math.max(1, holds.length)];
  if (!wait || at > 5 || hold === undefined) return [];
  return holds.filter(({ session }) => session === hold.session).map(({ sequence }) => sequence);
}
export const lockOperations: readonly { weight: number; arbitrary: fc.Arbitrary<Resolve<Operation>> }[] = [
  {
    weight: 14,
    arbitrary: fc
      .record({
        claims: fc.constantFrom(...claimTable),
        wait: rarely.map((isTry) => !isTry),
        delay: fc.constantFrom(0, 0, 900),
        keep: fc.nat({ max: 9 }),
        value,
        priority,
      })
      .map((drawn) => (model: Model): Operation => {
        const published = drawn.claims[0]!.name.kind === 'election' ? bytes(drawn.value) : null;
        const heldLocks = pickHeldLocks(model, drawn.keep, drawn.wait);
        const request = acquireAll(drawn.claims, {
          wait: drawn.wait,
          lockDelayMs: drawn.delay,
          value: published,
          heldLocks,
        });
        return withPriority(request, drawn.priority);
      }),
  },
  {
    weight: 4,
    arbitrary: fc.tuple(name, rarely, fc.nat({ max: 5 })).map(([drawn, miss, successorIndex]) => (model: Model) => {
      const { fence, sequence } = pickHold(model, drawn, miss);
      const successor = model.queue(drawn)[successorIndex];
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
      .map(([drawn, miss, now, all]) => (model: Model): Operation => {
        const { fence, sequence, session } = pickHold(model, drawn, miss);
        return { type: 'lockRevoke', name: drawn, fence, holder: all ? null : { session, sequence }, now };
      }),
  },
  {
    weight: 3,
    arbitrary: fc.nat({ max: 9 }).map(
      (at) =>
        (model: Model): Operation => ({
          type: 'lockCancel',
          sequence: model.requests[at]?.sequence ?? at + 1,
          loss: null,
        }),
    ),
  },
  {
    weight: 5,
    arbitrary: fc
      .tuple(name, fc.nat({ max: 9 }), fc.boolean(), rarely, fc.nat({ max: 9 }))
      .map(([drawn, at, down, tries, keep]) => (model: Model): Operation => {
        const holders = model.holders(drawn);
        const sequence = holders[at % Math.max(1, holders.length)]?.sequence ?? at + 1;
        const wait = !down && !tries;
        const heldLocks = pickHeldLocks(model, keep, wait).filter((kept) => kept !== sequence);
        return { type: 'lockConvert', sequence, mode: down ? 'shared' : 'exclusive', wait, heldLocks };
      }),
  },
  {
    weight: 2,
    arbitrary: fc.tuple(value, rarely).map(
      ([drawn, miss]) =>
        (model: Model) =>
          proclaim(election('x'), pickHold(model, election('x'), miss).fence, drawn),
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
      operation: fc.oneof(...lockOperations, {
        weight: 1,
        arbitrary: fc.tuple(slot, fc.boolean()).map(([at, expires]) => (model: Model): Operation => {
          const lease = pickLease(model, at) ?? 1;
          if (!expires) return { type: 'leaseRevoke', lease };
          return { type: 'leaseExpire', lease, term: Math.max(1, model.term) };
        }),
      }),
      identity: fc.constant('session' as const),
      slot: fc.nat({ max: 4 }),
      retryOffset: fc.constantFrom(0, 0, 0, 0, 0, 0, 0, 1),
      acknowledge: fc.boolean(),
      key: fc.constant(0),
      elapsedMs: fc.constant(1),
      newTerm: fc.constant(false),
      isLate: fc.constant(false),
      author: fc.constant(null),
    }),
    { minLength: 20, maxLength: 80, size: 'large' },
  )
  .map((rest) => Array.from({ length: 6 }, () => openSession).concat(rest));

const nestedClaims: readonly (readonly LockClaim[])[] = [
  ...['x', 'y', 'z'].flatMap((lockName) =>
    (['shared', 'shared', 'shared', 'exclusive'] as const).map((mode) => [{ mode, name: lock(lockName) }]),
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
function listHolds(model: Model, session: number, skipped: number): readonly number[] {
  const holds = model.requests.filter(
    (request) => request.session === session && request.fence > 0 && request.delayMs === 0,
  );
  return holds.filter((_, i) => i !== skipped).map(({ sequence }) => sequence);
}

/** Five sessions that request more locks while keeping their holds, which often deadlocks. */
export const nestedLocking: fc.Arbitrary<Intent[]> = fc
  .array(
    fc
      .record({
        claims: fc.constantFrom(...nestedClaims),
        what: fc.constantFrom('acquire', 'acquire', 'acquire', 'release', 'upgrade'),
        slot: fc.nat({ max: 4 }),
        skipped: fc.nat({ max: 9 }),
        priority,
      })
      .map(({ claims, priority: drawnPriority, slot: at, skipped, what }): Intent => {
        const buildOperation = (model: Model): Operation => {
          const session = (at % 5) + 1;
          const kept = listHolds(model, session, skipped);
          const hold = model.requests.find((request) => request.session === session && request.sequence === kept[0]);
          if (what === 'acquire' || hold === undefined)
            return withPriority(acquireAll(claims, { heldLocks: kept }), drawnPriority);
          if (what === 'release') return release(hold.sequence, hold.fence);
          return {
            type: 'lockConvert',
            sequence: hold.sequence,
            mode: 'exclusive',
            wait: true,
            heldLocks: kept.slice(1),
          };
        };
        return { ...openSession, operation: buildOperation, identity: 'session', slot: at };
      }),
    { minLength: 10, maxLength: 40, size: 'large' },
  )
  .map((rest) => Array.from({ length: 5 }, () => openSession).concat(rest));
