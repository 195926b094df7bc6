import { type MemberMessage, type Revision, type WatchCreate, wireLimits } from '@conclave/protocol';
import { WatchFilter } from './watch-filter.ts';

/**
 * The source of a watch's events.
 *
 * - `snapshot`: the keys as of one revision
 * - `behind`: stored history, until the watch catches up
 * - `ahead`: none, until the member reaches the revision at which the watch starts
 * - `live`: entries as they are applied
 */
export type WatchPhase = 'snapshot' | 'behind' | 'ahead' | 'live' | 'ended';

interface Snapshot {
  readonly revision: Revision;
  /** Index of the current range among the filter's selectors. */
  range: number;
  /** The last key sent from the current range. */
  after: Uint8Array | null;
}

export type WatchMessage = Extract<MemberMessage, { readonly type: `watch${string}` }>;

/** The client that receives the events of a watch. */
export interface Watcher {
  /** See `ClientTransport.transcodeEvents`. */
  readonly transcodeEvents: ((part: Uint8Array) => void) | undefined;
  /** Returns false while events of this size must wait. With 0, it tells whether any message must. */
  hasRoomForEvents(bytes: number): boolean;
  send(message: WatchMessage): void;
  ended(watch: Watch): void;
}

/** A filter, and the watches that share it. */
export class SharedFilter extends WatchFilter {
  /** Number of watches that use this filter. */
  references = 0;
  readonly live: Map<Watcher, Set<Watch>> = new Map();
}

/** One watch of one client. */
export class Watch {
  readonly id: number;
  readonly client: Watcher;
  readonly filter: SharedFilter;
  readonly progressMs: number | null;
  readonly onCompaction: WatchCreate['onCompaction'];
  phase: WatchPhase = 'behind';
  /** All matching events before this revision have been sent. */
  next: Revision;
  /** The watch has been sent each put from this revision on. After a snapshot it has all values, so this is 0. */
  sentSince: Revision;
  /** Bytes that the client is willing to receive. */
  credit: number;
  /** Size of the next message if the outbox had no room for it, or 0. The watch reads nothing until it fits. */
  blockedBytes = 0;
  lastSentMs: number;
  snapshot: Snapshot | null = null;
  /** The lowest and highest revision among the pending progress requests. */
  progressRequest: { readonly first: Revision; readonly last: Revision } | null = null;

  /** `revision` is the current revision of the state. */
  constructor(client: Watcher, filter: SharedFilter, options: WatchCreate, revision: Revision, nowMs: number) {
    this.id = options.watch;
    this.client = client;
    this.filter = filter;
    this.progressMs = options.progressMs;
    this.onCompaction = options.onCompaction;
    this.next = options.from.at === 'revision' ? options.from.revision : revision + 1;
    this.sentSince = this.next;
    this.credit = options.creditBytes;
    this.lastSentMs = nowMs;
  }

  get canReceive(): boolean {
    return this.credit > 0 && this.client.hasRoomForEvents(this.blockedBytes);
  }

  /** Returns whether a pending progress request is satisfied at `revision`. */
  isProgressDue(revision: Revision): boolean {
    return this.progressRequest !== null && this.progressRequest.first <= revision;
  }

  grant(bytes: number): void {
    this.credit = Math.min(this.credit + bytes, wireLimits.maxCreditBytes);
  }

  recordSent(bytes: number, next: Revision, nowMs: number): void {
    this.credit -= bytes;
    this.blockedBytes = 0;
    this.next = next;
    this.lastSentMs = nowMs;
  }
}
