// Apply has no rollback. A command is atomic because all its writes are checked against the limits before the first one
// is made.
import { type Delete, type LeaseId, limits, ProtocolError, type Put } from '@conclave/protocol';
import { maxPreviousBytes, overheadBytes } from '../bounds.ts';
import { spanOf, toLatin1 } from '../encoding/key-bytes.ts';
import { limitExceeded, tooLarge } from '../errors.ts';
import { type KeyNode, type KeyVersion, liveVersion } from '../mvcc/key-version.ts';
import type { Lease } from '../sessions/lease.ts';
import type { State } from '../state.ts';
import { deletionBytes, eventBytes } from './write.ts';

export interface PlannedPut {
  readonly key: string;
  /** The key's index node, if it has one. No other write in the transaction touches it. */
  readonly node: KeyNode | undefined;
}

/** The keys that a delete will remove. No other write touches them, because the protocol rejects overlapping writes. */
export interface PlannedDelete {
  readonly nodes: readonly KeyNode[];
}

interface LeaseGrowth {
  keys: number;
  eventBytes: number;
}

export class WritePlan {
  readonly #state: State;
  #changes = 0;
  #eventBytes = 0;
  #previousBytes = 0;
  #previousEntries = 0;
  /** Growth of each lease. Keys that the command detaches are not subtracted. */
  #growth: Map<LeaseId, LeaseGrowth> | null = null;

  constructor(state: State) {
    this.#state = state;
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
    const key = toLatin1(operation.key);
    const node = this.#state.keys.get(key);
    const previous = node === undefined ? null : liveVersion(node);
    const previousBytes = previous === null ? 0 : previous.valueBytes;
    this.#addChange(eventBytes(key.length, operation.value.length, previousBytes));
    if (operation.returnPrevious && previous !== null) this.#addPrevious(key.length, previousBytes);
    if (operation.lease !== null) this.#attach(operation, operation.lease, node, previous);
    return { key, node };
  }

  delete(operation: Delete): PlannedDelete {
    const nodes: KeyNode[] = [];
    let bytes = 0;
    const span = spanOf(operation.range);
    // Check the count first, so that a huge range is rejected without a scan.
    this.#addChanges(operation.range.end === null ? 0 : this.#state.keys.count(span));
    const visit = (node: KeyNode): boolean => {
      const version = liveVersion(node);
      if (version === null) return true;
      nodes.push(node);
      bytes += deletionBytes(node, version);
      if (operation.returnPrevious) this.#addPrevious(node.key.length, version.valueBytes);
      return true;
    };
    if (operation.range.end === null) {
      const node = this.#state.keys.get(span.low);
      if (node !== undefined) visit(node);
      this.#addChanges(nodes.length);
    } else {
      this.#state.keys.forEach(span, visit, true);
    }
    this.#addEventBytes(bytes);
    return { nodes };
  }

  #addChange(bytes: number): void {
    this.#addChanges(1);
    this.#addEventBytes(bytes);
  }

  #addChanges(changes: number): void {
    this.#changes += changes;
    if (this.#changes > limits.maxChangesPerEntry) {
      throw tooLarge(`changes ${this.#changes} keys`, limits.maxChangesPerEntry);
    }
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
    if (this.#previousBytes > maxPreviousBytes) {
      throw tooLarge(`returns ${this.#previousBytes} bytes of previous entries`, maxPreviousBytes);
    }
  }

  #attach({ key, value }: Put, id: LeaseId, node: KeyNode | undefined, previous: KeyVersion | null): void {
    const lease = this.#state.leases.get(id);
    if (lease === undefined) throw new ProtocolError('NOT_FOUND', `there is no lease ${id}`);
    this.#growth ??= new Map();
    const growth = this.#growth.get(id) ?? { keys: 0, eventBytes: 0 };
    this.#growth.set(id, growth);
    if (node === undefined || previous === null || previous.lease !== id) {
      growth.keys += 1;
      growth.eventBytes += eventBytes(key.length, 0, value.length);
    } else {
      growth.eventBytes += value.length - previous.valueBytes;
    }
    checkLeaseCapacity(lease, growth.keys, growth.eventBytes);
  }
}

/**
 * Throws LIMIT_EXCEEDED if the lease would grow too large to end in one entry. Expiry cannot be rejected, so the limit
 * is enforced when keys and lock requests are attached.
 */
export function checkLeaseCapacity(lease: Lease, addedChanges: number, addedEventBytes: number): void {
  const { session } = lease;
  const changes = lease.keys.size + (session === null ? 0 : session.requestWeight) + addedChanges;
  if (changes > limits.maxChangesPerEntry) {
    throw limitExceeded(
      `lease ${lease.id} has too many keys and locks: ending it would take ${changes} changes`,
      limits.maxChangesPerEntry,
    );
  }
  const bytes = lease.keyEventBytes + (session === null ? 0 : session.requestEventBytes) + addedEventBytes;
  if (bytes > limits.maxEventBytesPerEntry) {
    throw limitExceeded(
      `lease ${lease.id} is too large: ending it would produce ${bytes} bytes of events`,
      limits.maxEventBytesPerEntry,
    );
  }
}
