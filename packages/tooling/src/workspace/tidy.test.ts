// Enforces style rules, so that reviews can focus on the code. Inspired by TigerBeetle's tidy.zig.
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root, workspacePackages } from './packages.ts';

const files = workspacePackages().flatMap((pkg) => pkg.files);

/** A longer file usually holds more than one concept. Test files may be longer because their cases are independent. */
const maxSourceLines = 500;
const maxTestLines = 900;

test('no file exceeds the line limit', () => {
  const long = files
    .map((file) => ({ path: file.path, lines: file.text.split('\n').length, isTest: file.isTest }))
    .filter(({ lines, isTest }) => lines > (isTest ? maxTestLines : maxSourceLines))
    .map(({ path, lines }) => `${path}: ${lines} lines`);
  assert.deepEqual(long, []);
});

// The formatter wraps code, but not comments.
test('comments end by column 120', () => {
  const overlong = files.flatMap(({ path, text }) =>
    text
      .split('\n')
      .flatMap((line, i) => (line.length > 120 && /^\s*(\/\/|\/?\*)/.test(line) ? [`${path}:${i + 1}`] : [])),
  );
  assert.deepEqual(overlong, []);
});

test('no file or folder has a generic name such as utils', () => {
  const empty = /\/(utils?|helpers?|common|misc|managers?|stuff)(\.|\/)/;
  assert.deepEqual(
    files.map((file) => file.path).filter((path) => empty.test(path)),
    [],
  );
});

test('every lint suppression has a reason, and every TODO has an issue number', () => {
  const silenced =
    /\b(TODO|FIXME|XXX)\b(?! \(#\d+\))|@ts-(ignore|nocheck)|(oxlint|eslint)-disable(?!-next-line \S+ -- )/;
  const wrong = files
    .filter((file) => !file.path.endsWith('tidy.test.ts'))
    .flatMap((file) =>
      file.text
        .split('\n')
        .filter((line) => silenced.test(line))
        .map((line) => `${file.path}: ${line.trim()}`),
    );
  assert.deepEqual(wrong, []);
});

test('only the entry point of a package is named index.ts', () => {
  const barrels = files
    .filter(
      (file) => file.path.endsWith('/index.ts') && !/^packages\/[^/]+\/src(\/in-memory)?\/index\.ts$/.test(file.path),
    )
    .map((file) => file.path);
  assert.deepEqual(barrels, []);
});

const texts = ['README.md', 'LICENSE', 'CONTRIBUTING.md', 'RELEASING.md', 'SECURITY.md', 'CHANGELOG.md'];
const design = ['package.json', 'tsconfig.json', 'packages', 'docs', 'deploy', 'turbo.json', 'pnpm-workspace.yaml'];

test('the repository root contains only the expected files', () => {
  const expected = new Set([...design, ...texts, 'package-lock.json', 'pnpm-lock.yaml', 'node_modules']);
  const extra = readdirSync(root).filter((name) => !name.startsWith('.') && !expected.has(name));
  assert.deepEqual(extra, []);
  assert.deepEqual(
    texts.filter((name) => !existsSync(join(root, name))),
    [],
  );
});
