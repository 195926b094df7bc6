import { statsLimits, type TermCause, type TermRecord } from '@conclave/protocol';

/** Told to the other members each time: enough for one that was away for some elections. */
const toldTerms = 8;

/**
 * Who led since when, and why the one before did not any more. Whoever is elected knows why it stood; the others hear it from there. So a member
 * that was down when it happened knows it, too.
 */
export class TermHistory {
  /** By term, the newest last. */
  #records: TermRecord[] = [];
  /** Why this member would stand, if it stood now. Null: it is not known to have a reason. */
  #reason: 'transferred' | 'disconnected' | null = null;
  #leader: number | null = null;
  #knewLeader = false;
  #changes = 0;

  /** How often this member has seen another one lead, since its start. */
  get changes(): number {
    return this.#changes;
  }

  /** The newest last. */
  get all(): readonly TermRecord[] {
    return this.#records;
  }

  get latest(): readonly TermRecord[] {
    return this.#records.slice(-toldTerms);
  }

  /** The leader wants this member to lead. */
  asked(): void {
    this.#reason = 'transferred';
  }

  disconnected(peer: number): void {
    if (peer === this.#leader && this.#reason === null) this.#reason = 'disconnected';
  }

  connected(peer: number): void {
    if (peer === this.#leader && this.#reason === 'disconnected') this.#reason = null;
  }

  /** `leads`: this member does. */
  leadership(leader: number | null, term: number, leads: boolean, wallMs: number): void {
    if (leader === null) return;
    const cause = leads ? (this.#reason ?? (this.#knewLeader ? 'silent' : 'started')) : 'unknown';
    this.#reason = null;
    if (this.#leader !== null && this.#leader !== leader) this.#changes++;
    this.#leader = leader;
    this.#knewLeader = true;
    this.learn([{ term, leader, sinceMs: wallMs, cause }]);
  }

  /** What another member knows. Answers whether any of it is news. */
  learn(records: readonly TermRecord[]): boolean {
    let isNews = false;
    for (const record of records) {
      const at = this.#records.findIndex(({ term }) => term === record.term);
      const known = this.#records[at];
      if (known !== undefined && !isBetter(record.cause, known.cause)) continue;
      if (known === undefined) this.#records.push(record);
      else this.#records[at] = record;
      isNews = true;
    }
    if (!isNews) return false;
    this.#records = this.#records.toSorted((a, b) => a.term - b.term).slice(-statsLimits.maxTermRecords);
    return true;
  }
}

function isBetter(cause: TermCause, known: TermCause): boolean {
  return known === 'unknown' && cause !== 'unknown';
}
