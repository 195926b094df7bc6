import { setImmediate } from 'node:timers/promises';
import {
  blockDeletesPerSlice,
  blockReadsPerSlice,
  maxBlockBytes,
  maxBlockRecords,
  maxBlockSpan,
  maxTombstonesPerList,
  obsoleteTombstoneSlack,
  rewriteCandidatesPerCheckpoint,
  scanBatchBytes,
  scanBatchRecords,
} from '../bounds.ts';
import type { Level } from '../leveldb/open-level.ts';
import { compareBytes, type StateRecord } from '../storage.ts';
import { throwReadError, verifyValue } from './frame.ts';
import { bytesInBlock, decodeBlock, decodeTombstones, encodeBlock, encodeTombstones } from './history-format.ts';
import { HistoryIndex } from './history-index.ts';
import {
  blockKey,
  blocksRange,
  historyKey,
  historyPart,
  historyRevision,
  stripPrefix,
  tombstonesKey,
  tombstonesRange,
  tombstonesSequence,
} from './keys.ts';

/** Empty blocks are dropped from the index once there are this many and they make up a quarter of it. */
const minEmptyBlocks = 1024;
const emptyKey = new Uint8Array(0);

/** A batch under construction. It must copy keys and values. */
export interface PutBatch {
  put(key: Buffer, value: Buffer): unknown;
}

export interface Batch extends PutBatch {
  del(key: Buffer): unknown;
}

/**
 * Stores history records in blocks (docs/decisions/history-blocks.md).
 *
 * History is removed in roughly the order it was written. A removal therefore only adds a tombstone, and a block is
 * deleted once it has no live records. Blocks are rewritten only when tombstones outnumber live records. A rewritten
 * block keeps its key, so concurrent reads still find it.
 */
export class HistoryBlocks {
  readonly #level: Level;
  readonly #seed: number;
  readonly #index = new HistoryIndex();
  /** Number of empty blocks still in the index. */
  #emptyBlocks = 0;
  /** Counts of live records and of removed records still on disk. Both are estimates until all blocks are loaded. */
  #live = 0;
  #dead = 0;
  /** Number of tombstones in the stored lists, including obsolete ones. */
  #storedTombstones = 0;
  #listKeys: Buffer[] = [];
  #nextList = 0;
  /** Where the search for blocks to rewrite resumes. */
  #rewriteCursor = 0;
  #lastKey: Uint8Array = emptyKey;

  // State of the batch under construction. The number arrays alternate revision and part.
  #openRecords: StateRecord[] = [];
  #openBytes = 0;
  #openPairs: number[] = [];
  /** One array for each closed block. */
  #added: number[][] = [];
  #removed: number[] = [];
  /** Index positions of blocks with new tombstones, and of blocks that are rewritten or deleted. */
  #touched = new Set<number>();
  #rewritten = new Set<number>();

  constructor(level: Level, seed: number) {
    this.#level = level;
    this.#seed = seed;
  }

  /** Loads the block index and tombstones of an existing database. Rejects with `corrupt`. */
  static async open(level: Level, seed: number): Promise<HistoryBlocks> {
    const history = new HistoryBlocks(level, seed);
    await history.#load().catch(throwReadError);
    return history;
  }

  /** Highest history key so far. New records must sort after it. */
  get lastKey(): Uint8Array {
    return this.#lastKey;
  }

  /** Returns a copy of the value, since a view would pin the whole block. `null` if absent or not durable yet. */
  get(key: Uint8Array): Uint8Array | null {
    const revision = historyRevision(key);
    const part = historyPart(key);
    const block = this.#index.find(revision, part);
    if (block < 0 || this.#index.isRemoved(block, revision, part)) return null;
    const match = this.#read(block).find((record) => Buffer.compare(record.key, key) === 0);
    return match === undefined ? null : new Uint8Array(match.value);
  }

  /** Appends a record. Its bytes must not change until its block is closed. */
  add(batch: PutBatch, record: StateRecord): void {
    const bytes = bytesInBlock(record);
    const revision = historyRevision(record.key);
    const exceedsSpan = this.#openRecords.length > 0 && revision - this.#openPairs[0]! >= maxBlockSpan;
    if (exceedsSpan || this.#openBytes + bytes > maxBlockBytes) this.close(batch);
    this.#openRecords.push(record);
    this.#openPairs.push(revision, historyPart(record.key));
    this.#openBytes += bytes;
    if (this.#openRecords.length === maxBlockRecords) this.close(batch);
  }

  /** Closes the open block and adds it to the batch. */
  close(batch: PutBatch): void {
    const records = this.#openRecords;
    const [first, last] = [records[0], records.at(-1)];
    if (first === undefined || last === undefined) return;
    this.#lastKey = new Uint8Array(last.key);
    this.#openRecords = [];
    this.#openBytes = 0;
    const storedKey = blockKey(first.key);
    batch.put(storedKey, encodeBlock(storedKey, records, this.#seed));
    this.#added.push(this.#openPairs);
    this.#openPairs = [];
  }

  /** Removes a record that an earlier batch added. Does nothing if there is no such record. */
  remove(key: Uint8Array): void {
    const revision = historyRevision(key);
    const part = historyPart(key);
    const block = this.#index.find(revision, part);
    if (block < 0) return;
    // This key may still be added later, and a tombstone would hide it.
    if (compareBytes(key, this.#lastKey) > 0) return;
    if (!this.#index.remove(block, revision, part)) return;
    if (this.#index.isLoaded(block)) this.#live--;
    this.#dead++;
    this.#removed.push(revision, part);
    this.#touched.add(block);
  }

  /** Completes the batch with the open block, block deletions and rewrites, and tombstones. */
  async finishBatch(batch: Batch): Promise<void> {
    this.close(batch);
    const index = this.#index;
    let [read, deleted] = [0, 0];
    for (const block of this.#touched) {
      if (!index.isLoaded(block)) {
        this.#loadBlock(block);
        if (++read % blockReadsPerSlice === 0) await setImmediate();
      }
      if (index.liveCount(block) > 0) continue;
      this.#drop(batch, block);
      if (++deleted % blockDeletesPerSlice === 0) await setImmediate();
    }
    const limit = Math.min(rewriteCandidatesPerCheckpoint, index.length);
    for (let examined = 0; examined < limit && this.#dead > this.#live; examined++) {
      const block = this.#rewriteCursor++ % index.length;
      if (index.tombstoneCount(block) === 0 || this.#rewritten.has(block)) continue;
      if (!index.isLoaded(block)) this.#loadBlock(block);
      if (index.tombstoneCount(block) >= index.liveCount(block)) this.#rewrite(batch, block);
      if (++read % blockReadsPerSlice === 0) await setImmediate();
    }
    await this.#putTombstones(batch);
  }

  /** Updates the index once the batch is durable. */
  onBatchDurable(): void {
    for (const records of this.#added) {
      this.#index.push(records[0]!, records[1]!);
      this.#index.fill(this.#index.length - 1, records);
      this.#live += records.length / 2;
    }
    for (const block of this.#rewritten) {
      this.#index.clearTombstones(block);
      if (this.#index.liveCount(block) === 0) this.#emptyBlocks++;
    }
    this.#added = [];
    this.#removed = [];
    this.#touched = new Set();
    this.#rewritten = new Set();
    if (this.#emptyBlocks < minEmptyBlocks || this.#emptyBlocks * 4 < this.#index.length) return;
    this.#index.dropEmptyBlocks();
    this.#emptyBlocks = 0;
  }

  #drop(batch: Batch, block: number): void {
    batch.del(this.#blockKey(block));
    this.#rewritten.add(block);
    this.#dead -= this.#index.tombstoneCount(block);
  }

  /** Rewrites a block without its removed records. */
  #rewrite(batch: Batch, block: number): void {
    const index = this.#index;
    if (index.liveCount(block) === 0) return this.#drop(batch, block);
    const liveRecords = this.#read(block).filter(
      ({ key }) => !index.isRemoved(block, historyRevision(key), historyPart(key)),
    );
    const storedKey = this.#blockKey(block);
    batch.put(storedKey, encodeBlock(storedKey, liveRecords, this.#seed));
    this.#rewritten.add(block);
    this.#dead -= index.tombstoneCount(block);
  }

  /** Writes this batch's tombstones, or rebuilds all lists if most stored tombstones are obsolete. */
  async #putTombstones(batch: Batch): Promise<void> {
    if (this.#storedTombstones <= this.#dead * 2 + obsoleteTombstoneSlack) {
      for (let start = 0; start < this.#removed.length; start += maxTombstonesPerList * 2) {
        this.#putList(batch, this.#removed.slice(start, start + maxTombstonesPerList * 2));
      }
      return;
    }
    for (const storedKey of this.#listKeys) batch.del(storedKey);
    this.#listKeys = [];
    this.#storedTombstones = 0;
    for (let block = 0; block < this.#index.length; ) {
      const { next, pairs } = this.#index.collectTombstones(block, maxTombstonesPerList, this.#rewritten);
      if (pairs.length > 0) this.#putList(batch, pairs);
      block = next;
      await setImmediate();
    }
  }

  #putList(batch: Batch, pairs: readonly number[]): void {
    const storedKey = tombstonesKey(this.#nextList++);
    batch.put(storedKey, encodeTombstones(storedKey, pairs, this.#seed));
    this.#listKeys.push(storedKey);
    this.#storedTombstones += pairs.length / 2;
  }

  /** Loads the record keys of a block that was written before the database was opened. */
  #loadBlock(block: number): void {
    const [live, dead] = [this.#index.liveCount(block), this.#index.tombstoneCount(block)];
    this.#index.fill(block, toPairs(this.#read(block)));
    this.#live += this.#index.liveCount(block) - live;
    this.#dead += this.#index.tombstoneCount(block) - dead;
  }

  /** Returns no records if the block has been deleted. */
  #read(block: number): StateRecord[] {
    const storedKey = this.#blockKey(block);
    const framed = this.#level.getSync(storedKey);
    return framed === undefined ? [] : decodeBlock(verifyValue(storedKey, framed, this.#seed));
  }

  #blockKey(block: number): Buffer {
    return blockKey(historyKey(this.#index.firstRevision(block), this.#index.firstPart(block)));
  }

  async #load(): Promise<void> {
    const index = this.#index;
    const range = { fillCache: false, highWaterMarkBytes: scanBatchBytes };
    await forEachItem(this.#level.keys({ ...blocksRange, ...range }), (storedKey) => {
      const first = stripPrefix(storedKey);
      index.push(historyRevision(first), historyPart(first));
    });
    this.#live = index.length;
    const last = index.length === 0 ? undefined : this.#read(index.length - 1).at(-1);
    if (last !== undefined) this.#lastKey = last.key;
    await forEachItem(this.#level.iterator({ ...tombstonesRange, ...range }), ([storedKey, list]) =>
      this.#loadList(storedKey, list),
    );
    // Tombstones of deleted blocks pile up on the preceding block and slow its lookups. Loading it discards them.
    for (let i = 0; i < index.length; i++) if (index.tombstoneCount(i) > maxBlockRecords) this.#loadBlock(i);
  }

  #loadList(storedKey: Uint8Array, list: Uint8Array): void {
    const pairs = decodeTombstones(verifyValue(storedKey, list, this.#seed));
    for (let pair = 0; pair < pairs.length; pair += 2) {
      const [revision, part] = [pairs[pair]!, pairs[pair + 1]!];
      // A removed key at the end of the history must not be reused, because its tombstone would hide the new record.
      const key = historyKey(revision, part);
      if (compareBytes(key, this.#lastKey) > 0) this.#lastKey = key;
      const block = this.#index.find(revision, part);
      if (block < 0) continue;
      this.#index.addTombstone(block, revision, part);
      this.#dead++;
    }
    this.#listKeys.push(Buffer.from(storedKey));
    this.#storedTombstones += pairs.length / 2;
    this.#nextList = tombstonesSequence(storedKey) + 1;
  }
}

interface Batches<Item> {
  nextv(size: number): Promise<Item[]>;
  close(): Promise<void>;
}

/** Iterates in batches to avoid one promise per item. */
async function forEachItem<Item>(iterator: Batches<Item>, visit: (item: Item) => void): Promise<void> {
  try {
    for (;;) {
      const batch = await iterator.nextv(scanBatchRecords);
      if (batch.length === 0) return;
      for (const item of batch) visit(item);
    }
  } finally {
    await iterator.close();
  }
}

function toPairs(records: readonly StateRecord[]): number[] {
  return records.flatMap(({ key }) => [historyRevision(key), historyPart(key)]);
}
