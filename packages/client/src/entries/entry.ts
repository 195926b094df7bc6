import { limitArguments, parseValue, toText } from '@conclave/formats';
import type { KeyValue, Revision } from '@conclave/protocol';
import { makeLoggable } from '../call/loggable.ts';
import type { KeySpace } from './key-space.ts';

/** A key and its metadata at one revision, without the value. */
export interface KeyEntry {
  /** The key as text. If it is not valid UTF-8, this has replacement characters: use `keyBytes`. */
  readonly key: string;
  readonly keyBytes: Uint8Array;
  /** The revision that created the key. */
  readonly createRevision: Revision;
  /** The revision of the last write. Pass it as `ifRevision` for a compare-and-set. */
  readonly modRevision: Revision;
  /** Number of writes since the key was created, starting at 1. */
  readonly version: number;
  /** ID of the session or lease that the key is attached to, or `null` if the key is permanent. */
  readonly lease: number | null;
}

/** A key with its value and metadata at one revision. */
export interface Entry extends KeyEntry {
  /** Has a buffer of its own, which you may modify or transfer. A mirror returns the same entry to all its readers. */
  readonly value: Uint8Array;
  /** Decodes the value as UTF-8. */
  text(): string;
  /**
   * Parses the value as JSON. A whole number that JavaScript would round, such as 9007199254740993, is a `bigint`.
   * @throws `INVALID_ARGUMENT` if the value is not valid JSON.
   */
  json(): unknown;
}

class EntryView implements Entry {
  readonly keyBytes: Uint8Array;
  readonly createRevision: Revision;
  readonly modRevision: Revision;
  readonly version: number;
  readonly lease: number | null;
  readonly value: Uint8Array;

  constructor({ createRevision, key, lease, modRevision, value, version }: KeyValue, space: KeySpace) {
    this.keyBytes = space.stripPrefix(key);
    this.createRevision = createRevision;
    this.modRevision = modRevision;
    this.version = version;
    this.lease = lease;
    // An entry without a value is only exposed as a KeyEntry.
    this.value = value === null ? new Uint8Array(0) : value.slice();
  }

  get key(): string {
    return toText(this.keyBytes);
  }

  // A list has thousands of entries, so these two are bound on demand instead of by `bindMethods`.
  get text(): () => string {
    return limitArguments('text', 0, () => toText(this.value));
  }

  get json(): () => unknown {
    return limitArguments('json', 0, () => parseValue(this));
  }
}

makeLoggable(EntryView.prototype);

/** Copies the bytes, because a decoded entry is a view of a frame that other receivers share. */
export function toEntry(keyValue: KeyValue, space: KeySpace): Entry {
  return new EntryView(keyValue, space);
}

export function toEntryOrNull(keyValue: KeyValue | null | undefined, space: KeySpace): Entry | null {
  return keyValue === null || keyValue === undefined ? null : toEntry(keyValue, space);
}
