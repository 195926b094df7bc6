// Verifies a LevelDB directory by reading its files directly. It must never open LOCK: closing any descriptor of that
// file drops the POSIX lock that this process may hold.
import { type FileHandle, open, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { tableReaders } from '../bounds.ts';
import { nullIfMissing } from '../directory/file-system.ts';
import type { Pace } from '../storage.ts';
import { readBlockLog } from './block-log.ts';
import { findTableDamage } from './table.ts';
import { replayVersionEdits, type Version } from './version-edit.ts';

export interface Inspection {
  /** The first problem found, or `null`. */
  readonly damage: string | null;
  /** Describes a torn write at the end of the newest log. LevelDB drops it. */
  readonly torn: string | null;
  /** Names of the files that LevelDB needs. It deletes or overwrites its other ones when it opens. */
  readonly files: readonly string[];
  /** Total size of the write-ahead logs, which LevelDB rewrites as tables when it opens. */
  readonly logBytes: number;
  /** The batches of those logs, in order. */
  readonly batches: readonly Buffer[];
  /** A sequence number that LevelDB reaches only by reading every batch, or `null` if there is none. */
  readonly provingSequence: number | null;
}

interface Database {
  readonly directory: string;
  /** Labels the database in messages. */
  readonly name: string;
}

interface CurrentVersion extends Version {
  readonly manifestName: string;
}

const sequenceBytes = 8;
/** A batch starts with its sequence number and its number of operations. */
export const batchHeaderBytes = 12;

/** Inspects a closed database. See `readBlockLog` for `marker`. */
export async function inspectDatabase(database: Database, marker: Buffer): Promise<Inspection> {
  const version = await readVersion(database);
  if ('damage' in version) return damaged(version.damage);
  // The readers share one iterator, so that each table goes to one of them.
  const tables = version.tables.entries();
  const results = await Promise.all(Array.from({ length: tableReaders }, async () => checkTables(database, tables)));
  const damage = results.find((result) => result !== null);
  if (damage !== undefined) return damaged(damage);
  return inspectLogs(database, version, marker);
}

/** Like `inspectDatabase`, for a database that is in use. Returns the first damage, or `null`. */
export async function scrubDatabase(database: Database, marker: Buffer, pace: Pace): Promise<string | null> {
  const { directory, name } = database;
  const version = await readVersion(database, pace);
  const deleted: number[] = [];
  for (const [number, bytes] of 'damage' in version ? [] : version.tables) {
    const damage = await confirm(async () => {
      const table = await readOptional(join(directory, fileName(number, 'ldb')));
      if (table !== null) return checkTable(table, name, number, bytes, pace);
      deleted.push(number);
      return null;
    });
    if (damage !== null) return damage;
  }
  return confirm(async () => {
    const latest = await readVersion(database, pace);
    if ('damage' in latest) return latest.damage;
    // A compaction removes a table from the MANIFEST before it deletes the file.
    for (const number of deleted.filter((table) => latest.tables.has(table))) {
      if ((await readOptional(join(directory, fileName(number, 'ldb')))) === null) return missingTable(name, number);
    }
    const logs = await inspectLogs(database, latest, marker, pace).catch(nullIfMissing);
    return logs?.damage ?? null;
  });
}

/** Returns the damage that `check` finds twice in a row. LevelDB may replace files while they are read. */
async function confirm(check: () => Promise<string | null>): Promise<string | null> {
  const damage = await check();
  return damage !== null && damage === (await check()) ? damage : null;
}

/** Reads the database's current set of files from its MANIFEST, which grows for as long as the database is open. */
async function readVersion(
  { directory, name }: Database,
  pace?: Pace,
): Promise<CurrentVersion | { readonly damage: string }> {
  const current = await readOptional(join(directory, 'CURRENT'));
  if (current === null) return { damage: `${name}/CURRENT is missing` };
  const manifestName = /^(MANIFEST-\d+)\n$/.exec(current.toString('latin1'))?.[1];
  if (manifestName === undefined) return { damage: `${name}/CURRENT names no MANIFEST` };
  const manifest = await readOptional(join(directory, manifestName));
  if (manifest === null) return { damage: `${name}/${manifestName} is missing` };

  // A torn tail is an edit that was never synced. If a synced edit was lost, that shows up as a missing file.
  const { records, end } = await readBlockLog(manifest, null, pace);
  if (end.kind === 'damaged') {
    return { damage: `${name}/${manifestName} is damaged at byte ${end.offset}: ${end.reason}` };
  }
  try {
    return { ...(await replayVersionEdits(records, pace)), manifestName };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { damage: `${name}/${manifestName} is damaged: ${error.message}` };
  }
}

function damaged(damage: string): Inspection {
  return { damage, torn: null, files: [], logBytes: 0, batches: [], provingSequence: null };
}

/** Verifies the write-ahead logs that LevelDB will replay. Like LevelDB, it finds them by listing the directory. */
async function inspectLogs(
  { directory, name }: Database,
  version: CurrentVersion,
  marker: Buffer,
  pace?: Pace,
): Promise<Inspection> {
  const numbers = (await readdir(directory))
    .map((file) => /^(\d+)\.log$/.exec(file)?.[1])
    .filter((digits) => digits !== undefined)
    .map(Number)
    .filter((number) => number >= version.logNumber)
    .toSorted((a, b) => a - b);
  const batchesByLog: (readonly Buffer[])[] = [];
  let logBytes = 0;
  let torn: string | null = null;
  let emptyFile: string | null = null;
  let nextSequence: bigint | null = null;

  // A log is durable before the MANIFEST refers to it, and is deleted only once the MANIFEST refers to a later one.
  if (version.logNumber > 0 && numbers[0] !== version.logNumber) {
    return damaged(`${name}/${fileName(version.logNumber, 'log')} is missing`);
  }
  for (const number of numbers) {
    const file = `${name}/${fileName(number, 'log')}`;
    const bytes = await readFile(join(directory, fileName(number, 'log')));
    logBytes += bytes.length;
    if (bytes.length === 0) {
      emptyFile = file;
      continue;
    }
    if (emptyFile !== null) return damaged(`${emptyFile} is empty, but ${file} follows it`);
    // A log is complete before the next one starts. Only an empty log, from an interrupted open, may follow a torn one.
    if (torn !== null) return damaged(`${torn}, but ${file} follows it`);
    const log = await readBlockLog(bytes, marker, pace);
    if (log.end.kind === 'damaged') return damaged(`${file} is damaged at byte ${log.end.offset}: ${log.end.reason}`);
    for (const record of log.records) {
      if (record.length < batchHeaderBytes) return damaged(`${file} holds a batch of ${record.length} bytes`);
      const sequence = record.readBigUInt64LE(0);
      const expected: bigint = nextSequence ?? BigInt(version.lastSequence + 1);
      // The first log may start earlier, because the MANIFEST can be written while that log is in use.
      if (nextSequence === null ? sequence > expected : sequence !== expected) {
        return damaged(`${file} is missing batches: expected sequence ${expected}, found ${sequence}`);
      }
      nextSequence = sequence + BigInt(record.readUInt32LE(sequenceBytes));
    }
    batchesByLog.push(log.records);
    if (log.end.kind === 'torn') torn = `${file} ends with ${log.end.bytes} bytes of an unfinished batch`;
  }
  // After an error, LevelDB goes on with the next log. It also takes over the sequence number of the MANIFEST.
  const lastSequence = Number(nextSequence ?? 0) - 1;
  const provingSequence = batchesByLog.length === 1 && lastSequence > version.lastSequence ? lastSequence : null;
  const tables = [...version.tables.keys()].map((number) => fileName(number, 'ldb'));
  const files = ['CURRENT', version.manifestName, ...tables, ...numbers.map((number) => fileName(number, 'log'))];
  return { damage: null, torn, files, logBytes, batches: batchesByLog.flat(), provingSequence };
}

/** Resolves to true if the MANIFEST of a database that was just opened proves that LevelDB has read all batches. */
export async function hasReadAllBatches(database: Database, inspection: Inspection): Promise<boolean> {
  if (inspection.batches.length === 0) return true;
  const version = await readVersion(database).catch(() => null);
  return version !== null && 'lastSequence' in version && version.lastSequence === inspection.provingSequence;
}

/** Returns the first problem, or `null`. Reuses one buffer, because fresh memory costs more than verifying. */
async function checkTables(
  { directory, name }: Database,
  tables: Iterable<[number: number, bytes: number]>,
): Promise<string | null> {
  let buffer = Buffer.alloc(0);
  for (const [number, bytes] of tables) {
    await using file = await open(join(directory, fileName(number, 'ldb'))).catch(nullIfMissing);
    if (file === null) return missingTable(name, number);
    const { size } = await file.stat();
    if (size > buffer.length) buffer = Buffer.allocUnsafeSlow(2 * size);
    const damage = await checkTable(await fill(buffer.subarray(0, size), file), name, number, bytes);
    if (damage !== null) return damage;
  }
  return null;
}

/** Reads until the buffer is full or the file ends, and returns the filled part. */
async function fill(buffer: Buffer, file: FileHandle): Promise<Buffer> {
  let filled = 0;
  while (filled < buffer.length) {
    const { bytesRead } = await file.read(buffer, filled, buffer.length - filled, filled);
    if (bytesRead === 0) break;
    filled += bytesRead;
  }
  return buffer.subarray(0, filled);
}

async function checkTable(
  table: Buffer,
  name: string,
  number: number,
  bytes: number,
  pace?: Pace,
): Promise<string | null> {
  const file = `${name}/${fileName(number, 'ldb')}`;
  if (table.length !== bytes) return `${file} has ${table.length} bytes, expected ${bytes}`;
  const damage = await findTableDamage(table, pace);
  return damage === null ? null : `${file} is damaged: ${damage}`;
}

function missingTable(name: string, number: number): string {
  return `${name}/${fileName(number, 'ldb')} is missing`;
}

/** LevelDB pads file numbers to six digits (db/filename.cc). */
function fileName(number: number, suffix: string): string {
  return `${String(number).padStart(6, '0')}.${suffix}`;
}

async function readOptional(path: string): Promise<Buffer | null> {
  return readFile(path).catch(nullIfMissing);
}
