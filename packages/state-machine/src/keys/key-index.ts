import type { Span } from './key-bytes.ts';
import type { KeyNode } from './key-version.ts';
import { OrderedKeys } from './ordered-keys.ts';
import { SortedRuns } from './sorted-runs.ts';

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

  revived(key: string): void {
    this.#ordered.count(key, 1);
  }

  markDeleted(key: string): void {
    this.#ordered.count(key, -1);
  }

  /** Returns the number of live keys in `span`. */
  count(span: Span): number {
    return this.#ordered.countIn(span);
  }

  /**
   * Visits the keys of `span` in ascending order until `visit` returns false, and returns whether it reached the end.
   * `existing` leaves out keys that do not exist now. `visit` must not insert or remove keys.
   */
  forEach(span: Span, visit: (node: KeyNode) => boolean, existing = false): boolean {
    return this.#ordered.forEach(span, visit, existing);
  }

  /** Like `forEach`, in descending order. */
  forEachDescending(span: Span, visit: (node: KeyNode) => boolean, existing = false): boolean {
    return this.#ordered.forEachDescending(span, visit, existing);
  }
}
