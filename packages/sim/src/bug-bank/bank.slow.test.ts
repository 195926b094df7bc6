import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runBank, summarizeSearches } from './bank.ts';
import { applyEdit, PatchDoesNotApply } from './bug.ts';
import { bugs } from './bugs.ts';
import { isConclusive } from './evidence.ts';
import { PlantedCopy, repository } from './planted-copy.ts';

// type-check.slow.test.ts checks that the patches apply.
test('every patch changes something', () => {
  for (const { name, edits } of bugs) {
    for (const { file, find, replace } of edits) assert.notEqual(find, replace, `${name} changes nothing in ${file}`);
  }
});

test('the bank has at least twenty bugs, with unique names', () => {
  assert.ok(bugs.length >= 20);
  assert.equal(new Set(bugs.map(({ name }) => name)).size, bugs.length);
});

test('a patch is rejected if its search text is missing or ambiguous', () => {
  const edit = { file: 'core/src/x.ts', find: 'a', replace: 'b' };
  assert.equal(applyEdit(edit, 'xax', 'bug'), 'xbx');
  assert.throws(() => applyEdit(edit, 'xx', 'bug'), PatchDoesNotApply);
  assert.throws(() => applyEdit(edit, 'xaxa', 'bug'), PatchDoesNotApply);
});

test('a bug is planted in a temporary copy that is removed afterward', () => {
  const edit = { file: 'core/src/quorum.ts', find: 'Math.floor(size / 2) + 1', replace: 'size - size' };
  const original = readFileSync(join(repository, 'packages', edit.file), 'utf8');
  let directory = '';
  {
    using copy = new PlantedCopy('quorum', [edit]);
    directory = copy.directory;
    assert.match(readFileSync(join(directory, 'packages', edit.file), 'utf8'), /return size - size;/);
  }
  assert.equal(readFileSync(join(repository, 'packages', edit.file), 'utf8'), original);
  assert.equal(existsSync(directory), false);
});

const cheap = ['ack-before-persist', 'largest-instead-of-quorum', 'joint-left-early'];

test('three bugs are caught, broken and harmless patches count as missed, and the control passes', async () => {
  const chosen = bugs.filter(({ name }) => cheap.includes(name));
  const edits = [{ file: 'core/src/quorum.ts', find: 'Math.floor(size / 2) + 1', replace: 'noSuchName(size)' }];
  const broken = { name: 'broken', what: '', seenIn: '', edits };
  const gone = { ...broken, name: 'gone', edits: [{ file: 'core/src/quorum.ts', find: 'no such text', replace: '' }] };
  const harmless = {
    ...broken,
    name: 'harmless',
    edits: [{ file: 'core/src/quorum.ts', find: 'Math.floor(size / 2) + 1', replace: '1 + Math.floor(size / 2)' }],
  };
  const options = { starts: 3, from: 1, maxSeeds: 30, faultPhaseMs: 5_000, budgetMs: 600_000, stopsEarly: true };
  const report = await runBank({ ...options, bugs: [...chosen, broken, gone] }, () => {});
  const byName = new Map(report.verdicts.map((verdict) => [verdict.bug, verdict]));
  for (const name of cheap) assert.deepEqual([name, byName.get(name)?.missed], [name, null]);
  assert.match(byName.get('broken')?.missed ?? '', /noSuchName is not defined/);
  assert.match(byName.get('gone')?.missed ?? '', /PatchDoesNotApply/);
  assert.deepEqual(report.control.failures, []);
  assert.ok(report.control.seeds > 0, 'the control ran no seed');

  const undetected = await runBank({ ...options, maxSeeds: 2, bugs: [harmless] }, () => {});
  assert.equal(undetected.verdicts[0]?.missed, 'found from 0 of 3 starting seeds');
});

test('a starting seed that never finds the bug counts as infinity in the median', () => {
  const caught = { seed: 1, by: 'x', message: '' };
  const found = (...needed: (number | null)[]): Parameters<typeof summarizeSearches>[1] =>
    needed.map((seeds, start) => ({ start, seeds: seeds ?? 9, caught: seeds === null ? null : caught }));
  const bug = { name: 'b' };
  assert.equal(summarizeSearches(bug, found(5, 1, 3)).medianSeeds, 3);
  assert.equal(summarizeSearches(bug, found(5, 1, null)).medianSeeds, 5);
  assert.notEqual(summarizeSearches(bug, found(5, null, null)).missed, null);
  assert.notEqual(summarizeSearches(bug, []).missed, null);
});

test('failures are conclusive only if they come after few seeds', () => {
  assert.equal(isConclusive(0, 1, 1_000), false);
  for (const [failures, seeds] of [
    [1, 14],
    [2, 214],
    [3, 629],
  ] as const) {
    assert.equal(isConclusive(failures, seeds, 1_000), true);
    assert.equal(isConclusive(failures, seeds + 1, 1_000), false);
  }
});
