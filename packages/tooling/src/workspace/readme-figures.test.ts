import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from './packages.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const readme = read('README.md');

test("the README's comparison has the measured time for a lock in each system", () => {
  const results = read('docs/operations/performance.md').split('\n');
  for (const rate of [10, 400]) {
    const row = results.find((line) => line.startsWith(`| ${rate} |`));
    // The last column is the bare floor, which is no system to choose.
    const medians = row?.match(/[\d.]+(?= \/)/g)?.slice(0, -1);
    const quoted = readme.split('\n').find((line) => line.includes(`a lock, at ${rate} per second`));
    assert.equal(medians?.length, 4);
    assert.deepEqual(quoted?.match(/[\d.]+(?= ms)/g), medians);
  }
});
