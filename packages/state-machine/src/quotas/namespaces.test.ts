import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limits, type Operation } from '@conclave/protocol';
import { MachineMember } from '../../testing/member.ts';
import { namespace, put } from '../../testing/operations.ts';
import { bytes, text } from '../../testing/plain.ts';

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

test('a namespace counts its old and new keys, with or without a quota, and survives a restore', () => {
  const member = new MachineMember();
  for (const operation of [put('shop/a', '1'), namespace('shop/'), put('shop/b', '22'), put('shops', '')])
    member.do(operation);
  member.do(limitKeys('shop/', 5));
  assert.deepEqual(list(member), ['shop/ 2 15 5']);
  member.do(limitKeys('shop/', null));
  member.machine.reincarnate(5, 2);
  member.checkpoint();
  member.restart();
  assert.deepEqual(list(member), ['shop/ 2 15 null']);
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

test('namespaces have their own limit, and leave that of prefix quotas alone', () => {
  const member = new MachineMember();
  for (let i = 0; i < limits.maxNamespaces; i++) member.do(namespace(`${i}/`));
  assert.match(refusalOf(member, namespace('more/')), /201 namespaces.*200/);
  assert.equal(refusalOf(member, limitKeys('other', 1)), 'accepted');
});
