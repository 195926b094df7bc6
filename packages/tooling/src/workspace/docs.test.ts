// Keeps the README's figures true, and the README short.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from './packages.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const readme = read('README.md');

test('the README has at most 800 words', () => {
  const words = readme.trim().split(/\s+/).length;
  assert.ok(words <= 800, `the README has ${words} words`);
});

test("the README's first screen has the commands to install, run and test, and CI runs that test command", () => {
  const firstScreen = readme.split('\n').slice(0, 25).join('\n');
  for (const command of [/^npm install @conclave\/client@git\+/m, /^npx conclave dev /m, /^npm start /m, /^npm test /m])
    assert.match(firstScreen, command);
  assert.match(read('.ci/run'), /^npm test$/m);
});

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
