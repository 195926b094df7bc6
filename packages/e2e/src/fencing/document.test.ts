import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from '@conclave/tooling/workspace';

const folder = 'docs/examples/fencing';

test('docs/guides/fencing.md links to every recipe, and its code blocks match the tested files', () => {
  const document = readFileSync(join(root, 'docs/guides/fencing.md'), 'utf8');
  const blocks = [...document.matchAll(/<!-- file: (?<file>\S+) -->\n\n```ts\n(?<code>[^]*?)\n```\n/g)];
  assert.equal(blocks.length, document.split('```ts').length - 1, 'every block names its file');
  for (const { groups } of blocks) {
    assert.equal(`${groups?.['code']}\n`, readFileSync(join(root, groups?.['file'] ?? ''), 'utf8'), groups?.['file']);
  }
  assert.deepEqual(
    readdirSync(join(root, folder)).filter((name) => !document.includes(`](../examples/fencing/${name})`)),
    [],
  );
});
