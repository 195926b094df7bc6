// Generates random logs with all modeled operations, including malformed entries, duplicates and unknown IDs.
import {
  type Compare,
  electionKey,
  type Operation,
  type Range,
  type Relation,
  type TxnOperation,
} from '@conclave/protocol';
import * as fc from 'fast-check';
import type { Model } from './model.ts';
import { between, compact, everything, one, put, range, remove, sessionOpen } from './operations.ts';
import { bytes, ofHex } from './plain.ts';
import { holdOf, type Intent, leaseIn, name, opening, type Resolve, rarely, slot, value } from './random-intent.ts';
import { onLocks } from './random-locks.ts';

const keys = ['a', 'ab', 'b', 'c\u00ff', '\u00ff'];
const relations: readonly Relation[] = ['=', '!=', '<', '>'];

const key = fc.constantFrom(...keys);
const small = fc.nat({ max: 12 });
const keyRange = fc.oneof(
  key.map((k) => one(k)),
  fc.constant(everything),
  fc.tuple(key, key).map(([a, b]) => between(a, b)),
  fc.constant({ key: bytes('\u0000'), end: bytes('\u0001') }),
  fc.constant({ key: electionKey(bytes('x')), end: null }),
);
/** Ranges without reserved keys. */
const deletable = fc.oneof(
  key.map((k) => one(k)),
  fc.constant(everything),
  fc.tuple(key, key).map(([a, b]) => between(a, b)),
);

const query = fc
  .record({
    range: keyRange,
    limit: fc.nat({ max: 3 }),
    order: fc.constantFrom('ascending' as const, 'descending' as const),
    keysOnly: fc.boolean(),
    countOnly: fc.boolean(),
    modifiedSince: fc.option(small),
  })
  .map(({ range: of, ...more }) => range(of, more));

export const rangeQuery: fc.Arbitrary<Range> = query;

const txnStep: fc.Arbitrary<TxnOperation> = fc.oneof(
  fc.tuple(key, value, fc.boolean()).map(([of, to, returnPrevious]) => put(of, to, { returnPrevious })),
  fc.tuple(deletable, fc.boolean()).map(([of, previous]) => remove(of, previous)),
  query,
);

const compare: fc.Arbitrary<Resolve<Compare>> = fc
  .record({
    target: fc.constantFrom('version', 'create', 'mod', 'lease', 'value', 'lock'),
    key,
    name,
    relation: fc.constantFrom(...relations),
    operand: small,
    value,
    miss: rarely,
  })
  .map((of) => (model: Model): Compare => {
    if (of.target === 'lock') {
      const { fence, sequence, session } = holdOf(model, of.name, of.miss);
      const holder = of.operand % 2 === 0 ? null : { session, sequence };
      return { target: 'lock', name: of.name, fence, holder };
    }
    const { relation } = of;
    if (of.target === 'value') return { target: 'value', key: bytes(of.key), relation, operand: bytes(of.value) };
    return { target: of.target as 'mod', key: bytes(of.key), relation, operand: of.operand };
  });

/** A small pool, so that addresses collide. */
const url = fc.nat({ max: 7 }).map((at) => `ws://h:${at + 1}`);
const someMember = fc.nat({ max: 9 });
const joiningRole = fc.constantFrom('voter' as const, 'voter' as const, 'learner' as const);

function memberIn(model: Model, at: number): number {
  const { members, nextMember } = model;
  return at > 6 || members.length === 0 ? Math.max(1, nextMember - at + 7) : members[at % members.length]!.member;
}

const onMembers: fc.Arbitrary<Resolve<Operation>> = fc.oneof(
  fc
    .record({ clientUrl: url, peerUrl: url, role: joiningRole, name: fc.option(value) })
    .map((of) => (): Operation => ({ type: 'memberAdd', ...of, joinSecretHash: new Uint8Array(32).fill(6) })),
  fc.record({ at: someMember, clientUrl: fc.option(url), peerUrl: fc.option(url), name: fc.option(value) }).map(
    ({ at, ...of }) =>
      (model: Model): Operation => ({ type: 'memberUpdate', member: memberIn(model, at), ...of }),
  ),
  fc.tuple(someMember, fc.constantFrom('voter' as const, 'learner' as const, 'removed' as const)).map(
    ([at, role]) =>
      (model: Model): Operation => ({ type: 'memberRole', member: memberIn(model, at), role }),
  ),
  fc.option(fc.boolean()).map((leaseReads) => (): Operation => ({ type: 'clusterSet', leaseReads })),
  fc.integer({ min: 1, max: 4 }).map((level) => (): Operation => ({ type: 'clusterLevel', level })),
  fc.array(fc.tuple(fc.integer({ min: 1, max: 4 }), joiningRole), { maxLength: 3 }).map(
    (of) => (): Operation => ({
      type: 'memberSeed',
      members: of.map(([member, role]) => ({
        member,
        name: `m${member}`,
        clientUrl: `ws://h:${member * 2}`,
        peerUrl: `ws://h:${member * 2 + 1}`,
        role,
      })),
    }),
  ),
);

const operation: fc.Arbitrary<Resolve<Operation | Uint8Array>> = fc.oneof(
  { weight: 5, arbitrary: onMembers },
  {
    weight: 6,
    arbitrary: fc
      .record({ key, value, slot, returnPrevious: fc.boolean() })
      .map(
        (of) => (model: Model) =>
          put(of.key, of.value, { lease: leaseIn(model, of.slot), returnPrevious: of.returnPrevious }),
      ),
  },
  {
    weight: 3,
    arbitrary: fc.tuple(deletable, fc.boolean()).map(
      ([of, previous]) =>
        () =>
          remove(of, previous),
    ),
  },
  {
    weight: 3,
    arbitrary: fc
      .record({
        compares: fc.array(compare, { maxLength: 2 }),
        then: fc.array(txnStep, { maxLength: 4 }),
        else: fc.array(txnStep, { maxLength: 2 }),
      })
      .map(
        (of) =>
          (model: Model): Operation => ({
            type: 'txn',
            compares: of.compares.map((resolve) => resolve(model)),
            then: of.then,
            else: of.else,
          }),
      ),
  },
  { weight: 1, arbitrary: fc.constant((): Operation => ({ type: 'leaseGrant', ttlMs: 5_000 })) },
  {
    weight: 2,
    // A small pool of secrets produces duplicate opens.
    arbitrary: fc.tuple(fc.nat({ max: 9 }), fc.constantFrom(7_000, 8_000)).map(
      ([secret, ttlMs]) =>
        (): Operation =>
          sessionOpen(secret, ttlMs),
    ),
  },
  {
    weight: 1,
    arbitrary: slot.map(
      (at) =>
        (model: Model): Operation => ({ type: 'leaseRevoke', lease: leaseIn(model, at) ?? 1 }),
    ),
  },
  {
    weight: 1,
    arbitrary: slot.map(
      (at) =>
        (model: Model): Operation => ({ type: 'sessionClose', session: leaseIn(model, at) ?? 1 }),
    ),
  },
  {
    weight: 1,
    arbitrary: fc.tuple(slot, fc.boolean()).map(
      ([at, stale]) =>
        (model: Model): Operation => ({
          type: 'leaseExpire',
          lease: leaseIn(model, at) ?? 1,
          generation: 1,
          term: Math.max(1, stale ? model.term - 1 : model.term),
        }),
    ),
  },
  {
    weight: 2,
    arbitrary: fc.tuple(fc.array(fc.tuple(slot, fc.constantFrom(null, 1, 2_000)), { maxLength: 3 }), fc.boolean()).map(
      ([leases, stale]) =>
        (model: Model): Operation => ({
          type: 'leaseCheckpoint',
          term: Math.max(1, stale ? model.term - 1 : model.term),
          leases: leases.map(([at, remainingMs]) => ({ lease: leaseIn(model, at) ?? 1, remainingMs })),
        }),
    ),
  },
  {
    weight: 2,
    arbitrary: fc.array(fc.tuple(slot, fc.constantFrom(-1, 0, 1, 1, 2), rarely), { maxLength: 3 }).map(
      (claims) =>
        (model: Model): Operation => ({
          type: 'sessionAttach',
          sessions: claims.map(([at, by, guessed]) => {
            const id = leaseIn(model, at) ?? 1;
            const known = model.session(id);
            const secretHash = guessed || known === null ? new Uint8Array(32).fill(99) : ofHex(known.secret);
            return { session: id, secretHash, epoch: Math.max(1, (known?.epoch ?? 0) + by) };
          }),
        }),
    ),
  },
  ...onLocks,
  {
    weight: 2,
    arbitrary: fc.nat({ max: 6 }).map((below) => (model: Model) => compact(Math.max(1, model.revision + 1 - below))),
  },
  { weight: 1, arbitrary: fc.uint8Array({ maxLength: 12 }).map((garbage) => () => garbage) },
  { weight: 1, arbitrary: fc.constant(() => range(everything)) },
);

const intent: fc.Arbitrary<Intent> = fc.record({
  operation,
  identity: fc.constantFrom('none', 'key', 'session', 'session', 'session', 'session'),
  slot: fc.nat({ max: 3 }),
  back: fc.constantFrom(0, 0, 0, 0, 0, 1, 2, 5),
  acknowledge: fc.boolean(),
  key: fc.nat({ max: 3 }),
  passesMs: fc.constantFrom(0, 1, -50, 400_000),
  newTerm: fc.nat({ max: 19 }).map((at) => at === 19),
  isLate: rarely,
  author: fc.option(fc.constantFrom('ann', 'bob')),
});

/** A random log that starts by opening up to three sessions. */
export const intents: fc.Arbitrary<Intent[]> = fc
  .tuple(fc.nat({ max: 3 }), fc.array(intent, { minLength: 5, maxLength: 80, size: 'large' }))
  .map(([sessions, rest]) => Array.from({ length: sessions }, () => opening).concat(rest));
