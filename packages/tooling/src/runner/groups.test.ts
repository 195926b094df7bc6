import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { groupOf, prefixesByGroup } from '../../bin/runner/groups.mjs';
import { root, workspacePackages } from '../workspace/packages.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const slowTests = workspacePackages()
  .flatMap(({ files }) => files.map(({ path }) => path))
  .filter((path) => path.endsWith('.test.ts') && groupOf(path) !== 'fast');
const isInEveryLanding = (path: string): boolean => ['fast', 'essential'].includes(groupOf(path));

test('every prefix of a group matches a slow test, so that a renamed file cannot leave its group unnoticed', () => {
  const unused = Object.values(prefixesByGroup)
    .flat()
    .filter((prefix) => !slowTests.some((path) => path.startsWith(`packages/${prefix}`)));
  assert.deepEqual(unused, []);
});

test('every landing runs all of compatibility, the simulator and a test in a new folder', () => {
  const required = slowTests.filter((path) => /^packages\/(e2e\/src\/compatibility|sim)\//.test(path));
  assert.notDeepEqual(required, []);
  assert.deepEqual(
    [...required, 'packages/e2e/src/new-subject/a.test.ts'].filter((path) => !isInEveryLanding(path)),
    [],
  );
});

test('every landing runs a test that the guarantees cite for each of P1 to P7', () => {
  const promises = read('docs/reference/guarantees.md').split(/^## (?=P\d)/m);
  const unchecked = promises.slice(1).filter((text) => {
    const cited = text.match(/(?<=^- `)packages\/[^`]+/gm) ?? [];
    return !cited.some(isInEveryLanding);
  });
  assert.equal(promises.length - 1, 7);
  assert.deepEqual(unchecked, []);
});

test('the Test workflow runs every group', () => {
  const listed = / group: \[(.+)]/.exec(read('.github/workflows/test.yml'))?.[1];
  assert.deepEqual(listed?.split(', '), Object.keys(prefixesByGroup));
});
