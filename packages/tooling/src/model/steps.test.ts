// Keeps the Spin model tied to the code and to the page that explains it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root, workspacePackages } from '../workspace/packages.ts';
import { modelText, rules } from './lock-model.ts';

const sources = workspacePackages()
  .filter(({ name }) => ['client', 'member', 'state-machine'].includes(name))
  .flatMap(({ files }) => files.filter(({ isTest }) => !isTest).map(({ text }) => text));

/** `name` is a function or `Class.method`. */
function isDefined(name: string): boolean {
  const [owner, method] = name.split('.');
  const definition =
    method === undefined
      ? new RegExp(`\\bfunction ${owner}\\(`)
      : new RegExp(`\\b(class|interface) ${owner}\\b((?!\\n\\})[^])*\\n  (async )?${method}[(<]`);
  return sources.some((text) => definition.test(text));
}

test('every step of the model names a function', () => {
  const steps = [...modelText.matchAll(/^(.*)\n {2}:: d_step .*$/gm)];
  assert.ok(steps.length > 0, 'found no steps');
  assert.deepEqual(
    steps.filter(([, comment]) => !comment?.endsWith('`')).map(([step]) => step),
    [],
  );
});

test('every function that the model names exists', () => {
  const names = modelText.match(/(?<=`)[\w.#]+(?=`)/g) ?? [];
  assert.deepEqual(
    names.filter((name) => !isDefined(name)),
    [],
  );
});

test('the safety argument uses every rule of the model', () => {
  const page = readFileSync(join(root, 'docs/internals/lock-safety.md'), 'utf8');
  assert.ok(rules.length > 0, 'found no rules');
  assert.deepEqual(
    rules.filter((rule) => !page.includes(`\`${rule}\``)),
    [],
  );
});
