// Tests the behavior that only the JSON gateway has. `differential.test.ts` compares its responses with etcd's.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { codeBlocks, runScript } from './documented-setup.ts';
import { type Json, JsonClient } from './json-client.ts';

let cluster: ProcessCluster;
let client: JsonClient;

before(async () => {
  cluster = await ProcessCluster.start({ members: 1, etcd: true });
  client = new JsonClient(cluster.endpoint(1));
});
after(async () => cluster[Symbol.asyncDispose]());

test('the documented commands work', { skip: requires('curl') }, async () => {
  const output = await runScript(codeBlocks('JSON')[0]!.replaceAll('http://127.0.0.1:7401', client.url));
  assert.match(output, /"kvs":\[\{"key":"Zm9v",.*"value":"YmFy"\}\],"count":"1"\}$/);
});

test('one request can create several watches', async () => {
  const create = (key: string): string => JSON.stringify({ create_request: { key: btoa(key) } });
  using stream = await client.watch(`${create('first')}\n${create('second')}\n`);
  assert.deepEqual([(await stream.next()).result.created, (await stream.next()).result.created], [true, true]);
  await client.call('kv/put', { key: btoa('second') });
  assert.equal((await stream.next()).result.watch_id, '1');
});

test('large values, events and ranges arrive whole', async () => {
  const range = { key: btoa('large/'), range_end: btoa('large0') };
  using stream = await client.watch(JSON.stringify({ create_request: range }));
  await stream.next();
  const values = ['a', 'b', 'c'].map((letter) => btoa(letter.repeat(1_500_000)));
  for (const [i, value] of values.entries()) {
    await client.call('kv/put', { key: btoa(`large/${i}`), value });
    assert.ok((await stream.next()).result.events[0].kv.value === value, `event ${i} differs`);
  }
  const body = await client.call('kv/txn', { success: [{ request_range: range }, { request_range: range }] });
  assert.equal(body.succeeded, true);
  for (const { response_range: result } of body.responses)
    assert.ok(result.count === '3' && values.every((value, i) => result.kvs[i].value === value), 'the range differs');
});

test('a request that is too large, too deep, too complex or ambiguous is refused', async () => {
  const tooManyFields =
    'the request has too many fields; the limit is 65536. It grows with `conclave quota set --txn-ops N`';
  const refusals: readonly (readonly [body: string, message: string])[] = [
    [`{"key": "${'A'.repeat(3_200_000)}"}`, 'etcdserver: request is too large'],
    [`{"unknown": ${'['.repeat(100_000)}`, 'JSON may have at most 64 levels'],
    [`{"success": [${'{},'.repeat(500_000)}{}]}`, `etcdserver: too many operations in txn request: ${tooManyFields}`],
    ['{"compare": [{"version": 1, "lease": 1}]}', 'Compare cannot have both version and lease'],
    ['{"compare": [{"result": "SAME"}]}', 'result must be one of EQUAL, GREATER, LESS, NOT_EQUAL, got "SAME"'],
  ];
  for (const [body, message] of refusals)
    assert.deepEqual(await client.send('/v3/kv/txn', body), {
      status: 400,
      body: { error: message, code: 3, message },
    });
  assert.equal((await client.send('/v3/auth/user/add', '{}')).status, 501);
  // Anyone may send this call, so its limit is lower.
  const signIn = await client.call('auth/authenticate', { password: 'x'.repeat(65_536) });
  assert.equal(signIn.message, 'etcdserver: request is too large');
});

test('a web page of another site cannot write', async () => {
  const options = { method: 'POST', headers: { origin: 'https://example.com' }, body: '{"key": "YQ=="}' };
  assert.equal((await fetch(`${client.url}/v3/kv/put`, options)).status, 403);
  // A browser sends no origin with the GET of an image.
  assert.equal((await fetch(`${client.url}/v3/kv/put`)).status, 501);
});

test('calls need a token, but /version and /health do not', async () => {
  await using secure = await SecureCluster.start({ member: { etcd: true } });
  const token = await secure.tokenFor('app', 'keys read app/');
  const send = async (path: string, json: object, headers = {}): Promise<[number | undefined, Json]> => {
    const { body, status } = await secure.request(path, { method: 'POST', json, headers });
    return [status, JSON.parse(body)];
  };
  const statusOf = async (key: string, headers: object): Promise<unknown[]> => {
    const [status, { message }] = await send('/v3/kv/range', { key: btoa(key) }, headers);
    return [status, message];
  };
  assert.equal((await secure.request('/version')).body, '{"etcdserver":"3.5.24","etcdcluster":"3.5.0"}');
  assert.equal((await secure.request('/health')).body, '{"health":"true"}');
  assert.equal((await send('/v3/auth/authenticate', { name: 'app', password: token }))[1].token, token);
  for (const headers of [
    { authorization: token },
    { authorization: `Bearer ${token}` },
    { 'grpc-metadata-token': token },
  ])
    assert.deepEqual(await statusOf('app/a', headers), [200, undefined]);
  assert.deepEqual(await statusOf('other', { authorization: token }), [403, 'etcdserver: permission denied']);
  assert.deepEqual(await statusOf('app/a', {}), [400, 'etcdserver: user name is empty']);

  // Patroni would take an error with the status 200 for an expired lease.
  const message = 'etcdserver: invalid auth token';
  const error = { code: 16, grpc_code: 16, http_code: 401, http_status: 'Unauthorized', message };
  assert.deepEqual(await send('/v3/lease/keepalive', { ID: 1 }, { authorization: 'wrong' }), [401, { error }]);
});
