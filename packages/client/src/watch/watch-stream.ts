import { ConclaveError, concatBytes } from '@conclave/formats';
import {
  type ClientMessage,
  decodeEntries,
  type ErrorBody,
  type KeyRange,
  type KeyValue,
  type Revision,
  type WatchedEvents,
  type WatchPacked,
  type WatchStart,
  type Welcome,
  wireLimits,
} from '@conclave/protocol';
import { toEntry } from '../entries/entry.ts';
import type { KeySpace } from '../entries/key-space.ts';
import type { Exchange } from '../exchange/exchange.ts';
import type { Bases } from './bases.ts';
import { ReceivedEvents, type SnapshotBatch } from './batch.ts';
import { BatchBuffer } from './batch-buffer.ts';

export interface StreamOptions {
  readonly space: KeySpace;
  readonly selectors: readonly KeyRange[];
  readonly start: WatchStart;
  readonly keysOnly: boolean;
  readonly previous: boolean;
  readonly events: WatchedEvents;
  readonly progressMs: number | null;
  readonly onCompacted: 'throw' | 'resync';
  readonly maxBufferedBytes: number;
}

/** The operations that a stream needs from the connection. */
export interface StreamWire {
  readonly exchange: Pick<Exchange, 'observeRevision' | 'revision'>;
  create(stream: WatchStream): void;
  cancel(stream: WatchStream): void;
  send(message: ClientMessage): void;
  nowMs(): number;
}

interface PartialSnapshot {
  readonly reason: SnapshotBatch['reason'];
  /** `null` until the first chunk arrives. */
  readonly revision: Revision | null;
  /** Whether no batch of this snapshot has been delivered yet. */
  first: boolean;
}

/**
 * The state of one watch across connections. It resumes right after the last complete revision that it buffered, so no
 * event is missed or repeated (P5).
 */
export class WatchStream {
  readonly options: StreamOptions;
  readonly buffer: BatchBuffer;
  readonly #wire: StreamWire;
  /** The watch's ID on the current connection, or `null` if it has not been created there. */
  wireId: number | null = null;
  /** Called when the watch is closed or fails. */
  onEnded: (() => void) | null = null;
  /** If set, the watch is retried after a member's refusal. This gets the first refusal of each series. */
  onRefused: ((error: ConclaveError) => void) | null = null;
  /** Cancels the pending attempt to recreate the watch. */
  cancelRetry: (() => void) | null = null;
  #isRefused = false;
  readonly #started = Promise.withResolvers<ConclaveError | null>();
  /** The last delivered revision, or `null` if there is none yet. */
  #position: Revision | null = null;
  #wasCreated = false;
  #incarnation = 0;
  #fragments: Uint8Array[] = [];
  /** Set while the member may send differences. */
  #bases: Bases | null = null;
  /** Set from a failure to unpack until the next connection. Without room for bases, every change would fail. */
  #needsWholeValues = false;
  #snapshotEntries: KeyValue[] = [];
  #snapshotBytes = 0;
  /** Set while a snapshot is expected or partly received. */
  #snapshot: PartialSnapshot | null = null;
  /** No snapshot may be older than this. */
  #minSnapshotRevision: Revision;
  /** Bytes that the application has read and that have not been returned to the member as credit. */
  #owedBytes = 0;
  #isEnded = false;
  /** The revision of a pending progress request. */
  #requestedProgress: Revision | null = null;
  /** The revision of a pending progress request that a move made. The application does not see the response. */
  #moveProgress: Revision | null = null;
  #lastUpdateMs: number;

  constructor(wire: StreamWire, options: StreamOptions) {
    this.#wire = wire;
    this.options = options;
    this.#lastUpdateMs = wire.nowMs();
    this.#minSnapshotRevision = wire.exchange.revision;
    if (options.start.at === 'snapshot') this.#snapshot = { reason: 'initial', revision: null, first: true };
    this.buffer = new BatchBuffer((bytes) => this.#returnCredit(bytes));
  }

  /** Resolves with `null` once no later change can be missed, or with the error if the watch fails before that. */
  get started(): Promise<ConclaveError | null> {
    return this.#started.promise;
  }

  get lastUpdateMs(): number {
    return this.#lastUpdateMs;
  }

  /** A watch with a full buffer is not recreated until the application reads from it. */
  get canCreate(): boolean {
    return !this.#isEnded && this.wireId === null && this.buffer.bytes < this.options.maxBufferedBytes;
  }

  connected({ incarnation, revision }: Pick<Welcome, 'incarnation' | 'revision'>): void {
    const restored = this.#incarnation !== 0 && this.#incarnation !== incarnation;
    this.#incarnation = incarnation;
    this.#needsWholeValues = false;
    if (!restored || this.#position === null) return;
    if (this.options.onCompacted === 'throw' && this.options.start.at !== 'snapshot') {
      const message = 'watch: the cluster was restored from a backup';
      return this.fail(new ConclaveError('COMPACTED', message, { details: { oldest: revision, incarnation } }));
    }
    this.#position = null;
    this.#snapshot = { reason: 'restored', revision: null, first: true };
  }

  /** Discards partly received revisions and snapshots. The next member sends them again. */
  disconnected(): void {
    this.wireId = null;
    this.#moveProgress = null;
    this.#fragments = [];
    this.#bases?.clear();
    this.#bases = null;
    this.#snapshotEntries = [];
    this.#snapshotBytes = 0;
    this.#owedBytes = 0;
    if (this.#snapshot !== null) this.#snapshot = { ...this.#snapshot, revision: null, first: true };
  }

  /** Creates the watch on the current connection, with the ID `watch`. With `bases`, it may ask for differences. */
  create(watch: number, bases: Bases | null = null): void {
    this.wireId = watch;
    this.#bases = this.#needsWholeValues ? null : bases;
    const { events, keysOnly, maxBufferedBytes, onCompacted, previous, progressMs, selectors } = this.options;
    const onCompaction = onCompacted === 'resync' ? 'resync' : 'error';
    const creditBytes = Math.max(1, maxBufferedBytes - this.buffer.bytes - this.#snapshotBytes);
    const from = this.#start();
    this.#wire.send({
      type: 'watchCreate',
      watch,
      selectors,
      from,
      keysOnly,
      previous,
      events,
      progressMs,
      onCompaction,
      creditBytes,
      isPacked: this.#bases === null ? null : true,
    });
    if (this.#requestedProgress !== null) this.#sendProgressRequest(this.#requestedProgress);
  }

  requestProgress(revision: Revision): void {
    if (this.#isEnded) return;
    this.#requestedProgress = Math.max(this.#requestedProgress ?? 0, revision);
    this.#sendProgressRequest(revision);
  }

  /** Brings the position up to date. That of a quiet watch may be compacted, so the watch could not resume from it. */
  prepareMove(revision: Revision): void {
    this.#moveProgress = revision;
    this.#sendProgressRequest(revision);
  }

  /** Whether the watch can resume elsewhere without restarting a snapshot or choosing a later "now". */
  get canMove(): boolean {
    if (this.#snapshot !== null) return this.#snapshot.revision === null;
    return this.#moveProgress === null && this.#position !== null;
  }

  #sendProgressRequest(revision: Revision): void {
    if (this.wireId !== null) this.#wire.send({ type: 'progressRequest', watches: [this.wireId], revision });
  }

  #start(): WatchStart {
    if (this.#snapshot !== null) return { at: 'snapshot' };
    if (this.#position !== null) return { at: 'revision', revision: this.#position + 1 };
    return this.options.start;
  }

  /** Whether this watch could get a stale snapshot from a member that has only reached `revision`. */
  isAheadOf(revision: Revision): boolean {
    const mayGetSnapshot = this.#snapshot !== null || this.options.onCompacted === 'resync';
    // A restore resets the client's revision, and the earlier minimum no longer applies.
    return mayGetSnapshot && revision < Math.min(this.#minSnapshotRevision, this.#wire.exchange.revision);
  }

  created(revision: Revision): void {
    this.#wasCreated = true;
    this.#isRefused = false;
    // Pin "now" to this revision, so that a reconnect resumes from here.
    if (this.#snapshot === null && this.#position === null && this.options.start.at === 'now') this.#advance(revision);
    this.#markUpdated();
    // A reconnect would replace a snapshot that has not arrived with a later one.
    if (this.#snapshot === null) this.#started.resolve(null);
  }

  /** Handles a revision or a fragment of one. `whole` is the shared decoding, valid only if there are no fragments. */
  events(bytes: Uint8Array, more: boolean, whole: ReceivedEvents): void {
    if (more) return void this.#fragments.push(bytes);
    let received = whole;
    // Most revisions are not fragmented, and that path allocates nothing per watch.
    if (this.#fragments.length > 0) {
      bytes = concatBytes([...this.#fragments.splice(0), bytes]);
      received = new ReceivedEvents(bytes, whole.atMs);
    }
    const { atMs, revision } = received;
    this.#lastUpdateMs = atMs;
    this.#bases?.apply(received.events);
    if (this.#position !== null && revision <= this.#position) return this.#returnCredit(bytes.length);
    this.#advance(revision);
    this.buffer.add(received.toBatch(this.options.space), bytes.length);
  }

  /** Returns the encoded events, or `null` if they cannot be rebuilt. */
  unpack(message: WatchPacked): Uint8Array | null {
    return this.#bases?.unpack(message) ?? null;
  }

  /** Prepares to create the watch again, so that it gets `revision` and all later ones as whole values. */
  resumeUnpacked(revision: Revision): void {
    this.#needsWholeValues = true;
    // The position of a quiet watch may be compacted.
    this.#advance(revision - 1);
    this.disconnected();
  }

  /**
   * Merges chunks so that most snapshots are one batch. Flushes at half the credit, so that the member never stalls.
   */
  snapshotChunk(bytes: Uint8Array, revision: Revision): void {
    this.#expectSnapshotOf(revision);
    for (const entry of decodeEntries(bytes)) {
      this.#snapshotEntries.push(entry);
      this.#bases?.put(entry);
    }
    this.#snapshotBytes += bytes.length;
    if (this.#snapshotBytes >= this.options.maxBufferedBytes / 2) this.#deliverSnapshot(revision, false);
  }

  /** If the revision differs from that of earlier chunks, a compaction made the member restart the snapshot. */
  #expectSnapshotOf(revision: Revision): void {
    const snapshot = this.#snapshot;
    if (snapshot?.revision === revision) return;
    this.#bases?.clear();
    this.#minSnapshotRevision = revision;
    this.#wire.exchange.observeRevision(revision);
    const isFirst = snapshot !== null && snapshot.revision === null;
    this.#snapshot = { reason: isFirst ? snapshot.reason : 'compacted', revision, first: true };
    if (isFirst || this.#snapshotBytes === 0) return;
    const discardedBytes = this.#snapshotBytes;
    this.#snapshotEntries = [];
    this.#snapshotBytes = 0;
    this.#returnCredit(discardedBytes);
  }

  synced(revision: Revision): void {
    this.#expectSnapshotOf(revision);
    this.#markUpdated();
    this.#deliverSnapshot(revision, true);
  }

  #deliverSnapshot(revision: Revision, last: boolean): void {
    const { first = true, reason = 'initial' } = this.#snapshot ?? {};
    const entries = this.#snapshotEntries.map((entry) => toEntry(entry, this.options.space));
    const bytes = this.#snapshotBytes;
    this.#snapshotEntries = [];
    this.#snapshotBytes = 0;
    if (last) {
      this.#snapshot = null;
      this.#advance(revision);
    } else if (this.#snapshot !== null) {
      this.#snapshot.first = false;
    }
    this.buffer.add({ type: 'snapshot', revision, entries, first, last, reason }, bytes);
    this.#started.resolve(null);
  }

  progress(revision: Revision): void {
    this.#markUpdated();
    const isForMove = this.#moveProgress !== null && this.#moveProgress <= revision;
    const isHidden = isForMove && this.#requestedProgress === null;
    if (isForMove) this.#moveProgress = null;
    if (this.#requestedProgress !== null && this.#requestedProgress <= revision) this.#requestedProgress = null;
    // Ignore progress below a future start revision. It would make the watch resume too early.
    const { start } = this.options;
    const minRevision = this.#position ?? (start.at === 'revision' ? start.revision : 0);
    if (this.#snapshot !== null || revision < minRevision) return;
    this.#advance(revision);
    if (!isHidden) this.buffer.add({ type: 'progress', revision }, 0);
  }

  /** Returns true if the error is transient and the watch should be recreated. */
  endedByMember(error: ErrorBody | null): boolean {
    this.disconnected();
    if (error === null || error.code === 'UNAVAILABLE' || error.code === 'OVERLOADED') return true;
    // A failover must not end a watch just because the next member has no room in the principal's quota.
    return error.code === 'LIMIT_EXCEEDED' && this.#wasCreated;
  }

  /** Returns true if the watch should be recreated anyway. */
  refused(error: ConclaveError): boolean {
    if (this.onRefused === null) this.fail(error);
    else if (!this.#isRefused) this.onRefused(error);
    this.#isRefused = true;
    return !this.#isEnded;
  }

  close(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.onEnded?.();
    this.#wire.cancel(this);
    this.#bases?.clear();
    this.buffer.discard();
  }

  fail(error: ConclaveError): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.onEnded?.();
    this.#wire.cancel(this);
    this.#bases?.clear();
    this.buffer.finish(error);
    this.#started.resolve(error);
  }

  #advance(revision: Revision): void {
    this.#position = Math.max(this.#position ?? 0, revision);
    this.#wire.exchange.observeRevision(revision);
  }

  #markUpdated(): void {
    this.#lastUpdateMs = this.#wire.nowMs();
  }

  /** Returns credit a quarter of the buffer at a time, to avoid one credit message per watch and event. */
  #returnCredit(bytes: number): void {
    if (this.#isEnded) return;
    if (this.wireId === null) return this.#wire.create(this);
    this.#owedBytes += bytes;
    if (this.#owedBytes < this.options.maxBufferedBytes / 4) return;
    while (this.#owedBytes > 0) {
      const credit = Math.min(this.#owedBytes, wireLimits.maxCreditBytes);
      this.#owedBytes -= credit;
      this.#wire.send({ type: 'watchCredit', watch: this.wireId, bytes: credit });
    }
  }
}
