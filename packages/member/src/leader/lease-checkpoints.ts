import { type LeaseId, type LeaseRemaining, limits, type Operation } from '@conclave/protocol';
import type { LeaseDeadline } from '@conclave/state-machine';
import type { InternalProposer, MemberContext } from '../component.ts';
import type { Clock } from '../environment.ts';
import type { Tuning } from '../tuning.ts';
import { DeadlineHeap } from './deadline-heap.ts';

export interface LeaseTime {
  readonly ttlMs: number;
  /** `null` while the lease is expiring. */
  readonly deadlineMs: number | null;
}

interface LeaseTimeSource {
  timeOf(lease: LeaseId): LeaseTime | undefined;
}

/**
 * Writes the remaining TTL of long leases to the log. Without that, every new leader would restart the TTL, and
 * frequent elections could keep a dead client's lease alive forever (etcd #9888).
 *
 * A lease's checkpoint must be cleared before a renewal is confirmed. Otherwise the next leader would grant less time
 * than the client was promised. See docs/decisions/lease-checkpoints.md.
 */
export class LeaseCheckpoints {
  readonly #tuning: Tuning;
  readonly #clock: Clock;
  readonly #term: number;
  readonly #lessor: LeaseTimeSource;
  readonly #proposer: InternalProposer;
  /** Remaining TTLs that are in the state, or will be once the entry in flight is applied. */
  readonly #checkpointed = new Map<LeaseId, number>();
  /** When to consider each long lease next. */
  readonly #due = new DeadlineHeap<LeaseId>();
  /** Leases that the next entry may checkpoint. */
  #toWrite: LeaseId[] = [];
  /** Leases whose checkpoint the next entry must clear, because a renewal is waiting. */
  readonly #toClear = new Set<LeaseId>();
  #waiting: (() => void)[] = [];
  /** Leases whose checkpoint the entry in flight clears. `null` if no entry is in flight. */
  #clearing: readonly LeaseId[] | null = null;
  /** Leases that the entry in flight checkpoints. */
  readonly #writing = new Set<LeaseId>();
  #isStopped = false;
  /** From this time on, leadership counts as stable and checkpoints are less frequent. */
  #stableFromMs = 0;

  constructor({ clock, tuning }: MemberContext, term: number, lessor: LeaseTimeSource, proposer: InternalProposer) {
    this.#tuning = tuning;
    this.#clock = clock;
    this.#term = term;
    this.#lessor = lessor;
    this.#proposer = proposer;
  }

  start(leases: readonly LeaseDeadline[], previousTermMs: number): void {
    const nowMs = this.#clock.nowMs();
    const { quietAfterMs } = this.#tuning.leaseCheckpoints;
    this.#stableFromMs = previousTermMs >= quietAfterMs ? nowMs : nowMs + quietAfterMs;
    for (const { lease, remainingMs, ttlMs } of leases) {
      if (remainingMs !== null) this.#checkpointed.set(lease, remainingMs);
      this.track(lease, ttlMs);
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#wakeAll();
  }

  track(lease: LeaseId, ttlMs: number): void {
    if (ttlMs > this.#tuning.leaseCheckpoints.aboveTtlMs)
      this.#due.set(lease, this.#clock.nowMs() + this.#intervalMs(ttlMs));
  }

  forget(lease: LeaseId): void {
    this.#checkpointed.delete(lease);
    this.#due.delete(lease);
    this.#toClear.delete(lease);
  }

  /** Returns whether a later leader might give the lease less than its full TTL. */
  has(lease: LeaseId): boolean {
    return this.#checkpointed.has(lease);
  }

  /** Requests that the checkpoints of `leases` be cleared. When `changed` is called, check `has` again. */
  clear(leases: readonly LeaseId[], changed: () => void): void {
    for (const lease of leases) this.#toClear.add(lease);
    this.#waiting.push(changed);
    this.#proposeNext();
  }

  /** Records that an applied command cleared the lease's checkpoint, unless the entry in flight will set it again. */
  cleared(lease: LeaseId): void {
    if (this.#writing.has(lease)) return;
    this.#checkpointed.delete(lease);
    this.#toClear.delete(lease);
  }

  /** Called when the entry in flight has been applied. */
  applied(): void {
    this.#writing.clear();
    for (const lease of this.#clearing ?? []) this.cleared(lease);
    this.#clearing = null;
    this.#wakeAll();
    this.#proposeNext();
  }

  /** Checkpoints the leases that are due. Called about once per heartbeat. */
  tick(heartbeatMs: number): void {
    if (this.#clearing !== null) return;
    const max = Math.max(1, Math.floor((this.#tuning.maxLeasesPerSecond * heartbeatMs) / 1_000));
    const nowMs = this.#clock.nowMs();
    for (const lease of this.#due.takeDue(nowMs, max)) {
      const time = this.#lessor.timeOf(lease);
      if (time === undefined) continue;
      const intervalMs = this.#intervalMs(time.ttlMs);
      const elapsedMs = this.#elapsedMs(lease, time, nowMs);
      // If the lease was renewed, the interval counts from the renewal.
      const isTooEarly = elapsedMs < intervalMs;
      this.#due.set(lease, nowMs + intervalMs - (isTooEarly ? Math.max(0, elapsedMs) : 0));
      if (!isTooEarly) this.#toWrite.push(lease);
    }
    this.#proposeNext();
  }

  /** Every stable term must reach a checkpoint, even for a TTL of days. */
  #intervalMs(ttlMs: number): number {
    const { everyMs, quietAfterMs } = this.#tuning.leaseCheckpoints;
    return Math.min(ttlMs / 2, this.#clock.nowMs() < this.#stableFromMs ? everyMs : quietAfterMs / 2);
  }

  /** Returns how much of the TTL has elapsed since the last checkpoint or renewal. */
  #elapsedMs(lease: LeaseId, { deadlineMs, ttlMs }: LeaseTime, nowMs: number): number {
    return deadlineMs === null ? 0 : (this.#checkpointed.get(lease) ?? ttlMs) - (deadlineMs - nowMs);
  }

  /** Keeps at most one entry in flight, so that this class always knows what the log contains. */
  #proposeNext(): void {
    if (this.#isStopped || this.#clearing !== null || this.#toClear.size + this.#toWrite.length === 0) return;
    this.#clearing = [];
    this.#proposer.proposeInternal(() => (this.#isStopped ? null : this.#buildEntry()));
  }

  /** Builds the entry at proposal time, because any session write proposed before it restores that session's TTL. */
  #buildEntry(): Operation {
    const leases: LeaseRemaining[] = [];
    for (const lease of this.#toClear) {
      if (leases.length < limits.maxLeasesPerCheckpoint) leases.push({ lease, remainingMs: null });
    }
    this.#clearing = leases.map(({ lease }) => lease);
    const nowMs = this.#clock.nowMs();
    for (const lease of this.#toWrite.splice(0, limits.maxLeasesPerCheckpoint - leases.length)) {
      const time = this.#lessor.timeOf(lease);
      if (time === undefined || time.deadlineMs === null || this.#toClear.has(lease)) continue;
      const remainingMs = Math.max(limits.minTtlMs, Math.ceil(time.deadlineMs - nowMs));
      if (remainingMs >= (this.#checkpointed.get(lease) ?? time.ttlMs)) continue;
      this.#checkpointed.set(lease, remainingMs);
      this.#writing.add(lease);
      leases.push({ lease, remainingMs });
    }
    return { type: 'leaseCheckpoint', term: this.#term, leases };
  }

  #wakeAll(): void {
    for (const changed of this.#waiting.splice(0)) changed();
  }
}
