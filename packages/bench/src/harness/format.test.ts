import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatMarkdownTable, formatNumber, formatTable } from './format.ts';

test('columns are as wide as their widest cell', () => {
  const text = formatTable(
    ['work', '/s'],
    [
      ['put', '10'],
      ['linearizable get', '1,000'],
    ],
  );
  assert.deepEqual(
    text.split('\n').map((line) => line.length),
    [23, 23, 23, 23],
  );
});

test('a Markdown table has a separator below its header', () => {
  assert.equal(formatMarkdownTable(['work', ''], [['put', 'met']]), '| work |  |\n| --- | --- |\n| put | met |');
});

test('larger numbers are formatted with fewer decimals', () => {
  assert.deepEqual([0.123, 12.34, 123.4, 1_234_567.8].map(formatNumber), ['0.12', '12.3', '123', '1,234,568']);
  assert.deepEqual([null, Number.NaN].map(formatNumber), ['–', '–']);
});
