// Values are packed into segments, and a column holds the address of each version's value:
//
//     version │ address                 segment 7 (evicted)    segment 8            segment 9 (open)
//     ────────┼────────────────         ┌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌┐     ┌─────┬───┬────┐     ┌────┬─────────┐
//      1      │ 7 × 64 KiB + 300        ╎                ╎     │     │ 2 │    │     │ 3  │  free   │
//      2      │ 8 × 64 KiB + 512        └╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌┘     └─────┴───┴────┘     └────┴─────────┘
//      3      │ 9 × 64 KiB
//
// Caching a value is then a copy without an allocation, which is cheap enough to do on writes. Segment numbers are
// never reused, so eviction does not have to visit the column.
import { LRUCache } from 'lru-cache';
import type { Column } from './column-table.ts';
import type { Version } from './version.ts';

const maxCacheBytes = 67_108_864;
const segmentBytes = 65_536;
/** Largest value that shares a segment. This bounds the unused space at the end of a segment. */
export const maxPackedBytes = 4_096;
/** An address in segment 0, which never exists. */
const notCached = 0;

export type ValueCacheFactory = (addresses: Column<Version, number>) => ValueCache;

/** Recently used values. Eviction drops the least recently used segment. */
export class ValueCache {
  readonly #addresses: Column<Version, number>;
  readonly #segments: LRUCache<number, Uint8Array>;
  #lastSegment = 0;
  /** The address of the next packed value, and the room that is left in its segment. */
  #nextAddress = notCached;
  #freeBytes = 0;

  constructor(addresses: Column<Version, number>, maxBytes: number) {
    this.#addresses = addresses;
    this.#segments = new LRUCache({
      maxSize: Math.min(maxBytes, maxCacheBytes),
      sizeCalculation: ({ length }) => length,
    });
  }

  /** Returns a view of a segment, or `null` if the value is not cached. The bytes of a view never change. */
  get(version: Version, length: number): Uint8Array | null {
    const address = this.#addresses.get(version);
    const offset = address % segmentBytes;
    return this.#segmentAt(address)?.subarray(offset, offset + length) ?? null;
  }

  /** Counts as a use, so that the value is likely to be there when the caller reads it. */
  has(version: Version): boolean {
    return this.#segmentAt(this.#addresses.get(version)) !== undefined;
  }

  /** Copies the value into the cache. */
  add(version: Version, value: Uint8Array): void {
    const address = value.length > maxPackedBytes ? this.#addSegment(new Uint8Array(value)) : this.#pack(value);
    this.#addresses.set(version, address);
  }

  /** Must be called for a new version, because a reused row still holds the address of its previous version. */
  forget(version: Version): void {
    this.#addresses.set(version, notCached);
  }

  #pack(value: Uint8Array): number {
    // The last byte stays free, so that `#nextAddress` never points into the following segment.
    let segment = value.length < this.#freeBytes ? this.#segmentAt(this.#nextAddress) : undefined;
    if (segment === undefined) {
      segment = new Uint8Array(segmentBytes);
      this.#nextAddress = this.#addSegment(segment);
      this.#freeBytes = segmentBytes;
    }
    const address = this.#nextAddress;
    segment.set(value, segmentBytes - this.#freeBytes);
    this.#nextAddress += value.length;
    this.#freeBytes -= value.length;
    return address;
  }

  /** Returns the address of the segment's first byte. */
  #addSegment(segment: Uint8Array): number {
    this.#segments.set(++this.#lastSegment, segment);
    return this.#lastSegment * segmentBytes;
  }

  #segmentAt(address: number): Uint8Array | undefined {
    return this.#segments.get(Math.floor(address / segmentBytes));
  }
}
