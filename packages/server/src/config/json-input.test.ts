import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseJsonInput } from './json-input.ts';

test('a JSON error names its line and its cause, and quotes no value', () => {
  const brokenString = 'has a string without its closing ", or with a tab or backslash that is not escaped';
  for (const [text, cause] of [
    ['', 'it is empty'],
    [' \r\n', 'it is empty'],
    ['{\r\n  // hunter2\r\n  "a": 1\r\n}', 'line 2 has a comment'],
    ['{\n"a": 1 /* one\ntwo */\n}', 'line 2 has a comment'],
    ['# yaml\na: 1', 'line 1 has a comment'],
    ['{\r\n  "a": [],\r\n  "b": {},\r\n\r\n}', 'line 3 has a trailing comma'],
    ['[\r1,\r]', 'line 2 has a trailing comma'],
    ['{\n“a”: 1}', 'line 2 has the quote “ in place of "'],
    ['{"a":\n\'hunter2\'}', 'line 2 has the quote \' in place of "'],
    ['{\n\u00a0"a": 1}', 'line 2 has the invisible character U+00A0'],
    ['{"a": 1}\n\u001a', 'line 2 has the invisible character U+001A'],
    ['{\n"a": "C:\\Users"}', `line 2 ${brokenString}`],
    ['{\n"a": "hunter2”\n}', `line 2 ${brokenString}`],
    ['{\n"a": hunter2}', 'line 2 has something else where a value must be'],
    ['{\na: 1}', 'line 2 has something else where a field name in double quotes must be'],
    ['{"a"\n1}', 'line 2 has something else where a colon must be'],
    ['{"a": 1\n"b": 2}', 'line 2 has something else where a comma or the closing bracket must be'],
    ['[[1}\n]', 'line 1 has something else where a comma or the closing bracket must be'],
    ['{}\n{}', 'line 2 has something else where the end of the text must be'],
    ['{\n"a": [1\n\n', 'it ends too early, in line 2'],
  ] as const)
    assert.throws(() => parseJsonInput(text), { problem: 'content', message: `it is not valid JSON: ${cause}` });
});

test('every damaged character of a document is reported with a line', () => {
  const text = '{"a":[1,-2.5e3,{"b":null}],\n"c":"d\\n","e":{},"f":[true]}';
  for (let index = 0; index < text.length; index++) {
    for (const character of ['', ...Array.from('{}[]:,"\\/-.0e \n\0')]) {
      try {
        parseJsonInput(text.slice(0, index) + character + text.slice(index + 1));
      } catch (error) {
        assert.match((error as Error).message, /line [1-3]|twice/);
      }
    }
  }
});

test('nesting is limited before the text is parsed', () => {
  assert.ok(Array.isArray(parseJsonInput('['.repeat(100) + ']'.repeat(100))), 'the deepest document is accepted');
  assert.throws(() => parseJsonInput('['.repeat(101)), { problem: 'limit', message: /more than 100 levels/ });
});
