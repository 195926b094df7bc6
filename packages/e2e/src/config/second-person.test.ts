// `config policy --people`, with JWTs that the test signs itself.
import assert from 'node:assert/strict';
import { generateKeyPairSync, sign } from 'node:crypto';
import { after, test } from 'node:test';
import type { Client } from '@conclave/client';
import { createToken, setIssuer, setRole } from '@conclave/client/admin';
import { approveRelease, inspectConfig, type Policy, rollbackConfig, setConfigs, updatePolicy } from '@conclave/config';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';

const cluster = await SecureCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
const { admin } = cluster;
await setRole(admin, 'reviewer', ['keys read *', 'keys write config/', 'keys write conclave/release/']);
const { privateKey, publicKey } = generateKeyPairSync('ed25519');

async function config(line: string): ReturnType<typeof runConclave> {
  return runConclave(['config', ...line.split(' ')], { env: cluster.environment });
}

async function person(iss: string, sub: string | undefined, email: string): Promise<Client> {
  const claims = { iss, aud: 'conclave', sub, email, groups: ['sre'], exp: Date.now() / 1_000 + 3_600 };
  const signed = [{ alg: 'EdDSA' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'));
  const signature = sign(null, Buffer.from(signed.join('.')), privateKey).toString('base64url');
  return cluster.connect([...signed, signature].join('.'));
}

async function withToken(name: string): Promise<Client> {
  return cluster.connect((await createToken(admin, name, { roles: ['reviewer'] })).token);
}

const propose = async (client: Client): Promise<unknown> => setConfigs(client, [{ name: 'limits', text: '2' }]);

async function approve(client: Client): Promise<unknown> {
  const { revisions } = await inspectConfig(client, 'limits');
  return approveRelease(client, 'limits', { ifRevision: revisions.release });
}

test('a policy cannot have a setting that would have no effect, or too many authors', async () => {
  await admin.put('config/limits', '1');
  const allowedAuthors = Array.from({ length: 17 }, String);
  const cases: [Policy, RegExp][] = [
    [{ people: 'okta' }, /sets "people", which requires "approval"/],
    [{ approval: 'reviewer', allowedAuthors: ['ci'] }, /sets "allowedAuthors", which requires "people"/],
    [{ approval: 'reviewer', people: 'https://acme.okta.com' }, /must be the name of an issuer/],
    [{ approval: 'reviewer', people: 'okta', allowedAuthors }, /at most 16 principals/],
  ];
  for (const [policy, message] of cases)
    await assert.rejects(
      updatePolicy(admin, 'limits', () => policy),
      message,
    );
});

test('one person cannot approve their own release with a token, another issuer or a new name', async () => {
  const keys = JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] });
  const rules = [{ claims: { groups: 'sre' }, roles: ['reviewer'] }];
  for (const name of ['okta', 'okta2'])
    await setIssuer(admin, { name, issuer: name, audience: 'conclave', keys, subjectClaim: 'email', rules });
  assert.match((await config('policy limits --approval reviewer --people otka')).stderr, /there is no issuer otka/);
  const { stderr, stdout } = await config('policy limits --approval reviewer --people okta --allow-author ci');
  assert.match(stdout, /a second person from okta with the role reviewer\nallowed author +ci/, stderr);
  const ann = await person('okta', '1', 'ann@acme.example');
  const others = [await withToken('ann'), await person('okta2', '2', 'ann'), await person('okta', undefined, 'robot')];
  for (const other of others) await assert.rejects(propose(other), /its author must sign in with okta/);

  const record = { state: 'proposed', documents: ['config/limits'], text: '2', author: 'okta/ann@acme.example' };
  for (const authorSub of [undefined, '2']) {
    const forged = JSON.stringify({ ...record, reason: null, authorSub });
    await assert.rejects(ann.put('conclave/release/config/limits', forged), /must have the authorSub 1/);
  }

  await propose(ann);
  await assert.rejects(approve(ann), /is its author, and a second person from okta/);
  await assert.rejects(approve(await person('okta', '1', 'anne@acme.example')), /is the same person as its author/);
  for (const other of others) await assert.rejects(approve(other), /an approver must sign in with okta/);
  await rollbackConfig(ann, 'limits');
});

test('an allowed author proposes but cannot approve, and any reviewer who has signed in can', async () => {
  const [ci, ann] = [await withToken('ci'), await person('okta', '1', 'ann@acme.example')];
  await propose(ann);
  await assert.rejects(approve(ci), /an approver must sign in with okta/);
  await rollbackConfig(ann, 'limits');
  await propose(ci);
  await approve(ann);
  assert.equal((await inspectConfig(ann, 'limits')).release?.approver, 'okta/ann@acme.example');
});
