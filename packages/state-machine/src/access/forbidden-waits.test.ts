import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Grant, RuleChange } from '@conclave/protocol';
import { describeLock, granted } from '../../testing/lock-scenarios.ts';
import { MachineMember } from '../../testing/member.ts';
import { acquire, lock, release, session, sessionOpen } from '../../testing/operations.ts';
import type { Applied } from '../apply.ts';

const nightly = lock('nightly');
const holdLocks: Grant = { permission: 'locks hold', range: null };
const readKeys: Grant = { permission: 'keys read', range: null };

const role = (name: string, ...grants: Grant[]): RuleChange => ({ type: 'roleSet', role: { name, grants } });
const principal = (name: string, ...roles: string[]): RuleChange => ({
  type: 'principalSet',
  principal: { name, roles },
});

/** Each of the subjects has a rule that gives it the role `worker`. */
function issuer(...subjects: string[]): RuleChange {
  const rules = subjects.map((sub) => ({ claims: { sub }, roles: ['worker'] }));
  const unset = { keysUrl: null, ca: null, bearerFile: null, subjectClaim: null, signInScope: null };
  return { type: 'issuerSet', issuer: { name: 'ci', issuer: 'i', audience: 'a', keys: '{}', ...unset, rules } };
}

function change(member: MachineMember, ...changes: RuleChange[]): Applied {
  const header = { author: 'host/1', rulesIndex: member.machine.rules.index };
  const applied = member.do({ type: 'rulesSet', changes, ifIndex: null }, header);
  assert.equal(applied.response?.type, 'rulesSet');
  return applied;
}

/** Session 1 holds the lock, and the others wait for it. The sessions belong to `owners`, in order. */
function start(level: number, ...owners: string[]): MachineMember {
  const member = new MachineMember();
  member.do({ type: 'clusterLevel', level });
  change(member, role('worker', holdLocks, readKeys), principal('ana', 'worker'), principal('bob', 'worker'));
  change(member, issuer('build', 'deploy'), { type: 'modeSet', mode: 'enforce' });
  for (const [at, author] of owners.entries()) {
    const sender = { author, rulesIndex: member.machine.rules.index };
    member.do(sessionOpen(at), sender);
    member.do(acquire(nightly), { ...sender, ...session(at + 1, 1) });
  }
  return member;
}

function waiters(member: MachineMember): number[] {
  return describeLock(member, nightly).queue.map((waiter) => waiter.session);
}

test('a wait ends with its permission, and the next in the queue gets the lock', () => {
  for (const changes of [[principal('bob')], [{ type: 'blockSet', principal: 'bob', blocked: true } as const]]) {
    const member = start(3, 'ana', 'bob', 'ana');
    assert.deepEqual(change(member, ...changes).notifications, [{ type: 'forbidden', session: 2, sequence: 1 }]);
    const { fence } = describeLock(member, nightly).holders[0]!;
    const sender = { author: 'ana', rulesIndex: member.machine.rules.index, ...session(1, 2) };
    assert.deepEqual(granted(member.do(release(1, fence), sender)), ['3:1']);
  }
});

test('a wait keeps its place if its principal loses only other permissions', () => {
  const member = start(3, 'ana', 'bob', 'ci/build');
  change(member, role('worker', holdLocks));
  assert.deepEqual(waiters(member), [2, 3]);
});

test("the loss of one rule ends the waits of all of an issuer's JWTs, because their claims are unknown", () => {
  const member = start(3, 'ana', 'ci/build', 'bob', 'ci/deploy');
  change(member, issuer('build', 'deploy', 'test'));
  assert.deepEqual(waiters(member), [2, 3, 4]);
  change(member, issuer('build', 'test'));
  assert.deepEqual(waiters(member), [3]);
});

test('below level 3 a wait goes on, as it does on members of the previous release', () => {
  const member = start(2, 'ana', 'bob');
  change(member, principal('bob'));
  assert.deepEqual(waiters(member), [2]);
});
