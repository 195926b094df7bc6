// Attacks that plant, misuse or steal credentials.
import assert from 'node:assert/strict';
import { generateKeyPairSync, sign } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { connect } from '@conclave/client';
import {
  addMember,
  blockPrincipal,
  createToken,
  demoteMember,
  revokeToken,
  saveSnapshot,
  setAccessMode,
  setIssuer,
  unblockPrincipal,
  whoami,
} from '@conclave/client/admin';
import { getAccessRules } from '@conclave/client/internal';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { Member } from '@conclave/member';
import { testRestore } from '@conclave/server';

const scratch = temporaryDirectory();
const auditLog = join(scratch.path, 'audit.log');
const cluster = await SecureCluster.start({ members: 3, member: { auditLog, logLevel: 'info' } });
after(async () => cluster[Symbol.asyncDispose]());
const { admin, ca } = cluster;

const unauthenticated = { code: 'UNAUTHENTICATED' };
const { privateKey, publicKey } = generateKeyPairSync('ed25519');
const keys = JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] });
const issuer = {
  name: 'idp',
  issuer: 'https://idp',
  audience: 'conclave',
  keys,
  rules: [{ claims: { sub: 'api' }, roles: ['viewer'] }],
};

function jwt(changes: object = {}): string {
  const claims = { iss: issuer.issuer, aud: issuer.audience, sub: 'api', exp: Date.now() / 1_000 + 600, ...changes };
  const text = [{ alg: 'EdDSA' }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${text}.${sign(null, Buffer.from(text), privateKey).toString('base64url')}`;
}

async function waitForAuditLine(pattern: RegExp): Promise<void> {
  await waitFor(
    () => pattern.test(readFileSync(auditLog, 'utf8')),
    waitTimeoutMs,
    () => `no audit line matches ${pattern}`,
  );
}

test('planted-admin: before enforcement, a client without credentials cannot change rules or members', async () => {
  await using open = await SecureCluster.start({ member: { enforceAccess: false, insecure: true } });
  await using attacker = await connect({ endpoints: open.endpoints, ca: open.ca, author: 'root' });
  for (const mode of ['off', 'observe'] as const) {
    await setAccessMode(open.admin, mode);
    const before = await getAccessRules(open.admin);
    await attacker.put('ordinary', 'allowed');
    for (const attempt of [
      async () => createToken(attacker, 'mallory', { roles: ['admin'] }),
      async () => createToken(attacker, 'root'),
      async () => setIssuer(attacker, issuer),
      async () => addMember(attacker, { clientUrl: 'wss://evil:1', peerUrl: 'wss://evil:2' }),
      async () => demoteMember(attacker, 1),
    ]) {
      await assert.rejects(attempt, { code: 'PERMISSION_DENIED' });
    }
    assert.deepEqual(await getAccessRules(open.admin), before);
  }
});

test('trial-restore: checking a backup does not open it to the other users of the machine', async (context) => {
  await using open = await SecureCluster.start({ member: { enforceAccess: false } });
  const file = join(open.directory.path, 'backup');
  await writeFile(file, saveSnapshot(open.admin));
  const { mock } = context.mock.method(Member, 'open');
  await testRestore(file, open.directory.path);
  assert.equal((await mock.calls[0]?.result)?.accessMode, 'enforce');
});

test('spoiled-backup: a key that is attached to a session does not make the check of a backup fail', async () => {
  await using client = await cluster.connect(await cluster.tokenFor('service', 'keys read,write services/'));
  await client.announce('services/a', 'here');
  const file = join(cluster.directory.path, 'backup');
  await writeFile(file, saveSnapshot(admin));
  const { restored, saved } = await testRestore(file, cluster.directory.path);
  assert.equal(restored.keys, saved.contents.keys - 1);
});

test('wrong-audience: a JWT that the trusted issuer signed for another service is refused', async () => {
  await setIssuer(admin, issuer);
  await using client = await cluster.connect(jwt());
  assert.equal((await whoami(client)).principal, 'idp/api');
  for (const aud of ['vault', 'conclave-staging', ['vault'], undefined]) {
    await assert.rejects(cluster.connect(jwt({ aud })), unauthenticated);
    assert.equal((await cluster.request('/metrics', { token: jwt({ aud }) })).status, 401);
  }
});

test('revoked-token: every member closes the idle connections of a revoked token, and only those', async (context) => {
  const { id, token } = await createToken(admin, 'bo', { roles: ['viewer'] });
  await using bystander = await cluster.connect((await createToken(admin, 'bo')).token);
  // Only the first reason counts, because a client may reconnect to a member that has yet to apply the revocation.
  const reasons = new Map<string, string | undefined>();
  for (const endpoint of cluster.endpoints) {
    const client = await connect({ endpoints: [endpoint], ca, credentials: token, preferLeader: false });
    context.after(async () => client.close());
    client.on('state', (_state, error) => reasons.getOrInsert(endpoint, error?.code));
  }
  bystander.on('state', () => reasons.set('bystander', undefined));
  await revokeToken(admin, id);
  await waitFor(
    () => reasons.size >= 3,
    waitTimeoutMs,
    () => `only ${reasons.size} connections were closed`,
  );
  await assert.rejects(cluster.connect(token), unauthenticated);
  assert.deepEqual([...reasons.values()], ['UNAUTHENTICATED', 'UNAUTHENTICATED', 'UNAUTHENTICATED']);
});

test('leaked-secrets: logs, metrics, backups and data directories contain no credentials', async () => {
  await setIssuer(admin, issuer);
  const token = await cluster.tokenFor('billing', 'keys write payments/');
  const [accepted, refused] = [
    [token, jwt()],
    [`${token}0`, jwt({ aud: 'vault' }), jwt({ exp: 1 }), `x.${token}`],
  ];
  const outputs = new Map<string, string>();
  for (const credentials of [...refused, ...accepted]) {
    outputs.set(`HTTP response ${outputs.size}`, (await cluster.request('/metrics', { token: credentials })).body);
    const outcome = await cluster
      .connect(credentials)
      .then(async (client) => client.put('payroll', 'secret-value'))
      .catch(String);
    outputs.set(`error ${outputs.size}`, JSON.stringify(outcome));
  }
  await waitForAuditLine(
    /"denied","principal":"billing","tokenId":"\w+","address":"127[^"]*","request":"put".*keys write/,
  );
  await waitForAuditLine(/"denied","principal":"idp\/api"/);
  await writeFile(join(scratch.path, 'backup'), saveSnapshot(admin));
  outputs.set('log', cluster.log.join(''));
  for (const directory of [scratch.path, cluster.optionsOf(1).directory]) {
    const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name));
    for (const path of paths)
      if (statSync(path, { throwIfNoEntry: false })?.isFile() === true) outputs.set(path, readFileSync(path, 'latin1'));
  }
  const secrets = [cluster.adminToken, ...accepted, ...refused, 'secret-value'].map((text) => text.slice(-20));
  assert.deepEqual(
    [...outputs].filter(([, text]) => secrets.some((secret) => text.includes(secret))).map(([name]) => name),
    [],
  );
});

test('old-admin: after recovery with --revoke-others, no earlier admin credential works', async () => {
  const disguised = await cluster.tokenFor('metrics', 'admin');
  const ordinary = await cluster.tokenFor('app', 'keys read app/');
  const { token: dormant } = await createToken(admin, 'dormant', { roles: ['viewer', 'admin'] });
  await blockPrincipal(admin, 'dormant');
  await setIssuer(admin, { ...issuer, rules: [...issuer.rules, { claims: { sub: 'boss' }, roles: ['metrics'] }] });
  const intruder = await cluster.connect(jwt({ sub: 'boss' }));

  const { code, stderr, stdout } = await runConclave([
    'auth',
    'recover',
    'root',
    '--revoke-others',
    '--data',
    cluster.optionsOf(2).directory,
  ]);
  assert.equal(code, 0, stderr);
  await unblockPrincipal(await cluster.connect(stdout), 'dormant');
  await assert.rejects(getAccessRules(intruder), unauthenticated);
  for (const old of [cluster.adminToken, disguised, dormant, jwt({ sub: 'boss' })]) {
    await assert.rejects(cluster.connect(old).then(getAccessRules), unauthenticated);
  }
  for (const kept of [ordinary, jwt()]) await cluster.connect(kept);
  assert.match(stderr, /revoked +token \w+ of root[^]*JWTs of idp[^]*other admins +none\nmembers +1: voter/);
});
