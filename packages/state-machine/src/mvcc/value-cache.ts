import type { KeyValue, Revision } from '@conclave/protocol';
import { LRUCache } from 'lru-cache';
import { type HistoryRecord, readHistory } from '../checkpoint/history-record.ts';
import { fromLatin1 } from '../encoding/key-bytes.ts';
import { historyKey } from '../encoding/tables.ts';
import { DamagedStateError } from '../errors.ts';
import type { KeyNode, KeyVersion } from './key-version.ts';

/** Size of the value cache, and the overhead charged per cached value. */
const maxCacheBytes = 67_108_864;
const entryOverheadBytes = 192;
/** Only one in 2^3 cache hits updates the LRU order. That finds the hot values without a lookup on every read. */
const samplingBits = 3;

/** Synchronous access to checkpointed records. The member's state store implements it. */
export interface ValueSource {
  /** Returns `undefined` if the record is missing. An exception stops the member. */
  read(recordKey: Uint8Array): Uint8Array | undefined;
}

/** Reads values from the store and caches them on their `KeyVersion`, so that a cache hit needs no second lookup. */
export class ValueCache {
  readonly #source: ValueSource;
  readonly #cache = new LRUCache<KeyVersion, true>({
    maxSize: maxCacheBytes,
    sizeCalculation: (_, { valueBytes }) => valueBytes + entryOverheadBytes,
    dispose: (_, version) => {
      version.value = null;
    },
  });

  #random = 1;

  constructor(source: ValueSource) {
    this.#source = source;
  }

  /** Returns the version's value. Large scans set `bypassCache` to avoid evicting hot values. */
  get(node: KeyNode, version: KeyVersion, bypassCache = false): Uint8Array {
    if (version.value !== null) {
      // Sample pseudo-randomly. With a counter, a loop over eight keys would always refresh the same one.
      this.#random = (Math.imul(this.#random, 1_664_525) + 1_013_904_223) | 0;
      if (this.#random >>> (32 - samplingBits) === 0) this.#cache.get(version);
      return version.value;
    }
    const { value } = this.record(node, version);
    if (!bypassCache) {
      version.value = value;
      this.#cache.set(version, true);
    }
    return value;
  }

  evict(version: KeyVersion): void {
    if (version.value !== null) this.#cache.delete(version);
  }

  /** Reads the record of `version` and verifies it against the checksum in the index. */
  record(node: KeyNode, version: KeyVersion): HistoryRecord {
    const { high, low, revision, sub } = version;
    const record = this.readRecord(revision, sub);
    if (record === null) throw new DamagedStateError(`history ${revision}.${sub} is missing`);
    if (record.version.high !== high || record.version.low !== low || record.key !== node.key) {
      throw new DamagedStateError(`history ${revision}.${sub} is not the record that was written`);
    }
    return record;
  }

  /** Reads a history record and verifies its own checksum. Returns `null` if it is missing. */
  readRecord(revision: Revision, sub: number): HistoryRecord | null {
    const recordKey = historyKey(revision, sub);
    const bytes = this.#source.read(recordKey);
    return bytes === undefined ? null : readHistory(recordKey, bytes);
  }
}

/** Builds the `KeyValue` that clients receive. */
export function entryOf(node: KeyNode, version: KeyVersion, value: Uint8Array | null): KeyValue {
  return keyValue(fromLatin1(node.key), version, value);
}

export function keyValue(key: Uint8Array, version: KeyVersion, value: Uint8Array | null): KeyValue {
  return {
    key,
    value,
    createRevision: version.create,
    modRevision: version.revision,
    version: version.version,
    lease: version.lease === 0 ? null : version.lease,
  };
}
