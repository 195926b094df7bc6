import assert from 'node:assert/strict';
import { test } from 'node:test';
import { detectView, formatValue, prettyJson } from './value.ts';

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

test('the default view is detected from the content', () => {
  assert.equal(detectView(encode('{"a":1}')), 'json');
  assert.equal(detectView(encode(' [1]')), 'json');
  assert.equal(detectView(encode('12')), 'text', 'a bare JSON number is shown as text');
  assert.equal(detectView(encode('{"a":')), 'text');
  assert.equal(detectView(encode('on\n')), 'text');
  assert.equal(detectView(Uint8Array.of(0xff, 1)), 'hex');
  assert.equal(detectView(Uint8Array.of(0, 0, 0, 7)), 'hex');
});

test('values are formatted as JSON or as a hex dump', () => {
  assert.equal(formatValue(encode('{"a":[1]}'), 'json'), '{\n  "a": [\n    1\n  ]\n}');
  assert.equal(formatValue(encode('{"a":'), 'json'), '{"a":');
  assert.equal(
    formatValue(encode('0123456789abcdef\n'), 'hex'),
    '000000  30 31 32 33 34 35 36 37 38 39 61 62 63 64 65 66  0123456789abcdef\n000010  0a                                               .',
  );
});

test('pretty-printing JSON preserves every token', () => {
  const pretty = (text: string): string | null => prettyJson(encode(text));
  for (const value of [{ a: [1, { b: [] }, [[]]], c: {}, 'd"{\\': '[1,2]: "x"' }, [], 'a b', [null, -1.5e-9, true]]) {
    assert.equal(pretty(JSON.stringify(value)), JSON.stringify(value, null, 2));
  }
  const exact = '{\n  "n": 9007199254740993,\n  "big": 1e400,\n  "e": "\\u0041\\/"\n}';
  assert.equal(pretty(`\ufeff${exact.replaceAll(/\s/g, '')}\r\n`), exact);
  assert.equal(pretty('{"a":}'), null);
});

test('a deeply nested value is shown as text, because its indentation would not fit in memory', () => {
  const value = new TextEncoder().encode('['.repeat(20_000) + ']'.repeat(20_000));
  assert.equal(detectView(value), 'text');
  assert.equal(formatValue(value, 'json').length, value.length);
});
