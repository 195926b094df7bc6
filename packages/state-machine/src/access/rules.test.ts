import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type AuditRecord,
  type AuditSubject,
  auditKey,
  encodeMetadata,
  type Grant,
  limits,
  type RuleChange,
} from '@conclave/protocol';
import { type Header, MachineMember } from '../../testing/member.ts';
import { put } from '../../testing/operations.ts';
import { bytes, hex } from '../../testing/plain.ts';
import type { Applied } from '../apply.ts';
import { maxRulesBytes } from '../bounds.ts';
import { reincarnation } from '../restore.ts';

const readAll: Grant = { permission: 'keys read', range: null };
const readOne: Grant = { permission: 'keys read', range: { key: bytes('a'), end: null } };
const issuer = {
  name: 'ci',
  issuer: 'i',
  audience: 'a',
  keys: '{}',
  keysUrl: null,
  ca: null,
  bearerFile: null,
  subjectClaim: null,
  signInScope: null,
  rules: [],
};

const role = (name: string, ...grants: Grant[]): RuleChange => ({ type: 'roleSet', role: { name, grants } });
const principal = (name: string, ...roles: string[]): RuleChange => ({
  type: 'principalSet',
  principal: { name, roles },
});

function token(id: string, expiresAtMs: number | null = null): Extract<RuleChange, { type: 'tokenAdd' }> {
  return { type: 'tokenAdd', id, principal: 'ana', hash: bytes(id.padEnd(32)), note: '', expiresAtMs };
}

function by(member: MachineMember, author: string): Header {
  return { author, rulesIndex: member.machine.rules.index, wallTimeMs: 1_000 };
}

function outcome({ response }: Applied): string {
  return response?.type === 'error' ? `${response.code} ${response.message}` : 'ok';
}

function change(member: MachineMember, ...changes: RuleChange[]): string {
  return outcome(member.do({ type: 'rulesSet', changes, ifIndex: null }, by(member, 'root')));
}

function start(): MachineMember {
  const member = new MachineMember();
  assert.equal(
    change(member, role('app', readOne), principal('ana', 'app'), token('t'), { type: 'issuerSet', issuer }),
    'ok',
  );
  return member;
}

function trail({ machine }: MachineMember, subject: AuditSubject): AuditRecord[] {
  const result = machine.query({ type: 'history', key: auditKey(subject), before: null, limit: 0 });
  if (result.type !== 'history') assert.fail(result.type);
  return result.changes.map(({ entry }) => JSON.parse(Buffer.from(entry?.value ?? []).toString()) as AuditRecord);
}

test('an invalid change rejects the whole command', () => {
  const member = start();
  const { rules } = member.machine;
  const cases: [RuleChange, RegExp][] = [
    [role('admin'), /built in/],
    [role('r', { ...readOne, permission: 'admin' }), /takes no key/],
    [role('r', { ...readOne, range: { key: bytes('\0e'), end: null } }), /reserved/],
    [role('r', { ...readOne, range: { key: bytes('b'), end: bytes('a') } }), /range is empty/],
    [{ type: 'roleDelete', name: 'app' }, /role app is still in use by the principal ana/],
    [principal('host/1'), /must consist of/],
    [principal('bob', 'typo'), /NOT_FOUND there is no role "typo"/],
    [token('t'), /already exists/],
    [{ ...token('t'), id: 'u' }, /already registered/],
    [{ type: 'tokenRevoke', id: 'typo' }, /NOT_FOUND/],
    [{ type: 'blockSet', principal: 'host/1', blocked: true }, /NOT_FOUND/],
    [{ type: 'issuerSet', issuer: { ...issuer, name: 'host' } }, /reserved/],
    [{ type: 'issuerSet', issuer: { ...issuer, rules: [{ claims: { aud: 'a' }, roles: [] }] } }, /besides iss and aud/],
    [{ type: 'issuerSet', issuer: { ...issuer, rules: [{ claims: { sub: 'a*b' }, roles: [] }] } }, /only at the end/],
    [{ type: 'issuerSet', issuer: { ...issuer, keys: null } }, /exactly one/],
    [{ type: 'issuerSet', issuer: { ...issuer, bearerFile: '/token' } }, /neither a CA nor a bearer file/],
    [{ type: 'issuerSet', issuer: { ...issuer, keys: null, keysUrl: 'https://a:b@idp/' } }, /password/],
    [{ type: 'issuerSet', issuer: { ...issuer, keys: null, keysUrl: 'https://idp', ca: '' } }, /PEM certificates/],
    [{ type: 'issuerSet', issuer: { ...issuer, subjectClaim: '' } }, /subject claim .* must not be empty/],
    [{ type: 'issuerSet', issuer: { ...issuer, signInScope: 'openid,email' } }, /must include openid/],
    [{ type: 'issuerSet', issuer: { ...issuer, signInScope: 'openid email\n' } }, /single spaces/],
    [{ type: 'issuerSet', issuer: { ...issuer, signInScope: 'openid', issuer: 'http://idp' } }, /an https:/],
  ];
  for (const [invalid, error] of cases) assert.match(change(member, role('first'), invalid), error);
  member.do({ type: 'rulesSet', changes: [role('first')], ifIndex: 0 });
  assert.equal(member.machine.rules, rules);
  assert.equal(trail(member, 'rules').length, 1);
});

test('setting the rules to what they are changes nothing, and leaves no audit record', () => {
  const member = start();
  const { revision, rules } = member.machine;
  assert.equal(change(member, role('app', readOne), principal('ana', 'app'), { type: 'issuerSet', issuer }), 'ok');
  assert.equal(member.machine.rules, rules);
  assert.equal(member.machine.revision, revision);
});

test('only a change that takes something away rejects the commands in flight, and the rejection is not cached', () => {
  const additions = [role('app', readAll), role('new'), principal('ana', 'app', 'viewer'), token('u')];
  const revocations: RuleChange[] = [
    role('app'),
    principal('ana'),
    { type: 'modeSet', mode: 'enforce' },
    { type: 'principalDelete', name: 'ana' },
    { type: 'blockSet', principal: 'ana', blocked: true },
    { type: 'tokenRevoke', id: 't' },
    { type: 'issuerSet', issuer: { ...issuer, audience: 'another' } },
    { type: 'issuerDelete', name: 'ci' },
  ];
  for (const overtaking of [...additions, ...revocations]) {
    const member = start();
    const header: Header = { ...by(member, 'bob'), identity: { by: 'key', key: bytes('k') } };
    change(member, overtaking);
    member.checkpoint();
    member.restart();
    assert.match(
      outcome(member.do(put('a', '1'), header)),
      additions.includes(overtaking) ? /^ok/ : /^UNAUTHENTICATED/,
    );
    assert.equal(outcome(member.do(put('a', '1'), { ...header, ...by(member, 'bob') })), 'ok');
  }
});

const open = {
  type: 'sessionOpen',
  ttlMs: 5_000,
  secretHash: new Uint8Array(32),
  metadata: encodeMetadata({}),
} as const;

test("under enforcement, only the leader's own commands need no principal", () => {
  const member = start();
  change(member, { type: 'modeSet', mode: 'enforce' });
  assert.match(outcome(member.do(open, { author: 'ana' })), /^UNAUTHENTICATED/);
  member.do(open, by(member, 'ana'));
  assert.equal(member.machine.ownerOf(1), 'ana');
  member.do({ type: 'leaseExpire', lease: 1, term: 1 });
  assert.equal(member.machine.ownerOf(1), undefined);
});

test("a session's cached response goes only to its owner", () => {
  const member = start();
  member.do(open, by(member, 'ana'));
  const identity = { by: 'session', session: 1, sequence: 1, acknowledgedBelow: 1, epoch: 0 } as const;
  member.do(put('a', '1'), { ...by(member, 'ana'), identity });
  for (const sender of [by(member, 'bob'), { author: 'ana' }]) {
    assert.match(outcome(member.do(put('a', '1'), { ...sender, identity })), /^PERMISSION_DENIED/);
  }
});

test('values that clients could not display or name again are refused', () => {
  const member = start();
  assert.match(
    change(member, token('late', limits.maxWallTimeMs + 1)),
    /^INVALID_ARGUMENT expiresAtMs must be at most/,
  );
  const block = { type: 'blockSet', principal: 'ci/\0', blocked: true } as const;
  assert.match(change(member, { type: 'issuerSet', issuer }, block), /must not contain control characters/);
});

test('a full token table drops its expired tokens, and otherwise refuses new ones', () => {
  const member = start();
  const tokens = Array.from({ length: limits.maxTokens - 1 }, (_, i) => token(`${i}`, i === 0 ? 1 : null));
  while (tokens.length > 0) assert.equal(change(member, ...tokens.splice(0, limits.maxRuleChanges)), 'ok');
  assert.equal(change(member, token('fits')), 'ok');
  assert.match(change(member, token('extra')), /LIMIT_EXCEEDED the cluster would have 4097 tokens/);
});

test("revoking another principal's lease is audited, and revoking one's own is not", () => {
  const member = start();
  for (const [i, revoker] of ['ana', 'bob'].entries()) {
    member.do({ type: 'leaseGrant', ttlMs: 5_000 }, by(member, 'ana'));
    member.do({ type: 'leaseRevoke', lease: i + 1 }, { ...by(member, revoker), reason: 'störung' });
  }
  const action = { subject: 'sessions', action: 'leaseRevoke', details: ['revoke lease or session 2'] };
  assert.deepEqual(trail(member, 'sessions'), [{ ...action, principal: 'bob', reason: 'störung', wallTimeMs: 1_000 }]);
});

test('a lease of the maximum size can be revoked by another principal', () => {
  const member = start();
  member.do({ type: 'leaseGrant', ttlMs: 5_000 }, by(member, 'ana'));
  for (let i = 0; i < limits.maxLeaseChanges; i++) member.do({ ...put(`${i}`, ''), lease: 1 });
  assert.equal(member.do({ type: 'leaseRevoke', lease: 1 }, by(member, 'bob')).action?.action, 'leaseRevoke');
});

test('ordinary writes do not push audit records out of the history', () => {
  const member = start();
  change(member, token('u'));
  const unchanged = { ageMs: null, bytes: null, extendedAgeMs: null, extendedChanges: null };
  member.do({ type: 'retentionSet', revisions: 5, extendedPrefixes: [], ...unchanged });
  for (let i = 0; i < 50; i++) member.do(put('a', '1'));
  member.do({ type: 'retentionApply' });
  member.checkpoint();
  while (!member.machine.sweep(100).done);
  member.checkpoint();
  member.restart();
  assert.ok(member.machine.compacted > 2, 'nothing was compacted');
  assert.equal(trail(member, 'rules').length, 2);
});

test('a restore keeps the rules and their enforcement, resets both indexes, and can revoke all tokens', () => {
  for (const revokeTokens of [false, true]) {
    const member = start();
    change(member, { type: 'modeSet', mode: 'enforce' });
    const { listing } = member.machine.rules;
    member.checkpoint();
    member.machine.bypassLog(reincarnation(0, 2, { revokeTokens }));
    member.checkpoint();
    member.restart();
    const { rules } = member.machine;
    assert.deepEqual(rules.listing, { ...listing, index: 0, tokens: revokeTokens ? [] : listing.tokens });
    assert.equal(rules.revokedAt, 0);
    assert.equal(rules.findToken(token('t').hash)?.id, revokeTokens ? undefined : 't');
  }
});

test('the rules record is encoded as specified in docs/internals/state-format.md', () => {
  const member = new MachineMember();
  change(member, principal('ana'), token('t'), { type: 'modeSet', mode: 'enforce' });
  const record = member.checkpoint().changes.find(({ key }) => hex(key) === '0b')?.value ?? assert.fail('no record');
  const hashes = `91c420${hex(token('t').hash)}`;
  const rules = 'c41c9929010290909192a3616e6190909195a174a3616e61a0cd03e8c090';
  assert.equal(hex(record.subarray(0, -8)), `019193${rules}${hashes}01`);
});

test('full rules still fit in a response after the most and longest blocks', () => {
  const member = start();
  const blocks = Array.from({ length: limits.maxBlockedPrincipals }, (_, i): RuleChange => {
    return { type: 'blockSet', principal: `ci/${i}`.padEnd(limits.maxPrincipalBytes, 'x'), blocked: true };
  });
  while (blocks.length > 0) assert.equal(change(member, ...blocks.splice(0, limits.maxRuleChanges)), 'ok');
  const total = member.machine.rules.maxEncodedBytes + maxRulesBytes;
  assert.ok(total <= limits.maxResponseBytes, `the rules can take ${total} bytes`);
});

test('lifting blocks makes no room for additions, so the rules never outgrow a response', () => {
  const member = start();
  const blocks = (blocked: boolean): RuleChange[] =>
    Array.from({ length: 1_000 }, (_, i) => {
      return { type: 'blockSet', principal: `ci/${i}`.padEnd(limits.maxPrincipalBytes, 'x'), blocked };
    });
  const large = (name: string, count: number): RuleChange => {
    const range = { key: bytes('k'.repeat(limits.maxKeyBytes)), end: null };
    return role(name, ...Array.from({ length: count }, (): Grant => ({ permission: 'keys read', range })));
  };
  assert.equal(change(member, large('first', 250)), 'ok');
  assert.equal(change(member, ...blocks(true)), 'ok');
  assert.match(change(member, ...blocks(false), large('second', 90)), /^LIMIT_EXCEEDED the access rules would take/);
  const recovery = { type: 'rulesSet', changes: [large('second', 10)], ifIndex: null } as const;
  assert.equal(outcome(member.do(recovery, by(member, 'host/1'))), 'ok');
  assert.equal(change(member, large('second', 9)), 'ok');
});
