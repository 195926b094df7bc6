import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { connect } from 'node:tls';
import { listKeyHistory, setQuota, setRole } from '@conclave/client/admin';
import { perform, setNamespace } from '@conclave/client/internal';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';

const cluster = await SecureCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
const token = await cluster.tokenFor('billing', 'keys read,write payments/', 'keys write inbox/');
await cluster.admin.put('secret', 'hidden');
const put = { method: 'PUT', json: { value: 'changed' } };

test("http-gateway: an HTTP request has exactly its caller's permissions", async () => {
  for (const [path, options] of [
    ['/v1/keys/secret', {}],
    ['/v1/keys/secret?consistency=local', {}],
    ['/v1/keys?prefix=', {}],
    ['/v1/keys/secret', put],
    ['/v1/keys/secret', { method: 'DELETE' }],
    // A failed condition would return the current value.
    ['/v1/keys/inbox/1', { method: 'PUT', json: { value: '', ifRevision: 1 } }],
    ['/metrics', {}],
    ['/', {}],
  ] as const) {
    const statuses = [];
    for (const caller of [{}, { token: 'invented' }, { token }]) {
      statuses.push((await cluster.request(path, { ...options, ...caller })).status);
    }
    assert.deepEqual(statuses, [401, 401, 403], path);
  }
  assert.match((await cluster.request('/v1/keys/secret', { token: cluster.adminToken })).body, /"hidden"/);
  assert.equal((await cluster.request('/v1/keys/payments/1', { ...put, token })).status, 200);
  assert.match(JSON.stringify(await listKeyHistory(cluster.admin, 'payments/1')), /"author":"billing"/);
});

test('http-gateway: a denied write with a TTL revokes its lease, unless an earlier attempt has used it', async () => {
  const writer = await cluster.tokenFor('cache', 'keys write cache/');
  const write = async (key: string): Promise<number | undefined> => {
    const json = { value: 'a', ttlMs: 600_000 };
    const options = { method: 'PUT', json, token: writer, headers: { 'idempotency-key': key } };
    return (await cluster.request(`/v1/keys/${key}`, options)).status;
  };
  assert.deepEqual([await write('secret'), await write('secret'), await write('cache/a')], [403, 403, 200]);
  await setRole(cluster.admin, 'cache', ['keys write elsewhere/']);
  assert.equal(await write('cache/a'), 403);
  const { leases } = await perform(cluster.admin, { type: 'leases', after: 0, limit: 100 });
  const keysPerLease = leases.filter(({ owner }) => owner === 'cache').map(({ keys }) => keys);
  assert.deepEqual(keysPerLease, [1]);
});

test('http-gateway: credentials count only in a single bearer header', async () => {
  const admin = cluster.adminToken;
  for (const headers of [
    { cookie: `token=${admin}` },
    { authorization: `Basic ${admin}` },
    { Authorization: [`Bearer ${admin}`, `Bearer ${token}`] },
  ]) {
    const response = await cluster.request(`/metrics?access_token=${admin}`, { headers });
    assert.deepEqual([response.status, response.headers['www-authenticate']], [401, 'Bearer']);
  }
  assert.ok(!cluster.log.join().includes(admin), 'the log contains a token');
});

test('http-gateway: health checks reveal only a status without the permission to read the cluster', async () => {
  for (const caller of [{}, { token: 'invented' }, { token }]) {
    const { body, status } = await cluster.request('/readyz', caller);
    assert.deepEqual([status, body], [200, 'ready\n']);
  }
  assert.equal((await cluster.request('/livez')).status, 200);
  const monitor = { token: await cluster.tokenFor('monitor', 'cluster read') };
  assert.match((await cluster.request('/readyz', monitor)).body, /leader: member 1/);
  assert.match((await cluster.request('/metrics', monitor)).body, /conclave_is_leader 1/);
});

test('the metrics of a namespace need the permission to read its locks', async () => {
  for (const name of ['bank', 'shop']) await setNamespace(cluster.admin, `${name}/`, name);
  const namespacesOf = async (principal: string, grant: string): Promise<unknown> => {
    const { body } = await cluster.request('/metrics', {
      token: await cluster.tokenFor(principal, 'cluster read', grant),
    });
    return [...new Set(body.match(/(?<=namespace=")[^"]*/g))];
  };
  assert.deepEqual(await namespacesOf('prometheus', 'locks read *'), ['', 'bank/', 'shop/']);
  assert.deepEqual(await namespacesOf('oncall', 'locks read shop/'), ['shop/']);
});

test('the metrics show on call only the quotas of its namespace', async () => {
  for (const prefix of ['bank/', 'shop/', 'café/']) await setQuota(cluster.admin, { prefix, keys: 1_000 });
  const quotasOf = async (principal: string, grant: string): Promise<string[]> => {
    const own = await cluster.tokenFor(principal, 'cluster read', grant);
    const { body } = await cluster.request('/metrics', { token: own });
    return [...new Set(body.match(/(?<=^conclave_quota_\w+\{resource="(?!memory)\w+",name=")[^"]*/gm))];
  };
  assert.deepEqual(await quotasOf('shop-pager', 'locks read shop/'), ['shop/']);
  assert.equal((await quotasOf('cafe-pager', 'locks read café/')).length, 1);
  assert.ok((await quotasOf('scraper', 'locks read *')).includes('bank/'), 'monitoring sees every quota');
});

test('http-gateway: a request without credentials is refused before its body is read', async () => {
  const socket = connect({ host: '127.0.0.1', port: cluster.member(1).clientPort, ca: cluster.ca });
  socket.write(
    'PUT /v1/keys/a HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 9\r\n\r\n',
  );
  assert.match(String(await once(socket, 'data')), /^HTTP\/1.1 401 /);
  socket.destroy();
});

test('forged-address: forwarding headers change neither a decision nor the address that limits and logs use', async (context) => {
  const { member } = cluster.member(1);
  const [connections, checks] = [context.mock.method(member.service, 'open'), context.mock.method(member, 'authorize')];
  for (const forged of ['127.0.0.1', 'unix:', '203.0.113.7']) {
    const headers = { 'x-forwarded-for': forged, 'x-real-ip': forged, forwarded: `for=${forged}` };
    for (const path of ['/v1/keys/secret', '/metrics'])
      assert.equal((await cluster.request(path, { headers })).status, 401);
  }
  assert.equal(connections.mock.callCount(), checks.mock.callCount());
  const addresses = [...connections.mock.calls, ...checks.mock.calls].map((call) => call.arguments[0].address);
  assert.deepEqual(new Set(addresses), new Set(['127.0.0.1']));
});

test('stored-script: a value or path that contains a script is never served as a page', async () => {
  const script = '<script>alert(1)</script>';
  await cluster.admin.put('payments/index.html', script);
  for (const path of [
    '/v1/keys/payments/index.html',
    '/v1/keys?prefix=payments/',
    `/v1/keys?${script}`,
    `/${script}`,
  ]) {
    const { body, headers } = await cluster.request(path, { token, headers: { accept: 'text/html' } });
    assert.ok(body.includes(script), body);
    assert.match(headers['content-type'] ?? '', /^(?:application\/json|text\/plain);/);
    assert.equal(headers['x-content-type-options'], 'nosniff');
    assert.match(String(headers['content-security-policy']), /^default-src 'none'; style-src [^;]*$/);
  }
});

test('http-gateway: a session needs its secret and its principal, and locks and watches need permissions', async () => {
  const owner = await cluster.tokenFor('worker', 'locks hold jobs/');
  const opened = await cluster.request('/v1/session', { method: 'POST', token: owner });
  const { id, secret } = JSON.parse(opened.body) as { id: number; secret: string };
  const acquire = async (name: string, session: string, caller: string): Promise<number | undefined> => {
    const options = { method: 'PUT', headers: { 'conclave-session': session }, json: { sequence: 1 }, token: caller };
    return (await cluster.request(`/v1/locks/${name}`, options)).status;
  };
  assert.equal(await acquire('jobs/a', `${id}`, owner), 400);
  assert.equal(await acquire('jobs/a', '0'.repeat(32), owner), 410);
  assert.equal(await acquire('jobs/a', secret, cluster.adminToken), 403);
  assert.equal(await acquire('other', secret, owner), 403);
  assert.equal(await acquire('jobs/a', secret, owner), 200);
  for (const path of ['/v1/watch?prefix=', '/v1/watch?key=secret', '/v1/locks/jobs/a', '/v1/elections/a']) {
    assert.equal((await cluster.request(path, { token })).status, 403, path);
  }
  const crossSite = { method: 'POST', token: owner, headers: { origin: 'https://example.com' } };
  assert.equal((await cluster.request('/v1/session', crossSite)).status, 403);
  assert.ok(!cluster.log.join().includes(secret), 'the log contains the secret of a session');
});
