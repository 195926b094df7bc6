import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { KeyEntry } from '@conclave/client';
import { FolderListing, type Item, type ReadKeys } from './folder-listing.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** A fake key store that counts its reads. */
class Store {
  keys: string[];
  reads = 0;

  constructor(keys: readonly string[]) {
    this.keys = keys.toSorted();
  }

  readonly read: ReadKeys = async (from, limit) => {
    this.reads++;
    const first = decoder.decode(from);
    const all = this.keys.filter((key) => key >= first);
    const entries = all.slice(0, limit).map((key) => ({ key, keyBytes: encoder.encode(key) }) as KeyEntry);
    return { entries, more: all.length > limit };
  };
}

function names(items: readonly Item[]): string[] {
  return items.map(({ start }) => decoder.decode(start));
}

function numberedKeys(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${prefix}${String(i).padStart(6, '0')}`);
}

test('a listing has keys and folders in order, and skips the contents of folders', async () => {
  const store = new Store(['a', 'b/x', ...numberedKeys('b/y/', 5_000), 'b0', 'c/1', 'd']);
  const listing = new FolderListing(encoder.encode(''), store.read);
  await listing.readTo(100);
  assert.deepEqual(names(listing.rows), ['a', 'b/', 'b0', 'c/', 'd']);
  assert.equal(listing.isComplete, true);
  assert.equal(store.reads, 2);

  const inner = new FolderListing(encoder.encode('b/'), store.read);
  await inner.readTo(100);
  assert.deepEqual(names(inner.rows), ['b/x', 'b/y/']);
});

test('keys are fetched on demand', async () => {
  const store = new Store(numberedKeys('k', 100_000));
  const listing = new FolderListing(encoder.encode('k'), store.read);
  await listing.readTo(50);
  assert.equal(listing.rows.length, 200);
  assert.equal(listing.isComplete, false);
  await listing.readTo(5_000);
  assert.equal(listing.rows.length, 6_200);
  assert.equal(store.reads, 4);
  assert.equal(new Set(names(listing.rows)).size, 6_200);
});

test('a refresh picks up added and removed keys in the viewport only', async () => {
  const store = new Store([...numberedKeys('k', 3_000), 'm/1', 'z']);
  const listing = new FolderListing(encoder.encode(''), store.read);
  await listing.readTo(10_000);
  assert.equal(listing.rows.length, 3_002);
  store.keys = store.keys.filter((key) => key !== 'k000011');
  store.keys = [...store.keys, 'k000012/new', 'k000010a', 'zz'].toSorted();
  store.reads = 0;
  await listing.refresh(10, 30);
  assert.deepEqual(names(listing.rows.slice(9, 15)), [
    'k000009',
    'k000010',
    'k000010a',
    'k000012',
    'k000012/',
    'k000013',
  ]);
  assert.equal(listing.rows.length, 3_003);
  assert.equal(store.reads, 1);
  // Refreshing the last rows also finds keys appended after them.
  await listing.refresh(2_990, listing.rows.length - 1);
  assert.deepEqual(names(listing.rows.slice(-3)), ['m/', 'z', 'zz']);
});

test('a refresh finds new keys if the listing is empty or ends before the viewport', async () => {
  const store = new Store([]);
  const listing = new FolderListing(encoder.encode(''), store.read);
  await listing.readTo(100);
  for (const keys of [
    ['a', 'b'],
    ['a', 'b', 'c'],
  ]) {
    store.keys = keys;
    await listing.refresh(10, 30);
    assert.deepEqual(names(listing.rows), keys);
  }
});
