import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatChanges } from './differences.ts';

function format(previous: string, value: string): string[] {
  return formatChanges(JSON.stringify(previous), JSON.stringify(value));
}

test('a change in a text of several lines leaves out the equal lines before and after it', () => {
  assert.deepEqual(format('a\nb\nc\n', 'a\nb \nc\n'), ['~ (all)  at line 2', '  - "b"', '  + "b "']);
  assert.deepEqual(format('a\na\n', 'a\na\na\n'), ['~ (all)  at line 3', '  + "a"']);
  assert.deepEqual(format('a\nb\nc', 'b\nc'), ['~ (all)  at line 1', '  - "a"']);
  assert.deepEqual(format('a\nb', 'a\nb\n'), ['~ (all)  at line 3', '  + ""']);
});

test('a change in a text of one line takes one line', () => {
  assert.deepEqual(format('a\n', 'b\n'), ['~ (all)  "a\\n" → "b\\n"']);
});

test('a look-alike letter is escaped, and a word of another language is not', () => {
  assert.deepEqual(formatChanges('{"a":"and","b":1}', '{"a":"\u0430nd","b":"süß"}'), [
    '~ /a  "and" → "\\u0430nd"',
    '~ /b  1 → "süß"',
  ]);
});

test('invisible characters show in a text of several lines', () => {
  assert.deepEqual(format('a\nb', 'a\nb\u200b'), ['~ (all)  at line 2', '  - "b"', '  + "b\\u200b"']);
});

test('right-to-left values get a line each', () => {
  assert.deepEqual(format('שלום', 'תודה'), ['~ (all)', '  - "שלום"', '  + "תודה"']);
});
