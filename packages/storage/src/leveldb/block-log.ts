// Reads the format of LevelDB's write-ahead logs and MANIFEST (LevelDB's doc/log_format.md). Blocks of 32 KiB hold
// physical records { masked crc32c u32le, length u16le, type u8, payload }. A logical record is FULL, or FIRST MIDDLE*
// LAST.
//
// We read these files before LevelDB does. Its recovery silently skips corrupt blocks in the middle of a log and then
// deletes the log, which destroys the evidence.
//
// Only one batch is in flight and each is synced, so only the last logical record can be torn. Its own fragments may
// follow the tear, because pages reach the disk in any order. If the start of another record follows, the bad record
// had been synced, so this is corruption.
import type { Pace } from '../storage.ts';
import { maskedCrc32c } from './crc32c.ts';
import { runPaced, type Steps } from './paced.ts';

const blockBytes = 32 * 1024;
const headerBytes = 7;

const RecordType = { Full: 1, First: 2, Middle: 3, Last: 4 } as const;

export interface BlockLog {
  /** The complete logical records up to the first problem. */
  readonly records: readonly Buffer[];
  /** What follows those records: nothing, a torn write, or corruption. */
  readonly end: BlockLogEnd;
}

type BlockLogEnd =
  | { readonly kind: 'clean' }
  | { readonly kind: 'torn'; readonly offset: number; readonly bytes: number }
  | { readonly kind: 'damaged'; readonly offset: number; readonly reason: string };

type PhysicalRecord =
  | { readonly kind: 'record'; readonly type: number; readonly payload: Buffer; readonly next: number }
  | { readonly kind: 'bad'; readonly reason: string }
  | { readonly kind: 'end' };

/**
 * Parses a whole file.
 *
 * `marker` is a byte string that every real record contains and no client knows: the store UUID. The search within a
 * corrupt block requires it. Otherwise a value crafted to look like a record could make a torn write look corrupt
 * and keep the member from starting.
 */
export async function readBlockLog(file: Buffer, marker: Buffer | null, pace?: Pace): Promise<BlockLog> {
  return runPaced(readRecords(file, marker), pace);
}

function* readRecords(file: Buffer, marker: Buffer | null): Steps<BlockLog> {
  const records: Buffer[] = [];
  let fragments: Buffer[] = [];
  let recordStart = 0;
  let position = 0;
  for (;;) {
    const physical = readPhysical(file, position);
    if (physical.kind === 'end') {
      // The remaining fragments were never written.
      if (fragments.length > 0)
        return { records, end: { kind: 'torn', offset: recordStart, bytes: file.length - recordStart } };
      return { records, end: { kind: 'clean' } };
    }
    const reason = physical.kind === 'bad' ? physical.reason : findOrderProblem(physical.type, fragments.length > 0);
    if (reason !== null || physical.kind === 'bad') {
      const offset = fragments.length > 0 ? recordStart : position;
      const nextRecord = beginsRecord(physical) ? position : findNextRecord(file, position, marker);
      if (nextRecord === null) return { records, end: { kind: 'torn', offset, bytes: file.length - offset } };
      return {
        records,
        end: { kind: 'damaged', offset: position, reason: `${reason}, and another record at byte ${nextRecord}` },
      };
    }
    if (fragments.length === 0) recordStart = position;
    fragments.push(physical.payload);
    if (physical.type === RecordType.Full || physical.type === RecordType.Last) {
      records.push(fragments.length === 1 ? fragments[0]! : Buffer.concat(fragments));
      fragments = [];
    }
    yield physical.next - position;
    position = physical.next;
  }
}

function readPhysical(file: Buffer, position: number): PhysicalRecord {
  const offset = blockEnd(position) - position < headerBytes ? blockEnd(position) : position;
  if (offset >= file.length) return { kind: 'end' };
  const end = Math.min(blockEnd(offset), file.length);
  if (offset + headerBytes > end) return { kind: 'bad', reason: 'a header is cut off' };
  const length = file.readUInt16LE(offset + 4);
  const type = file.readUInt8(offset + 6);
  const next = offset + headerBytes + length;
  if (next > blockEnd(offset)) return { kind: 'bad', reason: 'a length extends past its block' };
  if (next > end) return { kind: 'bad', reason: 'a record is cut off' };
  if (type < RecordType.Full || type > RecordType.Last) return { kind: 'bad', reason: `record type ${type}` };
  if (file.readUInt32LE(offset) !== maskedCrc32c(file.subarray(offset + 6, next))) {
    return { kind: 'bad', reason: 'a checksum does not match' };
  }
  return { kind: 'record', type, payload: file.subarray(offset + headerBytes, next), next };
}

function findOrderProblem(type: number, isInsideRecord: boolean): string | null {
  if (isFirstFragment(type) === !isInsideRecord) return null;
  return isInsideRecord ? 'a record without its end' : 'a record without its beginning';
}

function isFirstFragment(type: number): boolean {
  return type === RecordType.Full || type === RecordType.First;
}

function beginsRecord(physical: PhysicalRecord): boolean {
  return physical.kind === 'record' && isFirstFragment(physical.type);
}

/** Returns the offset of the next record that starts after the bad one at `position`, or `null`. */
function findNextRecord(file: Buffer, position: number, marker: Buffer | null): number | null {
  return (
    (marker === null ? null : findRecordInBlock(file, position, marker)) ?? findRecordInLaterBlocks(file, position)
  );
}

/** Tries every remaining offset in the block, because the bad record's length cannot be trusted. */
function findRecordInBlock(file: Buffer, position: number, marker: Buffer): number | null {
  const end = Math.min(blockEnd(position), file.length);
  const lastMarker = file.subarray(position, end).lastIndexOf(marker) + position;
  for (let i = position + 1; i + headerBytes <= lastMarker; i++) {
    if (!isFirstFragment(file[i + 6]!)) continue;
    // Many offsets look like a header, so do the cheap checks before the checksum.
    const next = i + headerBytes + file.readUInt16LE(i + 4);
    if (next > end || !file.subarray(i + headerBytes, next).includes(marker)) continue;
    if (readPhysical(file, i).kind === 'record') return i;
  }
  return null;
}

function findRecordInLaterBlocks(file: Buffer, position: number): number | null {
  let offset = blockEnd(position);
  while (offset < file.length) {
    const physical = readPhysical(file, offset);
    if (physical.kind === 'end') return null;
    if (physical.kind === 'bad') {
      offset = blockEnd(offset);
      continue;
    }
    if (isFirstFragment(physical.type)) return offset;
    offset = physical.next;
  }
  return null;
}

function blockEnd(position: number): number {
  return (Math.floor(position / blockBytes) + 1) * blockBytes;
}
