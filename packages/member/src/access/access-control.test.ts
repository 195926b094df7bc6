import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Issuer, ProtocolError } from '@conclave/protocol';
import { startWallMs } from '../../testing/cluster.ts';
import { bytes, get, put, someSecret } from '../../testing/raw-client.ts';
import { grant, handshakeOf, outcomeOf, SecureMembers, scope, sha256, watch } from '../../testing/secure-members.ts';
import type { VerifiedJwt } from '../environment.ts';
import { bounds } from '../settings.ts';
import { rolesForClaims } from './claims.ts';
import { describeExpiringTokens } from './token-expiry.ts';

const issuer: Issuer = {
  name: 'ci',
  issuer: 'https://id.example',
  audience: 'conclave',
  keys: '{}',
  keysUrl: null,
  ca: null,
  bearerFile: null,
  subjectClaim: null,
  signInScope: null,
  rules: [
    { claims: { team: 'core' }, roles: ['admin'] },
    { claims: { team: 'guest' }, roles: [] },
  ],
};

/** A stand-in for a JWT: a dot and the claims. */
function jwt(claims: object = {}): string {
  return `.${JSON.stringify({ sub: 'job', team: 'core', exp: startWallMs / 1_000 + 3_600, ...claims })}`;
}

async function verifyJwt(text: string, [first]: readonly Issuer[]): Promise<VerifiedJwt> {
  if (first === undefined) throw new ProtocolError('UNAUTHENTICATED', 'unknown issuer');
  return { issuer: first.name, payload: JSON.stringify(JSON.parse(text.slice(1))) };
}

async function start(t: TestContext, access: 'open' | 'insecure' | 'enforced' = 'enforced'): Promise<SecureMembers> {
  const cluster = await SecureMembers.start(1, { access, verifyJwt });
  t.after(async () => cluster.members.stop());
  return cluster;
}

const enforce = { type: 'rulesSet', changes: [{ type: 'modeSet', mode: 'enforce' }], ifIndex: null } as const;

test('an exposed member founds an enforcing cluster, and refuses to stop enforcing', async (t) => {
  const cluster = await start(t);
  assert.equal(await handshakeOf(cluster.connect()), 'UNAUTHENTICATED');
  await cluster.user();
  await cluster.user();
  const rules = await cluster.admin().call({ type: 'rules' });
  assert.equal(rules.type === 'rules' && rules.mode, 'enforce');
  await assert.rejects(cluster.change({ type: 'modeSet', mode: 'off' }), /always enforces/);
});

test('an open member allows everything without credentials, except starting enforcement', async (t) => {
  const client = (await start(t, 'open')).connect();
  await client.call({ type: 'rules' });
  await assert.rejects(client.call(enforce), /without credentials lacks the permission admin/);
});

test('an insecure cluster moves through observe to enforce, and closes only anonymous connections', async (t) => {
  const cluster = await start(t, 'insecure');
  const [anonymous, secret] = [cluster.connect(), someSecret()];
  const session = await anonymous.openSession(60_000, secret);
  const { client, name } = await cluster.user(grant('keys write', 'a'));
  await cluster.change({ type: 'modeSet', mode: 'observe' });
  for (const sender of [anonymous, client]) {
    await sender.call(put('b', '1'));
    await assert.rejects(sender.call({ ...enforce, changes: [] }), /PERMISSION_DENIED/);
    await assert.rejects(sender.call({ type: 'memberRole', member: 1, role: 'removed' }), /PERMISSION_DENIED/);
  }
  assert.deepEqual(cluster.member().stats.meters.accessRefusals, { unauthenticated: 0, denied: 4, observed: 2 });
  assert.equal(await outcomeOf(client, watch(scope('b'))), 'watchCreated');

  await cluster.admin().call(enforce);
  assert.equal((await anonymous.wait('goodbye')).error.code, 'UNAUTHENTICATED');
  assert.equal((await client.wait('watchEnded')).error?.code, 'PERMISSION_DENIED');
  assert.equal(await client.resume({ session, secret, epoch: 1 }), 60_000);
  const adopted = await client.call({ type: 'lease', lease: session });
  assert.equal(adopted.type === 'lease' && adopted.lease?.owner, name);
});

test('the principal replaces the claimed author, and audit events carry the address and the token ID', async (t) => {
  const cluster = await start(t);
  const { client, name } = await cluster.user(grant('keys write'), 'operator');
  await client.call(put('a', '1'));
  await assert.rejects(client.call(get('a')), /PERMISSION_DENIED/);
  await client.call({ type: 'compact', revision: 1, keepExtended: false });
  const history = await cluster.admin().call({ type: 'history', key: bytes('a'), before: null, limit: 1 });
  assert.equal(history.type === 'history' && history.changes[0]?.author, name);
  const caller = { principal: name, tokenId: name, address: '192.0.2.1' };
  assert.deepEqual(
    cluster.audit.filter(({ principal }) => principal === name),
    [
      { ...caller, event: 'authenticated', request: 'hello', details: [] },
      { ...caller, event: 'denied', request: 'range', details: ['keys read on "a"'] },
      { ...caller, event: 'action', request: 'compact', details: ['compact the history before revision 1'] },
      {
        ...caller,
        event: 'committed',
        tokenId: null,
        address: null,
        request: 'compact',
        details: ['compact the history before revision 1'],
      },
    ],
  );
});

test('a connection closes when its token expires, unless it has renewed its credentials', async (t) => {
  const cluster = await start(t);
  const { name, token } = await cluster.user();
  const expiresAtMs = startWallMs + 3_600_000;
  await cluster.change({
    type: 'tokenAdd',
    id: 'short',
    principal: name,
    hash: sha256(bytes('t')),
    note: '',
    expiresAtMs,
  });
  const [expiring, renewed] = [cluster.connect({ credentials: 't' }), cluster.connect({ credentials: 't' })];
  const other = await cluster.user('admin');
  assert.equal(
    await outcomeOf(renewed, (id) => ({ type: 'authenticate', id, credentials: other.token })),
    'UNAUTHENTICATED',
  );
  assert.equal(await outcomeOf(renewed, (id) => ({ type: 'authenticate', id, credentials: token })), 'access');
  t.mock.method(cluster.members.world.clock, 'wallMs', () => expiresAtMs);
  assert.match((await expiring.wait('goodbye')).error.message, /access token short of user-1 expired at/);
  assert.equal(await handshakeOf(cluster.connect({ credentials: 't' })), 'UNAUTHENTICATED');
  assert.equal(await outcomeOf(renewed, (id) => ({ type: 'ping', id })), 'pong');
});

test('a JWT gets the roles of its claims, and a renewal with fewer roles ends its watches', async (t) => {
  const cluster = await start(t);
  await cluster.change({ type: 'issuerSet', issuer });
  const client = cluster.connect({ credentials: jwt() });
  const { principal, roles } = (await client.wait('welcome')).access;
  assert.deepEqual([principal, roles], ['ci/job', ['admin']]);
  await client.request(watch(scope('a')));
  await client.request((id) => ({ type: 'authenticate', id, credentials: jwt({ team: 'guest' }) }));
  assert.equal((await client.wait('watchEnded')).error?.code, 'PERMISSION_DENIED');
  await cluster.change({ type: 'issuerSet', issuer: { ...issuer, keys: '{"keys":[]}' } });
  assert.equal((await client.wait('goodbye')).error.code, 'UNAVAILABLE');
});

test('a JWT is matched again when its issuer changes, and not for other changes of the rules', async (t) => {
  const cluster = await start(t);
  await cluster.change({ type: 'issuerSet', issuer });
  const client = cluster.connect({ credentials: jwt() });
  await client.wait('welcome');
  await client.request(watch(scope('a')));
  const parse = t.mock.method(JSON, 'parse').mock;
  await cluster.user();
  assert.ok(!parse.calls.some(({ arguments: [text] }) => text.includes('"sub"')));
  await cluster.change({ type: 'issuerSet', issuer: { ...issuer, rules: [{ claims: { team: 'core' }, roles: [] }] } });
  assert.equal((await client.wait('watchEnded')).error?.code, 'PERMISSION_DENIED');
});

test('a JWT is refused if no rule matches, its subject is blocked or unusable, or its verification throws', async (t) => {
  const cluster = await start(t);
  await cluster.change({ type: 'issuerSet', issuer }, { type: 'blockSet', principal: 'ci/bad', blocked: true });
  const subjects = ['bad', undefined, '', 7, 'x'.repeat(382), 'a\nb', '\ud800'].map((sub) => jwt({ sub }));
  for (const credentials of [...subjects, jwt({ team: 'x' }), jwt({ exp: 1 }), jwt({ exp: 1e300 }), '.{']) {
    assert.equal(await handshakeOf(cluster.connect({ credentials })), 'UNAUTHENTICATED', credentials);
  }
});

test('subjects that differ only in their last byte, case or normalization are different principals', async (t) => {
  const cluster = await start(t);
  await cluster.change({ type: 'issuerSet', issuer });
  for (const sub of [`${'ü'.repeat(190)}a`, `${'ü'.repeat(190)}A`, '\u00e9', 'e\u0301']) {
    assert.equal((await cluster.connect({ credentials: jwt({ sub }) }).wait('welcome')).access.principal, `ci/${sub}`);
  }
});

test('the client ID is the subject only if the JWT has no sub', async (t) => {
  const cluster = await start(t);
  await cluster.change({ type: 'issuerSet', issuer });
  for (const [sub, principal] of [
    [undefined, 'ci/billing'],
    ['ana', 'ci/ana'],
  ]) {
    const client = cluster.connect({ credentials: jwt({ sub, client_id: 'billing' }) });
    assert.equal(await handshakeOf(client), 'welcome');
    assert.equal((await client.wait('welcome')).access.principal, principal);
  }
});

test('a member tries the keys of only a few issuers at once', async (t) => {
  const finishers: (() => void)[] = [];
  const checkIssuer = async (): Promise<void> => new Promise((resolve) => finishers.push(resolve));
  const cluster = await SecureMembers.start(1, { checkIssuer });
  t.after(async () => cluster.members.stop());
  const admin = cluster.admin();
  const check = async (): Promise<string> => outcomeOf(admin, (id) => ({ type: 'issuerCheck', id, issuer }));
  for (let round = 0; round < 2; round++) {
    const running = Array.from({ length: bounds.maxIssuerChecks }, check);
    assert.equal(await check(), 'UNAVAILABLE');
    assert.equal(finishers.length, bounds.maxIssuerChecks);
    for (const finish of finishers.splice(0)) finish();
    assert.deepEqual(new Set(await Promise.all(running)), new Set(['issuerChecked']));
  }
});

test('the host can authorize its own routes', async (t) => {
  const cluster = await start(t);
  const authorize = async (credentials: string | null): Promise<unknown> =>
    cluster.member().authorize({ credentials }, 'cluster read', 'GET /metrics');
  await authorize((await cluster.user('viewer')).token);
  await assert.rejects(authorize((await cluster.user()).token), { code: 'PERMISSION_DENIED' });
  for (const credentials of [null, '', 'wrong'])
    await assert.rejects(authorize(credentials), { code: 'UNAUTHENTICATED' });
});

test('each of more refused watches than can be parked gets its error', async (t) => {
  const { client } = await (await start(t)).user();
  for (let id = 1; id <= 1_500; id++) client.send(watch(scope('a'))(id));
  await client.wait('watchEnded', (ended) => ended.watch === 1_500);
  assert.equal(client.received.filter(({ type }) => type === 'watchEnded').length, 1_500);
});

test('a claim rule matches exact values, prefixes, array elements and nested claims', () => {
  const claims = { id: 7, sub: 'repo:shop', groups: ['a', 'b'], 'k8s.io': { 'name/space': 'shop' } };
  const matches = (rule: Record<string, string>): boolean =>
    rolesForClaims({ rules: [{ claims: rule, roles: [] }] }, claims) !== null;
  assert.equal(matches({ id: '7', sub: 'repo:*', groups: 'b', '/k8s.io/name~1space': 'shop' }), true);
  for (const rule of [{ sub: 'repo:' }, { id: '7', groups: 'c' }, { none: '*' }, { '/constructor/name': '*' }]) {
    assert.equal(matches(rule), false, JSON.stringify(rule));
  }
});

test('scope and scp are lists of scopes, and no other claim is split', () => {
  const claims = { scope: 'openid read:all deploy', scp: ['a', 'b'], team: 'Domain Admins', verified: true };
  const matches = (rule: Record<string, string>): boolean =>
    rolesForClaims({ rules: [{ claims: rule, roles: [] }] }, claims) !== null;
  assert.equal(matches({ scope: 'deploy openid', '/scope': 'read:*', scp: 'b a', verified: 'true' }), true);
  for (const rule of [{ scope: 'read' }, { scope: 'deploy admin' }, { scope: '' }, { team: 'Admins' }]) {
    assert.equal(matches(rule), false, JSON.stringify(rule));
  }
});

test('a token of ten days or more is reported during the last tenth of its lifetime', () => {
  const dayMs = 86_400_000;
  const describe = (lifetimeDays: number, day: number): string | null =>
    describeExpiringTokens(
      [{ id: 't', principal: 'ana', note: '', createdAtMs: 0, expiresAtMs: lifetimeDays * dayMs }],
      day * dayMs,
    );
  assert.equal(describe(10, 9), 'token t of ana expires in 24 h');
  assert.deepEqual([describe(10, 8.9), describe(10, 10), describe(9, 8.9)], [null, null, null]);
});

test('a numeric claim that JSON rounds does not match the rule for a neighboring ID', () => {
  const rules = [{ claims: { id: '9007199254740992' }, roles: ['admin'] }];
  assert.equal(rolesForClaims({ rules }, JSON.parse('{"id":9007199254740993}')), null);
  assert.deepEqual(rolesForClaims({ rules }, { id: '9007199254740992' }), ['admin']);
});

test('a subject claim names the principal, unless it is missing or an unverified address', async (t) => {
  const cluster = await start(t);
  await cluster.change({ type: 'issuerSet', issuer: { ...issuer, subjectClaim: 'email' } });
  const email = 'ann@acme.example';
  for (const [claims, sub] of [
    [{ email, email_verified: true }, 'job'],
    [{ email }, 'job'],
    [{ email, sub: 'x'.repeat(385) }, null],
    [{ email, sub: undefined, client_id: 'robot' }, null],
  ] as const) {
    const { access } = await cluster.connect({ credentials: jwt(claims) }).wait('welcome');
    assert.deepEqual([access.principal, access.sub], [`ci/${email}`, sub]);
  }
  for (const claims of [{}, { email: [email] }, { email, email_verified: false }, { email, email_verified: 'false' }])
    assert.equal(
      await handshakeOf(cluster.connect({ credentials: jwt(claims) })),
      'UNAUTHENTICATED',
      JSON.stringify(claims),
    );
});

test('an unverified address matches no rule, and a sign-in must be for this client', async (t) => {
  const cluster = await start(t);
  const email = 'boss@acme.example';
  const rules = issuer.rules.map(({ roles }) => ({ claims: { email }, roles }));
  await cluster.change({ type: 'issuerSet', issuer: { ...issuer, rules, signInScope: 'openid email' } });
  const aud = [issuer.audience, 'other'];
  const verified = [true, 'True', 1, '1'].map((flag) => ({ email_verified: flag }));
  for (const claims of [...verified, { aud, azp: issuer.audience }, { aud: [issuer.audience] }])
    await cluster.connect({ credentials: jwt({ email, ...claims }) }).wait('welcome');
  const unverified = [false, 'False', 0, '0', null].map((flag) => ({ email_verified: flag }));
  for (const claims of [...unverified, { xms_edov: false }, { azp: 'other' }, { client_id: 'other' }, { aud }])
    assert.equal(
      await handshakeOf(cluster.connect({ credentials: jwt({ email, ...claims }) })),
      'UNAUTHENTICATED',
      JSON.stringify(claims),
    );
});

test("blocking a provider's subject ignores its case", async (t) => {
  const cluster = await start(t);
  await cluster.change({ type: 'issuerSet', issuer });
  await cluster.change({ type: 'blockSet', principal: 'ci/ann.LEE', blocked: true });
  assert.equal(await handshakeOf(cluster.connect({ credentials: jwt({ sub: 'Ann.Lee' }) })), 'UNAUTHENTICATED');
});

test('a new subject claim makes clients reconnect under their new name', async (t) => {
  const cluster = await start(t);
  await cluster.change({ type: 'issuerSet', issuer });
  const client = cluster.connect({ credentials: jwt({ login: 'ann', email_verified: false }) });
  await client.wait('welcome');
  await cluster.change({ type: 'issuerSet', issuer: { ...issuer, subjectClaim: 'login' } });
  assert.equal((await client.wait('goodbye')).error.code, 'UNAVAILABLE');
});
