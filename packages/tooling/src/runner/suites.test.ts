import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { test } from 'node:test';
import { alwaysRun, suites } from '../../bin/runner/suites.mjs';
import { root } from '../workspace/packages.ts';

function matchesFile(prefix: string): boolean {
  const path = join(root, prefix);
  return existsSync(dirname(path)) && readdirSync(dirname(path)).some((name) => name.startsWith(basename(path)));
}

test('the suites name only files that exist', () => {
  const prefixes = suites.flatMap(({ inputs, tests }) => [...inputs, ...tests]);
  assert.deepEqual(
    prefixes.filter((prefix) => !matchesFile(prefix)),
    [],
  );
});

test('CI always runs the simulator, the counts of work and a test for each promise', () => {
  const covered = Object.entries(alwaysRun).filter(([, path]) => existsSync(join(root, path)));
  assert.deepEqual(
    covered.map(([name]) => name),
    ['simulator', 'cost', 'P1', 'P2', 'P3', 'P4', 'P5', 'P6', 'P7'],
  );
});
