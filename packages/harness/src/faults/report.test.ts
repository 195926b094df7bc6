import assert from 'node:assert/strict';
import { test } from 'node:test';
import { analyzeHistory } from './checks.ts';
import { parseOptions } from './options.ts';
import { createReport, formatReport, listFailures, type Report } from './report.ts';

const check = { name: 'locks', checked: 10, violations: [] };
const passing: Report = {
  ...createReport(parseOptions(['--seed', '7'])),
  faults: { kill: { injected: 1, skipped: 0 } },
  checks: [check],
};

test('a run passes if it injected faults and every check examined something without a violation', () => {
  assert.deepEqual(listFailures(passing), []);
  assert.match(formatReport(passing), /^PASSED .*\nRepeat with: npm run faults -- .*--seed 7/m);
});

const cases: readonly (readonly [condition: string, change: Partial<Report>, failure: string])[] = [
  ['a check has a violation', { checks: [{ ...check, violations: ['two holders'] }] }, 'locks: two holders'],
  ['it was aborted', { errors: ['member 1 exited'] }, 'member 1 exited'],
  ['one check had no input', { checks: [check, { ...check, checked: 0 }] }, 'locks: nothing was checked'],
  ['it has no checks', { checks: [] }, 'no checker ran'],
  ['all faults were skipped', { faults: { kill: { injected: 0, skipped: 3 } } }, 'no fault was injected'],
];
for (const [condition, change, failure] of cases) {
  test(`a run fails if ${condition}`, () => {
    assert.deepEqual(listFailures({ ...passing, ...change }), [failure]);
    assert.match(formatReport({ ...passing, ...change }), /^FAILED /m);
  });
}

test('an empty history fails every checker that the workload uses', () => {
  const unusedCheckers = ['linearizability', 'revisions', 'truth', 'watches'];
  const checks = [...analyzeHistory({ records: [], unusedCheckers }, true).checks];
  assert.deepEqual(listFailures({ ...passing, checks }), ['locks: nothing was checked', 'fences: nothing was checked']);
});
