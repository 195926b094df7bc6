import { toLatin1 } from '../encoding/key-bytes.ts';
import { type Column, ColumnTable } from './column-table.ts';
import { halfSipHash } from './sip-hash.ts';
import type { Version } from './version.ts';

/** A key's row number in the `KeyTable`. */
export type KeyId = number & { readonly brand: 'KeyId' };

/** The Web Crypto global of Node.js and browsers. */
declare const crypto: { getRandomValues(array: Int32Array): Int32Array };

/**
 * Assigns an ID to each key that has a version.
 *
 * This is a chained hash table that grows by linear hashing (Litwin 1980). An insert splits at most one bucket, so the
 * member never pauses to rehash.
 */
export class KeyTable {
  /** Like the seed of V8's `Map`, the secret affects only the choice of buckets. No ID or result depends on it. */
  readonly #secret = crypto.getRandomValues(new Int32Array(2));

  readonly #rows = new ColumnTable<KeyId>({ rowBytes: 16 });
  readonly #hash = this.#rows.int32();
  readonly #nextInBucket = this.#rows.link<KeyId>();
  readonly #name = this.#rows.object<string>();
  /** The key's newest version, or `null` for a key that was just added. */
  readonly latest: Column<KeyId, Version | null> = this.#rows.link();
  /** Number of the key's versions that follow its last shortcut. See `Shortcuts`. */
  readonly sinceShortcut: Column<KeyId, number> = this.#rows.int32();

  readonly #buckets = new ColumnTable<number>({ rowBytes: 4 });
  readonly #firstInBucket = this.#buckets.link<KeyId>();
  #bucketCount = 1;
  #size = 0;

  constructor() {
    this.#firstInBucket.set(this.#buckets.allocate(), null);
  }

  get size(): number {
    return this.#size;
  }

  /** Returns the key as a Latin-1 string. */
  name(id: KeyId): string {
    return this.#name.get(id)!;
  }

  find(key: Uint8Array): KeyId | null {
    return this.#find(key, halfSipHash(this.#secret, key));
  }

  findOrAdd(key: Uint8Array): KeyId {
    const hash = halfSipHash(this.#secret, key);
    return this.#find(key, hash) ?? this.#add(key, hash);
  }

  remove(id: KeyId): void {
    this.#relink(this.#bucketOf(this.#hash.get(id)), id);
    this.#rows.free(id);
    this.#size -= 1;
  }

  #find(key: Uint8Array, hash: number): KeyId | null {
    for (let id = this.#firstInBucket.get(this.#bucketOf(hash)); id !== null; id = this.#nextInBucket.get(id)) {
      if (this.#hash.get(id) === hash && isSameKey(this.name(id), key)) return id;
    }
    return null;
  }

  #add(key: Uint8Array, hash: number): KeyId {
    const id = this.#rows.allocate();
    this.#hash.set(id, hash);
    this.#name.set(id, toLatin1(key));
    this.latest.set(id, null);
    this.sinceShortcut.set(id, 0);
    this.#link(id);
    this.#size += 1;
    if (this.#size > this.#bucketCount) this.#split();
    return id;
  }

  /** Returns the bucket's row. The hash's low bits select it, with one bit less if that bucket does not exist yet. */
  #bucketOf(hash: number): number {
    const mask = -1 >>> Math.clz32(this.#bucketCount);
    const bucket = hash & mask;
    return 1 + (bucket < this.#bucketCount ? bucket : bucket & (mask >>> 1));
  }

  /** Adds a bucket and moves its keys out of the bucket that held them so far. */
  #split(): void {
    const source = this.#bucketOf(this.#bucketCount);
    this.#firstInBucket.set(this.#buckets.allocate(), null);
    this.#bucketCount += 1;
    this.#relink(source, null);
  }

  /** Empties a bucket and links its keys where they now belong, except for `dropped`. */
  #relink(bucket: number, dropped: KeyId | null): void {
    let id = this.#firstInBucket.get(bucket);
    this.#firstInBucket.set(bucket, null);
    while (id !== null) {
      const next = this.#nextInBucket.get(id);
      if (id !== dropped) this.#link(id);
      id = next;
    }
  }

  #link(id: KeyId): void {
    const bucket = this.#bucketOf(this.#hash.get(id));
    this.#nextInBucket.set(id, this.#firstInBucket.get(bucket));
    this.#firstInBucket.set(bucket, id);
  }
}

function isSameKey(name: string, key: Uint8Array): boolean {
  if (name.length !== key.length) return false;
  for (let i = 0; i < key.length; i++) if (name.charCodeAt(i) !== key[i]) return false;
  return true;
}
