import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { describeChanges, summarizeChanges } from './changes.ts';

const summarize = (before: string | null, after: string | null): string | null =>
  summarizeChanges(describeChanges(before, after));

/** Returns the path and the texts of each change. */
function show(before: unknown, after: unknown): string[] {
  return describeChanges(JSON.stringify(before), JSON.stringify(after)).flatMap((change) =>
    [change.path, change.before, change.after].filter((text) => text !== null),
  );
}

test('values, paths and summaries show ordinary text, and mark what can deceive', () => {
  assert.deepEqual(show({ 挨拶: 'Grüße' }, { 挨拶: 'p\u0430y' }), ['/挨拶', '"Grüße"', '"p\\u0430y"']);
  assert.equal(summarize('{}', '{"挨拶":1,"a\u200b":2}'), '/挨拶 added; "/a\\u200b" added');
  assert.deepEqual(show({ 口: 1 }, { 囗: 1 }), ['/\\u53e3', '1', '/\\u56d7', '1']);
});

test('no value or name can pass for structure', () => {
  assert.deepEqual(show({ a: 1 }, { a: '1' }), ['/a', '1', '"1"']);
  assert.deepEqual(show({}, { a: ['x","y'] }), ['/a', '["x\\",\\"y"]']);
  assert.deepEqual(show({}, { 'a.b[0]': 1, 'a/b': 1 }), ['/a.b[0]', '1', '/a~1b', '1']);
  assert.equal(summarize('{}', '{"a removed; b":1}'), '"/a removed; b" added');
  const [change] = describeChanges(null, '1 2');
  assert.equal(change?.after, '(not JSON) "1 2"');
});

test('a shown value parses as the value', async () => {
  await fc.assert(
    fc.property(fc.jsonValue({ stringUnit: 'binary' }), (value) => {
      const [, text = ''] = show({}, { a: value });
      assert.equal(JSON.stringify(JSON.parse(text)), JSON.stringify(value));
    }),
  );
});

test('needless escapes cannot hide a look-alike letter', () => {
  const [change] = describeChanges('{}', String.raw`{"a":"\u0069\u0073\u0415\u0078\u0022\\u0041"}`);
  assert.equal(change?.after, String.raw`"is\u0415x\"\\u0041"`);
});

test('a list does not change in every item that has moved', () => {
  const users = Array.from({ length: 300 }, (_, i) => `u${i}`);
  const text = (allowed: readonly string[]): string => JSON.stringify({ allowed });
  const swapped = ['mallory', ...users.toSpliced(17, 1)];
  assert.equal(summarize(text(users), text(swapped)), '/allowed/17 removed; /allowed/0 added');
  assert.equal(summarize(text(users), text(users.with(3, 'x'))), '/allowed/3 changed');
  assert.equal(summarize(text(['a', 'b']), text(['b', 'a'])), '/allowed/0 changed; /allowed/1 changed');
});

test('a text of several lines shows only the lines that changed', () => {
  const lines = Array.from({ length: 400 }, (_, i) => `line ${i}`);
  const [before, after] = [lines, lines.with(2, 'new').toSpliced(397, 1)].map((each) => each.join('\n'));
  const hunks = [
    { line: 3, removed: ['"line 2"'], added: ['"new"'] },
    { line: 398, removed: ['"line 397"'], added: [] },
  ];
  assert.deepEqual(describeChanges(before!, after!)[0]?.hunks, hunks);
  assert.deepEqual(describeChanges(JSON.stringify({ a: before }), JSON.stringify({ a: after }))[0]?.hunks, hunks);
});

test('a summary names paths within bounds, and quotes no value', () => {
  assert.equal(summarize('{"a":{"b":1},"c":2}', '{"a":{"b":"SECRET"},"d":2}'), '/a/b changed; /c removed; /d added');
  assert.match(summarize('[]', JSON.stringify(Array(100).fill(0))) ?? '', /^(\/\d added; ){5}and 95 more$/);
  for (const before of [null, '1', 'not JSON']) assert.equal(summarize(before, '{"a":"SECRET"}'), null);
});
