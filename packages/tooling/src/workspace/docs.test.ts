// Keeps the README's case at its top, and its figures true.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from './packages.ts';

const firstScreenLines = 30;

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const readme = read('README.md');

test("the README's first screen has the purpose, a lock in ten lines, the commands and the picture", () => {
  const screen = readme.split('\n', firstScreenLines).join('\n');
  const parts = [
    'Distributed locks, leader election and live configuration',
    read('docs/examples/ten-lines.ts'),
    '`npm run demo`',
    '`npm test`',
    '](docs/images/dashboard.png)',
  ];
  for (const part of parts) assert.ok(screen.includes(part), `the first ${firstScreenLines} lines lack ${part}`);
  assert.match(screen, /`(npm start|npx @conclave\/cli dev)`/);
});

test("the README's comparison has the measured time for a lock in each system", () => {
  const results = read('docs/operations/performance.md').split('\n');
  for (const rate of [10, 400]) {
    const medians = results.find((row) => row.startsWith(`| ${rate} |`))?.match(/[\d.]+(?= \/)/g);
    const quoted = readme.split('\n').find((row) => row.includes(`a lock, at ${rate} per second`));
    assert.equal(medians?.length, 4);
    assert.deepEqual(quoted?.match(/[\d.]+(?= ms)/g), medians);
  }
});
