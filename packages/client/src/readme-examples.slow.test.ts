import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { limits, wireLimits } from '@conclave/protocol';
import { parseExamples, runExamples } from '../testing/examples.ts';
import { bounds } from './bounds.ts';

const folder = join(import.meta.dirname, '..');
const readme = readFileSync(join(folder, 'README.md'), 'utf8');
const examples = parseExamples(readme);

test('the README examples print the documented output and exit', async (context) => {
  assert.ok(examples.length > 0, 'the README has no examples');
  await runExamples(context, 'readme', examples);
});

for (const name of ['sessions', 'locks', 'elections', 'jobs', 'configuration', 'watches', 'recipes', 'migrating']) {
  test(`the examples in docs/guides/${name}.md print the documented output`, async (context) => {
    const found = parseExamples(readFileSync(join(folder, '../../docs/guides', `${name}.md`), 'utf8'));
    assert.ok(found.length > 0);
    await runExamples(context, name, found);
  });
}

test('the limits in docs/reference/sdk.md match the code', () => {
  const all: Readonly<Record<string, number>> = { ...limits, ...wireLimits, ...bounds };
  const page = readFileSync(join(folder, '../../docs/reference/sdk.md'), 'utf8');
  const rows = [...page.matchAll(/^\| `(?<name>m\w+)` \| (?<value>[\d,]+) \|/gm)].map(
    ({ groups }) => [groups?.['name'] ?? '', Number(groups?.['value']?.replaceAll(',', ''))] as const,
  );
  assert.ok(rows.length > 0);
  assert.deepEqual(
    rows,
    rows.map(([name]) => [name, all[name]]),
  );
});
