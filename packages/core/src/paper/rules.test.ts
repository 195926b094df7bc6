import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

/** The README cites tests from all of it. */
const sources = new URL('../', import.meta.url);
const folder = new URL('paper/', sources);

interface Rule {
  readonly section: string;
  readonly file: string;
  readonly test: string;
}

const rules: Rule[] = readFileSync(new URL('README.md', folder), 'utf8')
  .split('\n')
  .flatMap((line) => {
    const [, section, name, file] = /^\| (\d[\d.]*) \| (.+) \| \[[\w/-]+\]\(([\w./-]+)\) \|$/.exec(line) ?? [];
    return section === undefined || file === undefined || name === undefined ? [] : [{ section, file, test: name }];
  });

/** Returns a file's test titles as written in the source, with template placeholders intact. */
function testsOf(file: string): string[] {
  const source = readFileSync(new URL(file, folder), 'utf8');
  return [...source.matchAll(/\btest\(\s*(['`"])(.+?)\1,/gs)].map(([, , name]) => (name ?? '').replaceAll("\\'", "'"));
}

test('every rule in the README cites an existing test', () => {
  assert.ok(rules.length >= 80, `only ${rules.length} table rows were parsed`);
  const missing = rules.filter((rule) => !testsOf(rule.file).includes(rule.test));
  assert.deepEqual(missing, []);
});

test('every test in this folder is listed in the README', () => {
  const files = readdirSync(folder).filter((file) => file.startsWith('section-'));
  const unnamed = files.flatMap((file) =>
    testsOf(file).filter((name) => !rules.some((rule) => rule.file === file && rule.test === name)),
  );
  assert.deepEqual(unnamed, []);
});
