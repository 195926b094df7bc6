import { type Command, fairShare, isEmergencyWrite, type Operation } from '@conclave/protocol';
import {
  endsLockRequest,
  estimateClientMemory,
  estimateMemory,
  isInGuaranteedWindow,
  type MemoryCounts,
  type MemoryUse,
  type QuotaGauge,
  type StateMachine,
} from '@conclave/state-machine';
import type { MemoryPolicy } from '../environment.ts';
import { decodeKnown, growsState } from './space-guard.ts';

/** Shares of the capacity at which the live state stops puts, and then emergency writes. */
const putShare = 0.8;
const emergencyShare = 0.9;
/** The value cache comes on top of the capacity. This share makes it smaller on members with less than 1 GiB. */
const cacheShare = 1 / 3;
/** Shorter history is compacted only if nothing else helps, because a compaction's audit record adds a revision. */
const minHalvedRevisions = 100;

/**
 * Keeps the replicated state within the memory that a member has for it (docs/internals/overload.md#the-state).
 *
 * The host creates the guard, so that a member in a browser does not include this code.
 */
export class MemoryGuard implements MemoryPolicy {
  readonly cacheBytes: number;
  readonly #capacityBytes: number;
  readonly #limitBytes: number;
  /** Whether a command was rejected since the last `upkeep`. */
  #hasRejected = false;

  constructor(capacityBytes: number) {
    this.cacheBytes = Math.floor(capacityBytes * cacheShare);
    this.#capacityBytes = capacityBytes;
    this.#limitBytes = Math.floor(capacityBytes * putShare);
  }

  gauge({ memoryCounts }: StateMachine): QuotaGauge {
    return { resource: 'memory', name: 'state', used: estimateMemory(memoryCounts).liveBytes, limit: this.#limitBytes };
  }

  shortage({ memoryCounts }: StateMachine): string | null {
    return this.#describeShortage(estimateMemory(memoryCounts));
  }

  refusal({ memoryCounts }: StateMachine, command: Command): string | null {
    const use = estimateMemory(memoryCounts);
    // Until half of the capacity is used, no client can exceed its share.
    if (use.liveBytes + use.historyBytes < this.#capacityBytes / 2) return null;
    const refusal = this.#decide(memoryCounts, use, command);
    if (refusal !== null) this.#hasRejected = true;
    return refusal;
  }

  upkeep({ compacted, memoryCounts, revision }: StateMachine): Operation | null {
    const use = estimateMemory(memoryCounts);
    const freeBytes = this.#freeBytes(use);
    const isShort = this.#hasRejected || use.liveBytes >= this.#limitBytes;
    this.#hasRejected = false;
    if (freeBytes <= 0) return { type: 'compact', revision, keepExtended: true };
    if (use.historyBytes > freeBytes && revision - compacted >= minHalvedRevisions)
      return { type: 'compact', revision: Math.floor((compacted + revision) / 2), keepExtended: true };
    // Only a log entry evicts expired idempotency keys, and clients that are rejected add none.
    return isShort ? { type: 'retentionApply' } : null;
  }

  #decide(counts: MemoryCounts, use: MemoryUse, command: Command): string | null {
    const clientBytes = estimateClientMemory(counts, command);
    const shortage = this.#describeShortage(use);
    const shareBytes = fairShare(this.#capacityBytes, use.liveBytes);
    if (shortage === null && clientBytes < shareBytes) return null;
    const operation = decodeKnown(command.operation);
    if (operation === null) return shortage;
    const isExhausted = this.#freeBytes(use) <= 0;
    const hasReserve = !isExhausted && use.liveBytes < this.#capacityBytes * emergencyShare;
    if (hasReserve && isEmergencyWrite(command.reason, operation)) return null;
    if (shortage !== null && growsState(operation) && !addsRecord.has(operation.type)) return shortage;
    // Acquires that wait or are retried push a release out of the guaranteed window, and may depend on that release.
    if (!growsClient(command, operation) || endsLockRequest(counts, command, operation)) return null;
    if (isExhausted) return shortage;
    if (clientBytes < shareBytes) return null;
    return describe("this client's sessions, leases, locks and results take", clientBytes, shareBytes, 'Release some');
  }

  #describeShortage(use: MemoryUse): string | null {
    const { historyBytes, liveBytes } = use;
    if (liveBytes >= this.#limitBytes)
      return describe('the state takes', liveBytes, this.#limitBytes, 'Delete keys, revoke leases');
    if (this.#freeBytes(use) > 0) return null;
    return describe('the state and its history take', liveBytes + historyBytes, this.#capacityBytes, 'Compact');
  }

  #freeBytes({ historyBytes, liveBytes }: MemoryUse): number {
    return this.#capacityBytes - liveBytes - historyBytes;
  }
}

/** The growing operations that add a record for their client instead of a key. */
const addsRecord: ReadonlySet<Operation['type']> = new Set(['leaseGrant', 'sessionOpen', 'lockAcquire']);

/** Returns whether a command can add to its client's memory. The small response of a delete or release is exempt. */
function growsClient({ identity }: Command, operation: Operation): boolean {
  if (addsRecord.has(operation.type)) return true;
  if (identity.by === 'none') return false;
  if (identity.by === 'key' ? growsState(operation) : !isInGuaranteedWindow(identity, operation)) return true;
  const steps = operation.type === 'txn' ? [...operation.then, ...operation.else] : [operation];
  return steps.some((step) => step.type === 'range' || ('returnPrevious' in step && step.returnPrevious));
}

function describe(subject: string, usedBytes: number, limitBytes: number, remedy: string): string {
  const [used, limit] = [usedBytes, limitBytes].map((bytes) => `${(bytes / 1_048_576).toFixed(1)} MiB`);
  return `memory is low: ${subject} ${used}, and the limit is ${limit}. ${remedy}, or give the members more memory`;
}
