import type { Consistency } from '@conclave/protocol';
import { bounds } from '../../settings.ts';

/** How one connection has used this member lately, and when it may receive the next suggestion to move. */
export class Activity {
  /** Reads and writes in the last complete period. */
  requests = 0;
  #lastWrites = 0;
  #writes = 0;
  #linearizableReads = 0;
  #localReads = 0;
  #busyPeriods = 0;
  #suggestions = 0;
  #dueMs = Number.NEGATIVE_INFINITY;

  countWrite(): void {
    this.#writes++;
  }

  countRead(consistency: Consistency): void {
    if (consistency === 'local') this.#localReads++;
    else this.#linearizableReads++;
  }

  endPeriod(): void {
    const throughLeader = this.#writes + this.#linearizableReads;
    this.#busyPeriods = throughLeader >= bounds.busyRequestsPerSweep ? this.#busyPeriods + 1 : 0;
    this.requests = throughLeader + this.#localReads;
    this.#lastWrites = this.#writes;
    this.#writes = 0;
    this.#linearizableReads = 0;
    this.#localReads = 0;
  }

  /** Whether the client keeps sending requests that involve the leader. One burst, as at startup, does not count. */
  get isBusy(): boolean {
    return this.#busyPeriods > 1;
  }

  /** A client with a mixed load is neither a writer nor a reader, so it is not sent back and forth. */
  get isWriter(): boolean {
    return this.#lastWrites > this.requests * bounds.minWriterWriteShare;
  }

  get isReader(): boolean {
    return (
      this.requests >= bounds.busyRequestsPerSweep && this.#lastWrites <= this.requests * bounds.maxReaderWriteShare
    );
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#dueMs;
  }

  /** Backs off, because a client that stays may be unable to reach the other member. */
  suggested(nowMs: number): void {
    this.#dueMs = nowMs + Math.min(bounds.moveRetryMs * 2 ** this.#suggestions++, bounds.maxMoveRetryMs);
  }

  resetBackoff(): void {
    this.#suggestions = 0;
    this.#dueMs = Number.NEGATIVE_INFINITY;
  }
}
