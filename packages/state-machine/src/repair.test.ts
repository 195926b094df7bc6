import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Mutation } from '@conclave/protocol';
import { MachineMember } from '../testing/member.ts';
import { reincarnation } from './restore.ts';

function cluster(...ids: readonly number[]): MachineMember {
  const member = new MachineMember();
  const members = ids.map((id) => {
    const urls = { clientUrl: `ws://m${id}:1`, peerUrl: `ws://m${id}:2` };
    return { member: id, name: `member-${id}`, ...urls, role: 'voter', key: `key ${id}` } as const;
  });
  member.do({ type: 'memberSeed', members });
  return member;
}

function repair(member: number, successor: number): Mutation {
  return { type: 'memberRepair', member, successor, joinSecretHash: new Uint8Array(32), problem: 'bad log' };
}

function present({ machine }: MachineMember): number[] {
  return machine.membership().members.flatMap(({ member, role }) => (role === 'removed' ? [] : [member]));
}

test('a repair gives the addresses and the role to a new ID, once, and survives a restart', () => {
  const member = cluster(1, 2, 3);
  member.do({ type: 'memberRole', member: 2, role: 'learner' });
  member.do(repair(2, 4));
  assert.equal(member.do(repair(2, 4)).membersChanged, false);
  assert.equal(member.do(repair(2, 5)).membersChanged, false);
  member.checkpoint();
  member.restart();
  assert.deepEqual(present(member), [1, 3, 4]);
  const { key, name, peerUrl, role } = member.machine.membership().members.at(-1) ?? {};
  assert.deepEqual([key, name, peerUrl, role], [null, 'member-4', 'ws://m2:2', 'learner']);
  assert.equal(member.machine.lastRepair?.isOpen, true);
});

test('a second repair waits until the first is closed, or its successor is removed', () => {
  const member = cluster(1, 2, 3, 4, 5);
  member.do(repair(1, 6));
  member.do({ type: 'memberRepairClose', successor: 5 });
  member.do(repair(2, 7));
  assert.deepEqual(present(member), [2, 3, 4, 5, 6]);
  member.do({ type: 'memberRepairClose', successor: 6 });
  member.do(repair(2, 7));
  member.do({ type: 'memberRole', member: 7, role: 'removed' });
  member.do(repair(3, 8));
  assert.deepEqual(present(member), [4, 5, 6, 8]);
  member.do(repair(8, 9));
  assert.deepEqual(present(member), [4, 5, 6, 9], 'a successor may restart its own repair');
});

test('a repair is ignored if it names a stale successor, or would remove the last voter', () => {
  assert.equal(cluster(1, 2, 3).do(repair(2, 5)).membersChanged, false);
  assert.equal(cluster(1).do(repair(1, 2)).membersChanged, false);
});

test('only a repair that takes effect is audited', () => {
  const member = cluster(1, 2, 3);
  member.do({ type: 'rulesSet', changes: [{ type: 'modeSet', mode: 'observe' }], ifIndex: null });
  assert.deepEqual(member.do(repair(2, 4)).action?.details, ['replace the damaged member 2 with member 4: bad log']);
  assert.equal(member.do(repair(2, 4)).action, null);
});

test('a restore forgets the open repair', () => {
  const member = cluster(1, 2, 3);
  member.do(repair(2, 4));
  member.checkpoint();
  member.machine.bypassLog(reincarnation(5, 2));
  member.checkpoint();
  member.restart();
  assert.equal(member.machine.lastRepair, null);
});
