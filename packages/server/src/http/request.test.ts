import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeMetadata } from '@conclave/protocol';
import { keyRoutes } from './keys.ts';
import { parseBody, parseHeaders, parseQuery, percentDecode, toBytes } from './request.ts';
import { sessionRoutes } from './sessions.ts';

const list = keyRoutes.find(({ operationId }) => operationId === 'listKeys')!;
const put = keyRoutes.find(({ operationId }) => operationId === 'putKey')!;

function query(text: string): Record<string, unknown> {
  return parseQuery(list.query!, `/v1/keys${text}`);
}

function body(json: string | Uint8Array): Record<string, unknown> {
  return parseBody(put.body!, Buffer.from(json));
}

test('a parameter is a number only if its field is', () => {
  assert.deepEqual(query('?prefix=5&limit=10000'), { prefix: '5', limit: 10_000, consistency: 'linearizable' });
  const prefixes = ['a%2Fb', 'a+b', 'a=b', '', 'true'].map((prefix) => query(`?prefix=${prefix}`)['prefix']);
  assert.deepEqual(prefixes, ['a/b', 'a b', 'a=b', '', 'true']);
});

test('a prefix that is missing, repeated, or misspelled is an error, and never means all keys', () => {
  for (const [text, message] of [
    ['', /^prefix must be a string, which is empty for all keys, got nothing/],
    ['?', /^prefix must be a string/],
    ['?limit=5', /^prefix must be a string/],
    ['?prefix=a&prefix=b', /^prefix must be given once/],
    ['?Prefix=a', /^unknown parameter "Prefix": expected prefix, limit/],
    ['?prefix=a&toString=b', /^unknown parameter "toString"/],
    ['?prefix=%FF', /^prefix must be percent-encoded UTF-8, got "%FF".*keyEncoding=base64/],
    ['?prefix=%', /^prefix must be percent-encoded UTF-8/],
    ['?prefix=a&keyEncoding=hex', /^keyEncoding must be "base64" or absent, got "hex"/],
    ['?prefix=a&consistency=Local', /^consistency must be linearizable or local, got "Local"/],
  ] as const) {
    assert.throws(() => query(text), { code: 'INVALID_ARGUMENT', message }, text);
  }
  for (const limit of ['', '0', '-1', '1e3', '10001', '1.5', 'all', 'true', '99999999999999999999']) {
    assert.throws(() => query(`?prefix=&limit=${limit}`), /limit must be an integer from 1 to 10000, got /, limit);
  }
});

test('a key in the path is used verbatim, including dot segments', () => {
  assert.equal(percentDecode('key', 'a/../%2e%2E/gr%C3%B6%C3%9Fe'), 'a/../../größe');
});

test('base64 is decoded strictly', () => {
  assert.deepEqual([...toBytes('value', '/wA=', 'base64')], [0xff, 0]);
  for (const text of ['/wA', '_w==', 'a b']) {
    assert.throws(() => toBytes('value', text, 'base64'), /value must be base64 with padding, got "/);
  }
});

test('an idempotency key that is given twice, empty, or too long is an error', () => {
  const headers = (...keys: string[]): unknown =>
    parseHeaders(put.headers!, { headersDistinct: { 'idempotency-key': keys } });
  assert.deepEqual([headers(), headers('1')], [{}, { 'Idempotency-Key': '1' }]);
  assert.throws(() => headers('a', 'b'), /Idempotency-Key must be given once/);
  for (const key of ['', 'ä'.repeat(65)]) {
    assert.throws(() => headers(key), /Idempotency-Key must be a string of 1 to 128 bytes/);
  }
});

test('an invalid body is an error that names the problem', () => {
  for (const [json, message] of [
    ['', /^the body is not valid JSON/],
    ['{"value":x}', /^the body is not valid JSON: Unexpected token 'x'/],
    [`{"${'a'.repeat(5_000)}":1,"${'a'.repeat(5_000)}":1}`, /^the body has the field "a{64}…" twice$/],
    ['"a"', /^the body must be a JSON object, got "a"/],
    ['[]', /^the body must be a JSON object/],
    ['null', /^the body must be a JSON object, got null/],
    ['{}', /^value must be a string, got nothing/],
    ['{"value":5}', /^value must be a string, got 5/],
    ['{"value":{"a":1}}', /^value must be a string, got \{"a":1\}/],
    ['{"valeu":"a"}', /^unknown field "valeu": expected value, /],
    ['{"value":"a","__proto__":{}}', /^unknown field "__proto__"/],
    ['{"value":"a","encoding":"hex"}', /^encoding must be "base64" or absent, got "hex"/],
    ['{"value":"\\ud800"}', /^value must be a string without unpaired surrogates/],
    ['{"value":"a","ifRevision":"3"}', /^ifRevision must be an integer of at least 0, got "3"/],
    ['{"value":"a","ifRevision":1,"ifRevision":2}', /^the body has the field "ifRevision" twice/],
    ['{"value":"a","ifRevision":-1}', /^ifRevision must be an integer of at least 0, got -1/],
    ['{"value":"a","fence":null}', /^fence must be an integer of at least 1, got null/],
    [`{"value":"a","reason":"${'ä'.repeat(257)}"}`, /^reason must be a string of 0 to 512 bytes/],
    [Uint8Array.from([...Buffer.from('{"value":"'), 0xff, ...Buffer.from('"}')]), /^the body is not valid UTF-8/],
  ] as const) {
    assert.throws(() => body(json), { code: 'INVALID_ARGUMENT', message }, json.toString());
  }
});

test('a body with very many values is refused without being parsed, but a string may contain anything', (context) => {
  const value = '\\"[{,'.repeat(1_000);
  assert.deepEqual(body(JSON.stringify({ value })), { value });
  const parse = context.mock.method(JSON, 'parse');
  for (const json of ['['.repeat(1_000), `{"value":"\\\\"${',"a":0'.repeat(1_000)}}`]) {
    assert.throws(() => body(json), { message: /more than (256 items|100 levels)/ });
  }
  assert.equal(parse.mock.callCount(), 0);
});

test('a pending request keeps the metadata of a session as bytes', () => {
  const open = sessionRoutes.find(({ operationId }) => operationId === 'openSession')!;
  const parse = (json: string): unknown => parseBody(open.body!, Buffer.from(json));
  assert.deepEqual(parse('{"metadata":{"1000":"a"}}'), { metadata: encodeMetadata({ 1000: 'a' }) });
  assert.deepEqual(parse('{}'), { metadata: encodeMetadata({}) });
});
