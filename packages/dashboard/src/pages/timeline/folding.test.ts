import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TimelineEntry } from '@conclave/admin-tasks';
import { type Fold, foldIncidents, foldSimilar } from './folding.ts';

function lost(name: string, timeMs: number): TimelineEntry {
  const target = { type: 'lock', kind: 'lock', name } as const;
  const time = { at: new Date(timeMs), until: null, isOngoing: false };
  return { ...time, kind: 'lost-lock', tone: 'warn', namespace: '', title: name, detail: '', target };
}

const titles = (folds: readonly Fold[]): string[] => folds.map((fold) => fold.map(({ title }) => title).join(' '));

test('locks with different names do not fold', () => {
  const names = ['billing-run', 'tenant:7:import', 'deploy', 'shop/billing', 'shop/deploy'];
  assert.deepEqual(titles(foldIncidents(names.map((name) => lost(name, 1)))), names);
});

test('locks that differ only in an ID fold while they are close in time', () => {
  const entries = [lost('a/1', 100), lost('b/1', 95), lost('a/2', 90), lost('a/3', 80), lost('a/4', 69)];
  assert.deepEqual(titles(foldSimilar(entries, 10)), ['a/1 a/2 a/3', 'b/1', 'a/4']);
});

test('incidents leave out routine entries, and start with those that still last', () => {
  const entries: TimelineEntry[] = [
    { ...lost('release', 4), kind: 'release', tone: '' },
    lost('a/1', 3),
    { ...lost('disk', 2), kind: 'alarm', isOngoing: true },
    lost('a/2', 1),
  ];
  assert.deepEqual(titles(foldIncidents(entries)), ['disk', 'a/1 a/2']);
});

test('entries fold only if they have the same cause', () => {
  const causes = {
    'lost-lock': ['It may have crashed', 'Access token ab of app was revoked'],
    outage: ['Member 1 could not reach member 2', 'The time counts from the last write'],
    job: ['On web-a: no database', 'On web-a: out of memory'],
    action: ['By ann: set the mode to off', 'By ann: revoke token ab'],
  };
  for (const [kind, [first, second]] of Object.entries(causes)) {
    const entries = [first!, second!, first!].map((detail, i) => ({
      ...lost(`${i}`, 9 - i),
      kind: kind as keyof typeof causes,
      detail,
    }));
    assert.deepEqual(titles(foldSimilar(entries, 10)), ['0 2', '1'], kind);
  }
});
