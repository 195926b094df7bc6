import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ColumnTable } from './column-table.ts';
import { maxPackedBytes, ValueCache } from './value-cache.ts';
import type { Version } from './version.ts';

const capacityBytes = 262_144;

interface Cached {
  readonly version: Version;
  readonly value: Uint8Array;
}

class Fixture {
  readonly #rows = new ColumnTable<Version>({ rowBytes: 8 });
  readonly cache = new ValueCache(this.#rows.float64(), capacityBytes);

  /** Caches a value that differs from all others. */
  add(length: number): Cached {
    const version = this.#rows.allocate();
    const value = Uint8Array.from({ length }, (_, i) => version + i);
    this.cache.add(version, value);
    return { version, value };
  }

  get({ value, version }: Cached): Uint8Array | null {
    return this.cache.get(version, value.length);
  }
}

test('returns values of every size, including those that end a segment', () => {
  const fixture = new Fixture();
  const lengths = [0, ...Array.from({ length: 16 }, () => maxPackedBytes), maxPackedBytes + 1, 0, 1, 100_000, 7];
  for (const cached of lengths.map((length) => fixture.add(length)))
    assert.deepEqual(fixture.get(cached), cached.value);
});

test('copies a value, so that the caller can reuse its buffer', () => {
  const fixture = new Fixture();
  for (const length of [10, maxPackedBytes + 1]) {
    const cached = fixture.add(length);
    const original = cached.value.slice();
    cached.value.fill(0);
    assert.deepEqual(fixture.get(cached), original);
  }
});

test('stays within its capacity, keeps a value that is in use, and never changes a returned view', () => {
  const fixture = new Fixture();
  const hot = fixture.add(1_000);
  const others: Cached[] = [];
  const views: (Uint8Array | null)[] = [];
  for (let i = 0; i < 2_000; i++) {
    others.push(fixture.add(1_000));
    views.push(fixture.get(others[i]!));
    assert.deepEqual(fixture.get(hot), hot.value);
  }
  const retained = others.filter((cached) => fixture.get(cached) !== null);
  assert.ok(retained.length * 1_000 <= capacityBytes, `${retained.length} values are cached`);
  for (const cached of retained) assert.deepEqual(fixture.get(cached), cached.value);
  for (const [i, view] of views.entries()) assert.deepEqual(view, others[i]!.value);
});

test('packs values into a new segment after large values have evicted the open one', () => {
  const fixture = new Fixture();
  const evicted = fixture.add(10);
  for (let i = 0; i < 4; i++) fixture.add(capacityBytes / 4);
  const added = fixture.add(10);
  assert.deepEqual([fixture.get(evicted), fixture.get(added)], [null, added.value]);
});

test('a reused row does not get the value of its previous version', () => {
  const fixture = new Fixture();
  const cached = fixture.add(10);
  fixture.cache.forget(cached.version);
  assert.equal(fixture.get(cached), null);
});
