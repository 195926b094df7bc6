import { fromLatin1, toLatin1 } from '@conclave/formats';
import { type Column, ColumnTable } from './column-table.ts';
import { halfSipHash } from './sip-hash.ts';
import type { Version } from './version.ts';

/** A key's row number in the `KeyTable`. */
export type KeyId = number & { readonly brand: 'KeyId' };

/** The Web Crypto global of Node.js and browsers. */
declare const crypto: { getRandomValues(array: Int32Array): Int32Array };

/** The top bits of a key's hash select its shard. With a million keys, growing a shard moves about 4,000 entries. */
const shardBits = 8;

/**
 * Assigns an ID to each key that has a version. The hash table is split into shards that grow independently, so the
 * member never pauses to rehash all keys.
 */
export class KeyTable {
  /** Like the seed of V8's `Map`, the secret affects only the choice of slots. No ID or result depends on it. */
  readonly #secret = crypto.getRandomValues(new Int32Array(2));

  readonly #rows = new ColumnTable<KeyId>({ rowBytes: 8 });
  readonly #name = this.#rows.object<string>();
  /** The key's newest version, or `null` for a key that was just added. */
  readonly latest: Column<KeyId, Version | null> = this.#rows.link();
  /** Number of the key's versions that follow its last shortcut. See `Shortcuts`. */
  readonly sinceShortcut: Column<KeyId, number> = this.#rows.int32();

  readonly #shards = Array.from({ length: 1 << shardBits }, () => new Shard());
  #size = 0;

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
    const hash = halfSipHash(this.#secret, fromLatin1(this.name(id)));
    this.#shardOf(hash).remove(hash, id);
    this.#rows.free(id);
    this.#size -= 1;
  }

  #find(key: Uint8Array, hash: number): KeyId | null {
    const shard = this.#shardOf(hash);
    for (let slot = shard.wrap(hash); !shard.isFree(slot); slot = shard.wrap(slot + 1)) {
      if (shard.hashAt(slot) === hash && isSameKey(this.name(shard.idAt(slot)), key)) return shard.idAt(slot);
    }
    return null;
  }

  #add(key: Uint8Array, hash: number): KeyId {
    const id = this.#rows.allocate();
    this.#name.set(id, toLatin1(key));
    this.latest.set(id, null);
    this.sinceShortcut.set(id, 0);
    this.#shardOf(hash).add(hash, id);
    this.#size += 1;
    return id;
  }

  #shardOf(hash: number): Shard {
    return this.#shards[hash >>> (32 - shardBits)]!;
  }
}

/** A hash table with linear probing. Its capacity is a power of two, and it is at most three quarters full. */
class Shard {
  /** A hash and an ID for each slot. ID 0 marks a free slot. */
  #pairs = new Int32Array(4);
  #size = 0;

  /** Reduces a number modulo the capacity. */
  wrap(slot: number): number {
    return slot & ((this.#pairs.length >>> 1) - 1);
  }

  hashAt(slot: number): number {
    return this.#pairs[slot * 2]!;
  }

  idAt(slot: number): KeyId {
    return this.#pairs[slot * 2 + 1] as KeyId;
  }

  isFree(slot: number): boolean {
    return this.idAt(slot) === 0;
  }

  add(hash: number, id: KeyId): void {
    this.#size += 1;
    if (this.#size > (this.#pairs.length / 2) * 0.75) this.#grow();
    this.#place(hash, id);
  }

  /** The entry must exist. Displaced entries shift back into the gap, so that lookups still reach them. */
  remove(hash: number, id: KeyId): void {
    let gap = this.wrap(hash);
    while (this.idAt(gap) !== id) gap = this.wrap(gap + 1);
    for (let slot = this.wrap(gap + 1); !this.isFree(slot); slot = this.wrap(slot + 1)) {
      if (this.wrap(slot - this.hashAt(slot)) < this.wrap(slot - gap)) continue;
      this.#set(gap, this.hashAt(slot), this.idAt(slot));
      gap = slot;
    }
    this.#set(gap, 0, 0);
    this.#size -= 1;
  }

  #grow(): void {
    const old = this.#pairs;
    this.#pairs = new Int32Array(old.length * 2);
    for (let i = 0; i < old.length; i += 2) if (old[i + 1] !== 0) this.#place(old[i]!, old[i + 1]!);
  }

  #place(hash: number, id: number): void {
    let slot = this.wrap(hash);
    while (!this.isFree(slot)) slot = this.wrap(slot + 1);
    this.#set(slot, hash, id);
  }

  #set(slot: number, hash: number, id: number): void {
    this.#pairs[slot * 2] = hash;
    this.#pairs[slot * 2 + 1] = id;
  }
}

function isSameKey(name: string, key: Uint8Array): boolean {
  if (name.length !== key.length) return false;
  for (let i = 0; i < key.length; i++) if (name.charCodeAt(i) !== key[i]) return false;
  return true;
}
