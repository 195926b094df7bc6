import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatIssues, readDocument, type SchemaResult } from '@conclave/formats';

const listOf = (item: string, count: number): string => `[${Array<string>(count).fill(item).join()}]`;

async function issuesOf(text: string, result: SchemaResult<unknown> = { value: 0 }): Promise<string[] | undefined> {
  const schema = { '~standard': { validate: () => result } };
  const { issues } = await readDocument(text, { name: 'a', key: 'config/a', schema, fallback: null });
  return issues?.map(({ message }) => message);
}

test('a document whose shape could exhaust the application is invalid', async () => {
  for (const [accepted, refused, problem] of [
    ['0'.padEnd(1_572_864), '['.repeat(1_572_865), 'has more than 1572864 bytes'],
    [listOf('0', 249_999), listOf('0', 250_000), 'has more than 250000 values'],
    [listOf('{}', 49_999), listOf('{}', 50_000), 'has more than 50000 objects and arrays'],
    [
      '['.repeat(100) + ']'.repeat(100),
      '['.repeat(100_000) + ']'.repeat(100_000),
      'has more than 100 levels of nesting',
    ],
    [
      listOf('{"404":0,"500":0,"123456":0}', 8_000),
      listOf('{"1000":0}', 4_001),
      'has numbers as field names that add up to more than 4000000',
    ],
  ] as const) {
    assert.equal(await issuesOf(accepted), undefined);
    assert.deepEqual(await issuesOf(refused), [`the document ${problem}`]);
  }
});

test('an invalid document keeps only its first issues', async () => {
  const issues = Array.from({ length: 1_000 }, () => ({ message: 'wrong' }));
  assert.equal((await issuesOf('0', { issues }))?.length, 100);
});

test('the description of an invalid document is short, however long its field names are', () => {
  const issues = Array.from({ length: 1_000 }, () => ({ message: 'wrong', path: ['x'.repeat(10_000)] }));
  assert.equal(formatIssues(issues).length, 100 * 1_000 + 99 * '; '.length);
});
