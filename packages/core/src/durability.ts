import { fail } from './assertion.ts';
import type { RaftLog } from './log.ts';
import type { DurableMessage } from './message.ts';
import type { Index, Millis, PersistJob, PersistSequence, SnapshotMeta, Term } from './types.ts';

interface JobInFlight {
  readonly sequence: PersistSequence;
  /** The last entry this job makes durable. Lowered if a later truncation overwrites some of its entries. */
  lastIndex: Index;
  readonly since: Millis;
  readonly snapshot: SnapshotMeta | null;
}

/** The fields written with every job. */
type JobMetadata = Pick<PersistJob, 'hardState' | 'acknowledged'>;

interface HeldMessage {
  readonly after: PersistSequence;
  readonly message: DurableMessage;
}

/**
 * Tracks which writes are staged, in flight and durable, and holds back votes and acknowledgements until the state they
 * report is on disk.
 *
 * A job can complete after its entries were overwritten (etcd's "ABA race", openraft #1960). Suppose job 7 carries
 * entries 4..6, and a new leader replaces 5 and 6 in job 8. When job 7 completes, only entry 4 is durable. A truncation
 * therefore lowers the `lastIndex` of in-flight jobs.
 */
export class Durability {
  readonly #inFlight: JobInFlight[] = [];
  #held: HeldMessage[] = [];
  #nextSequence: PersistSequence = 1;
  #durableIndex: Index;
  #stagedFrom: Index | null = null;
  #stagedSnapshot: SnapshotMeta | null = null;
  #hardStateStaged = false;

  constructor(durableIndex: Index) {
    this.#durableIndex = durableIndex;
  }

  /** The highest index up to which the log on disk matches the log in memory. */
  get durableIndex(): Index {
    return this.#durableIndex;
  }

  /** Whether no write is staged or in flight. */
  get isSettled(): boolean {
    return this.#inFlight.length === 0 && !this.#isStaged;
  }

  /** When the oldest in-flight job was issued, or null if there is none. */
  get waitingSince(): Millis | null {
    return this.#inFlight[0]?.since ?? null;
  }

  /** Whether a snapshot has replaced the log in memory but is not durable yet. */
  get isInstalling(): boolean {
    return this.#stagedSnapshot !== null || this.#inFlight.some((job) => job.snapshot !== null);
  }

  get held(): readonly HeldMessage[] {
    return this.#held;
  }

  get #isStaged(): boolean {
    return this.#hardStateStaged || this.#stagedFrom !== null || this.#stagedSnapshot !== null;
  }

  /** Stages a changed term or vote. The commit index is included in every job but never triggers one. */
  stageHardState(): void {
    this.#hardStateStaged = true;
  }

  /** Stages the entries from `index` on, which replace any previous entries at those indexes. */
  stageEntries(index: Index): void {
    this.#stagedFrom = Math.min(index, this.#stagedFrom ?? index) as Index;
    this.#invalidateAfter((index - 1) as Index);
  }

  /** Stages a snapshot that replaces the log. The log on disk is known to agree with it only up to `common`. */
  stageSnapshot(snapshot: SnapshotMeta, common: Index): void {
    this.#stagedSnapshot = snapshot;
    this.#stagedFrom = null;
    this.#invalidateAfter(common);
  }

  #invalidateAfter(index: Index): void {
    if (this.#durableIndex > index) this.#durableIndex = index;
    // `lastIndex` never decreases along the queue, so a plain append inspects only the newest job.
    for (let i = this.#inFlight.length - 1; i >= 0; i--) {
      const job = this.#inFlight[i];
      if (job === undefined || job.lastIndex <= index) break;
      job.lastIndex = index;
    }
  }

  /** Returns true if `message` may be sent now. Otherwise holds it until `persisted` covers all pending writes. */
  admit(message: DurableMessage): boolean {
    const after = this.#isStaged ? this.#nextSequence : this.#inFlight.at(-1)?.sequence;
    if (after === undefined) return true;
    // Keep one message per type, receiver and job, which bounds the queue while the disk stalls. Messages held for
    // earlier jobs must stay: if each new message replaced them, none would ever be sent under load.
    const slot = this.#held.findIndex((held) => held.after === after && hasSameTypeAndReceiver(held.message, message));
    if (slot === -1) this.#held.push({ after, message });
    else if (!isSuperseded(message, this.#held[slot]?.message)) this.#held[slot] = { after, message };
    return false;
  }

  /** Drops held messages from earlier terms. They no longer describe what the disk will contain. */
  dropMessagesBefore(term: Term): void {
    this.#held = this.#held.filter(({ message }) => message.term >= term);
  }

  /** Drops the held vote requests of an ended campaign. The log they describe may change before they are sent. */
  dropVoteRequests(): void {
    this.#held = this.#held.filter(({ message }) => message.type !== 'vote');
  }

  takeJob(log: RaftLog, { acknowledged, hardState }: JobMetadata, now: Millis): PersistJob | null {
    if (!this.#isStaged) return null;
    const entries = this.#stagedFrom === null ? [] : log.slice(this.#stagedFrom, Number.POSITIVE_INFINITY);
    if (entries === null) fail(`entries from ${this.#stagedFrom} were evicted before they were durable`);
    const sequence = this.#nextSequence++;
    const snapshot = this.#stagedSnapshot;
    this.#inFlight.push({ sequence, lastIndex: log.lastIndex, since: now, snapshot });
    this.#stagedFrom = null;
    this.#stagedSnapshot = null;
    this.#hardStateStaged = false;
    return { sequence, hardState, acknowledged, snapshot, base: log.base, entries, tail: log.lastIndex };
  }

  /** Marks all jobs up to `sequence` durable. Returns the messages this releases and any snapshot it installs. */
  persisted(sequence: PersistSequence): {
    readonly released: DurableMessage[];
    readonly installed: SnapshotMeta | null;
  } {
    if (sequence >= this.#nextSequence) fail(`job ${sequence} was reported durable but never issued`);
    let installed: SnapshotMeta | null = null;
    while (this.#inFlight[0] !== undefined && this.#inFlight[0].sequence <= sequence) {
      const job = this.#inFlight.shift();
      if (job === undefined) break;
      if (job.lastIndex > this.#durableIndex) this.#durableIndex = job.lastIndex;
      installed = job.snapshot ?? installed;
    }
    const released = this.#held.filter(({ after }) => after <= sequence).map(({ message }) => message);
    this.#held = this.#held.filter(({ after }) => after > sequence);
    return { released, installed };
  }
}

function hasSameTypeAndReceiver(a: DurableMessage, b: DurableMessage): boolean {
  return a.type === b.type && a.to === b.to;
}

/** Returns whether `held` acknowledges more than `message`. For other message types, the newest always wins. */
function isSuperseded(message: DurableMessage, held: DurableMessage | undefined): boolean {
  return message.type === 'appendAccepted' && held?.type === 'appendAccepted' && message.match < held.match;
}
