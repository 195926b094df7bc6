// Apply has no rollback. A command is atomic because all its writes are checked against the limits before the first one
// is made.

import { configKeys, toLatin1 } from '@conclave/formats';
import {
  type Delete,
  isEmergencyWrite,
  type LeaseId,
  limits,
  type Operation,
  overClusterQuota,
  ProtocolError,
  type Put,
  storedValueOf,
} from '@conclave/protocol';
import { isHostAdmin } from '../access/host-admin.ts';
import type { ApplyContext } from '../apply-context.ts';
import { maxPreviousBytes, overheadBytes } from '../bounds.ts';
import { spanOf } from '../encoding/key-bytes.ts';
import { limitExceeded, tooLarge } from '../errors.ts';
import type { Version } from '../mvcc/version.ts';
import { type KeyGrowth, keyGrowth } from '../quotas/prefix-quotas.ts';
import type { Lease } from '../sessions/lease.ts';
import type { State } from '../state.ts';
import { deletionBytes } from './write.ts';

/** The put that a put will replace. No other write touches it, because the protocol rejects overlapping writes. */
export type PlannedPut = Version | null;

/** The current puts of the keys that a delete will remove. */
export type PlannedDelete = readonly Version[];

interface LeaseGrowth {
  keys: number;
  eventBytes: number;
}

export class WritePlan {
  readonly #state: State;
  #deletions = 0;
  #eventBytes = 0;
  #previousBytes = 0;
  #previousEntries = 0;
  /** Growth of each lease. Keys that the command detaches are not subtracted. */
  #growth: Map<LeaseId, LeaseGrowth> | null = null;
  /** `null` if no prefix has a quota. */
  readonly #writes: KeyGrowth[] | null;

  constructor(state: State) {
    this.#state = state;
    this.#writes = state.prefixQuotas.isEmpty ? null : [];
  }

  /** Total size of the previous entries in the response. */
  get previousBytes(): number {
    return this.#previousBytes;
  }

  /** Number of previous entries in the response. */
  get previousEntries(): number {
    return this.#previousEntries;
  }

  put(operation: Put): PlannedPut {
    const { keys } = this.#state;
    const { key, lease, returnPrevious } = operation;
    const value = storedValueOf(operation);
    const current = keys.get(key);
    this.#addEventBytes(overheadBytes + key.length + value.length);
    if (returnPrevious && current !== null) this.#addPrevious(key.length, keys.valueBytes(current));
    if (lease !== null) this.#attach(operation, lease, current);
    this.#writes?.push(keyGrowth(keys, toLatin1(key), current, value));
    return current;
  }

  delete({ range, returnPrevious }: Delete): PlannedDelete {
    const { keys } = this.#state;
    const versions: Version[] = [];
    if (range.end === null) {
      const current = keys.get(range.key);
      if (current !== null) versions.push(current);
      this.#addDeletions(versions.length);
    } else {
      const span = spanOf(range);
      // Check the count first, so that a huge range is rejected without a scan.
      this.#addDeletions(keys.count(span));
      keys.scan(span, (current) => versions.push(current) > 0);
    }
    let bytes = 0;
    for (const version of versions) {
      bytes += deletionBytes(keys.key(version));
      this.#writes?.push(keyGrowth(keys, keys.key(version), version, null));
      if (returnPrevious) this.#addPrevious(keys.key(version).length, keys.valueBytes(version));
    }
    this.#addEventBytes(bytes);
    return versions;
  }

  /** Call this after the last write, because a later delete can make room for an earlier put. */
  checkQuotas({ emergency, principal }: ApplyContext, operation: Operation): void {
    if (this.#writes === null) return;
    let overdrafts = 0;
    if (isEmergencyWrite(emergency, operation)) {
      // Any writer can use up the first overdraft, and any editor of releases the second. The controller's third goes
      // to proposals that claim to be rollbacks. No proposal can reach the fourth.
      const putsRecord = this.#writes.some(({ key, keys }) => keys >= 0 && isRecord(key));
      if (isHostAdmin(principal)) overdrafts = 3;
      else overdrafts = isUndo(this.#writes) ? 4 : putsRecord ? 2 : 1;
    }
    this.#state.prefixQuotas.check(this.#writes, overdrafts);
  }

  #addDeletions(keys: number): void {
    const limit = this.#state.clusterQuotas.deleteKeys;
    this.#deletions += keys;
    if (this.#deletions > limit)
      throw overClusterQuota('deleteKeys', `the command deletes ${this.#deletions} keys`, limit);
  }

  #addEventBytes(bytes: number): void {
    this.#eventBytes += bytes;
    if (this.#eventBytes > limits.maxEventBytesPerEntry) {
      throw tooLarge(`produces ${this.#eventBytes} bytes of events`, limits.maxEventBytesPerEntry);
    }
  }

  #addPrevious(keyBytes: number, valueBytes: number): void {
    this.#previousEntries += 1;
    if (this.#previousEntries > limits.maxReadsPerEntry) {
      throw tooLarge(`returns ${this.#previousEntries} previous entries`, limits.maxReadsPerEntry);
    }
    this.#previousBytes += overheadBytes + keyBytes + valueBytes;
    if (this.#previousEntries > 1 && this.#previousBytes > maxPreviousBytes) {
      throw tooLarge(`returns ${this.#previousBytes} bytes of previous entries`, maxPreviousBytes);
    }
  }

  #attach({ key }: Put, id: LeaseId, current: Version | null): void {
    const { keys, leases } = this.#state;
    const lease = leases.get(id);
    if (lease === undefined) throw new ProtocolError('NOT_FOUND', `there is no lease ${id}`);
    this.#growth ??= new Map();
    const growth = this.#growth.getOrInsertComputed(id, () => ({ keys: 0, eventBytes: 0 }));
    if (current === null || keys.lease(current) !== id) {
      growth.keys += 1;
      growth.eventBytes += deletionBytes(key);
    }
    checkLeaseCapacity(lease, growth.keys, growth.eventBytes);
  }
}

/**
 * Throws LIMIT_EXCEEDED if the lease would grow too large to end in one entry. Expiry cannot be rejected, so the limit
 * is enforced when keys and lock requests are attached. The error omits the totals, because the writer may not be
 * allowed to read what others have attached.
 */
export function checkLeaseCapacity(lease: Lease, addedChanges: number, addedEventBytes: number): void {
  const { session } = lease;
  const changes = lease.keys.size + (session === null ? 0 : session.requestWeight) + addedChanges;
  if (changes > limits.maxLeaseChanges) {
    const problem =
      session === null
        ? `lease ${lease.id} would have too many keys`
        : `session ${lease.id} would have too many keys and locks, and each lock counts twice`;
    throw limitExceeded(problem, limits.maxLeaseChanges);
  }
  const bytes = lease.keyEventBytes + (session === null ? 0 : session.requestEventBytes) + addedEventBytes;
  if (bytes > limits.maxEventBytesPerEntry) {
    throw limitExceeded(
      `lease ${lease.id} would have too many bytes of keys to end in one log entry`,
      limits.maxEventBytesPerEntry,
    );
  }
}

function isRecord(key: string): boolean {
  return key.startsWith(configKeys.release) || key.startsWith(configKeys.policy);
}

/** An undo puts each document together with its release, which the review refuses for a proposal. */
function isUndo(writes: readonly KeyGrowth[]): boolean {
  const puts = new Set(writes.filter(({ keys }) => keys >= 0).map(({ key }) => key));
  const documents = [...puts].filter((key) => !key.startsWith(configKeys.release));
  return documents.length > 0 && documents.every((key) => puts.has(configKeys.release + key));
}
