import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HistoryResult, RetentionSet } from '@conclave/protocol';
import * as fc from 'fast-check';
import { MachineMember } from '../../testing/member.ts';
import {
  acquire,
  between,
  compact,
  everything,
  lock,
  namespace,
  one,
  put,
  range,
  remove,
  session,
  sessionOpen,
  txn,
} from '../../testing/operations.ts';
import { bytes, text } from '../../testing/plain.ts';
import { advanceWindow } from './retention.ts';

const apply = { type: 'retentionApply' } as const;
const hourMs = 3_600_000;

function rules(changes: Partial<RetentionSet>): RetentionSet {
  const same = {
    ageMs: null,
    revisions: null,
    bytes: null,
    extendedPrefixes: null,
    extendedAgeMs: null,
    extendedChanges: null,
  };
  return { type: 'retentionSet', ...same, ...changes };
}

function historyOf(
  member: MachineMember,
  key: string | null,
  more: { before?: number; limit?: number } = {},
): HistoryResult {
  const { before = null, limit = 0 } = more;
  const found = member.machine.query({ type: 'history', key: key === null ? null : bytes(key), before, limit });
  assert.ok(found.type === 'history');
  return found;
}

/** Formats changes newest first, as `3=v` for a put and `4-` for a deletion. */
function formatChanges({ changes }: HistoryResult): string {
  return changes.map(({ entry, revision }) => (entry ? `${revision}=${text(entry.value!)}` : `${revision}-`)).join(' ');
}

function readAt(member: MachineMember, key: string, revision: number): string {
  const found = member.machine.query(range(one(key), { revision }));
  if (found.type === 'error') return found.code;
  return found.type === 'range' && found.entries[0] !== undefined ? text(found.entries[0].value!) : 'none';
}

test('replaced values are compacted after ageMs, and an idle cluster stops compacting', () => {
  const member = new MachineMember();
  member.do(rules({ ageMs: 16 * hourMs, revisions: 0 }), { clusterTimeMs: 0 });
  let appliedAt = 0;
  for (let hour = 1; hour <= 40; hour++) {
    const clusterTimeMs = hour * hourMs;
    member.do(put('k', `${hour}`), { clusterTimeMs });
    if (!member.machine.isRetentionDue(clusterTimeMs)) continue;
    member.do(apply, { clusterTimeMs });
    appliedAt++;
    // The value from 16 hours ago is readable. The one from 18 hours ago is not.
    assert.equal(readAt(member, 'k', Math.max(1, hour - 16) + 1), `${Math.max(1, hour - 16)}`);
    if (hour > 18) assert.equal(readAt(member, 'k', hour - 17), 'COMPACTED');
  }
  assert.ok(appliedAt > 30);
  for (let hour = 41; hour <= 80; hour++) {
    if (member.machine.isRetentionDue(hour * hourMs)) member.do(apply, { clusterTimeMs: hour * hourMs });
  }
  assert.equal(member.machine.compacted, member.machine.revision);
  assert.equal(readAt(member, 'k', 41), '40');
  // Only the 90-day extended-retention window is still running.
  assert.equal(member.machine.isRetentionDue(81 * hourMs), false);
});

test('the revision limit applies regardless of age', () => {
  const member = new MachineMember();
  member.do(rules({ ageMs: 0, revisions: 160 }));
  for (let n = 2; n <= 1_000; n++) {
    member.do(put('k', `${n}`));
    if (member.machine.isRetentionDue(0)) member.do(apply);
    const kept = n - member.machine.compacted;
    assert.ok(kept <= 170 && (n < 160 || kept >= 160), `${kept} behind ${n}`);
  }
});

test('the size limit still applies when the running total wraps around', () => {
  const sample = { atMs: 0, revision: 7, changes: 0, bytes: 2 ** 52 - 60 };
  const floorAt = (total: number): number | undefined =>
    advanceWindow([sample], { ...sample, revision: 9, bytes: total }, { ageMs: 0, changes: 0, bytes: 100 }, 0)?.floor;
  assert.deepEqual([floorAt(39), floorAt(40)], [0, 7]);
});

test('creating keys does not count toward the size limit', () => {
  const member = new MachineMember();
  member.do(rules({ bytes: 1 }));
  for (const key of ['a', 'b', 'c']) for (const operation of [put(key, 'v'), apply]) member.do(operation);
  assert.equal(member.machine.compacted, 0);
});

test('nothing is compacted before the first retention command, and the defaults are as documented', () => {
  const member = new MachineMember();
  for (let n = 1; n <= 10; n++) member.do(put('k', `${n}`), { clusterTimeMs: n * 1e12 });
  assert.equal(member.machine.compacted, 0);
  const { retention } = historyOf(member, null);
  const { extendedPrefixes, ...numbers } = retention;
  assert.deepEqual(extendedPrefixes.map(text), []);
  assert.deepEqual(numbers, {
    ageMs: 86_400_000,
    revisions: 500_000,
    bytes: 1_073_741_824,
    extendedAgeMs: 7_776_000_000,
    extendedChanges: 50_000,
  });
});

test('extended-retention keys keep their values and authors after other keys are compacted', () => {
  const member = new MachineMember();
  member.do(rules({ ageMs: 0, revisions: 16, extendedAgeMs: 0, extendedChanges: 16 }));
  const by = { author: 'ann', reason: 'why', wallTimeMs: 7 };
  member.do(txn([put('other', '2'), put('config/a', '2')]), by);
  member.do(put('config/a', '3'), by);
  member.do(remove(one('config/a')), by);
  member.do(put('config/a', '5'), by);
  for (let n = 6; n <= 40; n++) {
    member.do(put('other', `${n}`));
    if (member.machine.isRetentionDue(0)) member.do(apply);
  }
  const assertHistory = (): void => {
    assert.deepEqual([readAt(member, 'other', 3), readAt(member, 'config/a', 3)], ['COMPACTED', '3']);
    const found = historyOf(member, 'config/a');
    assert.equal(formatChanges(found), '5=5 4- 3=3 2=2');
    // Revision 2 keeps its author, although its first key, `other`, has been compacted.
    assert.deepEqual(
      found.changes.map(({ author }) => author),
      ['ann', 'ann', 'ann', 'ann'],
    );
    assert.equal(formatChanges(historyOf(member, 'config/a', { before: 5, limit: 1 })), '4-');
    assert.equal(historyOf(member, 'config/a', { before: 5, limit: 1 }).more, true);
    const inside = member.machine.query(range(between('config/', 'config0'), { revision: 2 }));
    assert.deepEqual(inside.type === 'range' && [inside.entries.length, inside.count], [1, 1]);
    const beyond = member.machine.query(range(between('config/', 'config1'), { revision: 2 }));
    assert.equal(beyond.type, 'error');
    assert.throws(() => member.machine.history(2, 1_000), { code: 'COMPACTED' });
  };
  member.checkpoint();
  while (!member.machine.sweep(3).done);
  assertHistory();
  member.checkpoint();
  member.restart();
  while (!member.machine.sweep(3).done);
  assertHistory();
  for (let n = 1; n <= 40; n++) {
    member.do(put('config/b', `${n}`));
    if (member.machine.isRetentionDue(0)) member.do(apply);
  }
  assert.equal(formatChanges(historyOf(member, 'config/a')), '5=5');
  // Manual compaction also applies to extended-retention keys.
  member.do(compact(member.machine.revision));
  assert.equal(historyOf(member, 'config/b').changes.length, 1);
});

test('a compaction with keepExtended spares extended history, even before the first retention command', () => {
  const member = new MachineMember();
  for (const value of ['old', 'new']) member.do(txn([put('other', value), put('config/a', value)]));
  const readOld = (): string[] => {
    member.checkpoint();
    while (!member.machine.sweep(3).done);
    member.checkpoint();
    member.restart();
    return [readAt(member, 'other', 2), readAt(member, 'config/a', 2)];
  };
  member.do(compact(3, true));
  assert.deepEqual(readOld(), ['COMPACTED', 'old']);
  member.do(compact(3));
  assert.deepEqual(readOld(), ['COMPACTED', 'COMPACTED']);
});

test('only the documents of the root and of namespaces keep their history', () => {
  const member = new MachineMember();
  for (const prefix of ['shop/', 'prod/shop/']) member.do(namespace(prefix));
  const documents = ['config/a', 'shop/config/a', 'prod/shop/config/a'];
  const others = ['shop/a', 'nodes/config/x', 'shop/cache/config/a', 'conclave/instances/shop/config/a@live/1'];
  for (const value of ['old', 'new']) member.do(txn([...documents, ...others].map((key) => put(key, value))));
  member.do(compact(3, true));
  member.checkpoint();
  while (!member.machine.sweep(3).done);
  for (const key of documents) assert.equal(readAt(member, key, 2), 'old', key);
  for (const key of others) assert.equal(readAt(member, key, 2), 'COMPACTED', key);
  const listAt = (from: string, to: string): string =>
    member.machine.query(range(between(from, to), { revision: 2 })).type;
  assert.deepEqual([listAt('shop/config/', 'shop/config0'), listAt('shop/config/', 'shop0')], ['range', 'error']);
});

const ownedKeys = ['config/a', 'shop/config/a', 'bank/config/a', 'rates/a'];
for (const churned of [...ownedKeys, 'shop/cache/config/a']) {
  test(`churn of ${churned} shortens no other history, and not the audit trail`, () => {
    const member = new MachineMember();
    for (const prefix of ['shop/', 'bank/']) member.do(namespace(prefix));
    member.do(rules({ revisions: 4, extendedChanges: 16, bytes: 32_000, extendedPrefixes: [bytes('rates/')] }));
    for (const name of ['a', 'b'])
      member.do({ type: 'rulesSet', ifIndex: null, changes: [{ type: 'roleSet', role: { name, grants: [] } }] });
    const { revision } = member.do(txn(ownedKeys.map((key) => put(key, 'old'))));
    member.do(txn(ownedKeys.map((key) => put(key, 'new'))));
    for (let n = 0; n < 64; n++) for (const operation of [put(churned, `${n}`), apply]) member.do(operation);
    member.checkpoint();
    while (!member.machine.sweep(100).done);
    for (const key of ownedKeys)
      assert.equal(readAt(member, key, revision), key === churned ? 'COMPACTED' : 'old', key);
    assert.equal(historyOf(member, '\u0000arules').changes.length, 2);
  });
}

test('an old range of extended-retention keys is complete when only lock grants are left uncompacted', () => {
  const member = new MachineMember();
  member.do(rules({ ageMs: 0, revisions: 16 }));
  const { revision } = member.do(txn([put('config/a', '1'), put('config/b', '1')]));
  member.do(remove(one('config/a')));
  member.do(sessionOpen());
  for (let n = 1; n <= 20; n++) member.do(acquire(lock(`${n}`)), session(1, n));
  member.do(apply);
  while (!member.machine.sweep(100).done);
  const found = member.machine.query(range(between('config/', 'config0'), { revision }));
  assert.ok(found.type === 'range', found.type);
  assert.deepEqual([found.count, ...found.entries.map(({ key }) => text(key))], [2, 'config/a', 'config/b']);
});

test('manual compaction sweeps an extended-retention key that was written at the compacted revision', () => {
  const member = new MachineMember();
  member.do(rules({ extendedPrefixes: [bytes('l/')] }));
  const sweep = (): void => {
    member.checkpoint();
    while (!member.machine.sweep(3).done);
    member.checkpoint();
  };
  member.do(put('l/a', '1'));
  member.do(put('b', '2'));
  member.do(compact(3));
  sweep();
  const before = member.store.versionCount;
  member.do(put('l/a', '3'));
  member.do(compact(4));
  sweep();
  assert.equal(member.store.versionCount, before);
});

const keys = ['a', 'b', 'l/a', 'l/config/a', 'm/a', 'm/config/a', 'config/a'];
const step = fc.oneof(
  { weight: 8, arbitrary: fc.record({ do: fc.constant('put' as const), key: fc.constantFrom(...keys) }) },
  { weight: 3, arbitrary: fc.record({ do: fc.constant('remove' as const), key: fc.constantFrom(...keys) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constantFrom('l/', 'm/', 'l/ m/', 'l/config/a', 'm/ m/a', 'none') }) },
  {
    weight: 3,
    arbitrary: fc.record({ do: fc.constantFrom('create', 'delete', 'trim'), prefix: fc.constantFrom('l/', 'm/') }),
  },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('compact' as const), keepExtended: fc.boolean() }) },
  { weight: 3, arbitrary: fc.record({ do: fc.constantFrom('checkpoint', 'sweep', 'restart') }) },
);

test('historical reads are correct on members that sweep and restart at different times', async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 120, size: 'max' }), (steps) => {
      const [idle, busy] = [new MachineMember(), new MachineMember()];
      const members = [idle, busy];
      const log: Parameters<MachineMember['do']>[0][] = [];
      const run = (operation: Parameters<MachineMember['do']>[0]): void => {
        log.push(operation);
        for (const member of members) member.do(operation);
      };
      run(rules({ ageMs: 0, revisions: 8, extendedAgeMs: 0, extendedChanges: 12, extendedPrefixes: [bytes('l/')] }));
      const past = new Map<string, string>();
      const now = new Map<string, string>();
      for (const [i, what] of steps.entries()) {
        if (what.do === 'put') run(put(what.key, `${i}`));
        else if (what.do === 'remove') run(remove(one(what.key)));
        else if (what.do === 'compact') run(compact(Math.max(1, idle.machine.revision - 3), what.keepExtended));
        else if (what.do === 'create') run(namespace(what.prefix));
        else if (what.do === 'delete') run(namespace(what.prefix, null));
        else if (what.do === 'trim') run({ type: 'historyTrim', owner: bytes(what.prefix), revision: i + 1 });
        else if (what.do === 'checkpoint') busy.checkpoint();
        else if (what.do === 'sweep') busy.machine.sweep(i % 2 === 0 ? 4 : 100);
        else if (what.do === 'restart') {
          const from = busy.restart();
          for (const operation of log.slice(from)) busy.do(operation);
        } else run(rules({ extendedPrefixes: what.do === 'none' ? [] : what.do.split(' ').map(bytes) }));
        if (idle.machine.isRetentionDue(0)) run(apply);
        if (what.do === 'put') now.set(what.key, `${i}`);
        if (what.do === 'remove') now.delete(what.key);
        for (const key of keys) past.set(`${key} ${idle.machine.revision}`, now.get(key) ?? 'none');
      }
      for (const key of keys) {
        const { oldest } = historyOf(idle, key);
        const changes = formatChanges(historyOf(idle, key));
        assert.equal(formatChanges(historyOf(busy, key)), changes);
        for (let revision = 1; revision <= idle.machine.revision; revision++) {
          const expected = revision < oldest ? 'COMPACTED' : (past.get(`${key} ${revision}`) ?? 'none');
          for (const member of members) assert.equal(readAt(member, key, revision), expected, `${key} at ${revision}`);
        }
      }
      assert.deepEqual(busy.machine.digest(), idle.machine.digest());
      // Members may have swept different records before a prefix was added. A full compaction evens that out.
      run(compact(idle.machine.revision));
      for (const member of members) {
        member.checkpoint();
        while (!member.machine.sweep(3).done);
        member.checkpoint();
        assert.equal(member.machine.query(range(everything)).type, 'range');
      }
      assert.deepEqual(busy.store.comparable(), idle.store.comparable());
    }),
    { numRuns: 60 },
  );
});
