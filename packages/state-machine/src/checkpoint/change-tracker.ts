import type { Digest, RunningDigest } from '../encoding/digest.ts';
import type { Hash64 } from '../encoding/hash.ts';
import type { StoredRecord } from './table.ts';

/** Tracks the records that the next checkpoint must write or delete, and maintains the digest. */
export class ChangeTracker {
  #dirty = new Set<StoredRecord>();
  #deleted: StoredRecord[] = [];
  readonly #digest: RunningDigest;

  constructor(digest: RunningDigest) {
    this.#digest = digest;
  }

  get digest(): Digest {
    return this.#digest.value;
  }

  /** Number of records that the next flush must encode or delete. */
  get size(): number {
    return this.#dirty.size + this.#deleted.length;
  }

  markDirty(record: StoredRecord): void {
    this.#dirty.add(record);
  }

  /** A record that is created and deleted between two flushes is never written. */
  markDeleted(record: StoredRecord): void {
    this.#dirty.delete(record);
    if (record.checksum === null) return;
    this.#digest.subtract(record.checksum);
    record.checksum = null;
    this.#deleted.push(record);
  }

  /** Updates the digest for a record that was just encoded or loaded. */
  markStored(record: StoredRecord, checksum: Hash64): void {
    if (record.checksum !== null) this.#digest.subtract(record.checksum);
    this.#digest.add(checksum);
    record.checksum = checksum;
  }

  takeChanged(): { readonly deleted: readonly StoredRecord[]; readonly dirty: Iterable<StoredRecord> } {
    const changed = { deleted: this.#deleted, dirty: this.#dirty };
    this.#deleted = [];
    // A long-lived set that is cleared repeatedly burdens the garbage collector. See `IdMap`.
    this.#dirty = new Set();
    return changed;
  }
}
