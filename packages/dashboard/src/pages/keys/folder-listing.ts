import type { KeyEntry } from '@conclave/client';
import { compareBytes } from '@conclave/formats';

/** A direct child of a prefix: a key, or a folder that groups keys up to the next `/`. */
export interface Item {
  readonly kind: 'key' | 'folder';
  /** The key, or the folder's prefix including the trailing `/`. */
  readonly start: Uint8Array;
}

/** Reads entries in key order starting at `from`. The result can extend past the prefix. */
export type ReadKeys = (
  from: Uint8Array,
  limit: number,
  signal?: AbortSignal,
) => Promise<{ readonly entries: readonly KeyEntry[]; readonly more: boolean }>;

const slash = 0x2f;
/** A small first page renders quickly. Larger pages then save round trips. */
const firstPageSize = 200;
const pageSize = 2_000;
/** Refreshes use small pages, because the rest of a page is wasted once it enters a large folder. */
const refreshPageSize = 50;
/** Bounds the memory used by the browser tab. */
const maxItems = 500_000;

/**
 * The direct children of a prefix, loaded as the user scrolls. The listing seeks past each subfolder, so a subfolder
 * costs at most one page regardless of its size. Its reads must not overlap.
 */
export class FolderListing {
  readonly #prefix: Uint8Array;
  readonly #read: ReadKeys;
  #items: Item[] = [];
  /** The key at which loading continues, or `null` at the end. */
  #next: Uint8Array | null;

  constructor(prefix: Uint8Array, read: ReadKeys) {
    this.#prefix = prefix;
    this.#read = read;
    this.#next = prefix;
  }

  get rows(): readonly Item[] {
    return this.#items;
  }

  /** Whether the listing has reached its end or `maxItems`. */
  get isComplete(): boolean {
    return this.#next === null || this.#items.length >= maxItems;
  }

  /** Loads items until there are at least `count` or the listing ends. */
  async readTo(count: number): Promise<void> {
    while (this.#items.length < Math.min(count, maxItems) && this.#next !== null) {
      const limit = this.#items.length === 0 ? firstPageSize : pageSize;
      const page = await this.#page(this.#next, limit, null);
      for (const item of page.items) this.#items.push(item);
      this.#next = page.next;
    }
  }

  /** Reloads items `first` through `last`. The range may lie past the end, even of an empty listing. */
  async refresh(first: number, last: number, signal?: AbortSignal): Promise<void> {
    first = Math.max(0, Math.min(first, this.#items.length - 1));
    const from = first === 0 ? this.#prefix : (this.#items[first]?.start ?? this.#prefix);
    const end = this.#items[last + 1]?.start ?? this.#next;
    const reloaded: Item[] = [];
    for (let next: Uint8Array | null = from; next !== null;) {
      const page = await this.#page(next, refreshPageSize, end, signal);
      for (const item of page.items) reloaded.push(item);
      next = page.next;
      // If many keys were appended, leave the rest to on-demand loading.
      if (end === null && reloaded.length > last - first + 1 + pageSize) {
        this.#next = next;
        break;
      }
    }
    this.#items = [...this.#items.slice(0, first), ...reloaded, ...this.#items.slice(last + 1)];
  }

  /** Reads one page. `next` is the start of the following page, or `null` if no keys remain before `end`. */
  async #page(
    from: Uint8Array,
    limit: number,
    end: Uint8Array | null,
    signal?: AbortSignal,
  ): Promise<{ items: Item[]; next: Uint8Array | null }> {
    const { entries, more } = await this.#read(from, limit, signal);
    const items: Item[] = [];
    for (const { keyBytes: key } of entries) {
      if (!startsWith(key, this.#prefix) || (end !== null && compareBytes(key, end) >= 0)) return { items, next: null };
      const last = items.at(-1);
      if (last?.kind === 'folder' && startsWith(key, last.start)) continue;
      const slashAt = key.indexOf(slash, this.#prefix.length);
      if (slashAt === -1) items.push({ kind: 'key', start: key });
      else items.push({ kind: 'folder', start: key.slice(0, slashAt + 1) });
    }
    const last = items.at(-1);
    return { items, next: more && last !== undefined ? keyAfter(last) : null };
  }
}

/** Returns the smallest key that sorts after the item and all of its contents. */
function keyAfter({ kind, start }: Item): Uint8Array {
  const next = new Uint8Array(kind === 'key' ? start.length + 1 : start.length);
  next.set(start);
  if (kind === 'folder') next[next.length - 1] = slash + 1;
  return next;
}

function startsWith(key: Uint8Array, prefix: Uint8Array): boolean {
  return key.length >= prefix.length && prefix.every((byte, i) => key[i] === byte);
}
