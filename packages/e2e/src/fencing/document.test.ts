import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from '@conclave/tooling/workspace';

const folder = 'docs/examples/fencing';

test('docs/guides/fencing.md links to every recipe, and its SQL matches the tested file', () => {
  const document = readFileSync(join(root, 'docs/guides/fencing.md'), 'utf8');
  const [, upsert = 'no SQL'] = /```sql\n(.*?)\n```/s.exec(document) ?? [];
  const recipe = readFileSync(join(root, folder, 'sqlite.ts'), 'utf8').replaceAll(/^ +/gm, '');
  assert.ok(recipe.includes(upsert), `sqlite.ts lacks: ${upsert}`);
  assert.deepEqual(
    readdirSync(join(root, folder)).filter((name) => !document.includes(`](../examples/fencing/${name})`)),
    [],
  );
});
