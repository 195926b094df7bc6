import { closeSync, openSync, readSync } from 'node:fs';
import { open, readdir, readFile, unlink } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { syncDirectory } from '@conclave/files/output';
import { crc32 } from '@node-rs/crc32';
import { maxBlobFileBytes, minBlobBytes, minBlobFileBytes, stateGarbageBytes } from '../bounds.ts';
import { fileMode } from '../directory/file-system.ts';
import type { Database } from '../leveldb/database.ts';
import type { Pace, StateChange, StateRecord } from '../storage.ts';
import { isErrno, StorageError } from '../storage-error.ts';
import {
  decodeFile,
  decodePointer,
  decodeSummary,
  encodeFile,
  encodeSummary,
  entryBytes,
  type Pointer,
  type Summary,
  verifyEntry,
} from './blob-format.ts';
import { dataKey, summaryKey, summaryRange } from './keys.ts';

/** Leaves threads of the pool for the syncs of the log. */
const concurrentDeletions = 4;
const blobFileName = /^\d+\.blob$/;

/**
 * Keeps the large values of one state in immutable files next to LevelDB's (docs/decisions/blob-files.md).
 *
 * LevelDB alone decides which files count. A file is durable before the batch that adds its summary, and is deleted
 * after the batch that removes it, so a crash can only leave a file too many.
 */
export class BlobFiles {
  readonly #db: Database;
  readonly #seed: number;
  readonly #files = new Map<number, Summary>();
  /** Files whose summary the next batch must write or delete. */
  readonly #changed = new Set<Summary>();
  /** Files without a summary, which an open view may still read. */
  readonly #obsolete = new Set<number>();
  /** The files of each open view. */
  readonly #views = new Set<ReadonlySet<number>>();
  #lastNumber = 0;

  /** The result has no files until `load`. `seed` is from `frameSeed`. */
  constructor(db: Database, seed: number) {
    this.#db = db;
    this.#seed = seed;
  }

  /** Reads the summaries, and deletes the files that a crash has left. `scrub` verifies the others. */
  async load(): Promise<void> {
    for (const stored of await this.#db.values(summaryRange).all()) {
      const summary = decodeSummary(stored);
      this.#files.set(summary.number, summary);
      this.#lastNumber = summary.number;
    }
    const { location } = this.#db;
    for (const name of await readdir(location))
      if (blobFileName.test(name) && !this.#files.has(Number.parseInt(name, 10))) await unlink(join(location, name));
  }

  /** Returns the first damage that two reads in a row find, or `null`. */
  async scrub(pace: Pace): Promise<string | null> {
    // Checkpoints can add files faster than a scrub reads them.
    const existing = [...this.#files.values()];
    for (const summary of existing) {
      try {
        await this.#readFile(summary).catch(async () => this.#readFile(summary));
      } catch (error) {
        if (!(error instanceof StorageError)) throw error;
        if (this.#files.has(summary.number)) return error.found;
      }
      await pace(summary.bytes);
    }
    return null;
  }

  // Reading

  /** Returns a verified value. */
  get(key: Uint8Array, pointer: Pointer): Uint8Array {
    const entry = Buffer.allocUnsafe(pointer.bytes);
    let descriptor: number;
    try {
      descriptor = openSync(this.#pathOf(pointer.file), 'r');
    } catch (error) {
      throw this.#explain(error, pointer.file);
    }
    try {
      const length = readSync(descriptor, entry, 0, entry.length, pointer.offset);
      return verifyEntry(key, entry.subarray(0, length), pointer, this.#seed);
    } finally {
      closeSync(descriptor);
    }
  }

  /** Returns the unverified bytes of adjacent entries. The result is short if the file is. */
  async read(file: number, offset: number, bytes: number): Promise<Uint8Array> {
    await using handle = await open(this.#pathOf(file)).catch((error: unknown) => {
      throw this.#explain(error, file);
    });
    const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(bytes), 0, bytes, offset);
    return buffer.subarray(0, bytesRead);
  }

  /** Estimates the size of the values whose keys are at or after `key`. */
  sizeFrom(key: Uint8Array): number {
    const later = [...this.#files.values()].filter(({ greatestKey }) => Buffer.compare(greatestKey, key) >= 0);
    return later.reduce((sum, { liveBytes }) => sum + liveBytes, 0);
  }

  /** Keeps the present files until the returned function is called. */
  pin(): () => Promise<void> {
    const view = new Set(this.#files.keys());
    this.#views.add(view);
    return async () => {
      this.#views.delete(view);
      await this.#deleteObsolete();
    };
  }

  // Writing. Each batch calls these methods in this order.

  /** Durably writes the large values of `changes`, if they are worth a file. Returns the pointer for each of them. */
  async write(changes: readonly StateChange[]): Promise<ReadonlyMap<StateChange, Uint8Array>> {
    const large = changes.filter(isLarge);
    const pointers = new Map<StateChange, Uint8Array>();
    if (large.reduce((sum, record) => sum + entryBytes(record), 0) < minBlobFileBytes) return pointers;
    for (const records of splitIntoFiles(large)) {
      const file = encodeFile(++this.#lastNumber, records, this.#seed);
      await createFile(this.#pathOf(file.summary.number), file.contents);
      this.#files.set(file.summary.number, file.summary);
      this.#changed.add(file.summary);
      for (const [i, record] of records.entries()) pointers.set(record, file.pointers[i]!);
    }
    await syncDirectory(this.#db.location);
    return pointers;
  }

  /** Marks the stored value of a key as garbage, and returns whether it was in a file. */
  release(key: Uint8Array): boolean {
    const pointer = this.#files.size === 0 ? null : this.#pointerOf(key);
    if (pointer === null) return false;
    const summary = this.#files.get(pointer.file);
    if (summary === undefined) throw this.#damaged(pointer.file, 'has no summary');
    summary.liveBytes -= pointer.bytes;
    this.#changed.add(summary);
    return true;
  }

  addSummaries(batch: ReturnType<Database['batch']>): void {
    for (const summary of this.#changed) {
      if (summary.liveBytes === 0) batch.del(summaryKey(summary.number));
      else batch.put(summaryKey(summary.number), encodeSummary(summary));
    }
  }

  /** Deletes the files that the batch has emptied. */
  async committed(): Promise<void> {
    for (const { liveBytes, number } of this.#changed) {
      if (liveBytes > 0) continue;
      this.#files.delete(number);
      this.#obsolete.add(number);
    }
    this.#changed.clear();
    await this.#deleteObsolete();
  }

  // Freeing space

  /** True if the files hold enough garbage to relocate one, and no view is open. */
  get isRelocationDue(): boolean {
    if (this.#views.size > 0) return false;
    const { totalBytes, usedBytes } = this.usage;
    return totalBytes - usedBytes >= Math.max(stateGarbageBytes, usedBytes / 2);
  }

  get usage(): { readonly totalBytes: number; readonly usedBytes: number } {
    let [totalBytes, usedBytes] = [0, 0];
    for (const { bytes, liveBytes } of this.#files.values()) {
      totalBytes += bytes;
      usedBytes += liveBytes;
    }
    return { totalBytes, usedBytes };
  }

  /** Returns the live records of the file with the most garbage. Writing them again empties it. */
  async readSparsest(): Promise<readonly StateRecord[]> {
    const liveShare = ({ bytes, liveBytes }: Summary): number => liveBytes / bytes;
    const summary = this.#files.values().reduce((a, b) => (liveShare(a) <= liveShare(b) ? a : b));
    const live = [...decodeFile(await this.#readFile(summary))].filter(({ key, offset }) => {
      const pointer = this.#pointerOf(key);
      return pointer?.file === summary.number && pointer.offset === offset;
    });
    if (live.reduce((sum, record) => sum + entryBytes(record), 0) === summary.liveBytes) return live;
    throw this.#damaged(summary.number, 'has lost a pointer');
  }

  /** After this, another store may own the directory, so a late view must delete nothing. */
  close(): void {
    this.#obsolete.clear();
  }

  async #deleteObsolete(): Promise<void> {
    const unused = [...this.#obsolete].filter((number) => ![...this.#views].some((view) => view.has(number)));
    while (unused.length > 0) {
      const numbers = unused.splice(0, concurrentDeletions).filter((number) => this.#obsolete.delete(number));
      // The next start deletes a file that is left.
      await Promise.allSettled(numbers.map(async (number) => unlink(this.#pathOf(number))));
    }
  }

  #pointerOf(key: Uint8Array): Pointer | null {
    const stored = this.#db.getSync(dataKey(key));
    return stored === undefined ? null : decodePointer(stored);
  }

  /** Rejects with `corrupt` unless the file matches its summary. */
  async #readFile({ bytes, crc, number }: Summary): Promise<Buffer> {
    const contents = await readFile(this.#pathOf(number)).catch((error: unknown) => {
      throw this.#explain(error, number);
    });
    if (contents.length !== bytes) throw this.#damaged(number, `has ${contents.length} bytes, expected ${bytes}`);
    if (crc32(contents) !== crc) throw this.#damaged(number, 'does not match its checksum');
    return contents;
  }

  #explain(error: unknown, number: number): unknown {
    return isErrno(error, 'ENOENT') ? this.#damaged(number, 'is missing') : error;
  }

  #damaged(number: number, problem: string): StorageError {
    const name = `${basename(this.#db.location)}/${basename(this.#pathOf(number))}`;
    return new StorageError('corrupt', `The state is damaged: ${name} ${problem}`);
  }

  #pathOf(number: number): string {
    return join(this.#db.location, `${String(number).padStart(6, '0')}.blob`);
  }
}

/**
 * Writes and syncs a new file. `writeFile` would take a turn of the event loop for each 512 KiB. Under a flood, turns
 * are so long that checkpoints would fall behind, and their blocks would fill the memory.
 */
async function createFile(path: string, contents: Uint8Array): Promise<void> {
  await using handle = await open(path, 'wx', fileMode);
  for (let offset = 0; offset < contents.length;) offset += (await handle.write(contents, offset)).bytesWritten;
  await handle.datasync();
}

function isLarge(change: StateChange): change is StateChange & StateRecord {
  return change.isBulk === true && change.value !== null && change.value.length >= minBlobBytes;
}

function* splitIntoFiles<Record extends StateRecord>(records: readonly Record[]): Generator<Record[], void, void> {
  for (let from = 0, to = 0; from < records.length; from = to) {
    for (let bytes = 0; to < records.length && bytes < maxBlobFileBytes; to++) bytes += entryBytes(records[to]!);
    yield records.slice(from, to);
  }
}
