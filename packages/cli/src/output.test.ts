import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatKey, jsonKey, printJson, printTable } from './output.ts';

const keys = [
  [0xff],
  [0xfe],
  [0x61, 0xff],
  // U+FFFD, which a lossy decoder produces for the invalid bytes above.
  [0xef, 0xbf, 0xbd],
  [0x61, 0x0a, 0x62],
  ...[
    'a\\nb',
    'a\\\\nb',
    'a\\\nb',
    'a\\\\\nb',
    'a\\',
    'base64\\u003a',
    'base64:/w==',
    'base64:',
    '/w==',
    '"',
    '',
    ' ',
    'a\u{202E}b',
    'a\\u202eb',
    '\u{FEFF}a',
    'a',
    'ä',
  ].map((text) => [...Buffer.from(text)]),
].map((bytes) => Uint8Array.from(bytes));

test('distinct keys have distinct text and JSON output', () => {
  for (const shown of [formatKey, (key: Uint8Array) => JSON.stringify(jsonKey(key))]) {
    const texts = keys.map(shown);
    assert.equal(new Set(texts).size, keys.length, texts.join('\n'));
    for (const text of texts) assert.doesNotMatch(text, /\p{Cc}/u);
  }
});

test('UTF-8 keys are printed as text and other keys as base64', () => {
  assert.deepEqual(jsonKey(Buffer.from('config/a b')), { key: 'config/a b' });
  assert.equal(formatKey(Buffer.from('config/a b')), 'config/a b');
  assert.deepEqual(jsonKey(Uint8Array.of(0xff, 0)), { key: '/wA=', keyEncoding: 'base64' });
  assert.equal(formatKey(Uint8Array.of(0xff, 0)), 'base64:/wA=');
});

test('JSON output contains no characters that control a terminal', (context) => {
  const { mock } = context.mock.method(console, 'log', () => {});
  printJson('\u009b2J\u202e\n');
  assert.deepEqual(mock.calls[0]?.arguments, [String.raw`"\u009b2J\u202e\n"`]);
});

test('a table of any length takes one write', (context) => {
  const log = context.mock.method(console, 'log', () => {});
  printTable([]);
  printTable([
    ['a', '%s'],
    ['bcd', null],
  ]);
  assert.deepEqual(
    log.mock.calls.map((call) => call.arguments),
    [['a    %s\nbcd  -']],
  );
});
