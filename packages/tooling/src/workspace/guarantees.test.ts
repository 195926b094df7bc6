// Verifies that every test cited in docs/reference/guarantees.md exists.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from './packages.ts';

const document = readFileSync(join(root, 'docs/reference/guarantees.md'), 'utf8');

/** Returns the sections that make a promise. */
function promises(): { readonly title: string; readonly text: string }[] {
  const [, ...sections] = document.split(/^## /m);
  return sections
    .map((text) => ({ title: text.split('\n')[0] ?? '', text }))
    .filter(({ title }) => title !== 'Assumptions');
}

interface Check {
  readonly file: string;
  readonly title: string;
}

function checksOf(text: string): Check[] {
  return [...text.matchAll(/^- `(?<file>[^`]+)`: \*(?<title>.+)\*$/gm)].map(({ groups }) => ({
    file: groups?.['file'] ?? '',
    title: groups?.['title'] ?? '',
  }));
}

function exists({ file, title }: Check): boolean {
  return existsSync(join(root, file)) && readFileSync(join(root, file), 'utf8').includes(title);
}

test('every promise lists its checks and its limits', () => {
  const titles = promises().map(({ title }) => title);
  for (const number of [1, 2, 3, 4, 5, 6, 7]) {
    const section = promises().find(({ title }) => title.startsWith(`P${number}: `));
    assert.ok(section !== undefined, `P${number} is not among ${titles.join('; ')}`);
    assert.match(section.text, /\*\*Not promised\*\*/, section.title);
  }
  assert.deepEqual(
    promises()
      .filter(({ text }) => checksOf(text).length === 0)
      .map(({ title }) => title),
    [],
  );
});

test('every cited check exists in the cited file', () => {
  const checks = promises().flatMap(({ text }) => checksOf(text));
  assert.deepEqual(
    checks.filter((check) => !exists(check)).map(({ file, title }) => `${file}: ${title}`),
    [],
  );
  const listed = document.split('\n').filter((line) => line.startsWith('- `packages/')).length;
  assert.equal(checks.length, listed, 'a line names a file and a title');
});
