import type { Span } from './key-bytes.ts';
import { type KeyNode, living } from './key-version.ts';

/** Larger buckets are split. A million keys need 2,000 to 4,000 buckets. */
const maxBucket = 512;
/** Bucket size after a bulk load. It leaves room for inserts before the first split. */
const loadedBucket = 384;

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
    for (let at = 0; at < sorted.length; at += loadedBucket) {
      this.#buckets.push(bucketOf(sorted.slice(at, at + loadedBucket)));
    }
  }

  /** The key must not be in the index yet. */
  insert(node: KeyNode): void {
    const buckets = this.#buckets;
    if (buckets.length === 0) {
      buckets.push(bucketOf([node]));
      return;
    }
    const at = this.#find(node.key);
    const bucket = buckets[at]!;
    const { nodes } = bucket;
    const position = lowerBound(nodes, node.key);
    nodes.splice(position, 0, node);
    if (living(node) !== null) bucket.living += 1;
    if (nodes.length <= maxBucket) return;
    // Split at the end for sequential inserts, so that they leave full buckets.
    const cut = position === nodes.length - 1 ? position : nodes.length >>> 1;
    const behind = bucketOf(nodes.splice(cut));
    bucket.living -= behind.living;
    buckets.splice(at + 1, 0, behind);
  }

  /** The key must be in the index and already counted as deleted. */
  remove(key: string): void {
    const at = this.#find(key);
    const { nodes } = this.#buckets[at]!;
    nodes.splice(lowerBound(nodes, key), 1);
    if (nodes.length === 0) this.#buckets.splice(at, 1);
  }

  adjustLiveCount(key: string, change: 1 | -1): void {
    this.#buckets[this.#find(key)]!.living += change;
  }

  /** Returns the number of live keys in the span. */
  countIn({ low, high }: Span): number {
    if (low >= high || this.#buckets.length === 0) return 0;
    const first = this.#find(low);
    const last = this.#find(high);
    let count = livingBelow(this.#buckets[last]!, high) - livingBelow(this.#buckets[first]!, low);
    for (let at = first; at < last; at++) count += this.#buckets[at]!.living;
    return count;
  }

  /** See `KeyIndex.forEach`. With `existing`, buckets that contain only deleted keys are skipped. */
  forEach({ high, low }: Span, visit: (node: KeyNode) => boolean, existing = false): boolean {
    if (low >= high || this.#buckets.length === 0) return true;
    const last = this.#find(high);
    for (let at = this.#find(low); at <= last; at++) {
      const bucket = this.#buckets[at]!;
      if (existing && bucket.living === 0) continue;
      const { nodes } = bucket;
      const end = at === last ? lowerBound(nodes, high) : nodes.length;
      for (let position = lowerBound(nodes, low); position < end; position++) {
        const node = nodes[position]!;
        if (existing && living(node) === null) continue;
        if (!visit(node)) return false;
      }
    }
    return true;
  }

  forEachDescending({ high, low }: Span, visit: (node: KeyNode) => boolean, existing = false): boolean {
    if (low >= high || this.#buckets.length === 0) return true;
    const first = this.#find(low);
    for (let at = this.#find(high); at >= first; at--) {
      const bucket = this.#buckets[at]!;
      if (existing && bucket.living === 0) continue;
      const { nodes } = bucket;
      const end = at === first ? lowerBound(nodes, low) : 0;
      for (let position = lowerBound(nodes, high) - 1; position >= end; position--) {
        const node = nodes[position]!;
        if (existing && living(node) === null) continue;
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

function bucketOf(nodes: KeyNode[]): Bucket {
  return { from: nodes[0]!.key, nodes, liveCount: livingIn(nodes, 0, nodes.length) };
}

function livingBelow({ liveCount: all, nodes }: Bucket, key: string): number {
  const position = lowerBound(nodes, key);
  if (all === nodes.length) return position;
  if (position === nodes.length) return all;
  return livingIn(nodes, 0, position);
}

function livingIn(nodes: readonly KeyNode[], from: number, to: number): number {
  let count = 0;
  for (let at = from; at < to; at++) if (living(nodes[at]!) !== null) count += 1;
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
