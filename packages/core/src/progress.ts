import { assert, fail } from './assertion.ts';
import type { ReadSequence } from './message.ts';
import type { RaftOptions } from './options.ts';
import type { Index, LoadToken, LogPosition, Millis, SnapshotToken } from './types.ts';

/** A snapshot being sent to a peer. */
export interface SnapshotTransfer {
  readonly token: SnapshotToken;
  /** Minimum index the snapshot covers. */
  readonly atLeast: Index;
  /** When the transfer started or the driver last reported progress. */
  lastProgress: Millis;
}

/**
 * The leader's view of one peer's log.
 *
 *     1 ......... match             next ......... last
 *         replicated   |  in flight  |   not sent
 *
 * - `probe`: the point where the logs diverge is unknown. The leader sends one append at a time.
 * - `replicate`: the leader pipelines appends, up to the in-flight limits.
 * - `snapshot`: the peer needs compacted entries. Appends pause while it receives a snapshot.
 */
export class Progress {
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  match: Index = 0 as Index;
  /** When `match` last advanced. */
  matchedAt: Millis = 0;
  next: Index;
  /** Whether probing is paused until the peer responds. */
  probeSent = false;
  /** When the pending probe was sent. `null` if there is none, it was lost, or it is small enough to resend freely. */
  probedAt: Millis | null = null;
  /** When the peer last responded in this term. */
  lastContact: Millis;
  /** Whether the connection broke after the peer's last response. */
  isDisconnected = false;
  /** False if the peer last reported that it is restoring a snapshot. */
  canLead = true;
  /** When an append was last sent to the peer or accepted by it. */
  lastActivity: Millis;
  /** The latest heartbeat round the peer has acknowledged. */
  readSequence: ReadSequence = 0;
  /** Whether the peer needs entries and commit notices without delay. */
  hasWaiters = true;
  /** New entries are held back until this time if the peer has no clients and is outside the leading quorum. */
  batchUntil: Millis = Number.NEGATIVE_INFINITY;
  /** The commit index last sent to the peer. */
  sentCommit: Index = 0 as Index;
  /** The pending storage read for this peer, if any. */
  loading: LoadToken | null = null;
  /** Set only in the `snapshot` state. */
  snapshot: SnapshotTransfer | null = null;
  /** When the peer last made progress catching up after a snapshot. `null` if it is not catching up from one. */
  catchingUpSince: Millis | null = null;
  /** Set once the entry at `index` has removed the peer from the configuration. */
  leaving: { readonly index: Index; readonly since: Millis } | null = null;
  /** The latest time for which the peer is known to have durably stored the leader's entire log. */
  caughtUpAsOf: Millis = Number.NEGATIVE_INFINITY;
  #catchUpRound: { readonly target: Index; readonly since: Millis };
  readonly #inFlight: { readonly lastIndex: Index; readonly bytes: number }[] = [];
  #inFlightBytes = 0;

  constructor(next: Index, now: Millis) {
    this.next = next;
    this.#catchUpRound = { target: (next - 1) as Index, since: now };
    this.lastContact = now;
    this.lastActivity = now;
  }

  get inFlight(): number {
    return this.#inFlight.length;
  }

  recordContact(now: Millis): void {
    this.lastContact = now;
    this.isDisconnected = false;
  }

  mayReceive(options: RaftOptions): boolean {
    if (this.loading !== null) return false;
    if (this.state === 'probe') return !this.probeSent;
    if (this.state === 'snapshot') return false;
    return this.#inFlight.length < options.maxInFlightAppends && this.#inFlightBytes < options.maxInFlightBytes;
  }

  /** Returns whether to resend the probe instead of an empty append: it was lost, is small, or has been compacted. */
  isProbeDue({ base, lastIndex }: { readonly base: LogPosition; readonly lastIndex: Index }): boolean {
    return this.state === 'probe' && this.next <= lastIndex && (this.probedAt === null || this.next <= base.index);
  }

  sent(lastIndex: Index, bytes: number, now: Millis): void {
    this.lastActivity = now;
    if (this.state === 'probe') {
      this.probeSent = true;
      this.probedAt = now;
      return;
    }
    if (lastIndex < this.next) fail(`append up to ${lastIndex} was already sent, next is ${this.next}`);
    this.next = (lastIndex + 1) as Index;
    this.#inFlight.push({ lastIndex, bytes });
    this.#inFlightBytes += bytes;
  }

  /** Records an acknowledgement up to `match`. `log` is the range of the leader's log. */
  accepted(match: Index, log: { readonly base: Index; readonly last: Index }, now: Millis): void {
    if (match > this.match) {
      this.match = match;
      this.matchedAt = now;
      this.lastActivity = now;
      if (this.catchingUpSince !== null) this.catchingUpSince = now;
    }
    // A response to an empty or older append does not show that the probe arrived.
    const isProbeUnconfirmed = this.probedAt !== null && match < this.next;
    if (this.next <= match) this.next = (match + 1) as Index;
    while (this.#inFlight[0] !== undefined && this.#inFlight[0].lastIndex <= match) {
      this.#inFlightBytes -= this.#inFlight.shift()?.bytes ?? 0;
    }
    if (this.match >= this.#catchUpRound.target) {
      this.caughtUpAsOf = this.#catchUpRound.since;
      this.#catchUpRound = { target: log.last, since: now };
    }
    // A peer whose match index reaches the log's base needs no snapshot (etcd's snapshot_succeed_via_app_resp).
    if ((this.state === 'probe' && !isProbeUnconfirmed) || (this.state === 'snapshot' && this.match >= log.base)) {
      // The acknowledgement can arrive before the driver reports `snapshotSent`.
      if (this.snapshot !== null) this.catchingUpSince = now;
      this.state = 'replicate';
      this.next = (this.match + 1) as Index;
      this.loading = null;
      this.snapshot = null;
      this.probedAt = null;
    }
  }

  beginSnapshot(snapshot: SnapshotTransfer): void {
    this.probeFrom(this.next);
    this.state = 'snapshot';
    this.snapshot = snapshot;
    this.catchingUpSince = null;
  }

  /** Resumes probing after a snapshot that covers the log up to `index`. */
  snapshotSent(index: Index, now: Millis): void {
    this.probeFrom((Math.max(this.match, index) + 1) as Index);
    this.catchingUpSince = now;
  }

  /** Returns whether a rejection refers to an append that has since been superseded. */
  isStaleRejection(rejected: Index): boolean {
    if (this.state === 'snapshot') return true;
    return this.state === 'replicate' ? rejected <= this.match : rejected !== this.next - 1;
  }

  probeFrom(next: Index): void {
    assert(next > this.match, `next index ${next} must exceed match index ${this.match}`);
    this.state = 'probe';
    this.next = next;
    this.probeSent = false;
    this.probedAt = null;
    this.loading = null;
    this.snapshot = null;
    this.#inFlight.length = 0;
    this.#inFlightBytes = 0;
  }

  /** Pauses replication until a later heartbeat response triggers a retry. */
  pause(now: Millis): void {
    this.probeFrom(this.next);
    this.probeSent = true;
    this.lastActivity = now;
  }
}
