import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, type TestContext, test } from 'node:test';
import {
  document,
  makeVictim,
  outcomeTable,
  readDocument,
  tableIn,
  unknownFiles,
  type Victim,
  withTable,
} from './outcome-table.ts';

let victim: Victim;
before(async (context) => {
  victim = await makeVictim(context as TestContext);
});

test('the outcome table covers every file in a data directory', async () => {
  assert.deepEqual(await unknownFiles(victim), []);
});

test('damage to each file has the outcome listed in docs/internals/durability.md', async () => {
  const table = await outcomeTable(victim);
  // Set by `npm run regenerate` and `npm run torture`, respectively.
  if (process.env['CONCLAVE_WRITE'] === 'outcomes') writeFileSync(document, withTable(readDocument(), table));
  if (process.env['CONCLAVE_TEST_SHOW'] === 'outcomes') console.log(table);
  assert.equal(tableIn(readDocument()), table);
});

test('every fault listed in README.md names an existing test', () => {
  const elsewhere = '../../../e2e/src/failures/copied-directory.test.ts';
  const tests = [...readdirSync(import.meta.dirname).filter((name) => name.endsWith('.test.ts')), elsewhere]
    .map((name) => readFileSync(join(import.meta.dirname, name), 'utf8'))
    .join('\n');
  const readme = readFileSync(join(import.meta.dirname, 'README.md'), 'utf8');
  const events = [...readme.matchAll(/^\| .* \| \*(.+)\* \|$/gm)].map(([, name]) => name!);
  assert.ok(events.length >= 10, `${events.length} events`);
  assert.deepEqual(
    events.filter((name) => !tests.includes(name)),
    [],
  );
});
