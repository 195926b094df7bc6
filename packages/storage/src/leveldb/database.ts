// Opens LevelDB databases. A database is never created implicitly and never opened before its files are verified.
import { access, copyFile, link, mkdir, readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { MemberId } from '@conclave/core';
import { ClassicLevel, type IteratorOptions, type OpenOptions } from 'classic-level';
import { tableBlockBytes } from '../bounds.ts';
import { directoryMode } from '../directory/file-system.ts';
import { asStorageError, isErrno, StorageError } from '../storage-error.ts';
import { batchHeaderBytes, hasReadAllBatches, type Inspection, inspectDatabase } from './inspect.ts';
import { VarintCursor } from './varint.ts';

export type Database = ClassicLevel<Uint8Array, Uint8Array>;

export interface DatabaseOptions {
  readonly directory: string;
  /** Name of the directory in messages, such as `log`. */
  readonly name: string;
  readonly writeBufferBytes: number;
  readonly cacheBytes: number;
}

/** Verifies a closed database without changing it. Rejects with `corrupt`. Call `assertUnlocked` first. */
export async function verifyDatabase(options: DatabaseOptions, marker: Buffer): Promise<Inspection> {
  const inspection = await inspectDatabase(options, marker);
  if (inspection.damage === null) return inspection;
  // Another process may have opened it meanwhile, which would explain missing files.
  await assertUnlocked(options);
  throw new StorageError('corrupt', `The database is damaged: ${inspection.damage}`);
}

/**
 * Opens a database after `verifyDatabase`.
 *
 * If LevelDB cannot read a write-ahead log, it skips the rest, deletes the file and reports success. classic-level has
 * no option against that. So unless LevelDB has provably read all batches, we write them again from memory.
 */
export async function openDatabase(options: DatabaseOptions, inspection: Inspection): Promise<Database> {
  const db = await open(options, { createIfMissing: false, errorIfExists: false });
  try {
    if (!(await hasReadAllBatches(options, inspection))) await repeatBatches(db, inspection.batches);
    return db;
  } catch (error) {
    await db.close();
    throw error;
  }
}

const putTag = 1;

/** Repeats encoded batches (db/write_batch.cc) as one, because a part of them would bring old values back. */
async function repeatBatches(db: Database, batches: readonly Buffer[]): Promise<void> {
  await using all = db.batch();
  for (const batch of batches) {
    for (const cursor = new VarintCursor(batch.subarray(batchHeaderBytes)); !cursor.atEnd;) {
      const isPut = cursor.varint() === putTag;
      const key = cursor.takePrefixed();
      if (isPut) all.put(key, cursor.takePrefixed());
      else all.del(key);
    }
  }
  await all.write({ sync: true });
}

/** Creates a database. Rejects if one exists. */
export async function createDatabase(options: DatabaseOptions): Promise<Database> {
  return open(options, { createIfMissing: true, errorIfExists: true });
}

/**
 * Rejects with `locked` if another process has the database open, so that it is not mistaken for a corrupt one. With
 * `errorIfExists`, LevelDB takes the lock and then fails before it reads any log (db_impl.cc, DBImpl::Recover).
 */
export async function assertUnlocked(options: DatabaseOptions): Promise<void> {
  try {
    await access(options.directory);
  } catch (error) {
    // The probe below would create the directory.
    if (isErrno(error, 'ENOENT')) throw new StorageError('corrupt', `The directory ${options.name}/ is missing`);
    throw error;
  }
  const probe = newDatabase(options);
  try {
    await probe.open({ createIfMissing: false, errorIfExists: true });
  } catch (error) {
    if (isLocked(error)) throw lockedError(options, error);
    return;
  }
  await probe.close();
}

function newDatabase(options: DatabaseOptions): Database {
  return new ClassicLevel<Uint8Array, Uint8Array>(options.directory, {
    keyEncoding: 'buffer',
    valueEncoding: 'buffer',
    createIfMissing: false,
    // The verifier in table.ts reads only uncompressed blocks.
    compression: false,
    blockSize: tableBlockBytes,
    writeBufferSize: options.writeBufferBytes,
    cacheSize: options.cacheBytes,
  });
}

async function open(options: DatabaseOptions, flags: OpenOptions): Promise<Database> {
  const db = newDatabase(options);
  try {
    await db.open(flags);
    return db;
  } catch (error) {
    if (isLocked(error)) throw lockedError(options, error);
    // classic-level wraps every failure in "not open".
    const failure = asStorageError((error as Error).cause ?? error, `LevelDB cannot open ${options.name}/`);
    // We have seen the files. LevelDB calls them missing if listing them fails (env_posix.cc, GetChildren).
    throw /missing files/.test(failure.found) ? new StorageError('unusable', failure.found, { cause: error }) : failure;
  }
}

function isLocked(error: unknown): boolean {
  return error instanceof Error && isErrno(error.cause, 'LEVEL_LOCKED');
}

function lockedError(options: DatabaseOptions, cause: unknown): StorageError {
  return new StorageError('locked', `The directory ${options.directory} is in use`, { cause });
}

/** Largest fraction by which a write buffer shrinks. */
const maxStagger = 0.4;
/** The fractional parts of its multiples are spread evenly for any number of members. */
const goldenRatio = 0.618_033_988_75;

/**
 * Gives each member a different write buffer size. All members write the same data, so equal buffers would fill at the
 * same entry, and the whole cluster would pause to flush at once.
 */
export function staggerWriteBuffer(options: DatabaseOptions, member: MemberId): DatabaseOptions {
  const reduction = maxStagger * ((member * goldenRatio) % 1);
  return { ...options, writeBufferBytes: Math.round(options.writeBufferBytes * (1 - reduction)) };
}

export type StoredPair = [key: Uint8Array, value: Uint8Array];

/** `gte` is the lower bound. A range that can change during the read needs a `snapshot`. */
export type Range = Omit<IteratorOptions<Uint8Array, Uint8Array>, 'gt' | 'limit'>;

/**
 * Reads the first records of a range, up to about `count` or `highWaterMarkBytes`. None means that the range is empty.
 *
 * An iterator skips a table that it cannot open, and returns the older values beneath it. It reports the error only at
 * the end of its range. So a first pass chooses where to stop, and a second reads a range that ends there.
 */
export async function readRange(db: Database, range: Range, count: number): Promise<readonly StoredPair[]> {
  await using iterator = db.iterator(range);
  const last = (await iterator.nextv(count)).at(-1)?.[0];
  if (last === undefined) return [];
  // classic-level prefers an inclusive bound to an exclusive one.
  const pairs = await db.iterator({ ...range, [range.reverse === true ? 'gte' : 'lte']: last }).all();
  if (pairs.length === 0) throw new StorageError('unusable', `Two reads of ${db.location} had different results`);
  return pairs;
}

/**
 * Opens a copy of a closed database in `folder`, and leaves the original unchanged. The caller deletes the folder.
 *
 * Opening a database creates and deletes files, but writes to none that it needs. So links to those suffice, which take
 * no space. `LOCK` is linked too, so that no other process opens the original meanwhile.
 */
export async function openTrial(folder: string, options: DatabaseOptions, inspection: Inspection): Promise<Database> {
  // The copy has the name of the original, which messages show.
  const directory = join(folder, options.name);
  await mkdir(directory, { recursive: true, mode: directoryMode });
  const others = (await readdir(options.directory)).filter((name) => name === 'LOCK' || name.endsWith('.blob'));
  for (const name of [...others, ...inspection.files]) {
    const [from, to] = [join(options.directory, name), join(directory, name)];
    // Some file systems lack one kind of link, or both.
    await link(from, to)
      .catch(async () => symlink(from, to))
      .catch(async () => copyFile(from, to));
  }
  return openDatabase({ ...options, directory }, inspection);
}
