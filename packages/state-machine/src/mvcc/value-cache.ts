import { LRUCache } from 'lru-cache';
import type { Column } from './column-table.ts';
import type { Version } from './version.ts';

/** Size of the value cache, and the overhead charged per cached value. */
const maxCacheBytes = 67_108_864;
const entryOverheadBytes = 192;
/** Only one in 2^3 cache hits updates the LRU order. That finds the hot values without a lookup on every read. */
const samplingBits = 3;

/** Values that were recently read from disk. They are kept in a column, so that a hit needs no hash lookup. */
export class ValueCache {
  readonly #values: Column<Version, Uint8Array | null>;
  readonly #order = new LRUCache<Version, true>({
    maxSize: maxCacheBytes,
    dispose: (_, version) => this.#values.set(version, null),
  });
  #random = 1;

  constructor(values: Column<Version, Uint8Array | null>) {
    this.#values = values;
  }

  get(version: Version): Uint8Array | null {
    const value = this.#values.get(version);
    if (value === null) return null;
    // Sample pseudo-randomly. With a counter, a loop over eight keys would always refresh the same one.
    this.#random = (Math.imul(this.#random, 1_664_525) + 1_013_904_223) | 0;
    if (this.#random >>> (32 - samplingBits) === 0) this.#order.get(version);
    return value;
  }

  add(version: Version, value: Uint8Array): void {
    this.#values.set(version, value);
    this.#order.set(version, true, { size: value.length + entryOverheadBytes });
  }

  evict(version: Version): void {
    if (this.#values.get(version) !== null) this.#order.delete(version);
  }
}
