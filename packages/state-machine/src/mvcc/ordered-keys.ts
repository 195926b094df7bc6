import { partitionPoint } from '@conclave/formats';
import type { Range } from '@conclave/protocol';
import type { Span } from '../encoding/key-bytes.ts';
import { runToCompletion, type Steps } from '../steps.ts';
import type { KeyId } from './key-table.ts';
import { sortKeys } from './sort-keys.ts';

/** Larger buckets are split. A million keys need 2,000 to 4,000 buckets. */
const maxBucketSize = 512;
/** Neighbors that are no larger together are merged, so that no churn can leave each key a bucket of its own. */
const mergedBucketSize = 256;
/** Bucket size after a bulk load. It leaves room for inserts before the first split. */
const loadedBucketSize = 384;
const bucketsPerStep = 16;

interface Bucket {
  /** Inclusive lower bound of the bucket's keys. Ignored for the first bucket. */
  readonly from: string;
  /** In ascending key order, never empty. */
  readonly ids: KeyId[];
  /** Number of keys that are not deleted. */
  liveCount: number;
}

export interface ScanOptions {
  /** Default: ascending. */
  readonly order?: Range['order'];
  /** Whether to visit deleted keys that still have history. Default: false. */
  readonly includeDeleted?: boolean;
}

/**
 * Keys in byte order, stored as sorted buckets. Every range response includes the total count, and visiting a million
 * keys would block the member for half a second, so each bucket keeps a count of its live keys.
 */
export class OrderedKeys {
  readonly #buckets: Bucket[] = [];
  readonly #nameOf: (id: KeyId) => string;
  readonly #isLive: (id: KeyId) => boolean;

  constructor(nameOf: (id: KeyId) => string, isLive: (id: KeyId) => boolean) {
    this.#nameOf = nameOf;
    this.#isLive = isLive;
  }

  /** The time that `count` takes is proportional to this number. */
  get bucketCount(): number {
    return this.#buckets.length;
  }

  /** Fills an empty index with distinct keys. Reorders `ids`. */
  *load(ids: KeyId[]): Steps<void> {
    yield* sortKeys(ids, this.#nameOf);
    for (let index = 0; index < ids.length; index += loadedBucketSize) {
      this.#buckets.push(this.#createBucket(ids.slice(index, index + loadedBucketSize)));
      if (this.#buckets.length % bucketsPerStep === 0) yield;
    }
  }

  /** The key must be live and not in the index yet. */
  insert(id: KeyId): void {
    if (this.#buckets.length === 0) return runToCompletion(this.load([id]));
    const key = this.#nameOf(id);
    const index = this.#findBucket(key);
    const bucket = this.#buckets[index]!;
    const { ids } = bucket;
    const position = this.#lowerBound(ids, key);
    ids.splice(position, 0, id);
    bucket.liveCount += 1;
    if (ids.length <= maxBucketSize) return;
    // Splitting at the new key would pack ascending inserts better, but give each descending insert its own bucket.
    const upper = this.#createBucket(ids.splice(ids.length >>> 1));
    bucket.liveCount -= upper.liveCount;
    this.#buckets.splice(index + 1, 0, upper);
  }

  /** The key must be in the index and already counted as deleted. */
  remove(id: KeyId): void {
    const index = this.#findBucket(this.#nameOf(id));
    const { ids } = this.#buckets[index]!;
    ids.splice(ids.indexOf(id), 1);
    if (ids.length === 0) this.#buckets.splice(index, 1);
    else this.#mergeIfSmall(index);
    this.#mergeIfSmall(index - 1);
  }

  #mergeIfSmall(index: number): void {
    const [lower, upper] = [this.#buckets[index], this.#buckets[index + 1]];
    if (lower === undefined || upper === undefined || lower.ids.length + upper.ids.length > mergedBucketSize) return;
    lower.ids.push(...upper.ids);
    lower.liveCount += upper.liveCount;
    this.#buckets.splice(index + 1, 1);
  }

  /** Records that a key in the index was recreated (1) or deleted (-1). */
  adjustLiveCount(id: KeyId, change: 1 | -1): void {
    this.#buckets[this.#findBucket(this.#nameOf(id))]!.liveCount += change;
  }

  /** Returns the number of live keys in the span. */
  count({ low, high }: Span): number {
    if (low >= high || this.#buckets.length === 0) return 0;
    const first = this.#findBucket(low);
    const last = this.#findBucket(high);
    let count = this.#countLiveBelow(this.#buckets[last]!, high) - this.#countLiveBelow(this.#buckets[first]!, low);
    for (let i = first; i < last; i++) count += this.#buckets[i]!.liveCount;
    return count;
  }

  /** See `VersionStore.scan`. */
  scan({ high, low }: Span, visit: (id: KeyId) => boolean, { includeDeleted = false, order }: ScanOptions): boolean {
    if (low >= high || this.#buckets.length === 0) return true;
    const isDescending = order === 'descending';
    const first = this.#findBucket(low);
    const last = this.#findBucket(high);
    for (let step = 0; step <= last - first; step++) {
      const index = isDescending ? last - step : first + step;
      const { ids, liveCount } = this.#buckets[index]!;
      if (liveCount === 0 && !includeDeleted) continue;
      const start = index === first ? this.#lowerBound(ids, low) : 0;
      const end = index === last ? this.#lowerBound(ids, high) : ids.length;
      for (let i = 0; i < end - start; i++) {
        const id = ids[isDescending ? end - 1 - i : start + i]!;
        if ((includeDeleted || this.#isLive(id)) && !visit(id)) return false;
      }
    }
    return true;
  }

  /** Returns every `stride`th key, including deleted ones. */
  sample(stride: number): KeyId[] {
    const sample: KeyId[] = [];
    let position = 0;
    for (const { ids } of this.#buckets) {
      for (; position < ids.length; position += stride) sample.push(ids[position]!);
      position -= ids.length;
    }
    return sample;
  }

  /** Returns the index of the bucket that `key` belongs in. Requires at least one bucket. */
  #findBucket(key: string): number {
    return partitionPoint(1, this.#buckets.length, (i) => this.#buckets[i]!.from <= key) - 1;
  }

  /** Returns the position of the first key at or after `key`. */
  #lowerBound(ids: readonly KeyId[], key: string): number {
    return partitionPoint(0, ids.length, (i) => this.#nameOf(ids[i]!) < key);
  }

  #createBucket(ids: KeyId[]): Bucket {
    return { from: this.#nameOf(ids[0]!), ids, liveCount: this.#countLive(ids, ids.length) };
  }

  #countLiveBelow({ ids, liveCount }: Bucket, key: string): number {
    const position = this.#lowerBound(ids, key);
    if (liveCount === ids.length) return position;
    return position === ids.length ? liveCount : this.#countLive(ids, position);
  }

  #countLive(ids: readonly KeyId[], end: number): number {
    let count = 0;
    for (let i = 0; i < end; i++) if (this.#isLive(ids[i]!)) count += 1;
    return count;
  }
}
