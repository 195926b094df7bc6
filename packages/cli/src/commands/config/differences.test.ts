import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatChanges, formatDifference } from './differences.ts';

function format(previous: string, value: string): string[] {
  const texts = { previousText: JSON.stringify(previous), valueText: JSON.stringify(value) };
  return formatDifference({ op: 'replace', path: '', previous, value, ...texts });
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

test('a flag is described in words, and any other field by its path', () => {
  const text = (defaultVariant: string, n: number): string =>
    JSON.stringify({ flags: { sale: { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant } }, n });
  assert.deepEqual(formatChanges(text('on', 1), text('off', 2)), [
    'flag sale switched off',
    '  - Everyone: on',
    '  + Everyone: off',
    '~ /n  1 → 2',
  ]);
});

test('the flags of a new document are not repeated as JSON', () => {
  const sale = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'on' };
  const lines = formatChanges(null, JSON.stringify({ flags: { sale }, n: 1 }));
  assert.deepEqual(
    lines.filter((line) => !line.startsWith(' ')),
    ['flag sale created (on for everyone)', '+ /n  1'],
  );
  assert.deepEqual(formatChanges(null, '{"n":1}'), ['+ (all)  {"n":1}']);
});

test('invisible characters show in names, paths, shared rules and texts', () => {
  const hidden = 'DE\u200b\ufe0f';
  const flag = { state: 'ENABLED', variants: { on: true }, defaultVariant: 'on', targeting: { $ref: hidden } };
  const documentOf = (country: string): string =>
    JSON.stringify({ flags: { [hidden]: flag }, $evaluators: { [hidden]: { in: [country] } }, text: `a\n${country}` });
  const [before, after] = [documentOf('DE'), documentOf(hidden)];
  for (const lines of [formatChanges(before, after), formatChanges(after, before)]) {
    assert.doesNotMatch(lines.join(), /\u200b|\ufe0f/);
    assert.match(lines.join(), /^flag DE\\u200b\\ufe0f .*\$evaluators.*"DE\\u200b\\ufe0f"/);
  }
});
