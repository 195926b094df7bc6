import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

const folder = new URL('.', import.meta.url);

function filesWith(pattern: RegExp): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.tsx') && pattern.test(readFileSync(new URL(path, folder), 'utf8')))
    .toSorted();
}

test('every dialog that changes the cluster is a TargetDialog, which names the namespace', () => {
  const changeOnlyTheBrowser = ['auth/account.tsx', 'auth/sign-in.tsx', 'shortcuts.tsx'];
  const expected = ['change-dialog.tsx', 'design/dialog.tsx', ...changeOnlyTheBrowser];
  assert.deepEqual(filesWith(/<(?:Dialog|Modal|dialog)\s/), expected.toSorted());
});

test('only the dialogs for access rules, members and sessions have no target', () => {
  const others = filesWith(/target=\{null\}/).filter((path) => !/^pages\/(?:access|cluster)\/|session/.test(path));
  assert.deepEqual(others, []);
});

test('a page that submits a form outside a dialog names the namespace too', () => {
  const pagesWith = (pattern: RegExp): string[] => filesWith(pattern).filter((path) => path.startsWith('pages/'));
  assert.deepEqual(pagesWith(/use(?:Change|Submit)\(/), pagesWith(/<TargetNamespace\s/));
});
