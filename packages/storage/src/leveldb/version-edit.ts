// Decodes MANIFEST records (db/version_edit.cc) to find the live tables and the oldest write-ahead log still needed.
import type { Pace } from '../storage.ts';
import { runPaced, type Steps } from './paced.ts';
import { VarintCursor } from './varint.ts';

const Tag = {
  Comparator: 1,
  LogNumber: 2,
  NextFileNumber: 3,
  LastSequence: 4,
  CompactPointer: 5,
  DeletedFile: 6,
  NewFile: 7,
  PrevLogNumber: 9,
} as const;

export interface Version {
  /** Size in bytes of each live table, by file number. */
  readonly tables: ReadonlyMap<number, number>;
  /** Number of the oldest write-ahead log still needed, which must exist. 0 in a new database. */
  readonly logNumber: number;
  /** Last operation sequence number. The write-ahead logs must start at or before the next one. */
  readonly lastSequence: number;
}

/** Applies the edits in order. Rejects with a RangeError on a malformed edit. */
export async function replayVersionEdits(records: readonly Buffer[], pace?: Pace): Promise<Version> {
  return runPaced(applyEdits(records), pace);
}

function* applyEdits(records: readonly Buffer[]): Steps<Version> {
  const tables = new Map<number, number>();
  let logNumber = 0;
  let lastSequence = 0;
  for (const record of records) {
    // One edit can delete and add the same file (a move to the next level). LevelDB applies deletions first.
    const added: [number, number][] = [];
    const cursor = new VarintCursor(record);
    while (!cursor.atEnd) {
      const tag = cursor.varint();
      switch (tag) {
        case Tag.Comparator:
          cursor.takePrefixed();
          break;
        case Tag.LogNumber:
          logNumber = cursor.varint();
          break;
        case Tag.LastSequence:
          lastSequence = cursor.varint();
          break;
        case Tag.NextFileNumber:
        case Tag.PrevLogNumber:
          cursor.varint();
          break;
        case Tag.CompactPointer:
          cursor.varint();
          cursor.takePrefixed();
          break;
        case Tag.DeletedFile:
          cursor.varint();
          tables.delete(cursor.varint());
          break;
        case Tag.NewFile: {
          cursor.varint();
          const number = cursor.varint();
          added.push([number, cursor.varint()]);
          cursor.takePrefixed();
          cursor.takePrefixed();
          break;
        }
        default:
          throw new RangeError(`a version edit with the unknown tag ${tag}`);
      }
    }
    for (const [number, bytes] of added) tables.set(number, bytes);
    yield record.length;
  }
  return { tables, logNumber, lastSequence };
}
