import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
import { type Endorsement, limits } from '@conclave/protocol';
import { stubContext } from '../../testing/stubs.ts';
import { fakeSignatures } from '../in-memory/fake-signatures.ts';
import { endorse, verifyChain } from './endorsements.ts';

/** Returns the chain of member `last` in a cluster where each member has enrolled the next. */
function chainOf(last: number): Endorsement[] {
  let chain: Endorsement[] = [];
  for (let id = 1; id < last; id++) {
    const settings = { clusterId: 'c', id: id as MemberId, key: `key-${id}` };
    const context = stubContext({ settings, ...fakeSignatures(settings.key) });
    chain = endorse(context, chain, { member: id + 1, key: `key-${id + 1}` });
  }
  return chain;
}

/** Verifies a chain at a member that knows the keys up to that of `newestKnown`. */
function check(
  chain: readonly Endorsement[],
  member: number,
  { newestKnown, removed = 0 }: { newestKnown: number; removed?: number },
): { signers: number[] | null; verifications: number } {
  let verifications = 0;
  const verify = (key: string, message: Uint8Array, signature: Uint8Array): boolean => {
    verifications++;
    return fakeSignatures('').verify(key, message, signature);
  };
  const context = stubContext({ settings: { clusterId: 'c' }, verify });
  const members = {
    keyOf: (id: number) => (id <= newestKnown ? `key-${id}` : null),
    isRemoved: (id: number) => id === removed,
  };
  const signers = verifyChain(context, chain, { member, key: `key-${member}` }, members);
  return { signers, verifications };
}

test('a removed signer invalidates a chain only if the verifier depends on it', () => {
  assert.deepEqual(check(chainOf(4), 4, { newestKnown: 2, removed: 1 }).signers, [2, 3]);
  for (const removed of [2, 3]) assert.equal(check(chainOf(4), 4, { newestKnown: 2, removed }).signers, null);
});

test('a chain keeps its newest endorsements', () => {
  const member = limits.maxEndorsements + 2;
  assert.equal(check(chainOf(member), member, { newestKnown: 2 }).signers?.length, limits.maxEndorsements);
  assert.deepEqual(check(chainOf(member), member, { newestKnown: 1 }), { signers: null, verifications: 0 });
});

test('a copied or forged chain costs a member that is up to date one verification', () => {
  const refused = { signers: null, verifications: 1 };
  assert.deepEqual(check(chainOf(30), 99, { newestKnown: 30 }), refused);
  const forged = chainOf(30).with(0, { member: 1, key: 'key-1', signature: new Uint8Array(32) });
  assert.deepEqual(check(forged, 30, { newestKnown: 1 }), refused);
});
