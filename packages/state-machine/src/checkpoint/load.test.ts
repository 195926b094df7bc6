import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeMetadata, supportedLevels } from '@conclave/protocol';
import { command, MachineMember } from '../../testing/member.ts';
import {
  acquire,
  compact,
  election,
  everything,
  expire,
  lock,
  one,
  put,
  range,
  release,
  remove,
  session,
  sessionOpen,
} from '../../testing/operations.ts';
import { bytes, hex } from '../../testing/plain.ts';
import { decodeRecord, encodeRecord, recordKey } from '../encoding/record.ts';
import { DamagedStateError, UnsupportedLevelError } from '../errors.ts';
import { leasesTable } from '../sessions/tables.ts';
import { StateMachine } from '../state-machine.ts';
import { StateLoader } from './load.ts';

test('loading detects flipped bits and missing, truncated or misplaced records', () => {
  const member = populatedMember();
  const records = member.store.sorted();
  const loads = (changed: typeof records): void => {
    const { applied, digest } = member.saved!;
    const loader = new StateLoader({ values: member.store, applied, digest });
    loader.add(changed);
    loader.finish();
  };
  loads(records);
  for (const [i, record] of records.entries()) {
    for (let bit = 0; bit < record.value.length * 8; bit += 5) {
      const value = record.value.slice();
      value[bit >> 3]! ^= 1 << (bit & 7);
      assert.throws(() => loads(records.with(i, { key: record.key, value })), DamagedStateError);
    }
    assert.throws(() => loads(records.toSpliced(i, 1)), DamagedStateError, `without ${hex(record.key)}`);
    const cut = { key: record.key, value: record.value.subarray(0, -1) };
    assert.throws(() => loads(records.with(i, cut)), DamagedStateError);
    const other = records[(i + 1) % records.length]!;
    assert.throws(() => loads(records.with(i, { key: record.key, value: other.value })), DamagedStateError);
  }
});

test('loading detects missing history, which the state digest does not cover', () => {
  const member = new MachineMember();
  for (const value of ['1', '2', '3', '4', '5']) {
    member.do(put('a', value));
    member.checkpoint();
  }
  member.do(compact(2));
  member.checkpoint();
  const { applied, digest } = member.saved!;
  const records = member.store.sorted();
  for (const [i, { key }] of records.entries()) {
    const loader = new StateLoader({ values: member.store, applied, digest });
    const load = (): unknown => {
      loader.add(records.toSpliced(i, 1));
      return loader.finish();
    };
    assert.throws(load, DamagedStateError, `without ${hex(key)}`);
  }
});

test('a stored value that is damaged or missing is never served', () => {
  const member = populatedMember();
  const [key, record] = [...member.store.records].find(([, { value }]) => hex(value).includes(hex(bytes('kept'))))!;
  const value = record.value.slice();
  value[Buffer.from(value).indexOf('kept')]! ^= 1;
  member.store.records.set(key, { key: record.key, value });
  assert.throws(() => member.machine.query(range(one('k'))), DamagedStateError);
  member.store.records.delete(key);
  assert.throws(() => member.machine.query(range(one('k'))), DamagedStateError);
  // A failure inside apply is permanent, because the entry may be half applied.
  assert.throws(() => member.do(put('k', 'x', { returnPrevious: true })), DamagedStateError);
  assert.throws(() => member.do(put('z', 'x')), /must stop/);
  assert.throws(() => member.machine.takeCheckpoint(), /must stop/);
  assert.throws(() => member.machine.query(range(everything)), /must stop/);
});

test('a read reports a missing history block', () => {
  const member = populatedMember();
  member.store.records.clear();
  assert.throws(() => member.machine.query(range(one('k'))), /history block 0 is missing/);
});

test('loading rejects records that are out of order', () => {
  const member = populatedMember();
  const { applied, digest } = member.saved!;
  const loader = new StateLoader({ values: member.store, applied, digest });
  assert.throws(() => loader.add(member.store.sorted().toReversed()), DamagedStateError);
});

test('loading names a record that has a valid checksum but does not fit', () => {
  const member = populatedMember();
  const { applied, digest } = member.saved!;
  const load = (key: Uint8Array, value: Uint8Array): void =>
    new StateLoader({ values: member.store, applied, digest }).add([{ key, value }]);
  const [lease, response] = [0x02, 0x06].map((prefix) => member.store.sorted().find(({ key }) => key[0] === prefix)!);
  const { row } = decodeRecord(lease!.key, leasesTable.fields, lease!.value);
  const otherKey = recordKey(0x02, 9);
  const { value } = encodeRecord(otherKey, leasesTable.fields, row);
  const name = 'DamagedStateError';
  assert.throws(() => load(otherKey, value), { name, message: /^record 020+9: the fields belong to another key/ });
  assert.throws(() => load(response!.key, response!.value), {
    name,
    message: /^record 06\w+: the session .* is missing/,
  });
  assert.throws(() => load(recordKey(0x7f), value), { name, message: 'record 7f: unknown table' });
});

test('session metadata keeps any name across a restart (msgpackr#159)', () => {
  const member = new MachineMember();
  const metadata = JSON.parse('{"b":"1","__proto__":"2","7":"3"}') as Record<string, string>;
  member.do({ ...sessionOpen(), metadata: encodeMetadata(metadata) });
  member.checkpoint();
  member.restart();
  assert.deepEqual(member.machine.describeLease(1)?.metadata, encodeMetadata(metadata));
});

test('an entry of a later version stops the member', () => {
  const machine = new StateMachine({ values: { read: () => undefined } });
  const known = command(put('a', '1'));
  const later = known.slice();
  assert.equal(later[1], 1, 'the version is the first field');
  later[1] = supportedLevels.maxLevel + 1;
  assert.throws(() => machine.apply(1, 1, later), UnsupportedLevelError);
  assert.throws(() => machine.apply(1, 1, known), /must stop/);
});

test('entries are applied in order and once', () => {
  const member = new MachineMember();
  member.do(put('a', '1'));
  assert.throws(() => member.machine.apply(1, 1, null), /entry 1 after 1/);
  assert.throws(() => member.machine.apply(3, 1, null), /entry 3 after 1/);
  assert.throws(() => member.machine.apply(2, 0, null), /term 0 after 1/);
  assert.equal(member.apply({ term: 1, command: null }).response, null);
});

test('a checkpoint encodes each changed record once and skips short-lived records', () => {
  const member = new MachineMember();
  member.do(sessionOpen());
  member.checkpoint();
  let fence = 0;
  for (let i = 0; i < 1_000; i++) {
    const acquired = member.do(acquire(lock('a')), session(1, i * 2 + 1, Math.max(1, i * 2)));
    assert.ok(acquired.response?.type === 'lockAcquire' && acquired.response.state === 'held');
    fence = acquired.response.fence;
    member.do(release(i * 2 + 1, fence), session(1, i * 2 + 2, i * 2 + 1));
  }
  assert.equal(fence, 1_001);
  const { changes } = member.checkpoint();
  // The counters, the session's ring, and the last two cached responses.
  const found = changes.map(({ key }) => key[0]!).toSorted((a, b) => a - b);
  assert.deepEqual(found, [0x01, 0x06, 0x10, 0x10]);
});

test('entries encode the records that they change in batches, and count them until the next checkpoint', () => {
  const member = new MachineMember();
  for (let i = 0; i < 10_000; i++) member.do({ type: 'leaseGrant', ttlMs: 10_000 });
  const encodedByEntries = member.machine.encodedBytes;
  member.machine.digest();
  assert.ok(encodedByEntries > 0.8 * member.machine.encodedBytes);
  member.checkpoint();
  assert.equal(member.machine.encodedBytes, 0);
  member.restart();
  assert.equal(member.machine.counts.leases, 10_000);
});

test('the deletions of a small entry count until the next checkpoint', () => {
  const member = new MachineMember();
  for (let i = 0; i < 100; i++) member.do(put(`${i}`.padEnd(1_000, 'k'), ''));
  member.checkpoint();
  member.do(remove(everything));
  assert.ok(member.machine.encodedBytes > 100_000);
});

test('values stay in memory until a durable checkpoint holds them', () => {
  const member = new MachineMember();
  member.do(put('a', '1'));
  const taken = member.machine.takeCheckpoint();
  member.do(put('b', '2'));
  member.machine.query(range(everything));
  assert.equal(member.store.reads, 0);
  member.store.write(taken.changes);
  member.machine.checkpointDurable(taken.token);
  member.machine.query(range(everything));
  assert.equal(member.store.reads, 1);
});

/** Returns a checkpointed member with keys, sessions, locks and cached responses. */
function populatedMember(): MachineMember {
  const member = new MachineMember();
  member.do(sessionOpen(1));
  member.do(sessionOpen(2));
  member.do(put('k', 'kept', { lease: 2 }), session(2, 1));
  member.do(put('k2', '1'), { identity: { by: 'key', key: bytes('key') }, author: 'ann', reason: 'why' });
  member.do(remove(one('k2')));
  member.do(acquire(election('e'), { lockDelayMs: 50 }), session(1, 1));
  member.do(acquire(election('e')), session(2, 2));
  member.do(acquire(lock('l')), session(2, 3));
  member.do(acquire(lock('l')), session(2, 4));
  member.do(Uint8Array.of(0xc1), session(2, 5));
  member.do(expire(1, 1));
  member.checkpoint();
  return member;
}
