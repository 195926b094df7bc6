// The logs of the agreement test are too short to fill blocks, reuse rows or need shortcuts. These tests do all three.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Operation } from '@conclave/protocol';
import * as fc from 'fast-check';
import { command, type LogEntry, MachineMember } from '../../testing/member.ts';
import { between, compact, everything, one, put, range, remove, txn } from '../../testing/operations.ts';
import { bytes, plain, plainEvents, text } from '../../testing/plain.ts';
import { RunningDigest } from '../encoding/digest.ts';
import { DamagedStateError } from '../errors.ts';
import { RetentionRecord } from '../keys/retention.ts';
import { Sweeper } from '../keys/sweeper.ts';
import type { StateMachine } from '../state-machine.ts';
import { runToCompletion, type Steps } from '../steps.ts';
import { BlockStore } from './block-store.ts';
import { historyTables } from './history-tables.ts';
import type { Version, VersionKind } from './version.ts';
import { VersionStore } from './version-store.ts';

/** Returns an integer in [0, bound). */
type Random = (bound: number) => number;

test('long random logs match a model that copies all keys at every revision', async () => {
  await fc.assert(fc.property(fc.noShrink(fc.integer()), runAgainstModel), { numRuns: 5 });
});

function runAgainstModel(seed: number): void {
  const random: Random = (bound) => {
    seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((seed / 2 ** 32) * bound);
  };
  const [idle, busy] = [new MachineMember(), new MachineMember()];
  const log: LogEntry[] = [];
  const current = new Map<string, string>();
  // Revisions 0 and 1 have no keys.
  const model = [new Map(current), new Map(current)];
  for (let step = 0; step < 1_500; step++) {
    const operation = random(20) === 0 ? randomCompaction(random, model.length - 1) : randomWrite(random, current);
    const entry = { term: 1, command: command(operation) };
    log.push(entry);
    busy.apply(entry);
    model[idle.apply(entry).revision] = new Map(current);
    maintain(busy, random, log);

    const prefix = random(2) === 0 ? 'a' : 'b';
    const history = idle.machine.query({ type: 'history', key: bytes(prefix), before: null, limit: 1 });
    assert.ok(history.type === 'history', history.type);
    const revision = history.oldest + random(model.length - history.oldest);
    const expected = [...model[revision]!].filter(([key]) => key.startsWith(prefix));
    assert.deepEqual(read(busy, range(between(prefix, `${prefix}~`), { revision })), new Map(expected));
  }
  assert.deepEqual(busy.machine.digest(), idle.machine.digest());
  busy.do(put('last', ''));
  compactAll(busy);
  assert.equal(busy.store.versionCount, current.size + 1);
}

/** Also applies the write to `model`. Half of all writes go to two keys. */
function randomWrite(random: Random, model: Map<string, string>): Operation {
  const randomKey = (): string => `${random(2) === 0 ? 'a' : 'b'}${random(2) * random(20)}`;
  const keys = new Set(Array.from({ length: random(10) === 0 ? 30 : 1 }, randomKey));
  const steps = [...keys].map((key) => {
    if (random(4) === 0 && model.delete(key)) return remove(one(key));
    model.set(key, `${random(1_000)}`.repeat(random(200) === 0 ? 5_000 : random(10)));
    return put(key, model.get(key)!);
  });
  return txn(steps);
}

function randomCompaction(random: Random, revision: number): Operation {
  if (random(8) === 0) return compact(Math.max(1, revision - random(200)), random(2) === 0);
  if (random(4) > 0) return { type: 'retentionApply' };
  const extendedPrefixes = ['a', 'b'].filter(() => random(2) === 0).map(bytes);
  const limits = {
    ageMs: 0,
    revisions: 16 + random(200),
    bytes: null,
    extendedAgeMs: 0,
    extendedChanges: 16 + random(600),
  };
  return { type: 'retentionSet', extendedPrefixes, ...limits };
}

function maintain(member: MachineMember, random: Random, log: readonly LogEntry[]): void {
  if (random(4) === 0) member.machine.sweep(random(60));
  if (random(40) === 0) member.beginCheckpoint();
  if (random(40) === 0) member.finishCheckpoint();
  if (random(150) === 0) for (const entry of log.slice(member.restart())) member.apply(entry);
}

test('a paused read is correct while a sweep frees rows and writes reuse them', () => {
  const reads: readonly ((machine: StateMachine) => Steps<unknown>)[] = [
    (machine) => machine.queryInSteps(range(everything, { revision: 21 })),
    (machine) => machine.queryInSteps({ type: 'history', key: bytes('k/0'), before: 41, limit: 0 }),
    function* (machine) {
      return plainEvents((yield* machine.historyInSteps(20, 20_000)).revisions);
    },
  ];
  const putAll = (prefix: string, value: number): Operation =>
    txn(Array.from({ length: 60 }, (_, i) => put(`${prefix}/${i}`, `${value}`)));
  for (const begin of reads) {
    const member = new MachineMember();
    for (let revision = 1; revision <= 40; revision++) member.do(putAll('k', revision));
    member.do(compact(20));
    const expected = plain(runToCompletion(begin(member.machine)));
    const steps = begin(member.machine);
    let step = steps.next();
    assert.equal(step.done, false);
    for (; step.done !== true; step = steps.next()) {
      member.machine.sweep(700);
      member.do(putAll('j', 0));
      member.checkpoint();
    }
    assert.deepEqual(plain(step.value), expected);
  }
});

test('a value from disk does not keep its block in memory', () => {
  const member = new MachineMember();
  member.do(txn([put('a', 'small'), put('b', 'x'.repeat(5_000))]));
  member.checkpoint();
  const result = member.machine.query(range(one('a')));
  assert.equal(result.type === 'range' && result.entries[0]?.value?.buffer.byteLength, 5);
});

test('an updated value is read from the cache, unless its key is new or changes several times per checkpoint', () => {
  const member = new MachineMember();
  member.do(txn([put('updated', '0'), put('counter', '0')]));
  member.checkpoint();
  member.do(put('counter', '1'));
  member.do(put('counter', '2'));
  member.checkpoint();
  member.do(put('updated', '1'));
  member.checkpoint();
  member.do(put('new', '0'));
  member.checkpoint();
  const diskReads = (key: string): number => {
    const before = member.store.reads;
    member.machine.query(range(one(key)));
    return member.store.reads - before;
  };
  const keys = ['updated', 'counter', 'new'];
  assert.deepEqual(keys.map(diskReads), [0, 1, 1]);
  assert.deepEqual(keys.map(diskReads), [0, 0, 0]);
});

test('the entries of a range do not keep the segments of the cache in memory', () => {
  const member = new MachineMember();
  member.do(put('a', 'small'));
  member.checkpoint();
  member.machine.query(range(one('a')));
  for (const keys of [between('a', 'b'), one('a')]) {
    const result = member.machine.query(range(keys));
    assert.equal(result.type === 'range' && result.entries[0]?.value?.buffer.byteLength, 5);
  }
});

test('steady churn uses bounded space and keeps an old removal', () => {
  const member = withRemovedPut();
  for (let round = 0; round < 300; round++) {
    member.do(txn([put('busy', `${round}`), put(`slow/${round % 3}`, '')]));
    compactAll(member);
    if (round % 50 === 0) member.restart();
    assert.ok(member.store.records.size <= 10, `${member.store.records.size} records in round ${round}`);
  }
  assert.ok(storedText(member).includes('doomed'), 'the block was not rewritten');
  member.restart();
  assert.equal(read(member).has('doomed'), false);
});

test('a deleted key stays deleted when its put is still on disk and its deletion is not', () => {
  const member = withRemovedPut();
  assert.ok(storedText(member).includes('doomed'), 'the block was not rewritten');
  member.restart();
  assert.deepEqual([...read(member).keys()], ['kept', 'last']);
});

test('loading detects that the record of removed slots is missing', () => {
  const member = withRemovedPut();
  member.store.write(
    member.store.sorted().flatMap(({ key }) => (key[0] === historyTables.removedSlots ? { key, value: null } : [])),
  );
  assert.throws(() => member.restart(), DamagedStateError);
});

function withRemovedPut(): MachineMember {
  const member = new MachineMember();
  for (const steps of [[put('doomed', ''), put('kept', 'v'.repeat(500))], [remove(one('doomed'))], [put('last', '')]]) {
    member.do(txn(steps));
    member.checkpoint();
  }
  compactAll(member);
  return member;
}

test('small long-lived keys do not keep their large neighbors on disk', () => {
  for (const valueBytes of [300, 4_000, 50_000]) {
    const member = new MachineMember();
    for (let i = 0; i < 100; i++) member.do(txn([put(`kept/${i}`, 'v'), put('busy', 'x'.repeat(valueBytes))]));
    member.do(remove(one('busy')));
    member.checkpoint();
    member.restart();
    compactAll(member);
    assert.ok(storedText(member).length < 100 * 120, `${storedText(member).length} bytes for 100 small keys`);
    member.restart();
    assert.equal(read(member).size, 100);
  }
});

test('a block can be read and rewritten again before its rewrite is durable', () => {
  const member = new MachineMember();
  member.do(txn([put('a', 'x'.repeat(5_000)), put('b', 'x'.repeat(1_000)), put('c', 'kept')]));
  member.checkpoint();
  for (const key of ['a', 'b']) {
    member.do(compact(member.do(remove(one(key))).revision));
    while (!member.machine.sweep(100).done);
    assert.equal(read(member).get('c'), 'kept');
  }
  member.checkpoint();
  member.restart();
  assert.deepEqual([...read(member)], [['c', 'kept']]);
  assert.ok(!storedText(member).includes('xxx'), 'both values were dropped');
});

test('a checkpoint reports the size of each block that it rewrites or deletes', () => {
  const member = new MachineMember();
  const writeBlock = (): unknown => member.do(txn([put('a', 'x'.repeat(5_000)), put('b', 'kept')]));
  const removeAndCheck = (key: string): void => {
    const before = member.store.copy();
    member.do(compact(member.do(remove(one(key))).revision));
    while (!member.machine.sweep(100).done);
    const replaced = member.checkpoint().changes.filter((change) => change.key[0] === historyTables.blocks);
    const known = replaced.filter((change) => before.read(change.key) !== undefined);
    assert.notEqual(known.length, 0);
    for (const change of known) assert.equal(change.freedBytes, before.read(change.key)?.length);
  };
  for (const isLoaded of [false, true]) {
    writeBlock();
    member.checkpoint();
    if (isLoaded) member.restart();
    removeAndCheck('a');
    removeAndCheck('b');
  }
});

test('a rewrite does not give a damaged value a valid checksum', () => {
  const member = new MachineMember();
  member.do(txn([put('a', 'x'.repeat(5_000)), put('b', 'kept')]));
  member.checkpoint();
  const { value } = member.store.sorted().at(-1)!;
  value[Buffer.from(value).indexOf('kept')]! ^= 1;
  member.do(remove(one('a')));
  assert.throws(() => compactAll(member), DamagedStateError);
});

test('keys that come and go reuse their rows', () => {
  const { append, keys, sweeper } = bareStore();
  const retention = new RetentionRecord();
  for (let i = 0; i < 2_000; i++) {
    append(`key/${i}`, 'put');
    const deletion = append(`key/${i}`, 'delete');
    sweeper.sweep(keys.revision(deletion), retention.prefixes, 100);
    assert.ok(deletion <= 3 && keys.size === 1, `row ${deletion}, ${keys.size} keys`);
  }
});

test('a read at an old revision follows a bounded number of links', (context) => {
  const { append, keys } = bareStore();
  for (let i = 0; i < 5_000; i++) append('hot', 'put');
  const { mock } = context.mock.method(keys, 'previous');
  for (const revision of [1, 31, 32, 33, 2_500, 4_999]) {
    mock.resetCalls();
    assert.equal(keys.revision(keys.versionAt(keys.latest(bytes('hot')), revision)!), revision);
    assert.ok(mock.callCount() <= 32, `${mock.callCount()} links`);
  }
});

function bareStore() {
  const blocks = new BlockStore({ read: () => undefined });
  const keys = new VersionStore(blocks, new RunningDigest());
  let revision = 0;
  const append = (name: string, kind: VersionKind): Version => {
    const origin = { revision: ++revision, wallTimeMs: 0, author: null, reason: null, emergency: null };
    const fields = { kind, key: bytes(name), value: bytes(''), createRevision: 0, putCount: 0, lease: 0 };
    return keys.append(origin, fields, keys.get(fields.key));
  };
  return { append, keys, sweeper: new Sweeper(keys, blocks) };
}

function compactAll(member: MachineMember): void {
  member.do(compact(member.machine.revision));
  while (!member.machine.sweep(100).done);
  member.checkpoint();
}

function read(member: MachineMember, query = range(everything)): Map<string, string> {
  const result = member.machine.query(query);
  assert.ok(result.type === 'range', result.type);
  assert.equal(result.count, result.entries.length);
  return new Map(result.entries.map(({ key, value }) => [text(key), Buffer.from(value!).toString()]));
}

function storedText(member: MachineMember): string {
  return Buffer.concat(member.store.sorted().map(({ value }) => value)).toString('latin1');
}

test('block memory is reused, but never under a returned value or a block that is not durable', () => {
  const member = new MachineMember();
  const valueOf = (i: number): string => `${i} `.repeat(i === 50 ? 100_000 : 10_000);
  const buffers = new Set<ArrayBufferLike>();
  const results = [];
  for (let i = 0; i < 200; i++) {
    member.do(put(`k${i}`, valueOf(i)));
    if (i % 20 === 0) member.beginCheckpoint();
    if (i % 20 === 10) member.finishCheckpoint();
    for (const { value } of member.saved?.changes ?? []) if (value !== null) buffers.add(value.buffer);
    results.push(member.machine.query(range(one(`k${i}`))));
  }
  assert.ok(buffers.size < 15, `about 30 slabs of values took ${buffers.size} buffers`);
  member.checkpoint();
  member.restart();
  for (const [i, result] of results.entries()) {
    assert.ok(
      result.type === 'range' && Buffer.from(result.entries[0]!.value!).toString() === valueOf(i),
      `value ${i} has changed`,
    );
  }
});
