import type { Span } from '../encoding/key-bytes.ts';
import { type KeyNode, liveVersion } from './key-version.ts';

/**
 * All keys that have history, including deleted keys. A hash map serves single-key lookups and a sorted structure
 * serves ranges. Without the hash map, lookups took about 7% of a follower's time per put.
 */
export class KeyIndex {
  readonly #nodes = new Map<string, KeyNode>();
  readonly #ordered = new OrderedKeys();
  /** Keys that are waiting for `finishLoading`. */
  #loading = new SortedRuns();

  get size(): number {
    return this.#nodes.size;
  }

  get(key: string): KeyNode | undefined {
    return this.#nodes.get(key);
  }

  insert(node: KeyNode): void {
    this.#nodes.set(node.key, node);
    this.#ordered.insert(node);
  }

  /** Bulk `insert`. The key is visible to `get` immediately, and to ranges after `finishLoading`. */
  load(node: KeyNode): void {
    this.#nodes.set(node.key, node);
    this.#loading.add(node);
  }

  /** Builds the sorted index. Call it after all versions have been loaded. */
  finishLoading(): void {
    this.#ordered.fill(this.#loading.take());
    this.#loading = new SortedRuns();
  }

  /** Removes a key whose latest version is a deletion. */
  remove(key: string): void {
    this.#nodes.delete(key);
    this.#ordered.remove(key);
  }

  markLive(key: string): void {
    this.#ordered.adjustLiveCount(key, 1);
  }

  markDeleted(key: string): void {
    this.#ordered.adjustLiveCount(key, -1);
  }

  /** Returns the number of live keys in `span`. */
  count(span: Span): number {
    return this.#ordered.countIn(span);
  }

  /**
   * Visits the keys of `span` in ascending order until `visit` returns false, and returns whether it reached the end.
   * `liveOnly` skips deleted keys. `visit` must not insert or remove keys.
   */
  forEach(span: Span, visit: (node: KeyNode) => boolean, liveOnly = false): boolean {
    return this.#ordered.forEach(span, visit, liveOnly);
  }

  /** Like `forEach`, in descending order. */
  forEachDescending(span: Span, visit: (node: KeyNode) => boolean, liveOnly = false): boolean {
    return this.#ordered.forEachDescending(span, visit, liveOnly);
  }
}

/** Larger buckets are split. A million keys need 2,000 to 4,000 buckets. */
const maxBucketSize = 512;
/** Bucket size after a bulk load. It leaves room for inserts before the first split. */
const loadedBucketSize = 384;

interface Bucket {
  /** Inclusive lower bound of the bucket's keys. Ignored for the first bucket. */
  readonly from: string;
  /** Ascending, never empty. */
  readonly nodes: KeyNode[];
  /** Number of nodes that are not deleted. */
  liveCount: number;
}

/**
 * Keys in byte order, stored as sorted buckets. Every range response includes the total count, and visiting a million
 * keys would block the member for half a second, so each bucket keeps a count of its live keys.
 */
export class OrderedKeys {
  #buckets: Bucket[] = [];

  /** Replaces the contents. `sorted` must be ascending and free of duplicates. */
  fill(sorted: readonly KeyNode[]): void {
    this.#buckets = [];
    for (let index = 0; index < sorted.length; index += loadedBucketSize) {
      this.#buckets.push(createBucket(sorted.slice(index, index + loadedBucketSize)));
    }
  }

  /** The key must not be in the index yet. */
  insert(node: KeyNode): void {
    const buckets = this.#buckets;
    if (buckets.length === 0) {
      buckets.push(createBucket([node]));
      return;
    }
    const index = this.#find(node.key);
    const bucket = buckets[index]!;
    const { nodes } = bucket;
    const position = lowerBound(nodes, node.key);
    nodes.splice(position, 0, node);
    if (liveVersion(node) !== null) bucket.liveCount += 1;
    if (nodes.length <= maxBucketSize) return;
    // Split at the end for sequential inserts, so that they leave full buckets.
    const splitIndex = position === nodes.length - 1 ? position : nodes.length >>> 1;
    const upper = createBucket(nodes.splice(splitIndex));
    bucket.liveCount -= upper.liveCount;
    buckets.splice(index + 1, 0, upper);
  }

  /** The key must be in the index and already counted as deleted. */
  remove(key: string): void {
    const index = this.#find(key);
    const { nodes } = this.#buckets[index]!;
    nodes.splice(lowerBound(nodes, key), 1);
    if (nodes.length === 0) this.#buckets.splice(index, 1);
  }

  adjustLiveCount(key: string, change: 1 | -1): void {
    this.#buckets[this.#find(key)]!.liveCount += change;
  }

  /** Returns the number of live keys in the span. */
  countIn({ low, high }: Span): number {
    if (low >= high || this.#buckets.length === 0) return 0;
    const first = this.#find(low);
    const last = this.#find(high);
    let count = countLiveBelow(this.#buckets[last]!, high) - countLiveBelow(this.#buckets[first]!, low);
    for (let i = first; i < last; i++) count += this.#buckets[i]!.liveCount;
    return count;
  }

  /** See `KeyIndex.forEach`. With `liveOnly`, buckets that contain only deleted keys are skipped. */
  forEach({ high, low }: Span, visit: (node: KeyNode) => boolean, liveOnly = false): boolean {
    if (low >= high || this.#buckets.length === 0) return true;
    const last = this.#find(high);
    for (let i = this.#find(low); i <= last; i++) {
      const bucket = this.#buckets[i]!;
      if (liveOnly && bucket.liveCount === 0) continue;
      const { nodes } = bucket;
      const end = i === last ? lowerBound(nodes, high) : nodes.length;
      for (let position = lowerBound(nodes, low); position < end; position++) {
        const node = nodes[position]!;
        if (liveOnly && liveVersion(node) === null) continue;
        if (!visit(node)) return false;
      }
    }
    return true;
  }

  forEachDescending({ high, low }: Span, visit: (node: KeyNode) => boolean, liveOnly = false): boolean {
    if (low >= high || this.#buckets.length === 0) return true;
    const first = this.#find(low);
    for (let i = this.#find(high); i >= first; i--) {
      const bucket = this.#buckets[i]!;
      if (liveOnly && bucket.liveCount === 0) continue;
      const { nodes } = bucket;
      const end = i === first ? lowerBound(nodes, low) : 0;
      for (let position = lowerBound(nodes, high) - 1; position >= end; position--) {
        const node = nodes[position]!;
        if (liveOnly && liveVersion(node) === null) continue;
        if (!visit(node)) return false;
      }
    }
    return true;
  }

  /** Returns the index of the bucket that `key` belongs in. Requires at least one bucket. */
  #find(key: string): number {
    const buckets = this.#buckets;
    let low = 1;
    let high = buckets.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (buckets[middle]!.from <= key) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}

function createBucket(nodes: KeyNode[]): Bucket {
  return { from: nodes[0]!.key, nodes, liveCount: countLive(nodes, 0, nodes.length) };
}

function countLiveBelow({ liveCount, nodes }: Bucket, key: string): number {
  const position = lowerBound(nodes, key);
  if (liveCount === nodes.length) return position;
  if (position === nodes.length) return liveCount;
  return countLive(nodes, 0, position);
}

function countLive(nodes: readonly KeyNode[], from: number, to: number): number {
  let count = 0;
  for (let i = from; i < to; i++) if (liveVersion(nodes[i]!) !== null) count += 1;
  return count;
}

/** Returns the position of the first node at or after `key`. */
function lowerBound(sorted: readonly KeyNode[], key: string): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]!.key < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

const runLength = 16_384;

/**
 * Incremental merge sort for bulk loading, at half the cost of inserting each key. Runs are merged as keys arrive, so
 * even a million keys cause no long pause.
 */
export class SortedRuns {
  #unsorted: KeyNode[] = [];
  /** Longest first. */
  readonly #runs: (readonly KeyNode[])[] = [];

  /** Keys must be unique. */
  add(node: KeyNode): void {
    if (this.#unsorted.push(node) === runLength) this.#finishRun();
  }

  /** Returns all keys in ascending order. */
  take(): readonly KeyNode[] {
    this.#finishRun();
    while (this.#runs.length > 1) this.#mergeLast();
    return this.#runs.pop() ?? [];
  }

  #finishRun(): void {
    const run = this.#unsorted;
    this.#unsorted = [];
    if (run.length === 0) return;
    this.#runs.push(run.toSorted((a, b) => (a.key < b.key ? -1 : 1)));
    while (this.#runs.length > 1 && this.#runs.at(-2)!.length <= this.#runs.at(-1)!.length) this.#mergeLast();
  }

  #mergeLast(): void {
    const later = this.#runs.pop()!;
    const earlier = this.#runs.pop()!;
    this.#runs.push(merge(earlier, later));
  }
}

function merge(a: readonly KeyNode[], b: readonly KeyNode[]): readonly KeyNode[] {
  // Fast path for keys that were written sequentially.
  if (a.at(-1)!.key < b[0]!.key) return a.concat(b);
  const merged: KeyNode[] = [];
  let [i, j] = [0, 0];
  while (i < a.length && j < b.length) merged.push(a[i]!.key < b[j]!.key ? a[i++]! : b[j++]!);
  while (i < a.length) merged.push(a[i++]!);
  while (j < b.length) merged.push(b[j++]!);
  return merged;
}
