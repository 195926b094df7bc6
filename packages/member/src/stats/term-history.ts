import { statsLimits, type TermCause, type TermRecord } from '@conclave/protocol';

/** Terms included in each broadcast, so that a member that missed a few elections can catch up. */
const broadcastTerms = 8;

/**
 * The recent leaders, and the cause of each election. Only the winner knows the cause, and the others learn it by
 * gossip.
 */
export class TermHistory {
  #records: TermRecord[] = [];
  /** The cause to record if this member wins the next election, if one is known. */
  #reason: 'transferred' | 'disconnected' | null = null;
  #leader: number | null = null;
  #knewLeader = false;
  #changes = 0;

  /** Number of leader changes since this member started. */
  get changes(): number {
    return this.#changes;
  }

  /** Ordered by term. */
  get all(): readonly TermRecord[] {
    return this.#records;
  }

  get latest(): readonly TermRecord[] {
    return this.#records.slice(-broadcastTerms);
  }

  /** Records that the leader is transferring leadership to this member. */
  transferRequested(): void {
    this.#reason = 'transferred';
  }

  disconnected(peer: number): void {
    if (peer === this.#leader && this.#reason === null) this.#reason = 'disconnected';
  }

  connected(peer: number): void {
    if (peer === this.#leader && this.#reason === 'disconnected') this.#reason = null;
  }

  leaderChanged(leader: number | null, term: number, isLeader: boolean, wallMs: number): void {
    if (leader === null) return;
    const cause = isLeader ? (this.#reason ?? (this.#knewLeader ? 'silent' : 'started')) : 'unknown';
    this.#reason = null;
    if (this.#leader !== null && this.#leader !== leader) this.#changes++;
    this.#leader = leader;
    this.#knewLeader = true;
    this.learn([{ term, leader, sinceMs: wallMs, cause }]);
  }

  /** Merges records from another member. Returns true if anything changed. */
  learn(records: readonly TermRecord[]): boolean {
    let hasChanged = false;
    for (const record of records) {
      const position = this.#records.findIndex(({ term }) => term === record.term);
      const existing = this.#records[position];
      if (existing !== undefined && !isMoreSpecific(record.cause, existing.cause)) continue;
      if (existing === undefined) this.#records.push(record);
      else this.#records[position] = record;
      hasChanged = true;
    }
    if (!hasChanged) return false;
    this.#records = this.#records.toSorted((a, b) => a.term - b.term).slice(-statsLimits.maxTermRecords);
    return true;
  }
}

function isMoreSpecific(cause: TermCause, existing: TermCause): boolean {
  return existing === 'unknown' && cause !== 'unknown';
}
