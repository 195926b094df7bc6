import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  limits,
  type PrefixResource,
  type PrincipalResource,
  type QuotaSet,
  type QuotasResult,
} from '@conclave/protocol';
import { type Header, MachineMember } from '../../testing/member.ts';
import {
  acquire,
  between,
  election,
  expire,
  lock,
  one,
  put,
  remove,
  session,
  sessionAttach,
  sessionOpen,
  txn,
} from '../../testing/operations.ts';
import { bytes } from '../../testing/plain.ts';
import type { Applied } from '../apply.ts';
import { keysCountedPerQuotaSet } from '../bounds.ts';
import { reincarnation } from '../restore.ts';
import { PrincipalCounter } from './principal-quotas.ts';

const grant = { type: 'leaseGrant', ttlMs: 5_000 } as const;

function limitPrefix(prefix: string, resource: PrefixResource, limit: number | null): QuotaSet {
  return { type: 'quotaSet', prefixes: [{ prefix: bytes(prefix), resource, limit }], principals: [], cluster: [] };
}

function limitPrincipal(principal: string, resource: PrincipalResource, limit: number | null): QuotaSet {
  return { type: 'quotaSet', prefixes: [], principals: [{ principal, resource, limit }], cluster: [] };
}

function by(author: string, header: Header = {}): Header {
  return { author, rulesIndex: 0, ...header };
}

function outcome({ response }: Applied): string {
  return response?.type === 'error' ? response.message : 'ok';
}

function read({ machine }: MachineMember, principal: string | null = null): QuotasResult {
  const result = machine.query({ type: 'quotas', principal });
  return result.type === 'quotas' ? result : assert.fail(result.type);
}

function prefixUsage(member: MachineMember): number[] {
  return read(member).prefixes.map(({ used }) => used);
}

function reload(member: MachineMember): void {
  member.checkpoint();
  member.restart();
}

test('a write must fit every quota that covers its key', () => {
  const member = new MachineMember();
  member.do(put('a/b/1', 'xyz'));
  member.do(limitPrefix('a/', 'bytes', 12));
  member.do(limitPrefix('a/b/', 'keys', 1));
  reload(member);
  assert.equal(outcome(member.do(put('a/b/', ''))), 'the prefix "a/b/" would exceed its quota of 1 keys');
  assert.equal(outcome(member.do(put('a/c', 'xy'))), 'the prefix "a/" would exceed its quota of 12 bytes');
  for (const key of ['a/c', 'a', 'a0']) assert.equal(outcome(member.do(put(key, 'x'))), 'ok');
  assert.deepEqual(prefixUsage(member), [2, 12, 1, 8]);
  member.do(limitPrefix('a/', 'bytes', null));
  reload(member);
  assert.equal(outcome(member.do(put('a/c', 'xy'))), 'ok');
});

test('above the limit, a command passes unless its net effect is growth', () => {
  const member = new MachineMember();
  for (const key of ['a1', 'a2', 'a3']) member.do(put(key, 'xx'));
  member.do(limitPrefix('a', 'bytes', 0));
  member.do(limitPrefix('a', 'keys', 0));
  const rename = txn([put('a4', 'xx'), remove(one('a3'))]);
  for (const write of [put('a1', 'yy'), put('a1', 'y'), remove(one('a2')), rename]) {
    assert.equal(outcome(member.do(write)), 'ok');
  }
  const rejected = member.do(txn([put('b', ''), put('a5', ''), put('a6', ''), remove(one('a4'))]));
  assert.match(outcome(rejected), /quota of 0 keys/);
  assert.equal(rejected.events, null);
  assert.deepEqual(prefixUsage(member), [2, 7]);
});

test('expiry and a restore free the quota, and reserved keys do not count', () => {
  const member = new MachineMember();
  member.do(limitPrefix('', 'keys', 2), by('ana'));
  for (const lease of [1, 2]) {
    member.do(sessionOpen(lease));
    member.do(put(`k${lease}`, 'v', { lease }));
  }
  assert.equal(outcome(member.do(acquire(election('e')), session(2, 1))), 'ok');
  member.do(expire(1, 1));
  assert.deepEqual(prefixUsage(member), [1, 3]);
  member.machine.bypassLog(reincarnation(0, 2));
  reload(member);
  assert.deepEqual(prefixUsage(member), [0, 0]);
});

test('a large prefix is counted over many entries, exactly, despite writes and a restart', () => {
  const [steady, restarted] = [new MachineMember(), new MachineMember()];
  const total = keysCountedPerQuotaSet + 1_000;
  const keyOf = (i: number): string => `k${10_000 + i}`;
  const values = new Map(Array.from({ length: total }, (_, i) => [keyOf(i), 'v']));
  const run = (operation: Parameters<MachineMember['do']>[0]): void => {
    for (const member of [steady, restarted]) assert.equal(outcome(member.do(operation)), 'ok');
  };
  const puts = [...values].map(([key, value]) => put(key, value));
  for (let i = 0; i < total; i += 1_000) run(txn(puts.slice(i, i + 1_000)));
  run(limitPrefix('k', 'keys', 2 * total));
  assert.equal(prefixUsage(steady)[0], keysCountedPerQuotaSet);
  for (let round = 0; read(steady).prefixes[0]?.counting === true; round++) {
    // Each round writes before, at and after the cursor.
    const keys = Array.from({ length: 1_010 }, (_, i) => keyOf(total - 1_005 + i));
    for (const [i, key] of keys.entries()) {
      if ((i + round) % 3 === 0) values.delete(key);
      else values.set(key, 'v'.repeat(round));
    }
    run(txn(keys.map((key) => (values.has(key) ? put(key, 'v'.repeat(round)) : remove(one(key))))));
    if (round === 2) reload(restarted);
  }
  assert.deepEqual(prefixUsage(steady), [values.size, [...values].flat().join('').length]);
  assert.deepEqual(restarted.machine.digest(), steady.machine.digest());
  run(remove(between(keyOf(0), keyOf(10))));
  assert.equal(prefixUsage(restarted)[0], values.size - 10);
});

test('an invalid quotaSet changes nothing', () => {
  const member = new MachineMember();
  const { principals } = limitPrincipal('typo', 'sessions', 1);
  assert.equal(outcome(member.do({ ...limitPrefix('a', 'keys', 1), principals })), 'there is no principal "typo"');
  assert.equal(outcome(member.do(limitPrincipal('host/1', 'sessions', 1))), 'there is no issuer "host"');
  assert.match(outcome(member.do(limitPrefix('\u0000a', 'keys', 1))), /must not begin with 0x00/);
  assert.deepEqual(prefixUsage(member), []);
  for (let i = 0; i < limits.maxPrefixQuotas; i++) member.do(limitPrefix(`${i}/`, 'keys', 1));
  assert.equal(outcome(member.do(limitPrefix('a', 'keys', 1))), '65 prefixes would have quotas; the limit is 64');
  assert.equal(outcome(member.do(limitPrefix('0/', 'bytes', 1))), 'ok');
});

test("sessions and leases count by owner, and a principal's own limit replaces the default", () => {
  const member = new MachineMember();
  member.do({
    type: 'rulesSet',
    changes: [{ type: 'principalSet', principal: { name: 'ana', roles: [] } }],
    ifIndex: null,
  });
  member.do(limitPrincipal('*', 'sessions', 1));
  member.do(sessionOpen(1), by('ana'));
  reload(member);
  assert.match(
    outcome(member.do(grant, by('ana'))),
    /^ana would have 2 sessions and leases; the quota is 1\. Each key/,
  );
  assert.equal(outcome(member.do(sessionOpen(1), by('ana'))), 'ok', 'a retry takes no slot');
  for (const header of [by('bo'), by('host/1'), by('host/1'), { author: 'ana' }, {}]) {
    assert.equal(outcome(member.do(grant, header)), 'ok');
  }
  member.do(limitPrincipal('ana', 'sessions', 2));
  assert.equal(outcome(member.do(grant, by('ana'))), 'ok');
  assert.match(outcome(member.do(grant, by('ana'))), /the quota is 2/);
  member.do(expire(1, 1));
  assert.equal(outcome(member.do(grant, by('ana'))), 'ok');
});

test('waiting requests count by owner, including those of an adopted session', () => {
  const member = new MachineMember();
  const usage = (): number[] =>
    read(member, 'ana')
      .principals.slice(2)
      .map(({ used }) => used);
  member.do(limitPrincipal('*', 'waiters', 1));
  for (const id of [1, 2]) {
    member.do(sessionOpen(id));
    member.do(acquire(lock('a')), session(id, 1));
  }
  member.do(sessionAttach({ session: 2, epoch: 1, secret: 2 }), by('ana'));
  member.do(sessionOpen(3), by('ana'));
  assert.deepEqual(usage(), [2, 1]);
  reload(member);
  const refused = member.do(acquire(lock('a')), by('ana', session(3, 1)));
  assert.equal(outcome(refused), 'ana would have 2 waiting lock requests; the quota is 1');
  assert.equal(outcome(member.do(acquire(lock('free')), by('ana', session(3, 2)))), 'ok');
  member.do(expire(2, 1));
  assert.deepEqual(usage(), [1, 0]);
});

test('metrics name only the ten principals that are closest to their limits', () => {
  const counter = new PrincipalCounter('sessions');
  for (let limit = 100; limit >= 0; limit--) counter.add(`${limit}`, 50);
  const names = counter.gauges({ limitOf: Number }).map(({ name }) => name);
  assert.equal(names.join(' '), '0 1 2 3 4 5 6 7 8 9');
});

test('leases that use up the quota leave all of it to sessions', () => {
  const member = new MachineMember();
  member.do(limitPrincipal('*', 'sessions', 2));
  for (let lease = 0; lease < 2; lease++) assert.equal(outcome(member.do(grant, by('ana'))), 'ok');
  assert.match(outcome(member.do(grant, by('ana'))), /share one$/);
  reload(member);
  for (const secret of [1, 2]) assert.equal(outcome(member.do(sessionOpen(secret), by('ana'))), 'ok');
  assert.equal(outcome(member.do(sessionOpen(3), by('ana'))), 'ana would have 3 sessions; the quota is 2');
});
