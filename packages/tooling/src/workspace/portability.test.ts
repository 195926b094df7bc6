import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root, workspacePackages } from './packages.ts';

const generated = /^(node_modules|dist|bundle|\.(?!github$|ci$).*)$/;

function findCaseCollisions(folder: string): string[] {
  const entries = readdirSync(join(root, folder), { withFileTypes: true });
  // Both App.tsx and app.ts would compile to the same file.
  const keys = entries.map(({ name }) => name.toLowerCase().replace(/\.tsx$/, '.ts'));
  return entries.flatMap((entry, i) => {
    const path = join(folder, entry.name);
    if (keys.indexOf(keys[i]!) !== i) return [path];
    return entry.isDirectory() && !generated.test(entry.name) ? findCaseCollisions(path) : [];
  });
}

test('no two names in a folder differ only in case, which macOS and Windows ignore', () => {
  assert.deepEqual(findCaseCollisions('.'), []);
});

test('no temporary path is fixed, because it would belong to the first user of a machine', () => {
  const temporaryPath = /\(tmpdir\(\),|tmpdir\(\)(\}| \+)|['"`=> ](\/var)?\/tmp\/\w/;
  const fixed = workspacePackages()
    .flatMap(({ files }) => files)
    .flatMap(({ path, text }) =>
      text
        .split('\n')
        .filter((line) => temporaryPath.test(line) && !/mkdtemp|randomUUID/.test(line))
        .map((line) => `${path}: ${line.trim()}`),
    );
  assert.deepEqual(fixed, []);
});
