import type { RulesRecord } from '../access/rules.ts';
import type { Digest, RunningDigest } from '../encoding/digest.ts';
import type { Hash64 } from '../encoding/hash.ts';
import {
  type Change,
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
  tables,
} from '../encoding/tables.ts';
import type { RetentionRecord } from '../keys/retention.ts';
import type { LockRequest } from '../locks/lock.ts';
import type { PastHolds } from '../locks/past-holds.ts';
import type { ClusterRecord, MemberRecord } from '../members.ts';
import type { PrefixQuotas } from '../quotas/prefix-quotas.ts';
import type { PrincipalQuotas } from '../quotas/principal-quotas.ts';
import type { IdempotencyRecord, ResponseRecord } from '../sessions/cached-response.ts';
import type { Lease } from '../sessions/lease.ts';
import type { Counters } from '../state.ts';

/** Tracks the records that the next checkpoint must write or delete, and maintains the digest. */
export class ChangeTracker {
  #dirty = new Set<LiveRecord>();
  #removed: Change[] = [];
  readonly #digest: RunningDigest;

  constructor(digest: RunningDigest) {
    this.#digest = digest;
  }

  get digest(): Digest {
    return this.#digest.value;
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
    this.#digest.add(checksum);
  }

  subtract(checksum: Hash64): void {
    this.#digest.subtract(checksum);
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
  | PrefixQuotas
  | PrincipalQuotas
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
    case 'prefixQuotas':
    case 'principalQuotas':
      return Uint8Array.of(tables[record.table]);
    case 'member':
      return memberKey(record.id);
  }
}
