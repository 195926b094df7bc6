import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LostHold } from '@conclave/protocol';
import { type Header, MachineMember } from '../../testing/member.ts';
import { acquire, election, expire, lock, namespace, release, session, sessionOpen } from '../../testing/operations.ts';
import { bytes } from '../../testing/plain.ts';
import { lostHoldBounds } from '../bounds.ts';

function listLost({ machine }: MachineMember, prefix = '', limit = 0): readonly LostHold[] {
  const result = machine.query({ type: 'lostHolds', prefix: bytes(prefix), name: null, sinceWallMs: 0, limit });
  assert.ok(result.type === 'lostHolds', result.type);
  return result.holds;
}

/** Lets a new session expire with `count` locks. */
function lose(member: MachineMember, prefix: string, count = 1, header: Header = {}): void {
  const id = member.machine.nextLease;
  member.do(sessionOpen(), header);
  for (let i = 1; i <= count; i++) member.do(acquire(lock(`${prefix}${i}`)), { ...header, ...session(id, i) });
  member.do(expire(id, member.term));
}

test('a lost hold outlasts clean releases and a restart, for a week', () => {
  const member = new MachineMember();
  lose(member, 'lost');
  member.do(sessionOpen(2));
  for (let i = 1; i < 6_000; i += 2) {
    const { revision } = member.do(acquire(lock(`${i}`)), session(2, i, i));
    member.do(release(i, revision), session(2, i + 1, i));
  }
  member.checkpoint();
  member.restart();
  lose(member, 'later', 1, { clusterTimeMs: lostHoldBounds.ageMs - 1 });
  assert.equal(listLost(member).length, 2);
  lose(member, 'last', 1, { clusterTimeMs: lostHoldBounds.ageMs });
  assert.deepEqual(listLost(member, 'lost'), []);
  member.checkpoint();
  assert.equal(member.store.sorted().filter(({ key }) => key[0] === 0x05).length, 2);
});

test('sessions that lose hundreds of locks give way first, and a namespace evicts only its own records', () => {
  const member = new MachineMember();
  member.do(namespace('shop/'));
  for (const prefix of ['root', 'shop/first']) lose(member, prefix);
  for (let i = 0; i < 4; i++) lose(member, `shop/many/${i}/`, 300);
  assert.equal(listLost(member, 'shop/many/3/').length, lostHoldBounds.perCommand);
  assert.equal(listLost(member, 'shop/first').length, 1);
  for (let i = 0; i < 600; i++) lose(member, 'shop/single');
  assert.deepEqual(
    ['root', 'shop/first', 'shop/'].map((prefix) => listLost(member, prefix).length),
    [1, 0, 506],
  );
});

test('the sessions of one principal do not evict the records of another', () => {
  const member = new MachineMember();
  lose(member, 'quiet', 1, { author: 'ann', rulesIndex: 0 });
  for (let i = 0; i < 20; i++) lose(member, `noisy/${i}/`, 30, { author: 'bo', rulesIndex: 0 });
  assert.deepEqual([listLost(member, 'quiet').length, listLost(member, 'noisy/0/').length], [1, 0]);
});

test('namespaces and their principals share a list that is too short, which stays newest first', () => {
  const member = new MachineMember();
  for (const prefix of ['bank/', 'shop/']) member.do(namespace(prefix));
  lose(member, 'bank/', 2);
  for (const author of ['ann', 'bo']) lose(member, `shop/${author}`, 9, { author, rulesIndex: 0 });
  const names = listLost(member, '', 4).map(({ locks }) => Buffer.from(locks[0]!.name).toString());
  assert.deepEqual(names, ['shop/bo9', 'shop/ann9', 'bank/2', 'bank/1']);
});

test('a standby that expires right after its leader has lost no leadership', () => {
  const member = new MachineMember();
  for (const id of [1, 2]) {
    member.do(sessionOpen(id));
    member.do(acquire(election('e'), { wait: true }), session(id, 1));
  }
  for (const id of [1, 2]) member.do(expire(id, member.term), { wallTimeMs: 60_000 + id });
  assert.deepEqual(
    listLost(member).map((hold) => hold.session),
    [1],
  );
});

test('the largest namespaces give way to the total bound, in the same way after a restart', () => {
  const [steady, restarted] = [new MachineMember(), new MachineMember()];
  const prefixes = Array.from('abcdefghijk', (letter) => `${letter}/`);
  for (const member of [steady, restarted]) {
    lose(member, 'root');
    for (const prefix of prefixes) {
      member.do(namespace(prefix));
      lose(member, prefix.padEnd(1_000, 'x'), 250);
      member.checkpoint();
      if (member === restarted) member.restart();
    }
  }
  assert.deepEqual(restarted.machine.digest(), steady.machine.digest());
  assert.deepEqual(new Set(prefixes.map((prefix) => listLost(steady, prefix).length)), new Set([188]));
  assert.equal(listLost(steady, 'root').length, 1);
});

test('only the owner of a session can explain its losses, and only once', () => {
  const member = new MachineMember();
  lose(member, 'a', 1, { author: 'ann', rulesIndex: 0 });
  const senders = [{ author: 'bo', rulesIndex: 0 }, { author: 'ann' }, { author: 'ann', rulesIndex: 0 }];
  for (const [i, sender] of [...senders, ...senders].entries())
    member.do({ type: 'lossExplain', session: 1, explanation: `${i}` }, sender);
  assert.equal(listLost(member)[0]?.explanation, '2');
});
