import type { Index, LogPosition, MemberId, Millis, SnapshotSend, SnapshotToken, Term } from '@conclave/core';
import type { SnapshotDelivery } from '@conclave/protocol';
import type { SnapshotExport } from '@conclave/storage';
import { asError, type MemberContext } from '../../component.ts';
import type { Cancel } from '../../environment.ts';
import type { Packed } from '../../peers/messages.ts';
import type { PeerMessenger } from '../../peers/messenger.ts';
import { bounds } from '../../settings.ts';
import type { StateExporter } from '../divergence/divergence-detector.ts';
import type { RaftInbox } from '../raft-driver.ts';

/** An exported snapshot, which several streams can share. */
interface Source {
  readonly export: SnapshotExport;
  references: number;
}

interface Stream {
  readonly token: SnapshotToken;
  readonly member: MemberId;
  readonly term: Term;
  readonly oldest: LogPosition;
  source: Source | null;
  /** The next chunk that the receiver expects. `null` until it responds to the latest offer. */
  acknowledged: number | null;
  /** The last reported position. Unlike `acknowledged`, it survives a repeated offer. */
  lastPosition: number;
  reportedAtMs: Millis;
  /** The chunk that is read next. */
  next: number;
  chunks: AsyncIterator<Uint8Array> | null;
  isReading: boolean;
  allSent: boolean;
  lastResponseMs: Millis;
  nextChunkAtMs: Millis;
  pacer: Cancel | null;
  /** During backoff, the index that the snapshot must cover. Otherwise `null`. */
  deferredIndex: Index | null;
  cancelTimeout: Cancel | null;
}

/**
 * Streams snapshots to members that are too far behind for the log.
 *
 * Chunks are paced to protect the latency of log writes, and limited by a window. After a loss, the stream resumes from
 * the position that the receiver reports.
 */
export class SnapshotSender {
  readonly #context: MemberContext;
  readonly #driver: RaftInbox;
  readonly #messenger: PeerMessenger;
  readonly #exporter: StateExporter;
  readonly #streams = new Map<SnapshotToken, Stream>();
  /** Backoff per member. Exports are expensive, so it applies after successful transfers too. */
  readonly #backoffs = new Map<MemberId, { readonly atMs: Millis; readonly delayMs: Millis }>();
  #sources: Source[] = [];

  constructor(context: MemberContext, driver: RaftInbox, messenger: PeerMessenger, exporter: StateExporter) {
    this.#context = context;
    this.#driver = driver;
    this.#messenger = messenger;
    this.#exporter = exporter;
    messenger.on('snapshotProgress', (from, message) => this.handleProgress(from, message));
  }

  get count(): number {
    return this.#streams.size;
  }

  /** Returns the progress of each stream. */
  async deliveries(): Promise<SnapshotDelivery[]> {
    return Promise.all([...this.#streams.values()].map(deliveryOf));
  }

  begin({ atLeast, member, oldest, token }: SnapshotSend, term: Term): void {
    // Raft has abandoned any earlier stream. Two streams to one member would keep displacing each other.
    for (const stream of this.#streams.values()) if (stream.member === member) this.#drop(stream);
    const now = this.#context.clock.nowMs();
    const stream: Stream = {
      token,
      member,
      term,
      oldest,
      source: null,
      acknowledged: null,
      lastPosition: 0,
      reportedAtMs: now,
      next: 0,
      chunks: null,
      isReading: false,
      allSent: false,
      lastResponseMs: now,
      nextChunkAtMs: now,
      pacer: null,
      deferredIndex: null,
      cancelTimeout: null,
    };
    this.#streams.set(token, stream);
    const waitMs = (this.#backoffs.get(member)?.atMs ?? now) - now;
    // Reset the backoff if the member has not needed a snapshot for a long time.
    if (waitMs < -bounds.snapshotMaxRetryMs) this.#backoffs.delete(member);
    if (waitMs <= 0) return this.#exportAndOffer(stream, atLeast);
    stream.pacer = this.#context.timers.after(waitMs, () => this.#endBackoff(stream));
    stream.deferredIndex = atLeast;
  }

  #endBackoff(stream: Stream): void {
    const { deferredIndex } = stream;
    if (deferredIndex === null) return;
    stream.deferredIndex = null;
    stream.pacer?.();
    stream.pacer = null;
    stream.lastResponseMs = this.#context.clock.nowMs();
    this.#exportAndOffer(stream, deferredIndex);
  }

  /** Resets the backoff, because a member that reconnects may have been repaired. */
  peerConnected(member: MemberId): void {
    this.#backoffs.delete(member);
    for (const stream of this.#streams.values()) if (stream.member === member) this.#endBackoff(stream);
  }

  #exportAndOffer(stream: Stream, atLeast: Index): void {
    this.#acquireSource(atLeast).then(
      (source) => this.#offer(stream, source),
      (error: unknown) => this.#fail(stream, asError(error).message),
    );
  }

  handleProgress(from: MemberId, { done, id, next, failure }: Packed<'snapshotProgress'>): void {
    for (const stream of this.#streams.values()) {
      if (stream.member !== from || stream.source?.export.meta.id !== id) continue;
      stream.lastResponseMs = this.#context.clock.nowMs();
      if (failure !== null) return this.#fail(stream, failure);
      if (done) return this.#finish(stream);
      this.#recordProgress(stream, next);
      const mustRewind = stream.acknowledged === null || next < stream.acknowledged;
      stream.acknowledged = next;
      // Rewind after an offer, after the receiver restarted, or if it still lacks chunks when all were sent.
      if (mustRewind || (next < stream.next && stream.allSent)) this.#readFrom(stream, next);
      return this.#advance(stream);
    }
  }

  #recordProgress(stream: Stream, next: number): void {
    const hasAdvanced = next > stream.lastPosition;
    // The position moves backward if the receiver started over.
    stream.lastPosition = next;
    const now = this.#context.clock.nowMs();
    if (!hasAdvanced || now - stream.reportedAtMs < bounds.snapshotCheckMs) return;
    stream.reportedAtMs = now;
    this.#driver.push({ type: 'snapshotProgress', token: stream.token });
  }

  cancelAll(): void {
    for (const stream of this.#streams.values()) this.#drop(stream);
    this.#backoffs.clear();
  }

  /** Reuses the export of another stream if it is recent enough. */
  async #acquireSource(atLeast: Index): Promise<Source> {
    const reusable = this.#sources.find((source) => source.export.meta.position.index >= atLeast);
    if (reusable !== undefined) {
      reusable.references++;
      return reusable;
    }
    const source = { export: await this.#exporter.exportChecked(), references: 1 };
    this.#sources.push(source);
    return source;
  }

  #offer(stream: Stream, source: Source): void {
    stream.source = source;
    // The stream was canceled during the export.
    if (!this.#streams.has(stream.token)) return this.#release(stream);
    const { meta } = source.export;
    this.#context.log.info(
      { member: stream.member, index: meta.position.index, snapshot: meta.id },
      'sending a snapshot',
    );
    this.#sendOffer(stream);
    this.#watchForSilence(stream);
  }

  #sendOffer(stream: Stream): void {
    if (stream.source === null) return;
    const { meta } = stream.source.export;
    const { level } = this.#context.machine;
    this.#messenger.send(stream.member, {
      type: 'snapshotOffer',
      term: stream.term,
      level,
      oldest: stream.oldest,
      meta,
    });
  }

  /** Repeats the offer while the receiver is silent, which makes it report its position. Gives up at the timeout. */
  #watchForSilence(stream: Stream): void {
    stream.cancelTimeout = this.#context.timers.after(bounds.snapshotCheckMs, () => {
      const silentMs = this.#context.clock.nowMs() - stream.lastResponseMs;
      if (silentMs >= bounds.snapshotTimeoutMs) return this.#fail(stream, `silent for ${Math.round(silentMs)} ms`);
      if (silentMs >= bounds.snapshotCheckMs) {
        stream.acknowledged = null;
        this.#sendOffer(stream);
      }
      this.#watchForSilence(stream);
    });
  }

  #readFrom(stream: Stream, next: number): void {
    stream.next = next;
    stream.allSent = false;
    void stream.chunks?.return?.();
    stream.chunks = stream.source?.export.chunks(next)[Symbol.asyncIterator]() ?? null;
    stream.isReading = false;
  }

  #advance(stream: Stream): void {
    const { acknowledged, allSent, chunks, isReading, next } = stream;
    if (chunks === null || acknowledged === null || isReading || allSent || stream.pacer !== null) return;
    if (next - acknowledged >= this.#context.tuning.snapshotWindowChunks) return;
    const waitMs = stream.nextChunkAtMs - this.#context.clock.nowMs();
    if (waitMs > 0) {
      stream.pacer = this.#context.timers.after(waitMs, () => {
        stream.pacer = null;
        this.#advance(stream);
      });
      return;
    }
    stream.isReading = true;
    stream.nextChunkAtMs = this.#context.clock.nowMs() + bounds.snapshotChunkIntervalMs;
    chunks.next().then(
      (read) => this.#sendChunk(stream, chunks, read),
      (error: unknown) => this.#fail(stream, asError(error).message),
    );
  }

  #sendChunk(stream: Stream, from: AsyncIterator<Uint8Array>, { done, value }: IteratorResult<Uint8Array>): void {
    // The stream was rewound or canceled during the read.
    if (stream.chunks !== from || stream.source === null || !this.#streams.has(stream.token)) return;
    stream.isReading = false;
    const { id } = stream.source.export.meta;
    if (done === true) {
      stream.allSent = true;
      this.#messenger.send(stream.member, { type: 'snapshotEnd', id, chunks: stream.next });
      return;
    }
    this.#messenger.send(stream.member, { type: 'snapshotChunk', id, number: stream.next++, bytes: value });
    this.#advance(stream);
  }

  #finish(stream: Stream): void {
    const index = stream.source?.export.meta.position.index as Index;
    this.#context.log.info({ member: stream.member, index }, 'sent a snapshot');
    this.#increaseBackoff(stream.member);
    this.#drop(stream);
    this.#driver.push({ type: 'snapshotSent', token: stream.token, index });
  }

  #fail(stream: Stream, reason: string): void {
    if (!this.#streams.has(stream.token)) return;
    const { clock, log, meters } = this.#context;
    log.warn({ member: stream.member, reason }, 'could not send a snapshot');
    meters.failingTasks.record('sending a snapshot', `member ${stream.member}: ${reason}`, clock.nowMs());
    this.#increaseBackoff(stream.member);
    this.#drop(stream);
    this.#driver.push({ type: 'snapshotFailed', token: stream.token });
  }

  #increaseBackoff(member: MemberId): void {
    const previousDelayMs = this.#backoffs.get(member)?.delayMs ?? bounds.snapshotRetryMs / 2;
    const delayMs = Math.min(2 * previousDelayMs, bounds.snapshotMaxRetryMs);
    this.#backoffs.set(member, { atMs: this.#context.clock.nowMs() + delayMs, delayMs });
  }

  #drop(stream: Stream): void {
    this.#streams.delete(stream.token);
    stream.pacer?.();
    stream.cancelTimeout?.();
    void stream.chunks?.return?.();
    stream.chunks = null;
    this.#release(stream);
  }

  #release(stream: Stream): void {
    const { source } = stream;
    stream.source = null;
    if (source === null || --source.references > 0) return;
    this.#sources = this.#sources.filter((other) => other !== source);
    // If this fails, closing the database releases the export.
    source.export.release().catch(() => undefined);
  }
}

async function deliveryOf({ member, lastPosition, source }: Stream): Promise<SnapshotDelivery> {
  // This fails if the export is released in the meantime.
  const extent = (await source?.export.extent(lastPosition).catch(() => null)) ?? null;
  const share = extent?.share ?? null;
  return { member, bytes: extent?.bytes ?? 0, percent: share === null ? null : Math.floor(100 * share) };
}
