import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { type SingleMember, startSingleMember } from './single-member.ts';

let member: SingleMember;
let origin: string;

before(async () => {
  member = await startSingleMember();
  origin = member.origin;
  await member.ready();
});
after(async () => member[Symbol.asyncDispose]());

async function request(
  path: string,
  method = 'GET',
  body?: unknown,
  headers: Readonly<Record<string, string>> = { 'content-type': 'application/json' },
): Promise<{ status: number; body: Record<string, unknown> }> {
  const response = await fetch(`${origin}${path}`, {
    method,
    headers,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}

test('the HTTP API writes, reads, lists and deletes keys, and honors ifRevision', async () => {
  const written = await request('/v1/keys/a%2Fb', 'PUT', { value: 'größe' });
  assert.equal(written.status, 200);
  const read = await request('/v1/keys/a%2Fb');
  assert.deepEqual(
    [read.status, read.body['value'], read.body['modRevision']],
    [200, 'größe', written.body['revision']],
  );
  const binary = { value: '/wA=', encoding: 'base64' };
  await request('/v1/keys/a%2Fc', 'PUT', binary);
  assert.deepEqual(
    (((await request('/v1/keys?prefix=a/')).body['entries'] ?? []) as Record<string, unknown>[]).map((entry) => [
      entry['key'],
      entry['value'],
      entry['encoding'],
    ]),
    [
      ['a/b', 'größe', undefined],
      ['a/c', binary.value, binary.encoding],
    ],
  );
  const conflict = await request('/v1/keys/a%2Fb', 'PUT', { value: 'late', ifRevision: 0 });
  assert.deepEqual([conflict.status, (conflict.body['current'] as Record<string, unknown>)['value']], [412, 'größe']);
  assert.equal((await request('/v1/keys/a%2Fb', 'DELETE')).body['deleted'], 1);
  assert.equal((await request('/v1/keys/a%2Fb')).status, 404);
});

test('binary keys round-trip as base64', async () => {
  const keys = ['/wE=', '/gE='];
  const path = (key: string): string => `/v1/keys/${encodeURIComponent(key)}?keyEncoding=base64`;
  for (const key of keys) assert.equal((await request(path(key), 'PUT', { value: key })).status, 200);
  const shown = await Promise.all(keys.map(async (key) => (await request(path(key))).body));
  assert.deepEqual(
    shown.map(({ key, keyEncoding, value }) => [key, keyEncoding, value]),
    keys.map((key) => [key, 'base64', key]),
  );
  const listed = await request(`/v1/keys?prefix=${encodeURIComponent('/w==')}&keyEncoding=base64`);
  assert.deepEqual(listed.body['entries'], [shown[0]]);
  for (const key of keys) assert.equal((await request(path(key), 'DELETE')).body['deleted'], 1);
});

test('a request with a missing or ambiguous key is rejected', async () => {
  await request('/v1/keys/stays', 'PUT', { value: '1' });
  for (const [method, path, expected, message] of [
    ['GET', '/v1/keys', 400, /prefix must be a string/],
    ['GET', '/v1/keys/', 400, /prefix must be a string/],
    ['DELETE', '/v1/keys', 405, /must be one of GET, got DELETE/],
    ['DELETE', '/v1/keys/', 405, /must be one of GET, got DELETE/],
    ['DELETE', '/v1/keys?prefix=stays', 405, /must be one of GET, got DELETE/],
    ['DELETE', '/v1/keys/stays?prefix=', 400, /unknown parameter "prefix"/],
    ['POST', '/v1/keys/stays', 405, /must be one of GET, PUT, DELETE, got POST/],
  ] as const) {
    const { body, status } = await request(path, method);
    assert.equal(status, expected);
    assert.match(String(body['message']), message);
  }
  assert.match(
    String((await request('/v1/keys/stays', 'DELETE', { ifRevision: 1 })).body['message']),
    /must not have a body/,
  );
  const conditional = await request('/v1/keys/stays', 'DELETE', undefined, { 'if-match': '"1"' });
  assert.match(String(conditional.body['message']), /the if-match header is not supported/);
  assert.equal((await request('/v1/keys/stays')).status, 200);
});

test('a write to a path without /v1 is told where the paths are listed', async () => {
  const response = await fetch(`${origin}/keys/a`, { method: 'PUT' });
  assert.equal(response.status, 404);
  assert.match(await response.text(), /\/v1\/openapi\.json/);
});

test('an oversized body is rejected with an error that states the limit', async () => {
  const { body, status } = await request('/v1/keys/large', 'PUT', { value: 'x'.repeat(4_000_000) });
  assert.deepEqual([status, body['error']], [413, 'TOO_LARGE']);
  assert.match(String(body['message']), /at most 2101248 bytes/);
});

test('a write retried with the same idempotency key is applied once', async () => {
  const headers = { 'content-type': 'application/json', 'idempotency-key': 'again' };
  const revisions = [];
  for (let i = 0; i < 2; i++)
    revisions.push((await request('/v1/keys/once', 'PUT', { value: '1' }, headers)).body['revision']);
  assert.equal(revisions[0], revisions[1]);
});

test("reusing another client's idempotency key reveals nothing and writes nothing", async () => {
  const headers = { 'content-type': 'application/json', 'idempotency-key': 'guessable' };
  await request('/v1/keys/private', 'PUT', { value: 'secret' }, headers);
  // The response to a failed conditional write contains the current value.
  await request('/v1/keys/private', 'PUT', { value: 'x', ifRevision: 1 }, { ...headers, 'idempotency-key': 'probe' });
  for (const key of ['guessable', 'probe']) {
    const other = await request('/v1/keys/mine', 'PUT', { value: '1' }, { ...headers, 'idempotency-key': key });
    assert.deepEqual(
      [other.status, other.body['error'], other.body['outcome']],
      [400, 'INVALID_ARGUMENT', 'not-applied'],
    );
    assert.doesNotMatch(JSON.stringify(other.body), /secret|revision/);
  }
  assert.equal((await request('/v1/keys/mine')).status, 404);
});

test('cross-site and malformed requests are rejected with a reason and write nothing', async () => {
  const plain = await request('/v1/keys/k', 'PUT', { value: '1' }, { 'content-type': 'text/plain' });
  assert.deepEqual(
    [plain.status, plain.body['message']],
    [400, 'content-type must be application/json, got "text/plain"'],
  );
  const foreign = await fetch(`${origin}/v1/keys/k`, { method: 'DELETE', headers: { origin: 'https://example.com' } });
  assert.equal(foreign.status, 403);
  const wrong = await request('/v1/keys/k', 'PUT', { valeu: '1' });
  assert.match(String(wrong.body['message']), /valeu/);
  const reserved = await request('/v1/keys/%00x', 'PUT', { value: '1' });
  assert.match(String(reserved.body['message']), /0x00 are reserved/);
  assert.equal((await request('/v1/keys/k')).status, 404);
});

test('a value that cannot be stored exactly is rejected, and a byte order mark is ignored', async () => {
  const put = async (sent: string | Uint8Array<ArrayBuffer>): Promise<number> =>
    (
      await fetch(`${origin}/v1/keys/exact`, {
        method: 'PUT',
        headers: { 'content-type': 'application/json' },
        body: sent,
      })
    ).status;
  const invalidUtf8 = Uint8Array.from([...Buffer.from('{"value":"'), 0xff, ...Buffer.from('"}')]);
  assert.equal(await put(invalidUtf8), 400);
  assert.equal(await put('{"value":"\\ud800"}'), 400);
  assert.equal(await put('{"value":"no base64!","encoding":"base64"}'), 400);
  assert.equal((await request('/v1/keys/exact')).status, 404);
  assert.equal(await put('\ufeff{"value":"1"}'), 200);
  assert.equal((await request('/v1/keys/exact')).body['value'], '1');
});
