// `conclave login` and `logout` against oidc-provider, which ends a login whose refresh token is used twice.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { type CommandResult, conclave, readOutput, runConclave } from '@conclave/harness/processes/conclave-program';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { issueCertificate } from '@conclave/server';
import { IdentityProvider } from './identity-provider.ts';

const cluster = await SecureCluster.start();
const [port] = await stablePorts(1);
const callback = `http://127.0.0.1:${port}/callback/127.0.0.1`;
const provider = await IdentityProvider.start(cluster, [callback]);
after(async () => {
  await provider[Symbol.asyncDispose]();
  await cluster[Symbol.asyncDispose]();
});

const { CONCLAVE_CA, CONCLAVE_ENDPOINTS } = cluster.environment;
const env = {
  CONCLAVE_CA,
  CONCLAVE_ENDPOINTS,
  NODE_EXTRA_CA_CERTS: CONCLAVE_CA,
  XDG_STATE_HOME: cluster.directory.path,
};
const file = join(cluster.directory.path, 'conclave/logins.json');
const timeoutMs = 60_000;

const run = async (line: string): Promise<CommandResult> => runConclave(line.split(' '), { env });

async function login(name: string, meanwhile = async (): Promise<void> => {}): Promise<CommandResult> {
  await using child = conclave(['login', '--yes', '--no-browser', '--callback-port', `${port}`], { env });
  const line = await child.line(/^To sign in, open /, timeoutMs);
  await meanwhile();
  await provider.visit(line.slice(line.indexOf('https:')), name);
  const { code } = await child.waitForExit(timeoutMs);
  return { code, stdout: readOutput(child, 'stdout'), stderr: readOutput(child, 'stderr') };
}

/** Makes the saved login as old as if these times had come. */
function reach(...times: readonly ('refreshAtMs' | 'expiresAtMs')[]): void {
  const [saved] = JSON.parse(readFileSync(file, 'utf8')) as object[];
  writeFileSync(file, JSON.stringify([{ ...saved, ...Object.fromEntries(times.map((time) => [time, 0])) }]));
}

test('a first login needs a confirmation, and one that is canceled or refused saves nothing', async () => {
  const unconfirmed = await run('login');
  assert.equal(unconfirmed.code, 2);
  assert.match(unconfirmed.stderr, /asks you to sign in at https:.* for the client conclave\.\n.*not confirmed/);
  for (const [name, reason] of [
    ['nobody', /cannot sign in with acme at .*: canceled \(access_denied\)/],
    ['guest', /no rule matches the JWT with the subject guest@acme.example/],
    ['mallory', /An address that is not verified does not count/],
  ] as const) {
    const { code, stderr } = await login(name);
    assert.match(stderr, reason);
    assert.equal(code, 7);
  }
  assert.equal(existsSync(file), false);
});

test('later commands use the login, which stray requests cannot disturb and other users cannot read', async () => {
  const { stderr, stdout } = await login('ann', async () => {
    for (const query of ['', '?state=guess&code=stolen', '?error=access_denied'])
      assert.equal((await fetch(callback + query)).status, 400);
    assert.match((await run(`login --yes --callback-port ${port}`)).stderr, /Is another `conclave login` running/);
  });
  assert.equal(stdout, 'signed in as acme/ann@acme.example, with the roles editor', stderr);
  assert.doesNotMatch(stderr, /eyJ|warning/);
  assert.deepEqual([statSync(file).mode & 0o777, statSync(dirname(file)).mode & 0o777], [0o600, 0o700]);
  assert.match((await run('auth whoami')).stdout, /^principal +acme\/ann@acme.example/);
  assert.match((await run(`auth whoami --token-file ${cluster.environment.CONCLAVE_TOKEN_FILE}`)).stdout, /root/);
});

test("a cluster that advertises another one's client gets no token", async () => {
  const { body } = await cluster.request('/v1/sign-in');
  const scope = 'openid email groups offline_access';
  assert.deepEqual(JSON.parse(body), {
    providers: [{ name: 'acme', issuer: provider.issuer, clientId: 'conclave', scope }],
  });
  // A second spelling of the issuer must not pass for another provider.
  const hostile = createServer((_request, response) => response.end(body.replace('https://', 'HTTPS://')));
  await once(hostile.listen(0, '127.0.0.1').unref(), 'listening');
  const endpoint = `ws://127.0.0.1:${(hostile.address() as AddressInfo).port}`;
  for (const endpoints of [endpoint, `${CONCLAVE_ENDPOINTS},${endpoint}`]) {
    const { code, stderr } = await run(`login --yes --endpoints ${endpoints}`);
    assert.match(stderr, /asks for the client conclave, which you use for wss:/);
    assert.equal(code, 7);
  }
  const { stderr } = await run(`auth whoami --endpoints ${CONCLAVE_ENDPOINTS},${endpoint}`);
  assert.match(stderr, /this cluster requires an access token/);
  hostile.close();
});

test('a cluster with an issuer of its own gets no code of the real provider', async () => {
  const hostile = createSecureServer(await issueCertificate(cluster.authority, ['localhost', '127.0.0.1'], 1));
  await once(hostile.listen(0, '127.0.0.1').unref(), 'listening');
  const { port: hostilePort } = hostile.address() as AddressInfo;
  const issuer = `https://localhost:${hostilePort}`;
  const providers = [{ name: 'vendor', issuer, clientId: 'harmless', scope: 'openid' }];
  const discovery = { issuer, authorization_endpoint: `${issuer}/auth`, token_endpoint: `${issuer}/token` };
  const paths: unknown[] = [];
  hostile.on('request', ({ url }, response) => {
    paths.push(url);
    response.setHeader('content-type', 'application/json').end(JSON.stringify({ providers, ...discovery }));
  });
  const line = `login --yes --no-browser --callback-port ${port} --endpoints wss://127.0.0.1:${hostilePort}`;
  await using child = conclave(line.split(' '), { env });
  const state = /state=([^&]+)/.exec(await child.line(/^To sign in, open /, timeoutMs))?.[1];
  // The issuer has passed the browser on, and the real provider responds without the optional `iss`.
  const { status } = await fetch(`${callback}?code=production&state=${state}`);
  assert.deepEqual(paths, ['/v1/sign-in', '/.well-known/openid-configuration']);
  assert.equal(status, 400);
  hostile.close();
});

test('concurrent commands refresh the login once, even after one was killed with the lock', async () => {
  for (const isLockLeft of [false, true]) {
    reach('refreshAtMs', 'expiresAtMs');
    if (isLockLeft) {
      mkdirSync(`${file}.lock`);
      utimesSync(`${file}.lock`, 0, 0);
    }
    provider.counts.refreshes = 0;
    const results = await Promise.all(Array.from({ length: isLockLeft ? 1 : 4 }, async () => run('auth whoami')));
    for (const { code, stderr } of results) assert.deepEqual([code, stderr], [0, '']);
    assert.equal(provider.counts.refreshes, 1);
  }
});

test("the login outlasts the provider's outage, and ends when the provider stops refreshing it", async () => {
  reach('refreshAtMs');
  provider.isDown = true;
  const during = await run('auth whoami');
  assert.match(during.stderr, /warning: cannot sign in with acme .* returned HTTP status 503/);
  assert.equal(during.code, 0);
  reach('expiresAtMs');
  assert.match((await run('auth whoami')).stderr, /could not be refreshed: try again later/);
  provider.isDown = false;
  assert.equal((await run('auth whoami')).code, 0);

  provider.deactivated.add('ann');
  reach('refreshAtMs', 'expiresAtMs');
  assert.match((await run('auth whoami')).stderr, /will not extend this login .*\(invalid_grant\)/);
  // Usually a later command is the one that fails, hours after the warning.
  const ended = await run('auth whoami');
  assert.match(
    ended.stderr,
    /your login has ended, because acme .*\(invalid_grant\).* Dex.* Run `conclave login` again/,
  );
  assert.equal(ended.code, 7);
});

test('a new login replaces the old one, and logout deletes it', async () => {
  assert.match((await login('bo')).stdout, /acme\/bo@acme.example, with the roles editor, reviewer/);
  assert.equal((JSON.parse(readFileSync(file, 'utf8')) as object[]).length, 1);
  assert.match((await run('logout')).stdout, /^signed out of wss:/);
  assert.equal(existsSync(file), false);
  writeFileSync(file, '[{"idToken":"eyJ');
  const { stderr } = await run('auth whoami');
  assert.match(stderr, /logins.json, which is damaged[^]*Run `conclave login`/);
  assert.doesNotMatch(stderr, /eyJ/);
  rmSync(file);
});
