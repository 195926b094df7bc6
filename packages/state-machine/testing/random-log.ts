// Generates random logs with all modeled operations, including malformed entries, duplicates and unknown IDs.

import { electionKey } from '@conclave/formats';
import type { Compare, Operation, Range, Relation, TxnOperation } from '@conclave/protocol';
import * as fc from 'fast-check';
import type { Model } from './model.ts';
import { between, compact, everything, one, put, range, remove, sessionOpen } from './operations.ts';
import { bytes, fromHex } from './plain.ts';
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
import { lockOperations } from './random-locks.ts';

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
  .map(({ range: drawn, ...more }) => range(drawn, more));

export const rangeQuery: fc.Arbitrary<Range> = query;

const txnStep: fc.Arbitrary<TxnOperation> = fc.oneof(
  fc.tuple(key, value, fc.boolean()).map(([drawn, to, returnPrevious]) => put(drawn, to, { returnPrevious })),
  fc.tuple(deletable, fc.boolean()).map(([drawn, previous]) => remove(drawn, previous)),
  query,
);

const compare: fc.Arbitrary<Resolve<Compare>> = fc
  .record({
    target: fc.constantFrom('version', 'create', 'mod', 'lease', 'value', 'lock', 'count'),
    key,
    range: keyRange,
    name,
    relation: fc.constantFrom(...relations),
    operand: small,
    value,
    miss: rarely,
  })
  .map((drawn) => (model: Model): Compare => {
    if (drawn.target === 'lock') {
      const { fence, sequence, session } = pickHold(model, drawn.name, drawn.miss);
      const holder = drawn.operand % 2 === 0 ? null : { session, sequence };
      return { target: 'lock', name: drawn.name, fence, holder };
    }
    if (drawn.target === 'count') return { target: 'count', range: drawn.range, count: drawn.operand % 3 };
    const { relation } = drawn;
    if (drawn.target === 'value')
      return { target: 'value', key: bytes(drawn.key), relation, operand: bytes(drawn.value) };
    return { target: drawn.target as 'mod', key: bytes(drawn.key), relation, operand: drawn.operand };
  });

/** A small pool, so that addresses collide. */
const url = fc.nat({ max: 7 }).map((at) => `ws://h:${at + 1}`);
const someMember = fc.nat({ max: 9 });
const joiningRole = fc.constantFrom('voter' as const, 'voter' as const, 'learner' as const);

function pickMember(model: Model, at: number): number {
  const { members, nextMember } = model;
  return at > 6 || members.length === 0 ? Math.max(1, nextMember - at + 7) : members[at % members.length]!.member;
}

const memberOperations: fc.Arbitrary<Resolve<Operation>> = fc.oneof(
  fc
    .record({ clientUrl: url, peerUrl: url, role: joiningRole, name: fc.option(value) })
    .map((drawn) => (): Operation => ({ type: 'memberAdd', ...drawn, joinSecretHash: new Uint8Array(32).fill(6) })),
  fc.record({ at: someMember, clientUrl: fc.option(url), peerUrl: fc.option(url), name: fc.option(value) }).map(
    ({ at, ...drawn }) =>
      (model: Model): Operation => ({ type: 'memberUpdate', member: pickMember(model, at), ...drawn }),
  ),
  fc.tuple(someMember, fc.constantFrom('voter' as const, 'learner' as const, 'removed' as const)).map(
    ([at, role]) =>
      (model: Model): Operation => ({ type: 'memberRole', member: pickMember(model, at), role }),
  ),
  someMember.map(
    (at) =>
      (model: Model): Operation => ({
        type: 'memberEnroll',
        member: pickMember(model, at),
        key: `k${at}`,
        endorsements: [{ member: 1, key: 'signer', signature: Uint8Array.of(at) }],
      }),
  ),
  fc.option(fc.boolean()).map((leaseReads) => (): Operation => ({ type: 'clusterSet', leaseReads })),
  fc.integer({ min: 1, max: 4 }).map((level) => (): Operation => ({ type: 'clusterLevel', level })),
  fc.array(fc.tuple(fc.integer({ min: 1, max: 4 }), joiningRole), { maxLength: 3 }).map(
    (drawn) => (): Operation => ({
      type: 'memberSeed',
      members: drawn.map(([member, role]) => ({
        member,
        name: `m${member}`,
        clientUrl: `ws://h:${member * 2}`,
        peerUrl: `ws://h:${member * 2 + 1}`,
        role,
        key: member === 1 ? 'seeded' : null,
      })),
    }),
  ),
);

const operation: fc.Arbitrary<Resolve<Operation | Uint8Array>> = fc.oneof(
  { weight: 5, arbitrary: memberOperations },
  {
    weight: 6,
    arbitrary: fc
      .record({ key, value, slot, returnPrevious: fc.boolean() })
      .map(
        (drawn) => (model: Model) =>
          put(drawn.key, drawn.value, { lease: pickLease(model, drawn.slot), returnPrevious: drawn.returnPrevious }),
      ),
  },
  {
    weight: 3,
    arbitrary: fc.tuple(deletable, fc.boolean()).map(
      ([drawn, previous]) =>
        () =>
          remove(drawn, previous),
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
        (drawn) =>
          (model: Model): Operation => ({
            type: 'txn',
            compares: drawn.compares.map((resolve) => resolve(model)),
            then: drawn.then,
            else: drawn.else,
          }),
      ),
  },
  { weight: 1, arbitrary: fc.constant((): Operation => ({ type: 'leaseGrant', ttlMs: 5_000 })) },
  {
    weight: 1,
    arbitrary: fc.constantFrom(8_000, 20_000).map((ttlMs) => (): Operation => ({ type: 'sessionExtend', ttlMs })),
  },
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
        (model: Model): Operation => ({ type: 'leaseRevoke', lease: pickLease(model, at) ?? 1 }),
    ),
  },
  {
    weight: 1,
    arbitrary: slot.map(
      (at) =>
        (model: Model): Operation => ({ type: 'sessionClose', session: pickLease(model, at) ?? 1, loss: null }),
    ),
  },
  {
    weight: 1,
    arbitrary: fc.tuple(slot, fc.boolean()).map(
      ([at, stale]) =>
        (model: Model): Operation => ({
          type: 'leaseExpire',
          lease: pickLease(model, at) ?? 1,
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
          leases: leases.map(([at, remainingMs]) => ({ lease: pickLease(model, at) ?? 1, remainingMs })),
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
            const id = pickLease(model, at) ?? 1;
            const known = model.session(id);
            const secretHash = guessed || known === null ? new Uint8Array(32).fill(99) : fromHex(known.secret);
            return { session: id, secretHash, epoch: Math.max(1, (known?.epoch ?? 0) + by) };
          }),
        }),
    ),
  },
  ...lockOperations,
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
  retryOffset: fc.constantFrom(0, 0, 0, 0, 0, 1, 2, 5),
  acknowledge: fc.boolean(),
  key: fc.nat({ max: 3 }),
  elapsedMs: fc.constantFrom(0, 1, -50, 400_000),
  newTerm: fc.nat({ max: 19 }).map((at) => at === 19),
  isLate: rarely,
  author: fc.option(fc.constantFrom('ann', 'bob')),
});

/** A random log that starts by opening up to three sessions. */
export const intents: fc.Arbitrary<Intent[]> = fc
  .tuple(fc.nat({ max: 3 }), fc.array(intent, { minLength: 5, maxLength: 80, size: 'large' }))
  .map(([sessions, rest]) => Array.from({ length: sessions }, () => openSession).concat(rest));
