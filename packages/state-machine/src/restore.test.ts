import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MachineMember } from '../testing/member.ts';
import {
  acquire,
  election,
  everything,
  expire,
  lock,
  namespace,
  one,
  put,
  range,
  session,
  sessionOpen,
} from '../testing/operations.ts';
import { bytes, text } from '../testing/plain.ts';
import { reincarnation } from './restore.ts';

test('a restore ends all sessions and holds, advances fences, and compacts history', () => {
  const member = new MachineMember();
  member.do(sessionOpen(1));
  member.do(sessionOpen(2));
  member.do(put('kept', '1'));
  member.do(put('gone', '1', { lease: 1 }));
  for (const id of [1, 2]) {
    member.do(acquire(lock('a'), { lockDelayMs: 900 }), session(id, 1));
    member.do(acquire(election('e')), session(id, 2));
  }
  member.do(put('keyed', '1'), { identity: { by: 'key', key: Uint8Array.of(1) } });
  member.do(sessionOpen(3));
  member.do(acquire(lock('delayed'), { lockDelayMs: 900 }), session(3, 1));
  member.do(expire(3, 1));
  const before = member.machine.revision;
  member.machine.bypassLog(reincarnation(5, 2));
  member.checkpoint();
  while (!member.machine.sweep(10).done);
  member.checkpoint();
  member.restart();
  const { machine } = member;
  assert.equal(machine.incarnation, 2);
  assert.ok(machine.revision >= before + 2 ** 40);
  assert.deepEqual(machine.deadlines(), { leases: [], delays: [] });
  assert.throws(() => machine.history(before, 1e6), { code: 'COMPACTED' });
  const found = machine.query(range(everything));
  assert.ok(found.type === 'range');
  assert.deepEqual(
    found.entries.map(({ key }) => text(key)),
    ['kept', 'keyed'],
  );
  assert.equal(
    member.store.comparable().length,
    4,
    'the counters, the lost hold, the history digest and the retention',
  );
  assert.equal(member.store.versionCount, 2);
  // The client may have cached a write that the backup lacks, so `modifiedSince` is ignored.
  const known = machine.query(range(everything, { modifiedSince: before + 5 }));
  assert.ok(known.type === 'range' && known.entries.every(({ value }) => value !== null));
  const opened = member.do(sessionOpen(1)).response;
  // New IDs must also exceed those that the old cluster issued after the backup.
  assert.ok(opened?.type === 'sessionOpen' && opened.session > 2 ** 40, 'session IDs are not reused');
  const granted = member.do(acquire(lock('a')), session(opened.session, 1)).response;
  assert.ok(granted?.type === 'lockAcquire' && granted.state === 'held' && granted.fence > before + 2 ** 40);
});

test('restores keep the history of documents, and refuse the revisions that they have skipped', () => {
  const member = new MachineMember();
  member.do(namespace('shop/'));
  const key = 'shop/config/limits';
  const write = (value: string): number => {
    member.do(put('other', value));
    return member.do(put(key, value), { author: 'ann', reason: `to ${value}` }).revision;
  };
  const restore = (incarnation: number): void => {
    member.machine.bypassLog(reincarnation(5, incarnation));
    member.checkpoint();
    while (!member.machine.sweep(10).done);
    member.checkpoint();
    member.restart();
  };
  const readAt = (revision: number, name = key): string | undefined => {
    const found = member.machine.query(range(one(name), { revision }));
    if (found.type === 'error') return found.code;
    return found.type === 'range' ? text(found.entries[0]?.value ?? bytes('')) : undefined;
  };
  const [first, second] = [write('1'), write('2')];
  restore(2);
  const start = member.machine.revision;
  const third = write('3');
  restore(3);
  // The jump of the revision exceeds the limit on revisions, which must not end extended history.
  member.do({ type: 'retentionApply' });
  write('4');
  member.do({ type: 'retentionApply' });
  while (!member.machine.sweep(10).done);

  const found = member.machine.query({ type: 'history', key: bytes(key), before: null, limit: 0 });
  assert.deepEqual(found.type === 'history' && found.changes.map(({ author, reason }) => `${author} ${reason}`), [
    'ann to 4',
    'ann to 3',
    'ann to 2',
    'ann to 1',
  ]);
  assert.deepEqual([readAt(first), readAt(second), readAt(start), readAt(third)], ['1', '2', '2', '3']);
  for (const lost of [second + 1, start - 1, third + 1]) assert.equal(readAt(lost), 'COMPACTED');
  assert.equal(readAt(third, 'other'), 'COMPACTED');
  assert.throws(() => member.machine.history(third, 1e6), { code: 'COMPACTED' });
});
