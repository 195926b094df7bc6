// Verifies that the pages that make promises cite tests, and that those tests exist.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from './packages.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const guarantees = read('docs/reference/guarantees.md');
const stability = read('docs/reference/stability.md');

/** Returns the sections that make a promise. */
function promisesOf(page: string): { readonly title: string; readonly text: string }[] {
  const [, ...sections] = page.split(/^## /m);
  return sections
    .map((text) => ({ title: text.split('\n')[0] ?? '', text }))
    .filter(({ title }) => title !== 'Promises' && title !== 'Assumptions');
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
  return existsSync(join(root, file)) && read(file).includes(title);
}

for (const [name, page] of Object.entries({ guarantees, stability })) {
  test(`every promise in ${name}.md cites a check`, () => {
    const unchecked = promisesOf(page).filter(({ text }) => checksOf(text).length === 0);
    assert.deepEqual(
      unchecked.map(({ title }) => title),
      [],
    );
  });

  test(`every check that ${name}.md cites exists in the cited file`, () => {
    const checks = checksOf(page);
    assert.deepEqual(
      checks.filter((check) => !exists(check)).map(({ file, title }) => `${file}: ${title}`),
      [],
    );
    const listed = page.split('\n').filter((line) => line.startsWith('- `packages/')).length;
    assert.equal(checks.length, listed, 'a line names a file and a title');
  });
}
