import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { limits, type Operation, type RuleChange } from '@conclave/protocol';
import { MachineMember } from '../../testing/member.ts';
import { compact, namespace, put } from '../../testing/operations.ts';
import { bytes } from '../../testing/plain.ts';
import { type ExtendedPrefixes, reassignPrefixes } from '../keys/extended-prefixes.ts';
import { sortedMap } from '../sorted-map.ts';

const many = limits.maxNamespaces - 1;

function teams(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `team${i}/`);
}

function memberWith(namespaces: number): MachineMember {
  const member = new MachineMember();
  for (const prefix of teams(namespaces)) member.do(namespace(prefix));
  return member;
}

function rules(change: RuleChange): Operation {
  return { type: 'rulesSet', ifIndex: null, changes: [change] };
}

const changes: readonly Operation[] = [
  namespace('shop/'),
  {
    type: 'quotaSet',
    prefixes: [{ prefix: bytes('shop/a'), resource: 'keys', limit: 5 }],
    principals: [],
    cluster: [],
  },
  rules({ type: 'roleSet', role: { name: 'auditor', grants: [] } }),
  rules({ type: 'principalSet', principal: { name: 'ann', roles: ['auditor'] } }),
  namespace('shop/', null),
];

/** Returns for each change how many namespaces of the rules it built, and how many entries of sorted maps it wrote. */
function countWork({ mock }: TestContext, member: MachineMember): number[][] {
  const writes = mock.method(Object.getPrototypeOf(sortedMap()) as Map<unknown, unknown>, 'set').mock;
  const counts = changes.map((change) => {
    const before = new Set(member.machine.rules.listing.namespaces);
    writes.resetCalls();
    assert.equal(member.do(change).response?.type, change.type);
    return [member.machine.rules.listing.namespaces.filter((each) => !before.has(each)).length, writes.callCount()];
  });
  writes.restore();
  return counts;
}

test('changing a namespace, quota, role or principal leaves the rules and quotas of other namespaces alone', (context) => {
  assert.deepEqual(countWork(context, memberWith(many)), countWork(context, memberWith(100)));
});

test('a new namespace leaves the extended prefixes of the others alone', () => {
  const add = (before: ExtendedPrefixes, added: string[]): ExtendedPrefixes => {
    const stays = ({ owner }: { readonly owner: string }): boolean => owner.startsWith('team');
    return reassignPrefixes(before, { stays, added, configured: [], compacted: 0, coversAllDocuments: true }).after;
  };
  const [few, most] = [100, many].map((count) => {
    const before = new Set(add([], teams(count)));
    return add([...before], ['shop/']).filter((prefix) => !before.has(prefix)).length;
  });
  assert.equal(most, few);
});

test('a new namespace does not make the sweeper visit the history of the others', () => {
  const member = memberWith(10);
  for (let i = 0; i < 100; i++) for (const prefix of teams(10)) member.do(put(`${prefix}config/a`, `${i}`));
  member.do(compact(member.machine.revision, true));
  assert.equal(member.machine.sweep(Number.POSITIVE_INFINITY).done, true);
  member.do(namespace('shop/'));
  assert.equal(member.machine.sweep(10).done, true);
});
