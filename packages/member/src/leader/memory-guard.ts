import { type MemberId, votersOf } from '@conclave/core';
import { fairShare } from '@conclave/formats';
import { type Command, isEmergencyWrite, type Operation } from '@conclave/protocol';
import {
  describePayer,
  estimateKeyMemory,
  estimateMemory,
  estimateResponseMemory,
  findPayer,
  leaseAdvice,
  type MemoryUse,
} from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import { decodeKnown } from '../decode-known.ts';
import type { MemberReports } from '../replication/member-reports.ts';
import { putShare } from '../replication/state-capacity.ts';
import { growsState } from './growth.ts';
import { KeyShares } from './key-shares.ts';
import { MemoryReserve } from './memory-reserve.ts';

/** Between `putShare` and this share of the capacity, only the applications within their shares can add keys. */
const smallApplicationsShare = 0.86;
/** Puts also stop at this share of the capacity with history included, which leaves the rest for sessions and locks. */
const historyShare = 0.9;
/** The reserve for emergency writes, and for the responses to deletes that nobody has paid for. */
const reserveShare = 0.1;
const minReserveBytes = 131_072;
/** The writes in flight may take this share of the free memory, and at least this share of the capacity. */
const headroomShares = { ofFree: 1 / 4, min: 1 / 64 };
/** Shorter history is compacted only if nothing else helps, because that frees little and can end watches. */
const minHalvedRevisions = 100;

/** The growing operations that add no data. They are the last to be rejected. */
const forLocks: ReadonlySet<Operation['type']> = new Set(['sessionOpen', 'lockAcquire', 'lockConvert']);

/** Keeps the replicated state within the memory that every voter has for it (docs/internals/overload.md#the-state). */
export class MemoryGuard {
  readonly #context: MemberContext;
  readonly #reports: MemberReports;
  /** The voter with the least memory for the state, and that memory. */
  #smallest: MemberId;
  #capacityBytes = 0;
  /** The configured capacity in each member's last report. It still holds while that member restarts. */
  readonly #configured = new Map<MemberId, number>();
  readonly #keyShares: KeyShares;
  readonly #reserve = new MemoryReserve();
  /** Whether a command was rejected since the last `upkeep`. */
  #hasRejected = false;
  readonly #onShareExceeded: (message: string) => void;

  constructor(context: MemberContext, reports: MemberReports, onShareExceeded: (message: string) => void) {
    this.#onShareExceeded = onShareExceeded;
    this.#context = context;
    this.#reports = reports;
    this.#keyShares = new KeyShares(context, 'memory');
    this.#smallest = context.settings.id;
    this.#updateCapacity();
    reports.onReport = () => this.#updateCapacity();
  }

  stop(): void {
    this.#reports.onReport = null;
  }

  #updateCapacity(): void {
    const { raft, settings } = this.#context;
    this.#capacityBytes = Number.POSITIVE_INFINITY;
    for (const id of [settings.id, ...votersOf(raft.status().configuration)]) {
      const report = this.#reports.get(id);
      if (report !== null) this.#configured.set(id, report.capacityBytes);
      const capacityBytes = report?.loweredCapacityBytes ?? this.#configured.get(id) ?? Number.POSITIVE_INFINITY;
      if (capacityBytes < this.#capacityBytes) [this.#smallest, this.#capacityBytes] = [id, capacityBytes];
    }
  }

  /** Why the puts of the largest applications or of all are rejected, or `null` if they are not. */
  get shortage(): string | null {
    return this.#describeShortage(estimateMemory(this.#context.machine.memoryCounts));
  }

  /** Whether the puts of all applications are rejected. */
  get isFull(): boolean {
    return this.#isFull(estimateMemory(this.#context.machine.memoryCounts));
  }

  /** Memory that the writes in flight may add at worst. `refusal` knows nothing of them until they are applied. */
  get headroomBytes(): number {
    const { historyBytes, liveBytes } = estimateMemory(this.#context.machine.memoryCounts);
    const freeBytes = this.#capacityBytes * historyShare - liveBytes - historyBytes;
    return Math.max(freeBytes * headroomShares.ofFree, this.#capacityBytes * headroomShares.min);
  }

  /** Returns why the command must not be proposed, or `null`. */
  refusal(command: Command): string | null {
    const use = estimateMemory(this.#context.machine.memoryCounts);
    // Until half of the capacity is used, no client can exceed its share.
    if (use.liveBytes + use.historyBytes < this.#capacityBytes / 2) return null;
    const refusal = this.#decide(use, command);
    if (refusal !== null) this.#hasRejected = true;
    return refusal;
  }

  /** Returns a command that frees memory, or `null`. Call it once a second. */
  upkeep(): Operation | null {
    const { compacted, memoryCounts, revision } = this.#context.machine;
    const use = estimateMemory(memoryCounts);
    const isShort = this.#describeShortage(use) !== null;
    this.#reserve.settle((client) => {
      const { bytes } = describePayer(memoryCounts, client);
      return isShort || bytes >= this.#shareBytes(use, false) ? bytes : null;
    });
    const hasRejected = this.#hasRejected;
    this.#hasRejected = false;
    const freeBytes = this.#capacityBytes * historyShare - use.liveBytes - use.historyBytes;
    const trim = freeBytes <= 0 ? this.#planTrim(use) : null;
    if (trim !== null) return trim;
    if (freeBytes <= 0 && revision - compacted > 1) return { type: 'compact', revision, keepExtended: true };
    if (use.historyBytes > freeBytes && revision - compacted >= minHalvedRevisions)
      return { type: 'compact', revision: Math.floor((compacted + revision) / 2), keepExtended: true };
    // Only a log entry evicts expired idempotency keys, and clients that are rejected add none.
    return isShort || hasRejected ? { type: 'retentionApply' } : null;
  }

  /** Halves the largest extended history if their sum is too large. An owner within an equal share loses nothing. */
  #planTrim({ liveBytes }: MemoryUse): Operation | null {
    const histories = this.#context.machine.memoryCounts.sweeper.extendedHistories;
    // A lowered capacity means that something else fills the memory, so it must not cost anyone their rollbacks.
    const capacityBytes = Math.min(...this.#configured.values());
    const keyShare = Math.min(Math.max(liveBytes / capacityBytes, putShare), smallApplicationsShare);
    const limitBytes = capacityBytes * (historyShare - keyShare);
    if (histories.reduce((sum, { bytes }) => sum + bytes, 0) <= limitBytes) return null;
    const { middle, owner } = histories.reduce((a, b) => (a.bytes >= b.bytes ? a : b));
    return { type: 'historyTrim', owner, revision: middle };
  }

  #decide(use: MemoryUse, command: Command): string | null {
    const counts = this.#context.machine.memoryCounts;
    const payer = findPayer(counts, command);
    const shortage = this.#describeShortage(use);
    const shareBytes = this.#shareBytes(use, shortage !== null);
    if (shortage === null && payer.bytes < shareBytes) return null;

    const operation = decodeKnown(command.operation);
    if (operation === null) return shortage;
    const isExhausted = use.liveBytes + use.historyBytes >= this.#capacityBytes;
    const addsData = growsState(operation) && !forLocks.has(operation.type);
    const lack = addsData ? this.#describeLack(use, operation) : isExhausted ? shortage : null;
    const responseBytes = estimateResponseMemory(counts, command, operation);
    // A client's leases and idempotency keys count only against further ones, so they never keep its sessions out.
    const isChargedAsData = operation.type === 'leaseGrant' || command.identity.by === 'key';
    const usedBytes = isChargedAsData ? payer.bytes : payer.sessionBytes;
    // Keys belong to no client, so a put needs a share only for its response.
    const isFree = addsData && !isChargedAsData && responseBytes === 0;
    if (lack === null && (usedBytes < shareBytes || isFree)) return null;

    const isWayOut = addsData ? !isExhausted && isEmergencyWrite(command.emergency, operation) : !growsState(operation);
    const needed = { responseBytes, keyBytes: estimateKeyMemory(operation) };
    const reserveBytes = Math.max(minReserveBytes, this.#capacityBytes * reserveShare);
    if (isWayOut && this.#reserve.take(payer, needed, reserveBytes)) return null;
    if (lack !== null) return lack;
    const subject = `the sessions, locks, leases and results of client ${payer.client} take`;
    const remedy = operation.type === 'leaseGrant' ? leaseAdvice : 'Release some';
    const message = this.#describe(subject, usedBytes, shareBytes, remedy);
    this.#onShareExceeded(message);
    return message;
  }

  /** History that is within its bounds takes nothing from the shares, because compaction gives way to them. */
  #shareBytes({ historyBytes, liveBytes }: MemoryUse, isShort: boolean): number {
    return fairShare(this.#capacityBytes, isShort ? liveBytes + historyBytes : liveBytes);
  }

  /** Returns why there is no room for the data of an operation, whichever client sends it, or `null`. */
  #describeLack(use: MemoryUse, operation: Operation): string | null {
    if (this.#isFull(use)) return this.#describeShortage(use);
    if (use.liveBytes < this.#capacityBytes * putShare) return null;
    const excess = this.#keyShares.findExcess(operation, this.#capacityBytes * smallApplicationsShare - use.liveBytes);
    return excess && this.#describeShortage(use, excess);
  }

  /** A lowered capacity has no room for small applications, because the estimate is then known to be too low. */
  #isFull({ historyBytes, liveBytes }: MemoryUse): boolean {
    const isLowered = this.#capacityBytes !== this.#configured.get(this.#smallest);
    if (liveBytes >= this.#capacityBytes * (isLowered ? putShare : smallApplicationsShare)) return true;
    return liveBytes + historyBytes >= this.#capacityBytes * historyShare;
  }

  #describeShortage({ historyBytes, liveBytes }: MemoryUse, keys = 'keys'): string | null {
    const [liveLimit, totalLimit] = [this.#capacityBytes * putShare, this.#capacityBytes * historyShare];
    if (liveBytes >= liveLimit)
      return this.#describe('the state takes', liveBytes, liveLimit, `Delete ${keys}, revoke leases`);
    if (liveBytes + historyBytes < totalLimit) return null;
    return this.#describe(
      'the state and its history take',
      liveBytes + historyBytes,
      totalLimit,
      'Wait for a compaction',
    );
  }

  #describe(subject: string, usedBytes: number, limitBytes: number, remedy: string): string {
    const [used, limit] = [usedBytes, limitBytes].map((bytes) => `${(bytes / 1_048_576).toFixed(1)} MiB`);
    const facts = `${subject} ${used}, and the limit on member ${this.#smallest} is ${limit}`;
    return `memory is low: ${facts}. ${remedy}, or give the members more memory`;
  }
}
