// Opens LevelDB databases. A database is never created implicitly and never opened before its files are verified.
import { access } from 'node:fs/promises';
import type { MemberId } from '@conclave/core';
import { ClassicLevel, type OpenOptions } from 'classic-level';
import { tableBlockBytes } from '../bounds.ts';
import { asStorageError, isErrno, StorageError } from '../storage-error.ts';
import { batchHeaderBytes, hasReadAllBatches, type Inspection, inspectLevel } from './inspect.ts';
import { VarintCursor } from './varint.ts';

export type Level = ClassicLevel<Uint8Array, Uint8Array>;

export interface LevelOptions {
  readonly directory: string;
  /** Name of the directory in messages, such as `log`. */
  readonly name: string;
  readonly writeBufferBytes: number;
  readonly cacheBytes: number;
}

/** Verifies a closed database without changing it. Rejects with `corrupt`. Call `assertUnlocked` first. */
export async function verifyLevel(options: LevelOptions, marker: Buffer): Promise<Inspection> {
  const inspection = await inspectLevel(options, marker);
  if (inspection.damage === null) return inspection;
  // Another process may have opened it meanwhile, which would explain missing files.
  await assertUnlocked(options);
  throw new StorageError('corrupt', `The database is damaged: ${inspection.damage}`);
}

/**
 * Opens a database after `verifyLevel`.
 *
 * If LevelDB cannot read a write-ahead log, it skips the rest, deletes the file and reports success. classic-level has
 * no option against that. So unless LevelDB has provably read all batches, we write them again from memory.
 */
export async function openLevel(options: LevelOptions, inspection: Inspection): Promise<Level> {
  const level = await open(options, { createIfMissing: false, errorIfExists: false });
  try {
    if (!(await hasReadAllBatches(options, inspection))) await repeatBatches(level, inspection.batches);
    return level;
  } catch (error) {
    await level.close();
    throw error;
  }
}

const putTag = 1;

/** Repeats encoded batches (db/write_batch.cc) as one, because a part of them would bring old values back. */
async function repeatBatches(level: Level, batches: readonly Buffer[]): Promise<void> {
  await using all = level.batch();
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
export async function createLevel(options: LevelOptions): Promise<Level> {
  return open(options, { createIfMissing: true, errorIfExists: true });
}

/**
 * Rejects with `locked` if another process has the database open, so that it is not mistaken for a corrupt one. With
 * `errorIfExists`, LevelDB takes the lock and then fails before it reads any log (db_impl.cc, DBImpl::Recover).
 */
export async function assertUnlocked(options: LevelOptions): Promise<void> {
  try {
    await access(options.directory);
  } catch (error) {
    // The probe below would create the directory.
    if (isErrno(error, 'ENOENT')) throw new StorageError('corrupt', `The directory ${options.name}/ is missing`);
    throw error;
  }
  const probe = newLevel(options);
  try {
    await probe.open({ createIfMissing: false, errorIfExists: true });
  } catch (error) {
    if (isLocked(error)) throw lockedError(options, error);
    return;
  }
  await probe.close();
}

function newLevel(options: LevelOptions): Level {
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

async function open(options: LevelOptions, flags: OpenOptions): Promise<Level> {
  const level = newLevel(options);
  try {
    await level.open(flags);
    return level;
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

function lockedError(options: LevelOptions, cause: unknown): StorageError {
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
export function staggerWriteBuffer(options: LevelOptions, member: MemberId): LevelOptions {
  const reduction = maxStagger * ((member * goldenRatio) % 1);
  return { ...options, writeBufferBytes: Math.round(options.writeBufferBytes * (1 - reduction)) };
}
