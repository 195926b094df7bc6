// Keeps the docs short, and the README's case at its top.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from './packages.ts';

/** Counted as `wc -w` does, including the generated pages. */
const wordLimit = 129_000;
const firstScreenLines = 30;

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const readme = read('README.md');

test('the docs stay below their word limit', () => {
  const words = pagesIn('docs').map(read).join('\n').trim().split(/\s+/).length;
  assert.ok(words < wordLimit, `the docs must have fewer than ${wordLimit} words, got ${words}`);
});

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

function pagesIn(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : pagesIn(path);
    return path.endsWith('.md') ? [path] : [];
  });
}
