import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { KeyIndex } from './key-index.ts';
import { KeyNode, KeyVersion, liveVersion, pushVersion, VersionKind } from './key-version.ts';

function version(revision: number, kind: VersionKind): KeyVersion {
  return new KeyVersion(revision, 0, kind, 0, 0, 0, 0, null);
}

/** Applies each change to a `KeyIndex` and to a plain map that records whether the key is live. */
class IndexWithModel {
  readonly index = new KeyIndex();
  readonly model = new Map<string, boolean>();
  #revision = 0;

  put(key: string): void {
    const node = this.index.get(key);
    const latest = version(++this.#revision, VersionKind.Put);
    if (node === undefined) this.index.insert(new KeyNode(key, latest));
    else {
      const wasThere = liveVersion(node) !== null;
      pushVersion(node, latest);
      if (!wasThere) this.index.markLive(key);
    }
    this.model.set(key, true);
  }

  delete(key: string): void {
    const node = this.index.get(key);
    if (node === undefined || liveVersion(node) === null) return;
    pushVersion(node, version(++this.#revision, VersionKind.Delete));
    this.index.markDeleted(key);
    this.model.set(key, false);
  }

  compact(key: string): void {
    if (this.model.get(key) !== false) return;
    this.index.remove(key);
    this.model.delete(key);
  }

  /** Rebuilds the index with the bulk loader. */
  reloaded(): KeyIndex {
    const loaded = new KeyIndex();
    for (const key of this.model.keys()) loaded.load(this.index.get(key) as KeyNode);
    loaded.finishLoading();
    return loaded;
  }

  check(index: KeyIndex, low: string, high: string): void {
    const inRange = [...this.model.keys()].filter((key) => key >= low && key < high).toSorted();
    const visited: string[] = [];
    const note = ({ key }: KeyNode): boolean => visited.push(key) > 0;
    index.forEach({ low, high }, note);
    assert.deepEqual(visited, inRange);
    visited.length = 0;
    index.forEachDescending({ low, high }, note);
    assert.deepEqual(visited.toReversed(), inRange);
    const existing = inRange.filter((key) => this.model.get(key));
    visited.length = 0;
    index.forEach({ low, high }, note, true);
    assert.deepEqual(visited, existing);
    visited.length = 0;
    index.forEachDescending({ low, high }, note, true);
    assert.deepEqual(visited.toReversed(), existing);
    assert.equal(index.count({ low, high }), inRange.filter((key) => this.model.get(key)).length);
  }
}

test('ranges and counts match a full scan, after inserts and after a bulk load', () => {
  const key = fc.string({ maxLength: 3, unit: fc.constantFrom('a', 'b', 'c', '\u00ff') });
  const step = fc.tuple(fc.constantFrom('put', 'delete', 'compact'), key);
  fc.assert(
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
    assert.equal(subject.index.size, 0);
    subject.check(subject.index, '', 'z');
    subject.put('again');
    subject.check(subject.index, '', 'z');
  }
});

test('iteration stops when the callback returns false', () => {
  const subject = new IndexWithModel();
  for (const key of ['a', 'b', 'c']) subject.put(key);
  const seen: string[] = [];
  const twice = ({ key }: KeyNode): boolean => seen.push(key) % 2 === 1;
  subject.index.forEach({ low: '', high: 'z' }, twice);
  subject.index.forEachDescending({ low: '', high: 'z' }, twice);
  assert.deepEqual(seen, ['a', 'b', 'c', 'b']);
});
