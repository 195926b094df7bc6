import { type KeyRange, type Revision, type WatchCreate, wireLimits } from '@conclave/protocol';
import { bounds } from '../settings.ts';
import type { WatchClient } from './watch-client.ts';
import type { Interest } from './watch-filter.ts';

/**
 * `snapshot`: the state at one revision is being sent. `behind`: it catches up from history. `live`: it gets what happens when it happens.
 * A watch whose client does not take what it is sent falls behind; nothing is kept for it.
 */
export type WatchPhase = 'snapshot' | 'behind' | 'live' | 'ended';

interface Snapshot {
  readonly revision: Revision;
  /** What the watch selects, each key once, in order. */
  readonly ranges: readonly KeyRange[];
  range: number;
  after: Uint8Array | null;
}

/** One watch of one client. */
export class Watch {
  readonly id: number;
  readonly client: WatchClient;
  readonly interest: Interest;
  readonly progressMs: number | null;
  readonly onCompaction: WatchCreate['onCompaction'];
  /** The client has chosen to read history up to this revision, by its start revision or by withholding credit. */
  #replayUntil: Revision;
  phase: WatchPhase = 'behind';
  /** Everything that it selects before this revision was sent. */
  next: Revision;
  /** Bytes that the client can still take. */
  credit: number;
  lastSentMs: number;
  /** While a snapshot is sent: its revision, and where it goes on. */
  snapshot: Snapshot | null = null;
  /** Revisions of which the client wants to be told as soon as everything up to them was sent: the first and the last of them. */
  asked: { readonly first: Revision; readonly last: Revision } | null = null;

  /** `revision` is the current revision of the state. */
  constructor(client: WatchClient, interest: Interest, options: WatchCreate, revision: Revision, nowMs: number) {
    this.id = options.watch;
    this.client = client;
    this.interest = interest;
    this.progressMs = options.progressMs;
    this.onCompaction = options.onCompaction;
    this.#replayUntil = revision;
    this.next = options.from.at === 'revision' ? options.from.revision : revision + 1;
    this.credit = options.creditBytes;
    this.lastSentMs = nowMs;
  }

  /** True while it receives a snapshot or history that its client chose. Both are throttled like large reads. */
  get isReplaying(): boolean {
    return this.phase === 'snapshot' || this.next <= this.#replayUntil;
  }

  get canTake(): boolean {
    return this.credit > 0 && !this.client.isCongested;
  }

  /** Adds credit when the state is at `revision`. */
  grant(bytes: number, revision: Revision): void {
    const wasStalled = this.phase === 'behind' && this.credit <= 0;
    if (wasStalled && revision - this.next > bounds.maxUnthrottledRevisions) this.#replayUntil = revision;
    this.credit = Math.min(this.credit + bytes, wireLimits.maxCreditBytes);
  }

  sent(bytes: number, next: Revision, nowMs: number): void {
    this.credit -= bytes;
    this.next = next;
    this.lastSentMs = nowMs;
  }
}
