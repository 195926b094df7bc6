import type { Lanes } from '../records/hash.ts';
import { keyOfRecord, type LiveRecord } from './record-key.ts';

/** Order-independent hash of the state. Members at the same log index must have the same digest. */
export interface Digest {
  /** Number of live records. */
  readonly count: number;
  /** Sums of the high and low halves of the record checksums, modulo 2^32. */
  readonly high: number;
  readonly low: number;
}

/** One write in a checkpoint. A `null` value deletes the record. */
export interface Change {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
}

/** Tracks the records that the next checkpoint must write or delete, and maintains the digest. */
export class Ledger {
  #dirty = new Set<LiveRecord>();
  #removed: Change[] = [];
  #count = 0;
  #high = 0;
  #low = 0;

  get digest(): Digest {
    return { count: this.#count, high: this.#high >>> 0, low: this.#low >>> 0 };
  }

  touch(record: LiveRecord): void {
    this.#dirty.add(record);
  }

  /** A record that is created and deleted between two flushes is never written. */
  markDeleted(record: LiveRecord): void {
    this.#dirty.delete(record);
    if (!record.stored) return;
    this.subtract(record);
    record.stored = false;
    this.#removed.push({ key: keyOfRecord(record), value: null });
  }

  /** Deletes a record of compacted history, which the digest does not cover. */
  deleteHistory(key: Uint8Array): void {
    this.#removed.push({ key, value: null });
  }

  takeRemoved(): Change[] {
    const removed = this.#removed;
    this.#removed = [];
    return removed;
  }

  takeDirty(): LiveRecord[] {
    const dirty = [...this.#dirty];
    // A long-lived set that is cleared repeatedly burdens the garbage collector. See `IdMap`.
    this.#dirty = new Set();
    return dirty;
  }

  add(seal: Lanes): void {
    this.#count += 1;
    this.#high = (this.#high + seal.high) | 0;
    this.#low = (this.#low + seal.low) | 0;
  }

  subtract(seal: Lanes): void {
    this.#count -= 1;
    this.#high = (this.#high - seal.high) | 0;
    this.#low = (this.#low - seal.low) | 0;
  }
}
