// Tests `KeyTable`, `OrderedKeys` and `sortKeys` together, with enough keys to split buckets and grow shards.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromLatin1 } from '@conclave/formats';
import * as fc from 'fast-check';
import { runToCompletion } from '../steps.ts';
import { type KeyId, KeyTable } from './key-table.ts';
import { OrderedKeys } from './ordered-keys.ts';

/** Applies each change to the indexes and to a plain map that records whether the key is live. */
class IndexWithModel {
  readonly table = new KeyTable();
  readonly model = new Map<string, boolean>();
  readonly #nameOf = (id: KeyId): string => this.table.name(id);
  readonly #isLive = (id: KeyId): boolean => this.model.get(this.table.name(id))!;
  readonly index = new OrderedKeys(this.#nameOf, this.#isLive);

  put(key: string): void {
    const wasLive = this.model.get(key);
    const id = this.table.findOrAdd(fromLatin1(key));
    this.model.set(key, true);
    if (wasLive === undefined) this.index.insert(id);
    else if (!wasLive) this.index.adjustLiveCount(id, 1);
    assert.equal(this.table.size, this.model.size);
  }

  delete(key: string): void {
    if (this.model.get(key) !== true) return;
    this.model.set(key, false);
    this.index.adjustLiveCount(this.#find(key)!, -1);
  }

  compact(key: string): void {
    if (this.model.get(key) !== false) return;
    const id = this.#find(key)!;
    this.index.remove(id);
    this.table.remove(id);
    this.model.delete(key);
    assert.equal(this.#find(key), null);
  }

  /** Rebuilds the index with the bulk loader. */
  reloaded(): OrderedKeys {
    const loaded = new OrderedKeys(this.#nameOf, this.#isLive);
    runToCompletion(loaded.load([...this.model.keys()].map((key) => this.#find(key)!)));
    return loaded;
  }

  check(index: OrderedKeys, low: string, high: string): void {
    const inRange = [...this.model.keys()].filter((key) => key >= low && key < high).toSorted();
    const live = inRange.filter((key) => this.model.get(key));
    for (const order of ['ascending', 'descending'] as const) {
      for (const includeDeleted of [false, true]) {
        const visited: string[] = [];
        index.scan({ low, high }, (id) => visited.push(this.table.name(id)) > 0, { order, includeDeleted });
        assert.deepEqual(order === 'ascending' ? visited : visited.toReversed(), includeDeleted ? inRange : live);
      }
    }
    assert.equal(index.count({ low, high }), live.length);
  }

  #find(key: string): KeyId | null {
    return this.table.find(fromLatin1(key));
  }
}

test('ranges and counts match a full scan, after inserts and after a bulk load', async () => {
  const key = fc.string({ maxLength: 3, unit: fc.constantFrom('a', 'aaa', 'b', '\u0000', '\u00ff') });
  const step = fc.tuple(fc.constantFrom('put', 'delete', 'compact'), key);
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 300, size: 'max' }), fc.array(fc.tuple(key, key)), (steps, spans) => {
      const subject = new IndexWithModel();
      for (const [what, one] of steps) subject[what](one);
      for (const index of [subject.index, subject.reloaded()]) {
        for (const [low, high] of spans) subject.check(index, low, high);
      }
    }),
  );
});

test('buckets are split and removed correctly in any insertion order', () => {
  for (const stride of [1, 7_919, 40_000 - 1]) {
    const keys = Array.from({ length: 40_000 }, (_, i) => `${(i * stride) % 40_000}`.padStart(6, '0'));
    const subject = new IndexWithModel();
    for (const key of keys) subject.put(key);
    for (const key of keys) if (key < '016000' || key.endsWith('7')) subject.delete(key);
    for (const index of [subject.index, subject.reloaded()]) {
      subject.check(index, '', 'z');
      subject.check(index, '000100', '022000');
      subject.check(index, '015999', '016001');
    }
    for (const key of keys) subject.compact(key);
    subject.check(subject.index, '', 'z');
    subject.check(subject.index, '000100', '022000');
    for (const key of keys) subject.delete(key);
    for (const key of keys) subject.compact(key);
    assert.equal(subject.table.size, 0);
    subject.check(subject.index, '', 'z');
    subject.put('again');
    subject.check(subject.index, '', 'z');
  }
});

test('descending inserts after a full bucket do not get a bucket each', () => {
  const subject = new IndexWithModel();
  for (let i = 0; i < 512; i++) subject.put(`a/${i}`);
  for (let i = 9_999; i >= 8_000; i--) subject.put(`b/${i}`);
  assert.ok(subject.index.bucketCount <= 20, `${subject.index.bucketCount} buckets`);
  subject.check(subject.index, '', 'z');
});

test('deleting most keys of each bucket leaves few buckets', () => {
  const subject = new IndexWithModel();
  const keys = Array.from({ length: 10_000 }, (_, i) => String(i).padStart(5, '0'));
  for (const key of keys) subject.put(key);
  const deleted = keys.filter((_, i) => i % 200 !== 0);
  for (const key of deleted) subject.delete(key);
  for (const key of deleted) subject.compact(key);
  assert.equal(subject.index.bucketCount, 1);
  subject.check(subject.index, '', 'z');
});

test('iteration stops when the callback returns false', () => {
  const subject = new IndexWithModel();
  for (const key of ['a', 'b', 'c']) subject.put(key);
  const seen: string[] = [];
  const twice = (id: KeyId): boolean => seen.push(subject.table.name(id)) % 2 === 1;
  subject.index.scan({ low: '', high: 'z' }, twice, {});
  subject.index.scan({ low: '', high: 'z' }, twice, { order: 'descending' });
  assert.deepEqual(seen, ['a', 'b', 'c', 'b']);
});
