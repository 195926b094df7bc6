import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeOperation, encodeResult, limits, type Operation, type RangeResult } from '@conclave/protocol';
import { command, MachineMember } from '../../testing/member.ts';
import { between, compact, everything, one, put, range, remove, txn } from '../../testing/operations.ts';
import { bytes, fromHex, plain, plainEvents, text } from '../../testing/plain.ts';
import { maxComparedBytes } from '../bounds.ts';

const kib = 1_024;

test('a delete over the quota of the cluster deletes nothing, and the error says how to raise it', () => {
  const member = new MachineMember();
  const allow = (limit: number) =>
    member.do({ type: 'quotaSet', prefixes: [], principals: [], cluster: [{ resource: 'deleteKeys', limit }] });
  allow(1_024);
  for (let i = 0; i < 1_025; i++) member.do(put(`k${i}`, 'v'));
  member.checkpoint();
  member.restart();
  for (const operation of [remove(everything), txn([remove(between('k', 'k5')), remove(between('k5', 'l'))])]) {
    const { response, events } = member.do(operation);
    assert.deepEqual([codeOf(response), events], ['TOO_LARGE', null]);
    assert.match(JSON.stringify(response), /deletes 1025 keys; the limit is 1024.*quota set --delete-keys/);
  }
  assert.match(JSON.stringify(allow(200_001).response), /deleteKeys must be 1024 to 200000, got 200001/);
  allow(1_025);
  assert.equal(member.do(remove(everything)).events?.events.length, 1_025);
});

test('the size of the values limits neither a delete nor a lease', () => {
  const member = new MachineMember();
  member.do({ type: 'leaseGrant', ttlMs: 1_000 });
  const value = new Uint8Array(limits.maxValueBytes);
  for (let i = 0; i < 24; i++) member.do({ ...put(`k${i}`, '', { lease: 1 }), value });
  assert.equal(member.do(remove(everything)).events?.events.length, 24);
});

test('the largest value can be read in a transaction, compared and returned as the previous one', () => {
  const member = new MachineMember();
  const value = new Uint8Array(limits.maxRaisedValueBytes);
  const apply = (operation: Operation) => {
    const { response } = member.do(encodeOperation(operation, limits.maxRaisedOperationBytes));
    assert.ok(response !== null && response.type !== 'error', `${operation.type} failed`);
    return encodeResult(response).length > value.length;
  };
  apply({ ...put('a', ''), value });
  member.checkpoint();
  member.restart();
  const compares = [{ target: 'value', key: bytes('a'), relation: '=', operand: value }] as const;
  assert.equal(apply(txn([put('b', ''), range(one('a')), range(everything)], { compares })), true);
  assert.equal(apply(remove(one('a'), true)), true);
});

test('a delete is rejected if the previous entries it returns are too large', () => {
  const member = new MachineMember();
  const large = 'x'.repeat(900 * kib);
  for (const key of ['a', 'b']) member.do(put(key, large));
  assert.equal(codeOf(member.do(remove(everything, true)).response), 'TOO_LARGE');
  assert.equal(typeOf(member.do(remove(everything)).response), 'delete');
});

test('a writing command reads at most maxReadsPerEntry entries', () => {
  const member = new MachineMember();
  for (let i = 0; i < limits.maxReadsPerEntry + 10; i++) member.do(put(`k${i}`, 'v'));
  const { response } = member.do(txn([put('a', '1'), range(between('k', 'l'), { limit: 300 }), range(everything)]));
  assert.ok(response?.type === 'txn');
  const ranges = response.results.map((result) =>
    result.type === 'range' ? [result.entries.length, result.more] : [],
  );
  assert.deepEqual(ranges, [[], [300, true], [limits.maxReadsPerEntry - 300, true]]);
  const rejected = member.do(remove(between('k', 'l'), true)).response;
  assert.equal(codeOf(rejected), 'TOO_LARGE');
  assert.match(rejected?.type === 'error' ? rejected.message : '', /1001 previous entries; the limit is 1000/);
});

test('the compares of a transaction read a bounded number of bytes', () => {
  const member = new MachineMember();
  const large = 'v'.repeat(limits.maxValueBytes);
  const keys = Array.from({ length: 12 }, (_, i) => `large ${i}`);
  for (const key of keys) member.do(put(key, large));
  member.checkpoint();
  const runCompares = (relation: '=' | '<' | '>', count: number): string | null => {
    const compares = keys
      .slice(0, count)
      .map((key) => ({ target: 'value', key: bytes(key), relation, operand: bytes('a') }) as const);
    return codeOf(member.do(txn([put('done', '')], { compares })).response);
  };
  assert.equal(runCompares('>', Math.floor(maxComparedBytes / limits.maxValueBytes)), null);
  assert.equal(runCompares('>', keys.length), 'TOO_LARGE');
  const { reads } = member.store;
  assert.equal(runCompares('=', keys.length), null, 'different lengths need no read');
  assert.equal(member.store.reads, reads);
});

test('a transaction with one invalid step changes nothing', () => {
  const member = new MachineMember();
  const lease = member.do({ type: 'leaseGrant', ttlMs: 5_000 }).response;
  assert.ok(lease?.type === 'leaseGrant');
  const steps = [put('a', '1'), put('b', '2', { lease: lease.lease + 1 })];
  assert.equal(codeOf(member.do(txn(steps)).response), 'NOT_FOUND');
  assert.equal(member.machine.revision, 1);
  assert.equal(read(member).count, 0);
});

test('keys that begin with 0x00 cannot be written', () => {
  const member = new MachineMember();
  // A put of the key 0x00 0x01, encoded by hand because the codec rejects it.
  const put00 = Uint8Array.of(0x95, 0x01, 0xc4, 0x02, 0x00, 0x01, 0xc4, 0x00, 0xc0, 0xc2);
  const { response } = member.do(put00);
  assert.equal(codeOf(response), 'INVALID_ARGUMENT');
  assert.match(response?.type === 'error' ? response.message : '', /reserved/);
  assert.equal(member.machine.revision, 1);
});

test('a range returns the entries that fit, at least one, and reports whether there are more', () => {
  const member = new MachineMember();
  for (const key of ['a', 'b', 'c']) member.do(put(key, 'x'.repeat(700 * kib)));
  const first = read(member);
  assert.deepEqual([first.entries.length, first.more, first.count], [1, true, 3]);
  const keysOnly = read(member, { keysOnly: true });
  assert.deepEqual([keysOnly.entries.length, keysOnly.more], [3, false]);
  const backwards = read(member, { order: 'descending', limit: 2 });
  assert.deepEqual([text(backwards.entries[0]!.key), backwards.entries.length, backwards.more], ['c', 1, true]);
});

test('the largest value can be read in a transaction and returned as the previous entry', () => {
  const member = new MachineMember();
  const largest = 'x'.repeat(limits.maxValueBytes);
  for (const key of ['a', 'b']) member.do(put(key, largest));
  const reads = [range(one('a')), range(one('b'))];
  for (const result of [member.do(txn([put('c', ''), ...reads])).response, member.machine.query(txn(reads))]) {
    assert.ok(result?.type === 'txn', result?.type);
    const pages = result.results.flatMap((page) => (page.type === 'range' ? [[page.entries.length, page.more]] : []));
    assert.deepEqual(pages, [
      [1, false],
      [0, true],
    ]);
  }
  const replaced = member.do(put('a', largest, { returnPrevious: true })).response;
  assert.equal(replaced?.type === 'put' && replaced.previous?.value?.length, limits.maxValueBytes);
});

test('keys are ordered as bytes', () => {
  const member = new MachineMember();
  for (const key of ['\u00ff', 'b', '\u0080', 'ab', 'a', '\u0001']) member.do(put(key, ''));
  assert.deepEqual(
    read(member).entries.map(({ key }) => text(key)),
    ['\u0001', 'a', 'ab', 'b', '\u0080', '\u00ff'],
  );
});

test('a read in a transaction sees earlier writes and reports their revision', () => {
  const member = new MachineMember();
  member.do(put('a', '1'));
  const { response } = member.do(txn([range(everything), put('b', '2'), remove(one('a')), range(everything)]));
  assert.ok(response?.type === 'txn');
  const [before, , , after] = response.results;
  assert.ok(before?.type === 'range' && after?.type === 'range');
  assert.deepEqual([before.revision, before.entries.map(({ key }) => text(key))], [2, ['a']]);
  assert.deepEqual([after.revision, after.entries.map(({ key }) => text(key))], [3, ['b']]);
});

test('a read-only transaction and a delete of nothing do not advance the revision', () => {
  const member = new MachineMember();
  member.do(put('a', '1'));
  for (const operation of [txn([range(everything)]), remove(one('b')), txn([remove(one('b'))])]) {
    const { revision, events } = member.do(operation);
    assert.deepEqual([revision, events], [2, null]);
  }
});

test('values read from disk are cached, except in large scans', () => {
  const member = new MachineMember();
  for (let i = 0; i < 1_001; i++) member.do(put(`many/${1_000 + i}`, 'v'.repeat(i < 2 ? 40_000 : 1)));
  member.do(put('few', 'v'));
  member.checkpoint();
  member.restart();
  let reads = 0;
  const stored = member.store.read.bind(member.store);
  member.store.read = (key) => {
    reads++;
    return stored(key);
  };
  const readsOf = (operation: ReturnType<typeof range>): number[] =>
    [1, 2].map(() => {
      reads = 0;
      member.machine.query(operation);
      return reads;
    });
  assert.deepEqual(readsOf(range(between('many/', 'many0'), { limit: 2 })), [2, 2], 'it looks like 40 MB');
  assert.deepEqual(readsOf(range(between('few', 'few0'))), [1, 0]);
  readsOf(range(one('many/1000')));
  assert.deepEqual(readsOf(range(one('few'))), [0, 0], 'cached, although another block was read in between');
  assert.deepEqual(readsOf(range(between('many/1002', 'many0'))), [32, 0], 'many keys, but few bytes');
});

test('a page does not evict its own cached values, which its last step would have to read all at once', () => {
  const member = new MachineMember();
  const value = 'v'.repeat(8 * kib);
  for (const prefix of 'abc') for (let i = 0; i < 50; i++) member.do(put(`${prefix}${i}`, value));
  member.checkpoint();
  member.store.cacheBytes = 100 * value.length;
  member.restart();
  // This fills the cache, and the values of `a` are the oldest in it.
  for (const keys of [between('a', 'b'), between('c', 'd')]) member.machine.query(range(keys));
  member.store.reads = 0;
  member.machine.query(range(between('a', 'c')));
  assert.equal(member.store.reads, 50);
});

test('a delete at the compacted revision is still delivered to a watch from there (etcd#18089, #19179)', () => {
  const member = new MachineMember();
  member.do(put('a', '1'));
  member.do(remove(one('a')));
  const live = [member.do(put('b', '1')).events!];
  member.do(compact(3));
  member.checkpoint();
  while (!member.machine.sweep(100).done);
  member.checkpoint();
  member.restart();
  const { revisions } = member.machine.history(3, 1e6);
  assert.deepEqual(
    revisions.map(({ revision, events }) => [revision, events.map(({ type }) => type)]),
    [
      [3, ['delete']],
      [4, ['put']],
    ],
  );
  assert.deepEqual(plainEvents(revisions.slice(1)), plainEvents(live));
  assert.throws(() => member.machine.history(2, 1e6), { code: 'COMPACTED' });
});

test('a read inside a transaction cannot specify a revision (etcd#18667)', () => {
  const member = new MachineMember();
  member.do(put('a', '1'));
  // The encoder rejects such a transaction, and apply rejects a hand-encoded one.
  assert.throws(() => command(txn([range(one('a'), { revision: 1 })])), { code: 'INVALID_ARGUMENT' });
  const encoded = fromHex('94039091982092c40161c0010000c2c2c090');
  const { response } = member.do(encoded);
  assert.equal(codeOf(response), 'INVALID_ARGUMENT');
  assert.match(response?.type === 'error' ? response.message : '', /transaction/);
});

test('the compacted revision is the oldest readable one', () => {
  const member = new MachineMember();
  for (const value of ['2', '3', '4']) member.do(put('a', value));
  member.do(compact(3));
  assert.equal(text(read(member, { revision: 3 }).entries[0]!.value!), '3');
  const old = member.machine.query(range(everything, { revision: 2 }));
  assert.ok(old.type === 'error');
  assert.deepEqual([old.code, old.details['oldest']], ['COMPACTED', 3]);
  assert.equal(codeOf(member.machine.query(range(everything, { revision: 5 }))), 'FUTURE_REVISION');
});

test('sweeping removes what was compacted, a bounded number of records at a time', () => {
  const member = new MachineMember();
  for (let i = 0; i < 50; i++) member.do(put('a', `${i}`));
  member.do(remove(one('a')));
  member.checkpoint();
  member.do(put('b', ''));
  member.checkpoint();
  member.do(compact(53));
  let removed = 0;
  for (let sweep = member.machine.sweep(8); ; sweep = member.machine.sweep(8)) {
    assert.ok(sweep.removed <= 8);
    removed += sweep.removed;
    if (sweep.done) break;
  }
  assert.equal(removed, 51);
  member.checkpoint();
  assert.equal(member.store.records.size, 3, 'the counters, the history digest and one block');
});

test('history keeps the author, reason and time of each revision', () => {
  const member = new MachineMember();
  const author = { author: 'ann', reason: 'rollout 7 \u{1f680}', wallTimeMs: 1_790_000_000_000 };
  member.do(put('a', '1'), author);
  member.checkpoint();
  member.restart();
  const { revision: _, events: __, ...found } = member.machine.history(1, 1e6).revisions[0]!;
  assert.deepEqual(found, author);
});

test('modifiedSince omits unchanged values', () => {
  const member = new MachineMember();
  member.do(put('a', '1'));
  member.do(put('b', '2'));
  const { entries } = read(member, { modifiedSince: 2 });
  assert.deepEqual(plain(entries.map(({ value }) => value)), [null, plain(bytes('2'))]);
});

test('a range can return only its first entry by revision', () => {
  const member = new MachineMember();
  member.do(put('d', ''));
  member.do(txn([put('c', ''), put('b', '')]));
  member.do(put('a', ''));
  member.do(put('d', ''));
  member.do(remove(one('a')));
  const find = (target: string, max: number, options: Parameters<typeof range>[1] = {}): unknown[] => {
    const query = { ...range(everything, options), first: { target, max } };
    const { count, entries, more } = member.machine.query(query) as RangeResult;
    return [entries.map(({ key }) => text(key)).join(), more, count];
  };
  assert.deepEqual(find('createRevision', Infinity), ['d', true, 3]);
  assert.deepEqual(find('createRevision', Infinity, { order: 'descending' }), ['b', true, 3]);
  assert.deepEqual(find('createRevision', Infinity, { order: 'descending', revision: 5 }), ['a', true, 4]);
  assert.deepEqual(find('createRevision', 2, { order: 'descending' }), ['d', false, 3]);
  assert.deepEqual(find('modRevision', Infinity), ['b', true, 3]);
  assert.deepEqual(find('modRevision', 2), ['', false, 3]);
});

function read(member: MachineMember, more: Parameters<typeof range>[1] = {}): RangeResult {
  const result = member.machine.query(range(everything, more));
  assert.ok(result.type === 'range');
  return result;
}

function codeOf(response: { readonly type: string } | null): string | null {
  return response !== null && 'code' in response ? String(response.code) : null;
}

function typeOf(response: { readonly type: string } | null): string | null {
  return response === null ? null : response.type;
}
