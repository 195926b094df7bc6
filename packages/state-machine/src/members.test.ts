import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits, type Mutation, type SeedMember } from '@conclave/protocol';
import { MachineMember } from '../testing/member.ts';
import { reincarnation } from './restore.ts';

const joinSecretHash = new Uint8Array(32).fill(7);

function founder(member: number): SeedMember {
  return {
    member,
    name: `m${member}`,
    clientUrl: `ws://m${member}:1`,
    peerUrl: `ws://m${member}:2`,
    role: 'voter',
    key: null,
  };
}

function seededMember(...ids: readonly number[]): MachineMember {
  const member = new MachineMember();
  member.do({ type: 'memberSeed', members: ids.map(founder) });
  return member;
}

function add(host: string, to: 'voter' | 'learner' = 'voter'): Extract<Mutation, { type: 'memberAdd' }> {
  const addresses = { clientUrl: `ws://${host}:1`, peerUrl: `ws://${host}:2` };
  return { type: 'memberAdd', name: null, ...addresses, joinSecretHash, role: to };
}

function role(member: number, to: 'voter' | 'learner' | 'removed'): Mutation {
  return { type: 'memberRole', member, role: to };
}

test('from level 3, two members cannot get one name, unless one has been removed', () => {
  const member = seededMember(1, 2);
  assert.equal(member.do({ ...add('old'), name: 'm1' }).response?.type, 'memberAdd');
  member.do({ type: 'clusterLevel', level: 3 });
  const rename = { type: 'memberUpdate', member: 3, name: 'm2', clientUrl: null, peerUrl: null } as const;
  for (const operation of [{ ...add('new'), name: 'm2' }, rename])
    assertRejected(member, operation, 'INVALID_ARGUMENT', /m2 is the name of member 2/);
  member.do(role(2, 'removed'));
  assert.deepEqual(member.do(rename).response, { type: 'memberUpdate', changed: true });
});

function assertRejected(member: MachineMember, operation: Mutation, code: string, message: RegExp): void {
  const { membersChanged, response } = member.do(operation);
  assert.ok(response?.type === 'error', JSON.stringify(response));
  assert.equal(response.code, code);
  assert.match(response.message, message);
  assert.equal(membersChanged, false);
}

test("a removed member's ID is never reused, even after a restart", () => {
  const member = seededMember(1, 2, 3);
  assert.deepEqual(member.do(add('d')).response, { type: 'memberAdd', member: 4 });
  assert.deepEqual(member.do(role(4, 'removed')).response, { type: 'memberRole', changed: true });
  member.checkpoint();
  member.restart();
  assert.deepEqual(member.do(add('d')).response, { type: 'memberAdd', member: 5 });
});

test("a member's addresses can be reused only after it is removed", () => {
  const member = seededMember(1, 2);
  assertRejected(member, add('m2'), 'INVALID_ARGUMENT', /ws:\/\/m2:1 is the address of member 2/);
  const swapped = { clientUrl: 'ws://m2:2', peerUrl: 'ws://m2:1' };
  assertRejected(member, { ...add('x'), ...swapped }, 'INVALID_ARGUMENT', /address of member 2/);
  const update: Mutation = { type: 'memberUpdate', member: 1, name: null, clientUrl: null, peerUrl: 'ws://m2:2' };
  assertRejected(member, update, 'INVALID_ARGUMENT', /address of member 2/);
  member.do(role(2, 'removed'));
  assert.deepEqual(member.do(add('m2')).response, { type: 'memberAdd', member: 3 });
});

test('a voter that has never joined cannot be the only one left', () => {
  const member = seededMember(1);
  member.do({ type: 'memberEnroll', member: 1, key: 'one', endorsements: [] });
  member.do(add('b'));
  assertRejected(member, role(1, 'removed'), 'INVALID_ARGUMENT', /member 1 is the last voter that has joined/);
  member.do({ type: 'memberEnroll', member: 2, key: 'two', endorsements: [] });
  assert.deepEqual(member.do(role(1, 'removed')).response, { type: 'memberRole', changed: true });
});

test('the last voter is neither removed nor demoted', () => {
  const member = seededMember(1, 2);
  member.do(role(2, 'learner'));
  assertRejected(member, role(1, 'removed'), 'INVALID_ARGUMENT', /member 1 is the last voter/);
  assertRejected(member, role(1, 'learner'), 'INVALID_ARGUMENT', /member 1 is the last voter/);
});

test('the error distinguishes an unknown member from a removed one', () => {
  const member = seededMember(1, 2);
  member.do(role(2, 'removed'));
  assertRejected(member, role(2, 'voter'), 'NOT_FOUND', /member 2 was removed/);
  assertRejected(member, role(9, 'removed'), 'NOT_FOUND', /there is no member 9/);
  assert.deepEqual(member.do(role(2, 'removed')).response, { type: 'memberRole', changed: false });
});

test('the numbers of voters and learners are limited', () => {
  const member = seededMember(1);
  for (let id = 2; id <= limits.maxVoters; id++) member.do(add(`v${id}`));
  assertRejected(member, add('v0'), 'LIMIT_EXCEEDED', /maximum number of voters/);
  for (let i = 0; i < limits.maxLearners; i++) member.do(add(`l${i}`, 'learner'));
  assertRejected(member, add('l-1', 'learner'), 'LIMIT_EXCEEDED', /maximum number of learners/);
  assertRejected(member, role(limits.maxVoters + 1, 'voter'), 'LIMIT_EXCEEDED', /maximum number of voters/);
});

test('only a bounded number of removed members is kept', () => {
  const member = seededMember(1);
  const removals = limits.maxRemovedMembers + 5;
  for (let id = 2; id < 2 + removals; id++) {
    member.do(add('again'));
    member.do(role(id, 'removed'));
  }
  const ids = member.machine.membership().members.map((info) => info.member);
  assert.equal(ids.length, 1 + limits.maxRemovedMembers);
  assert.deepEqual(ids.slice(0, 2), [1, 2 + 5]);
  assert.deepEqual(member.do(role(2, 'removed')).response, { type: 'memberRole', changed: false });
  member.checkpoint();
  member.restart();
  assert.deepEqual(
    member.machine.membership().members.map((info) => info.member),
    ids,
  );
});

test('only the first seed counts, and membership changes before it are rejected', () => {
  const member = new MachineMember();
  assertRejected(member, add('d'), 'NOT_FOUND', /not recorded yet/);
  assertRejected(member, role(1, 'removed'), 'NOT_FOUND', /not recorded yet/);
  member.do({ type: 'memberSeed', members: [founder(3), founder(1)] });
  member.do({ type: 'memberSeed', members: [founder(2)] });
  const { members, nextMember } = member.machine.membership();
  assert.deepEqual(
    members.map((info) => info.member),
    [1, 3],
  );
  assert.equal(nextMember, 4);
});

test('a restore clears the member table', () => {
  const member = seededMember(1, 2, 3);
  member.do(role(3, 'removed'));
  member.machine.bypassLog(reincarnation(1, 2));
  member.checkpoint();
  member.restart();
  assert.deepEqual(member.machine.membership(), {
    nextMember: 0,
    changedAt: 0,
    leaseReads: false,
    members: [],
  });
});

test('the first enrollment records the key for good and erases the join secret', () => {
  const member = seededMember(1);
  member.do(add('d'));
  member.do({ type: 'memberEnroll', member: 2, key: 'first', endorsements: [] });
  member.checkpoint();
  member.restart();
  assert.equal(member.do({ type: 'memberEnroll', member: 2, key: 'second', endorsements: [] }).membersChanged, false);
  const [, record] = member.machine.membership().members;
  assert.deepEqual([record?.key, record?.joinSecretHash], ['first', null]);
});
