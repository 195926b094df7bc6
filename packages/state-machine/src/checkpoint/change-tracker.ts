import type { RulesRecord } from '../access/rules.ts';
import type { Hash64 } from '../encoding/hash.ts';
import {
  clusterKey,
  countersKey,
  idempotencyKey,
  leaseKey,
  memberKey,
  pastKey,
  requestKey,
  responseKey,
  retentionKey,
  rulesKey,
} from '../encoding/tables.ts';
import type { RetentionRecord } from '../keys/retention.ts';
import type { LockRequest } from '../locks/lock.ts';
import type { PastHolds } from '../locks/past-holds.ts';
import type { ClusterRecord, MemberRecord } from '../members.ts';
import type { IdempotencyRecord, ResponseRecord } from '../sessions/cached-response.ts';
import type { Lease } from '../sessions/lease.ts';
import type { Counters } from '../state.ts';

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
export class ChangeTracker {
  #dirty = new Set<LiveRecord>();
  #removed: Change[] = [];
  #count = 0;
  #high = 0;
  #low = 0;

  get digest(): Digest {
    return { count: this.#count, high: this.#high >>> 0, low: this.#low >>> 0 };
  }

  markDirty(record: LiveRecord): void {
    this.#dirty.add(record);
  }

  /** A record that is created and deleted between two flushes is never written. */
  markDeleted(record: LiveRecord): void {
    this.#dirty.delete(record);
    if (!record.stored) return;
    this.subtract(record);
    record.stored = false;
    this.#removed.push({ key: encodeRecordKey(record), value: null });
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

  add(checksum: Hash64): void {
    this.#count += 1;
    this.#high = (this.#high + checksum.high) | 0;
    this.#low = (this.#low + checksum.low) | 0;
  }

  subtract(checksum: Hash64): void {
    this.#count -= 1;
    this.#high = (this.#high - checksum.high) | 0;
    this.#low = (this.#low - checksum.low) | 0;
  }
}

/** All stored objects except key history. */
export type LiveRecord =
  | Counters
  | Lease
  | LockRequest
  | PastHolds
  | ResponseRecord
  | IdempotencyRecord
  | ClusterRecord
  | MemberRecord
  | RulesRecord
  | RetentionRecord;

export function encodeRecordKey(record: LiveRecord): Uint8Array {
  switch (record.table) {
    case 'counters':
      return countersKey;
    case 'lease':
      return leaseKey(record.id);
    case 'request':
      return requestKey(record.owner, record.sequence);
    case 'past':
      return pastKey(record.key);
    case 'response':
      return responseKey(record.session, record.sequence);
    case 'idempotency':
      return idempotencyKey(record.key);
    case 'cluster':
      return clusterKey;
    case 'retention':
      return retentionKey;
    case 'rules':
      return rulesKey;
    case 'member':
      return memberKey(record.id);
  }
}
