import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { test } from 'node:test';
import {
  parseConsistency,
  parseIdempotencyKey,
  parseKey,
  parseLimit,
  parseParameters,
  parsePrefix,
  parsePutBody,
} from './key-request.ts';

const known = ['prefix', 'limit', 'consistency', 'keyEncoding'];

function prefix(query: string): string {
  return Buffer.from(parsePrefix(parseParameters(`/v1/keys${query}`, known))).toString('latin1');
}

test('a prefix is text, or any bytes as base64', () => {
  assert.equal(prefix('?prefix=a%2Fb'), 'a/b');
  assert.equal(prefix('?prefix=a+b&limit=5'), 'a b');
  assert.equal(prefix('?prefix=a=b'), 'a=b');
  assert.equal(prefix('?prefix='), '');
  assert.equal(prefix('?prefix=%2FwA%3D&keyEncoding=base64'), '\xff\0');
});

test('a prefix that is missing, repeated, or misspelled is an error, and never means all keys', () => {
  for (const [query, message] of [
    ['', /^prefix is missing/],
    ['?', /^prefix is missing/],
    ['?limit=5', /^prefix is missing/],
    ['?prefix=a&prefix=b', /^prefix must be given once/],
    ['?Prefix=a', /^unknown parameter "Prefix": expected prefix, limit/],
    ['?prefix=a&toString=b', /^unknown parameter "toString"/],
    ['?prefix=%FF', /^prefix must be percent-encoded UTF-8, got "%FF".*keyEncoding=base64/],
    ['?prefix=%', /^prefix must be percent-encoded UTF-8/],
    ['?prefix=_w&keyEncoding=base64', /^prefix must be base64 with padding, got "_w"/],
    ['?prefix=a&keyEncoding=hex', /^keyEncoding must be base64 or absent, got "hex"/],
  ] as const) {
    assert.throws(() => prefix(query), { code: 'INVALID_ARGUMENT', message }, query);
  }
});

test('a key in the path is used verbatim, including dot segments', () => {
  const none = new Map<string, string>();
  assert.equal(Buffer.from(parseKey('a/../%2e%2E/gr%C3%B6%C3%9Fe', none)).toString(), 'a/../../größe');
  assert.throws(() => parseKey('%FF', none), /^ProtocolError: key must be percent-encoded UTF-8/);
});

test('limit and consistency are checked', () => {
  const parseQuery = (query: string): ReadonlyMap<string, string> => parseParameters(`?${query}`, known);
  assert.deepEqual([parseLimit(parseQuery('')), parseLimit(parseQuery('limit=10000'))], [0, 10_000]);
  for (const limit of ['', '0', '-1', '1e3', '10001', '1.5', 'all', '99999999999999999999']) {
    assert.throws(
      () => parseLimit(parseQuery(`limit=${limit}`)),
      /limit must be an integer from 1 to 10000, got "/,
      limit,
    );
  }
  assert.equal(parseConsistency(parseQuery('consistency=local')), 'local');
  assert.throws(
    () => parseConsistency(parseQuery('consistency=Local')),
    /consistency must be linearizable or local, got "Local"/,
  );
});

test('an idempotency key that is given twice, empty, or too long is an error', () => {
  const identity = (...keys: string[]): unknown =>
    parseIdempotencyKey({
      headersDistinct: keys.length === 0 ? {} : { 'idempotency-key': keys },
    } as object as IncomingMessage);
  assert.deepEqual([identity(), identity('a')], [{ by: 'none' }, { by: 'key', key: Buffer.from('a') }]);
  assert.throws(() => identity('a', 'b'), /Idempotency-Key must be given once/);
  assert.throws(() => identity(''), /Idempotency-Key must not be empty/);
  assert.throws(() => identity('ä'.repeat(65)), /Idempotency-Key must have 1 to 128 bytes, got 130/);
});

function put(json: string | Uint8Array): string {
  return Buffer.from(parsePutBody(Buffer.from(json)).value).toString('latin1');
}

test('a value is text, or any bytes as base64', () => {
  assert.equal(put('{"value":"a"}'), 'a');
  assert.equal(put('{"value":"/wA=","encoding":"base64"}'), '\xff\0');
  assert.equal(parsePutBody(Buffer.from('{"value":"","ifRevision":0}')).ifRevision, 0);
});

test('an invalid body is an error that names the problem', () => {
  for (const [body, message] of [
    ['', /^the body is not JSON/],
    ['"a"', /^the body must be a JSON object.*, got "a"/],
    ['[]', /^the body must be a JSON object/],
    ['null', /^the body must be a JSON object.*, got null/],
    ['{}', /^value must be a string, got nothing/],
    ['{"value":5}', /^value must be a string, got 5/],
    ['{"value":{"a":1}}', /^value must be a string, got \{"a":1\}/],
    ['{"valeu":"a"}', /^unknown field "valeu" in the body/],
    ['{"value":"a","encoding":"hex"}', /^encoding must be "base64" or absent, got "hex"/],
    ['{"value":"/wA","encoding":"base64"}', /^value must be base64 with padding, got "\/wA"/],
    ['{"value":"a b","encoding":"base64"}', /^value must be base64/],
    ['{"value":"\\ud800"}', /^value must not contain unpaired surrogates/],
    ['{"value":"a","ifRevision":"3"}', /^ifRevision must be a revision.*, got "3"/],
    ['{"value":"a","ifRevision":1,"ifRevision":2}', /^the field "ifRevision" must be given once/],
    ['{"value":"a","ifRevision":-1}', /^ifRevision must be a revision/],
    ['{"value":"a","ifRevision":null}', /^ifRevision must be a revision.*, got null/],
    [Uint8Array.from([...Buffer.from('{"value":"'), 0xff, ...Buffer.from('"}')]), /^the body is not JSON/],
  ] as const) {
    assert.throws(() => put(body), { code: 'INVALID_ARGUMENT', message }, body.toString());
  }
});

test('a body with very many values is refused without being parsed, but a string may contain anything', (context) => {
  const value = '\\"[{,'.repeat(1_000);
  assert.equal(put(JSON.stringify({ value })), value);
  const parse = context.mock.method(JSON, 'parse');
  for (const body of ['['.repeat(1_000), `{"value":"\\\\"${',"a":0'.repeat(1_000)}}`]) {
    assert.throws(() => put(body), { message: /more than 256 values/ });
  }
  assert.equal(parse.mock.callCount(), 0);
});
