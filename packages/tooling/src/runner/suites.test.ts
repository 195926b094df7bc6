import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { test } from 'node:test';
import { commonInputs, suites, turns } from '../../bin/runner/suites.mjs';
import { root } from '../workspace/packages.ts';

function matchesFile(prefix: string): boolean {
  const folder = join(root, dirname(prefix));
  return existsSync(folder) && readdirSync(folder).some((name) => name.startsWith(basename(prefix)));
}

test('every suite has a turn that comes, and names only files that exist', () => {
  assert.deepEqual(
    suites.filter(({ turn }) => !(Number.isInteger(turn) && turn >= 0 && turn < turns)),
    [],
  );
  const prefixes = [...commonInputs, ...suites.flatMap(({ inputs, tests }) => [...inputs, ...tests])];
  assert.deepEqual(
    prefixes.filter((prefix) => !matchesFile(prefix)),
    [],
  );
});

test('the simulator and the tests that the guarantees cite always run, except those that need Docker or Spin', () => {
  const page = readFileSync(join(root, 'docs/reference/guarantees.md'), 'utf8');
  const cited = page.match(/(?<=`)packages\/(e2e\/\S+|\S+\.slow|\S+\/torture\/\S+)\.test\.ts(?=`)/g) ?? [];
  const isRotating = (path: string): boolean =>
    suites.some(({ tests }) => tests.some((prefix) => path.startsWith(prefix)));
  assert.deepEqual([...cited, 'packages/sim/src/run.slow.test.ts'].filter(isRotating).toSorted(), [
    'packages/e2e/src/deploy/docker.test.ts',
    'packages/tooling/src/model/spin.slow.test.ts',
  ]);
});
