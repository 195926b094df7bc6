import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { describeChanges, summarizeChanges } from './changes.ts';

const summarize = (before: string | null, after: string | null): string | null =>
  summarizeChanges(describeChanges(before, after));

/** Returns the path and the texts of each change. */
function show(before: unknown, after: unknown): string[] {
  return describeChanges(JSON.stringify(before), JSON.stringify(after)).flatMap((change) => [
    change.path,
    ...(change.op === 'add' ? [] : [change.previousText]),
    ...(change.op === 'remove' ? [] : [change.valueText]),
  ]);
}

const hidden = {
  'a bidi control': ['\u202e', '\\u202e'],
  'a right-to-left letter': ['\u05d0', '\\u05d0'],
  'a zero-width space': ['\u200b', '\\u200b'],
  'a variation selector': ['\ufe0f', '\\ufe0f'],
  'a tag character': ['\u{e0041}', '\\udb40\\udc41'],
  'a Hangul filler': ['\u3164', '\\u3164'],
  'a no-break space': ['\u00a0', '\\u00a0'],
  'a second space': ['  ', ' \\u0020'],
  'a line feed': ['\n', '\\n'],
  'a line separator': ['\u2028', '\\u2028'],
  'a look-alike letter': ['\u0430', '\\u0430'],
  'a look-alike quote': ['\uff02', '\\uff02'],
  'a combining accent': ['e\u0301', 'e\\u0301'],
} as const;

for (const [name, [text, escaped]] of Object.entries(hidden)) {
  test(`${name} shows in a value, a path and a summary`, () => {
    assert.deepEqual(show({ a: 'nd' }, { a: `${text}nd` }), ['/a', '"nd"', `"${escaped}nd"`]);
    assert.deepEqual(show({}, { [text]: 1 }), [`"/${escaped}"`, '1']);
    assert.equal(summarize('{}', JSON.stringify({ [text]: 1 })), `"/${escaped}" added`);
  });
}

test('no value or name can pass for structure', () => {
  assert.deepEqual(show({ a: 1 }, { a: '1' }), ['/a', '1', '"1"']);
  assert.deepEqual(show({}, { a: ['x","y'] }), ['/a', '["x\\",\\"y"]']);
  assert.deepEqual(show({}, { 'a.b[0]': 1, 'a/b': 1 }), ['/a.b[0]', '1', '/a~1b', '1']);
  assert.equal(summarize('{}', '{"a removed; b":1}'), '"/a removed; b" added');
  const [change] = describeChanges(null, '1 2');
  assert.equal(change?.op === 'add' && change.valueText, '(not JSON) "1 2"');
});

test('a shown value is printable ASCII that parses as the value', () => {
  fc.assert(
    fc.property(fc.jsonValue({ stringUnit: 'binary' }), (value) => {
      const [, text = ''] = show({}, { a: value });
      assert.match(text, /^[ -~]+$/);
      assert.equal(JSON.stringify(JSON.parse(text)), JSON.stringify(value));
    }),
  );
});

test('needless escapes cannot hide a look-alike letter', () => {
  const [change] = describeChanges('{}', String.raw`{"a":"\u0069\u0073\u0415\u0078\u0022\\u0041"}`);
  assert.equal(change?.op === 'add' && change.valueText, String.raw`"is\u0415x\"\\u0041"`);
});

test('a list does not change in every item that has moved', () => {
  const users = Array.from({ length: 300 }, (_, i) => `u${i}`);
  const text = (allowed: readonly string[]): string => JSON.stringify({ allowed });
  const swapped = ['mallory', ...users.toSpliced(17, 1)];
  assert.equal(summarize(text(users), text(swapped)), '/allowed/17 removed; /allowed/0 added');
  assert.equal(summarize(text(users), text(users.with(3, 'x'))), '/allowed/3 changed');
  assert.equal(summarize(text(['a', 'b']), text(['b', 'a'])), '/allowed/0 changed; /allowed/1 changed');
});

test('a summary names paths within bounds, and quotes no value', () => {
  assert.equal(summarize('{"a":{"b":1},"c":2}', '{"a":{"b":"SECRET"},"d":2}'), '/a/b changed; /c removed; /d added');
  assert.match(summarize('[]', JSON.stringify(Array(100).fill(0))) ?? '', /^(\/\d added; ){5}and 95 more$/);
  for (const before of [null, '1', 'not JSON']) assert.equal(summarize(before, '{"a":"SECRET"}'), null);
});
