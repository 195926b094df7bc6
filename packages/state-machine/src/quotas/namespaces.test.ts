import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits, type NamespaceContent, type Operation, type RuleChange } from '@conclave/protocol';
import { MachineMember } from '../../testing/member.ts';
import { between, compact, namespace, one, put, range, remove } from '../../testing/operations.ts';
import { bytes, text } from '../../testing/plain.ts';
import { reincarnation } from '../restore.ts';

function list({ machine }: MachineMember): string[] {
  const result = machine.query({ type: 'namespaces' });
  assert.ok(result.type === 'namespaces', result.type);
  return result.namespaces.map(
    ({ prefix, usage }) => `${text(prefix)} ${usage?.keys} ${usage?.bytes} ${usage?.maxKeys}`,
  );
}

function refusalOf(member: MachineMember, operation: Operation): string {
  const { response } = member.do(operation);
  return response?.type === 'error' ? response.message : 'accepted';
}

function limitKeys(prefix: string, limit: number | null): Operation {
  return {
    type: 'quotaSet',
    prefixes: [{ prefix: bytes(prefix), resource: 'keys', limit }],
    principals: [],
    cluster: [],
  };
}

function rules(...changes: RuleChange[]): Operation {
  return { type: 'rulesSet', ifIndex: null, changes };
}

test('a namespace counts its old and new keys, with or without a quota, and survives a restore', () => {
  const member = new MachineMember();
  for (const operation of [put('shop/a', '1'), namespace('shop/'), put('shop/b', '22'), put('shops', '')])
    member.do(operation);
  member.do(limitKeys('shop/', 5));
  assert.deepEqual(list(member), ['shop/ 2 15 5']);
  member.do(limitKeys('shop/', null));
  member.machine.bypassLog(reincarnation(5, 2));
  member.checkpoint();
  member.restart();
  assert.deepEqual(list(member), ['shop/ 2 15 null']);
  assert.equal(member.machine.rules.findRole('shop-app')?.name, 'shop-app');
});

test('deleting a namespace keeps its keys', () => {
  const member = new MachineMember();
  for (const operation of [namespace('shop/'), put('shop/a', '1'), namespace('shop/', null)]) member.do(operation);
  assert.deepEqual([list(member), member.machine.counts.keys], [[], 1]);
});

test('namespaces cannot nest, share roles or cover records', () => {
  const member = new MachineMember();
  member.do(namespace('prod/shop/', 'shop'));
  assert.equal(refusalOf(member, namespace('prod/shop/', 'shop')), 'accepted');
  for (const prefix of ['prod/', 'prod/shop/eu/']) assert.match(refusalOf(member, namespace(prefix)), /cannot nest/);
  for (const operation of [namespace('shop/', 'shop'), namespace('prod/shop/', 'other')])
    assert.match(refusalOf(member, operation), /already has the role prefix "shop"/);
  for (const prefix of ['bank', 'conclave/', 'conclave/policy/', 'a/config/', 'a@b/', '\u0000a/'])
    assert.match(refusalOf(member, namespace(prefix, 'x')), /a namespace must/, prefix);
});

test('a role prefix must make valid role names, so that one cannot pass for a list of others', () => {
  const member = new MachineMember();
  for (const rolePrefix of ['admin shop', '', '-shop', 'a\nb'])
    assert.match(refusalOf(member, namespace('shop/', rolePrefix)), /the role prefix must be/, rolePrefix);
  assert.deepEqual(list(member), []);
});

test('a namespace that is created again inherits no quota on a part of it', () => {
  const member = new MachineMember();
  for (const operation of [namespace('shop/'), limitKeys('shop/cache/', 1), limitKeys('shops/', 1)])
    member.do(operation);
  for (const operation of [namespace('shop/', null), namespace('shop/'), put('shop/cache/a', ''), put('shops/a', '')])
    member.do(operation);
  assert.equal(refusalOf(member, put('shop/cache/b', '')), 'accepted');
  assert.match(refusalOf(member, put('shops/b', '')), /quota/);
});

test('namespaces have their own limit, and one person can be on call for all of them', () => {
  const member = new MachineMember();
  for (let i = 0; i < limits.maxNamespaces; i++) member.do(namespace(`${i}/`));
  assert.match(refusalOf(member, namespace('more/')), /1001 namespaces.*1000/);
  assert.equal(refusalOf(member, limitKeys('other', 1)), 'accepted');
  const roles = Array.from({ length: limits.maxNamespaces }, (_, i) => `${i}-oncall`);
  assert.equal(refusalOf(member, rules({ type: 'principalSet', principal: { name: 'ana', roles } })), 'accepted');
});

test('the roles of a namespace cannot be changed, and do not outlive it', () => {
  const member = new MachineMember();
  const assign = (...roles: string[]): Operation => rules({ type: 'principalSet', principal: { name: 'ana', roles } });
  for (const operation of [namespace('shop/'), assign('shop-app')]) member.do(operation);
  assert.deepEqual(member.machine.rules.listing.roles, []);
  const role = { name: 'shop-owner', grants: [] };
  for (const change of [
    { type: 'roleSet', role },
    { type: 'roleDelete', name: role.name },
  ] as const)
    assert.match(refusalOf(member, rules(change)), /belongs to the namespace shop\/ and cannot be changed/);
  assert.match(refusalOf(member, namespace('shop/', null)), /roles of shop\/ are still in use by the principal ana/);
  for (const operation of [assign(), namespace('shop/', null)]) member.do(operation);
  assert.match(refusalOf(member, assign('shop-app')), /there is no role "shop-app"/);
  member.do(rules({ type: 'roleSet', role }));
  assert.match(refusalOf(member, namespace('shop/')), /role shop-owner already exists/);
  assert.deepEqual(list(member), []);
});

for (const successor of ['prod/shop/', 'prod/']) {
  test(`the history of a deleted namespace is hidden from ${successor}, and that of its neighbor stays`, () => {
    const member = new MachineMember();
    for (const prefix of ['prod/shop/', 'bank/']) member.do(namespace(prefix));
    const keys = ['prod/shop/a', 'prod/shop/config/a', 'bank/a', 'bank/config/a'];
    for (const key of keys) member.do(put(key, 'old'));
    const { revision } = member.machine;
    for (const key of keys) member.do(remove(one(key)));
    for (const operation of [namespace('prod/shop/', null), namespace(successor)]) member.do(operation);
    member.checkpoint();
    member.restart();
    const isReadable = (key: string): boolean => member.machine.query(range(one(key), { revision })).type === 'range';
    assert.deepEqual(keys.filter(isReadable), ['bank/a', 'bank/config/a']);
    assert.equal(member.machine.query(range(between(successor, `${successor}~`), { revision })).type, 'error');
  });
}

test('the history of a deleted namespace stays hidden after too many others were deleted', () => {
  const member = new MachineMember();
  for (const prefix of ['shop/', 'bank/']) member.do(namespace(prefix));
  const keys = ['shop/a', 'shop/config/a', 'conclave/release/shop/config/a', 'bank/config/a'];
  const { revision } = member.do(put('other', ''));
  member.do(put('other', ''));
  member.do(namespace('shop/', null));
  for (let i = 0; i < limits.maxNamespaces; i++)
    for (const operation of [namespace(`${i}/`), namespace(`${i}/`, null)]) member.do(operation);
  member.do(namespace('shop/'));
  const isReadable = (key: string): boolean => member.machine.query(range(one(key), { revision })).type === 'range';
  assert.deepEqual(keys.filter(isReadable), ['bank/config/a']);
});

function inUse({ machine }: MachineMember, content: NamespaceContent, after: string | null = null): string[] {
  const result = machine.query({ type: 'namespacesInUse', content, after: after === null ? null : bytes(after) });
  assert.ok(result.type === 'namespacesInUse', result.type);
  return [...result.prefixes.map(text), ...(result.more ? ['more'] : [])];
}

test('the prefixes that have documents or jobs are found at any depth, also after a restart', () => {
  const member = new MachineMember();
  const keys = ['jobs/cron/a', 'a/b/c/jobs/once/x', 'shop:jobs/cron/x', 'bankjobs/once/x', 'old/jobs/runs/x/1'];
  keys.push('shop/config/a', 'shop/config/b/config/c', 'conclave/instances/gone/config/a@1');
  for (const key of keys) member.do(put(key, '1'));
  member.do(remove(one('shop/config/a')));
  member.checkpoint();
  member.restart();
  assert.deepEqual([inUse(member, 'jobs'), inUse(member, 'documents')], [['', 'a/b/c/', 'bank', 'shop:'], ['shop/']]);
  member.do(remove(between('s', 't')));
  assert.deepEqual([inUse(member, 'jobs'), inUse(member, 'documents')], [['', 'a/b/c/', 'bank'], []]);
});

test('a long list of namespaces in use comes in pages', () => {
  const member = new MachineMember();
  for (let index = 0; index <= limits.maxListEntries; index++) member.do(put(`${1_000 + index}/jobs/once/x`, ''));
  assert.deepEqual(inUse(member, 'jobs').slice(-2), ['1999/', 'more']);
  assert.deepEqual(inUse(member, 'jobs', '1999/'), ['2000/']);
});

/** Overwrites the key, lets the ordinary history end, and returns whether the first value can still be read. */
function keepsHistory(member: MachineMember, key: string, meanwhile: () => void = () => {}): boolean {
  const { revision } = member.do(put(key, 'first'));
  member.do(put(key, 'second'));
  meanwhile();
  member.do(compact(member.do(put('other', '')).revision, true));
  member.machine.sweep(Number.POSITIVE_INFINITY);
  member.checkpoint();
  member.restart();
  const result = member.machine.query(range(one(key), { revision }));
  if (result.type === 'error') assert.equal(result.code, 'COMPACTED');
  else assert.deepEqual(result.type === 'range' && result.entries.map(({ value }) => text(value!)), ['first']);
  return result.type === 'range';
}

const levelTwo: Operation = { type: 'clusterLevel', level: 2 };

test('from level 2 on, a document has extended history under any prefix', () => {
  const member = new MachineMember();
  member.do(namespace('made/'));
  assert.equal(keepsHistory(member, 'shop/config/a'), false);
  assert.equal(
    keepsHistory(member, 'early/config/a', () => member.do(levelTwo)),
    true,
  );
  for (const prefix of ['shop/', 'prod/shop/', 'shop:', 'made/tenant/', 'shared'])
    assert.equal(keepsHistory(member, `${prefix}config/a`), true, prefix);
  assert.equal(
    keepsHistory(member, 'late/config/a', () => member.do(namespace('late/'))),
    true,
  );
  for (const key of ['shop/key', 'conclave/instances/shop/config/a@1']) assert.equal(keepsHistory(member, key), false);
});

test('a namespace that nobody created has its own budget of history', () => {
  const member = new MachineMember();
  member.do(levelTwo);
  const unchanged = { ageMs: null, revisions: null, bytes: null, extendedPrefixes: null, extendedAgeMs: null };
  member.do({ type: 'retentionSet', ...unchanged, extendedChanges: 16 });
  const flood = (): void => {
    for (let index = 0; index < 64; index++) {
      member.do(put('noisy/config/a', `${index}`));
      member.do({ type: 'retentionApply' });
    }
  };
  assert.equal(keepsHistory(member, 'quiet/config/a', flood), true);
  assert.equal(keepsHistory(member, 'noisy/config/b', flood), false);
});

test('documents beyond the limit of namespaces still have extended history', () => {
  const member = new MachineMember();
  member.do(levelTwo);
  const then = Array.from({ length: limits.maxNamespaces }, (_, index) => put(`${index}/config/a`, ''));
  member.do({ type: 'txn', compares: [], then, else: [] });
  assert.equal(keepsHistory(member, 'shop/config/a'), true);
});

const giveReader = rules({ type: 'principalSet', principal: { name: 'ci', roles: ['shop-reader'] } });
const defineReader = rules({
  type: 'roleSet',
  role: { name: 'shop-reader', grants: [{ permission: 'cluster read', range: null }] },
});

test('a namespace has a reader from level 2 on', () => {
  const member = new MachineMember();
  member.do(namespace('shop/'));
  assert.match(refusalOf(member, giveReader), /^there is no role "shop-reader"(?!.*shop-reader)/);
  member.do(levelTwo);
  assert.equal(refusalOf(member, giveReader), 'accepted');
  assert.match(refusalOf(member, defineReader), /belongs to the namespace/);
  assert.match(refusalOf(member, namespace('shop/', null)), /still in use by the principal ci/);
});

test("a role that had the reader's name at level 1 stays an ordinary role until it is deleted", () => {
  const [first, second] = [new MachineMember(), new MachineMember()];
  const accept = (member: MachineMember, ...operations: Operation[]): void => {
    for (const operation of operations) assert.equal(refusalOf(member, operation), 'accepted');
  };
  const permissions = (): unknown => first.machine.rules.findRole('shop-reader')?.grants[0]?.permission;
  accept(first, namespace('shop/'), defineReader, levelTwo, defineReader);
  assert.equal(permissions(), 'cluster read');
  accept(first, rules({ type: 'roleDelete', name: 'shop-reader' }));
  assert.equal(permissions(), 'keys read');

  accept(second, defineReader, namespace('shop/'), giveReader, levelTwo, namespace('shop/', null));
  assert.match(refusalOf(second, namespace('shop/')), /role shop-reader already exists/);
});
