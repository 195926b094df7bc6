// A cluster that trusts a real OpenID provider, npm's oidc-provider.
import assert from 'node:assert/strict';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { createServer, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { connect } from '@conclave/client';
import { blockPrincipal, inspectLock, listKeyHistory, listQuotas, setQuota, whoami } from '@conclave/client/admin';
import { getAccessRules, inspectMember } from '@conclave/client/internal';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { limits } from '@conclave/protocol';
import { issueCertificate } from '@conclave/server';
import OidcProvider, { type Adapter } from 'oidc-provider';

const cluster = await SecureCluster.start({ members: 3 });
const { admin, ca } = cluster;
const server = createServer(await issueCertificate(cluster.authority, ['127.0.0.1'], 1));
await once(server.listen(0, '127.0.0.1'), 'listening');
after(async () => {
  server.close();
  await cluster[Symbol.asyncDispose]();
});

const issuer = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
const audience = 'https://conclave.example';
const longId = 'org/'.padEnd(limits.maxPrincipalBytes - 'idp/'.length, 'x');
const groups = Array.from({ length: 500 }, () => randomUUID());
const rsa = generateKeyPairSync('rsa', { modulusLength: 2_048 }).privateKey.export({ format: 'jwk' });
const ec = generateKeyPairSync('ec', { namedCurve: 'P-384' }).privateKey.export({ format: 'jwk' });
const provider = new OidcProvider(issuer, {
  // Its tokens are JWTs, so the provider stores nothing. The default adapter prints a warning.
  adapter: () => ({ find: async () => undefined }) as unknown as Adapter,
  jwks: { keys: [rsa, ec] },
  cookies: { keys: ['unused'] },
  ttl: { ClientCredentials: 600 },
  clients: ['RS512', 'ES384', longId].map((id) => ({
    client_id: id,
    client_secret: 'secret',
    token_endpoint_auth_method: 'client_secret_post',
    grant_types: ['client_credentials'],
    response_types: [],
  })),
  extraTokenClaims: (_context, { clientId }) => (clientId === longId ? { groups } : {}),
  features: {
    devInteractions: { enabled: false },
    clientCredentials: { enabled: true },
    resourceIndicators: {
      getResourceServerInfo: (_context, _resource, { clientId }) => ({
        scope: 'read deploy',
        accessTokenFormat: 'jwt',
        jwt: { sign: { alg: clientId === 'RS512' ? 'RS512' : 'ES384' } },
      }),
    },
  },
});
const handle = provider.callback();
server.on('request', (incoming, response) => void handle(incoming, response));

async function requestToken(clientId: string, changes: Record<string, string> = {}): Promise<string> {
  const grant = { grant_type: 'client_credentials', client_id: clientId, client_secret: 'secret' };
  const form = new URLSearchParams({ ...grant, resource: audience, scope: 'read deploy', ...changes });
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  const sent = request(`${issuer}/token`, { method: 'POST', ca, headers, agent: false }).end(form.toString());
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return ((await json(response)) as { access_token: string }).access_token;
}

const defaults = { issuer, audience, 'keys-ca': cluster.environment.CONCLAVE_CA, rule: 'admin scope=deploy' };

async function setIssuer(name: string, flags: Record<string, string> = defaults): ReturnType<typeof runConclave> {
  const args = Object.entries(flags).flatMap(([flag, value]) => [`--${flag}`, value]);
  return runConclave(['issuer', 'set', name, ...args, '--data', cluster.optionsOf(1).directory]);
}

test("the provider's URL is enough to accept its access tokens", async () => {
  const { code, stderr } = await setIssuer('idp');
  assert.equal(code, 0, stderr);
  for (const id of ['RS512', 'ES384']) {
    const { principal, roles } = await whoami(await cluster.connect(await requestToken(id)));
    assert.deepEqual([principal, roles], [`idp/${id}`, ['admin']]);
  }
});

test("the member's log has the reason for a refusal, and the client does not", async () => {
  for (const [changes, reason] of [
    [{ resource: 'https://other.example' }, `but issuer idp expects \\"${audience}\\"`],
    [{ scope: 'read' }, 'issuer idp: scope is \\"read\\"'],
  ] as const) {
    const token = await requestToken('ES384', changes);
    // A member logs one refusal per second for each address and kind of request.
    const refusal = 'scope' in changes ? cluster.request('/metrics', { token }) : cluster.connect(token).catch(String);
    assert.doesNotMatch(JSON.stringify(await refusal), /issuer idp/);
    assert.ok(cluster.log.join('').includes(reason), `the log lacks ${reason}`);
  }
});

test('the longest subject with 500 groups can write, lock and use HTTP, and can be limited and blocked', async () => {
  const [credentials, principal] = [await requestToken(longId), `idp/${longId}`];
  assert.equal((await cluster.request('/metrics', { token: credentials })).status, 200);
  await setQuota(admin, { principal, sessions: 10 });
  for (const [i, endpoint] of cluster.endpoints.entries()) {
    await using client = await connect({ endpoints: [endpoint], ca, credentials });
    await using _lock = await client.lock('deploy');
    await client.put('release', 'v2');
    assert.equal((await listKeyHistory(admin, 'release')).revisions[0]?.author, principal);
    assert.equal((await inspectLock(admin, 'deploy')).holders[0]?.owner, principal);
    const { clients } = await inspectMember(admin, { member: i + 1 });
    assert.ok(
      clients.some(({ author }) => author === principal),
      'the member does not list the client',
    );
    assert.ok(JSON.stringify(await listQuotas(admin, { principal })).includes(principal), 'the quota is not listed');
  }
  await blockPrincipal(admin, principal);
  // A member refuses connections only once it has applied the block. A linearizable read there waits for that.
  for (const endpoint of cluster.endpoints) {
    await using local = await connect({ endpoints: [endpoint], ca, credentials: cluster.adminToken });
    assert.deepEqual((await getAccessRules(local)).blocked, [principal]);
  }
  await assert.rejects(cluster.connect(credentials), /is blocked/);
});

test('issuer set stores nothing if the member gets no usable key, and says why', async () => {
  const weak = join(cluster.directory.path, 'weak.pem');
  const { publicKey } = generateKeyPairSync('rsa', { modulusLength: 1_024 });
  writeFileSync(weak, publicKey.export({ type: 'spki', format: 'pem' }));
  for (const [flags, reason] of [
    [{ ...defaults, 'keys-url': `${issuer}/typo` }, /member 1 cannot load the keys of issuer new: GET .* got 404/],
    [{ ...defaults, issuer: `${issuer}/` }, /the discovery document is for the issuer/],
    [{ ...defaults, 'bearer-file': weak }, /weak.pem must contain a JWT/],
    [{ issuer, audience, rule: defaults.rule, 'keys-file': weak }, /fewer than 2048 bits/],
  ] as const) {
    assert.match((await setIssuer('new', flags)).stderr, reason);
  }
  assert.equal((await getAccessRules(admin)).issuers.length, 1);
});

test('the rules of an issuer can change while its provider is down', async () => {
  await once(server.close(), 'close');
  const { code, stderr } = await setIssuer('idp', { ...defaults, rule: 'viewer scope=read' });
  assert.equal(code, 0, stderr);
});
