// Attacks that fill memory and disks with old versions, while the current keys stay within any quota.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scope } from '@conclave/member/testing/secure-members.ts';
import type { Operation } from '@conclave/protocol';
import { MachineMember } from '@conclave/state-machine/testing/member.ts';
import { txn, write } from './access-requests.ts';

const unchanged = { ageMs: null, revisions: null, extendedPrefixes: null, extendedAgeMs: null, extendedChanges: null };
const value = new Uint8Array(9_000);

/** Each round adds about 10 KB of history, in the given number of versions. */
const floods: readonly (readonly [string, number, (round: number) => Operation[]])[] = [
  ['large values', 1, () => [write('a', { value })]],
  ['values with extended retention', 1, () => [write('config/a', { value })]],
  ['transactions of many empty values', 10, () => [txn({ then: Array.from({ length: 10 }, (_, i) => write(`${i}`)) })]],
  [
    'long deleted keys',
    2,
    (round) => [write(`a/${round}`.padEnd(4_000)), { type: 'delete', range: scope('a/'), returnPrevious: false }],
  ],
];

for (const [name, versionsPerRound, operationsOf] of floods) {
  test(`history-flood: ${name} are compacted at the size limit, also across restarts`, () => {
    const member = new MachineMember();
    member.do({ type: 'retentionSet', ...unchanged, bytes: 320_000 });
    for (let round = 1; round <= 100; round++) {
      for (const operation of operationsOf(round)) member.do(operation);
      if (member.machine.isRetentionDue(0)) member.do({ type: 'retentionApply' });
      while (!member.machine.sweep(100).done);
      member.checkpoint();
      if (round % 25 === 0) member.restart();
      const kept = member.store.versionCount / versionsPerRound;
      assert.ok(kept >= Math.min(round, 31) && kept <= 36, `${kept} of ${round} rounds are stored`);
    }
  });
}

test('history-flood: a flood of ordinary keys leaves the history of configuration alone', () => {
  const member = new MachineMember();
  member.do({ type: 'retentionSet', ...unchanged, bytes: 32_000 });
  for (let round = 0; round < 20; round++) {
    member.do(write(round < 3 ? 'config/a' : 'a', { value }));
    member.do({ type: 'retentionApply' });
  }
  const history = member.machine.query({ type: 'history', key: scope('config/a').key, before: null, limit: 0 });
  assert.deepEqual([member.machine.compacted > 3, history.type === 'history' && history.changes.length], [true, 3]);
});
