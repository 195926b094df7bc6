// Reads the log from LevelDB, verifying every record.
import type { Entry, Index, TermRun } from '@conclave/core';
import type { ClassicLevel } from 'classic-level';
import { scanBatchBytes } from '../bounds.ts';
import { asBuffer } from '../encoding.ts';
import { type Database, readRange } from '../leveldb/database.ts';
import { StorageError } from '../storage-error.ts';
import { runsWith } from './changes.ts';
import { decodeMeta, type LogMeta } from './meta.ts';
import { metaKey, parseRecordKey, recordKey, type UnpackedRecord, unpackRecord } from './record.ts';

type Snapshot = ReturnType<ClassicLevel['snapshot']>;

export interface StoredRecord extends UnpackedRecord {
  readonly first: Index;
  readonly value: Buffer;
}

/** Records per iterator fetch, which is also limited to `scanBatchBytes`. */
const recordsPerFetch = 64;

/** Yields the records whose first index is between `from` and `to`, inclusive. */
async function* recordsBetween(
  db: Database,
  from: Index,
  to: Index,
  snapshot?: Snapshot,
): AsyncGenerator<StoredRecord, void, void> {
  for (let next = from; next <= to;) {
    const range = { gte: recordKey(next), lte: recordKey(to), highWaterMarkBytes: scanBatchBytes, snapshot };
    const batch = await readRange(db, range, recordsPerFetch);
    if (batch.length === 0) return;
    for (const [key, value] of batch) {
      const record = decodeRecord(key, value);
      next = (record.first + 1) as Index;
      yield record;
    }
  }
}

/** Returns the last record that starts at or before `index`, or `null`. */
export async function recordAtOrBefore(db: Database, index: Index, snapshot?: Snapshot): Promise<StoredRecord | null> {
  const range = { gte: recordKey(0 as Index), lte: recordKey(index), reverse: true, snapshot };
  const [pair] = await readRange(db, range, 1);
  return pair === undefined ? null : decodeRecord(...pair);
}

/** Returns the record that starts with entry `first`, or `null`. Unlike a search, it reads no other record. */
export async function readRecord(db: Database, first: Index): Promise<StoredRecord | null> {
  const key = recordKey(first);
  const value = await db.get(key, { fillCache: false });
  return value === undefined ? null : decodeRecord(key, value);
}

function decodeRecord(key: Uint8Array, bytes: Uint8Array): StoredRecord {
  const first = parseRecordKey(key);
  if (first === null) throw corrupt(`unexpected key ${key.toHex()}`);
  const value = asBuffer(bytes);
  try {
    return { ...unpackRecord(first, value), first, value };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new StorageError('corrupt', `The log record that starts with entry ${first} is damaged: ${error.message}`, {
      cause: error,
    });
  }
}

/**
 * Reads entries `from` to `to`, up to `maxBytes` of data but at least one. A LevelDB snapshot isolates the read from
 * concurrent truncation.
 */
export async function readEntries(db: Database, from: Index, to: Index, maxBytes: number): Promise<readonly Entry[]> {
  await using snapshot = db.snapshot();
  const entries: Entry[] = [];
  let bytesLeft = maxBytes;
  for await (const record of chainedRecords(db, from, to, snapshot)) {
    for (const entry of record.entries.slice(Math.max(0, from - record.first))) {
      bytesLeft -= entry.data.length;
      if (bytesLeft < 0 && entries.length > 0) return entries;
      entries.push(entry);
      if (entry.index === to) return entries;
    }
  }
  throw missingEntry((from + entries.length) as Index);
}

/** Yields the records that hold entries `from` to `to`, and verifies that each one continues the previous one. */
async function* chainedRecords(db: Database, from: Index, to: Index, snapshot: Snapshot): AsyncGenerator<StoredRecord> {
  let previous = await recordAtOrBefore(db, from, snapshot);
  if (previous === null || previous.first + previous.entries.length <= from) throw missingEntry(from);
  yield previous;
  for await (const record of recordsBetween(db, (previous.first + 1) as Index, to, snapshot)) {
    const expected = (previous.first + previous.entries.length) as Index;
    if (record.first !== expected) throw missingEntry(expected);
    const continues =
      record.chainBefore === previous.chain.at(-1) && record.entries[0]!.term >= previous.entries.at(-1)!.term;
    if (!continues) throw corrupt(`entry ${expected} is inconsistent with the previous entry`);
    yield record;
    previous = record;
  }
}

export function missingEntry(index: Index): StorageError {
  return corrupt(`entry ${index} is missing`);
}

export async function readMeta(db: Database): Promise<LogMeta> {
  const value = await db.get(metaKey);
  if (value === undefined) throw corrupt('it has no meta record');
  return decodeMeta(value);
}

export interface VerifiedLog {
  readonly terms: readonly TermRun[];
  /** First index of each record, including compacted records that are not deleted yet. */
  readonly firstIndexes: readonly Index[];
}

/** Verifies at startup that the log holds exactly the entries its meta record describes. Reads the log once. */
export async function verifyLog(db: Database, meta: LogMeta): Promise<VerifiedLog> {
  const { base } = meta;
  const startIndex = await firstNeeded(db, base.index);
  // Compacted records are never read again, so they are listed but not verified.
  const firstIndexes = await listRecordsBefore(db, startIndex);
  let next: number = base.index + 1;
  let chain = meta.chainAtBase;
  let terms: readonly TermRun[] = [];
  for await (const record of recordsBetween(db, startIndex, Number.MAX_SAFE_INTEGER as Index)) {
    firstIndexes.push(record.first);
    const end = record.first + record.entries.length;
    if (end <= base.index + 1) continue;
    if (record.first > next || (record.first < next && next > base.index + 1)) {
      throw corrupt(`expected entry ${next}, found ${record.first}`);
    }
    // The first record may start with compacted entries.
    const skipped = next - record.first;
    const chainBefore = skipped === 0 ? record.chainBefore : record.chain[skipped - 1]!;
    if (chainBefore !== chain) throw corrupt(`entry ${next} breaks the checksum chain`);
    const retained = record.entries.slice(skipped);
    const previousTerm = terms.at(-1)?.term ?? base.term;
    const { term } = retained[0]!;
    if (term < previousTerm) throw corrupt(`entry ${next} of term ${term} follows one of term ${previousTerm}`);
    terms = runsWith(terms, retained);
    chain = record.chain.at(-1)!;
    next = end;
  }
  if (next - 1 !== meta.tail) throw corrupt(`it ends with entry ${next - 1}, but its meta record says ${meta.tail}`);
  if (chain !== meta.chainAtTail) throw corrupt('the checksum of its last entry does not match the meta record');
  const lastTerm = terms.at(-1)?.term ?? base.term;
  if (lastTerm > meta.hardState.term)
    throw corrupt(`entry term ${lastTerm} exceeds the current term ${meta.hardState.term}`);
  await assertNoForeignKeys(db);
  return { terms, firstIndexes };
}

/** Returns the first index of the last record that starts at or before `base + 1`, or 0 if there is none. */
async function firstNeeded(db: Database, base: Index): Promise<Index> {
  const range = { gte: recordKey(0 as Index), lte: recordKey((base + 1) as Index), reverse: true };
  const key = (await readRange(db, range, 1))[0]?.[0];
  return (key === undefined ? null : parseRecordKey(key)) ?? (0 as Index);
}

async function listRecordsBefore(db: Database, startIndex: Index): Promise<Index[]> {
  const firstIndexes: Index[] = [];
  for await (const key of db.keys({ gte: recordKey(0 as Index), lt: recordKey(startIndex) })) {
    const first = parseRecordKey(key);
    if (first === null) throw corrupt(`unexpected key ${key.toHex()}`);
    firstIndexes.push(first);
  }
  return firstIndexes;
}

/** The meta record must be the only key outside the range of record keys. */
async function assertNoForeignKeys(db: Database): Promise<void> {
  const before = await db.keys({ lt: recordKey(0 as Index), limit: 1 }).all();
  const after = await db.keys({ gt: recordKey(Number.MAX_SAFE_INTEGER as Index), limit: 2 }).all();
  if (before.length > 0 || after.length > 1) throw corrupt('it contains unexpected keys');
}

export function corrupt(problem: string): StorageError {
  return new StorageError('corrupt', `The log is damaged: ${problem}`);
}
