import type { Revision } from '@conclave/protocol';
import { RecordReader, type RecordWriter } from '../encoding/record-codec.ts';
import { read32, read64, recordFormat } from '../encoding/tables.ts';
import { KeyVersion, VersionKind } from '../mvcc/key-version.ts';

/** Metadata stored in a revision's first record. The first two fields let the loader detect missing records. */
export interface RevisionOrigin {
  /** The previous revision that changed a key, or 0. */
  readonly previousRevision: Revision;
  /** Number of records of this revision. */
  readonly changes: number;
  readonly wallTimeMs: number;
  readonly author: string | null;
  readonly reason: string | null;
}

export interface HistoryRecord {
  readonly version: KeyVersion;
  readonly key: string;
  /** Revision of the put that this record replaces or deletes, or 0 if the key did not exist. */
  readonly replaces: Revision;
  /** Set only in the first record of a revision. */
  readonly origin: RevisionOrigin | null;
  /** A view into the record's bytes. Empty for a deletion. */
  readonly value: Uint8Array;
}

const originFlag = 0x80;

/** Encodes the record and stores its checksum in `version`. */
export function writeHistory(
  writer: RecordWriter,
  recordKey: Uint8Array,
  key: string,
  version: KeyVersion,
  value: Uint8Array,
  replaces: Revision,
  origin: RevisionOrigin | null,
): Uint8Array {
  writer.begin().u8(recordFormat);
  if (origin === null) {
    writer.u8(version.kind);
  } else {
    writer
      .u8(version.kind | originFlag)
      .u64(origin.previousRevision)
      .u32(origin.changes)
      .u64(origin.wallTimeMs);
    writer.nullableText(origin.author).nullableText(origin.reason);
  }
  writer.u64(replaces).latin1(key);
  if (version.kind === VersionKind.Put) {
    writer.u64(version.create).u64(version.version).u64(version.lease).blob(value);
  }
  return writer.appendChecksum(recordKey, version).take();
}

const noValue = new Uint8Array(0);

export function readHistory(recordKey: Uint8Array, bytes: Uint8Array): HistoryRecord {
  const reader: RecordReader = new RecordReader(recordKey, bytes);
  reader.expect(reader.u8() === recordFormat, 'unknown format');
  const flags = reader.u8();
  const kind = (flags & ~originFlag) as VersionKind;
  reader.expect(kind <= VersionKind.Release, 'unknown kind of change');
  const origin = (flags & originFlag) === 0 ? null : readOrigin(reader);
  const replaces = reader.u64();
  const key = reader.latin1();
  const isPut = kind === VersionKind.Put;
  const create = isPut ? reader.u64() : 0;
  const versionNumber = isPut ? reader.u64() : 0;
  const lease = isPut ? reader.u64() : 0;
  const value = isPut ? reader.blob() : noValue;
  reader.end();
  const sub = read32(recordKey, 9);
  reader.expect((sub === 0) === (origin !== null), 'the first record of a revision, and no other, needs an origin');
  const version = new KeyVersion(read64(recordKey, 1), sub, kind, create, versionNumber, lease, value.length, null);
  version.high = reader.hash.high;
  version.low = reader.hash.low;
  return { version, key, replaces, origin, value };
}

function readOrigin(reader: RecordReader): RevisionOrigin {
  return {
    previousRevision: reader.u64(),
    changes: reader.u32(),
    wallTimeMs: reader.u64(),
    author: reader.nullableText(),
    reason: reader.nullableText(),
  };
}
