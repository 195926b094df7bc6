import { partitionPoint } from '@conclave/formats';
import { bounds } from '../bounds.ts';
import type { Entry } from '../entries/entry.ts';

/** An entry with its key as a Latin-1 string, which sorts like the key's bytes. */
export interface Item {
  readonly name: string;
  readonly entry: Entry;
}

type Chunk = readonly Item[];

/** Estimates the memory use of an item. The key is stored twice, as bytes and as a string. */
function estimateBytes({ entry, name }: Item): number {
  return 2 * name.length + entry.value.length + bounds.mirrorEntryBytes;
}

/** Maximum items per chunk. A draft copies each chunk that it modifies. */
const maxChunkItems = 512;

/** An immutable sorted map. A draft produces a new version that shares all unmodified chunks. */
export class SortedEntries {
  static readonly empty: SortedEntries = new SortedEntries([], 0, 0);

  /** No chunk is empty. */
  readonly chunks: readonly Chunk[];
  readonly size: number;
  readonly bytes: number;

  constructor(chunks: readonly Chunk[], size: number, bytes: number) {
    this.chunks = chunks;
    this.size = size;
    this.bytes = bytes;
  }

  get(name: string): Entry | null {
    const chunk = this.chunks[findChunk(this.chunks, name)];
    const item = chunk?.[findPosition(chunk, name)];
    return item?.name === name ? item.entry : null;
  }

  /** Yields the items in [low, high). The range is open-ended if `high` is `null`. */
  *range(low: string, high: string | null, reverse: boolean): Generator<Item, undefined, void> {
    const step = reverse ? -1 : 1;
    const { chunks } = this;
    const first = reverse && high === null ? chunks.length - 1 : findChunk(chunks, reverse ? (high ?? '') : low);
    for (let index = first; index >= 0 && index < chunks.length; index += step) {
      const chunk = chunks[index] as Chunk;
      for (let position = reverse ? chunk.length - 1 : 0; position >= 0 && position < chunk.length; position += step) {
        const item = chunk[position] as Item;
        const [isAbove, isBelow] = [high !== null && item.name >= high, item.name < low];
        if (reverse ? isBelow : isAbove) return;
        if (!isAbove && !isBelow) yield item;
      }
    }
  }

  draft(): Draft {
    return new Draft(this);
  }
}

/** Collects changes for the next version of a `SortedEntries`. */
export class Draft {
  readonly #chunks: Chunk[];
  /** The chunks that this draft created and may modify in place. */
  readonly #ownedChunks = new Set<Chunk>();
  #size: number;
  #bytes: number;

  constructor({ bytes, chunks, size }: SortedEntries) {
    this.#chunks = [...chunks];
    this.#size = size;
    this.#bytes = bytes;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the replaced entry, if any. */
  put(item: Item): Entry | null {
    return this.#replace(item.name, item);
  }

  delete(name: string): Entry | null {
    return this.#replace(name, null);
  }

  #replace(name: string, item: Item | null): Entry | null {
    const index = findChunk(this.#chunks, name);
    const position = findPosition(this.#chunks[index] ?? [], name);
    const candidate = this.#chunks[index]?.[position];
    const existing = candidate?.name === name ? candidate : null;
    if (existing === null && item === null) return null;
    const chunk = this.#ownChunk(index);
    chunk.splice(position, existing === null ? 0 : 1, ...(item === null ? [] : [item]));
    this.#size += (item === null ? 0 : 1) - (existing === null ? 0 : 1);
    this.#bytes += (item === null ? 0 : estimateBytes(item)) - (existing === null ? 0 : estimateBytes(existing));
    if (chunk.length === 0) this.#chunks.splice(index, 1);
    if (chunk.length > maxChunkItems) this.#split(index, chunk);
    return existing?.entry ?? null;
  }

  #ownChunk(index: number): Item[] {
    const existing = this.#chunks[index] ?? [];
    if (this.#ownedChunks.has(existing)) return existing as Item[];
    const copy = [...existing];
    this.#ownedChunks.add(copy);
    this.#chunks[index] = copy;
    return copy;
  }

  #split(index: number, chunk: Item[]): void {
    const upperHalf = chunk.splice(chunk.length / 2);
    this.#ownedChunks.add(upperHalf);
    this.#chunks.splice(index + 1, 0, upperHalf);
  }

  /** The draft must not be used afterward. */
  finish(): SortedEntries {
    return new SortedEntries(this.#chunks, this.#size, this.#bytes);
  }
}

/** Returns the index of the chunk that contains `name`, or would contain it. */
function findChunk(chunks: readonly Chunk[], name: string): number {
  return Math.max(0, partitionPoint(0, chunks.length, (index) => chunks[index]![0]!.name <= name) - 1);
}

function findPosition(chunk: Chunk, name: string): number {
  return partitionPoint(0, chunk.length, (index) => chunk[index]!.name < name);
}
