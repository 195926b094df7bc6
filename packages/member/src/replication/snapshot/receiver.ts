import type { MemberId, Term } from '@conclave/core';
import { UnsupportedLevelError } from '@conclave/state-machine';
import type { SnapshotStaging } from '@conclave/storage';
import { asError, type MemberContext } from '../../component.ts';
import type { Packed } from '../../peers/messages.ts';
import type { PeerMessenger } from '../../peers/messenger.ts';
import { raiseDirectoryLevel } from '../directory-level.ts';
import type { RaftInbox } from '../raft-driver.ts';
import { installingSnapshot } from './installer.ts';

type SenderMessage = Packed<'snapshotOffer' | 'snapshotChunk' | 'snapshotEnd'>;

interface QueuedMessage {
  readonly from: MemberId;
  readonly message: SenderMessage;
}

/**
 * Receives one snapshot at a time and stages it on disk.
 *
 * Messages are processed sequentially. Each response states the receiver's position, so duplicates are harmless and the
 * sender can resume after any loss.
 */
export class SnapshotReceiver {
  readonly #context: MemberContext;
  readonly #driver: RaftInbox;
  readonly #messenger: PeerMessenger;
  #staging: SnapshotStaging | null = null;
  /** ID of a complete snapshot that Raft has not yet installed or discarded. */
  #completedId: string | null = null;
  #term: Term = 0 as Term;
  /** Index of the offered snapshot, or 0 if this member needs none. */
  #offeredIndex = 0;
  #isProcessing = false;
  /** Unprocessed messages. If the queue is full, new messages are dropped and the sender retransmits them. */
  #waiting: QueuedMessage[] = [];
  #isStopped = false;

  constructor(context: MemberContext, driver: RaftInbox, messenger: PeerMessenger) {
    this.#context = context;
    this.#driver = driver;
    this.#messenger = messenger;
    for (const type of ['snapshotOffer', 'snapshotChunk', 'snapshotEnd'] as const) {
      messenger.on(type, (from, message) => this.receive(from, message));
    }
  }

  /** True from the offer of a snapshot until this member no longer needs it. */
  get isBehind(): boolean {
    return this.#offeredIndex > 0;
  }

  receive(from: MemberId, message: SenderMessage): void {
    if (this.#isStopped || this.#waiting.length > 2 * this.#context.tuning.snapshotWindowChunks) return;
    this.#waiting.push({ from, message });
    if (!this.#isProcessing) void this.#processQueue();
  }

  /** Deletes a staged snapshot that is no longer needed. */
  discard(id: string): void {
    this.#offeredIndex = 0;
    if (this.#completedId === id) this.#completedId = null;
    const staging = this.#staging;
    if (staging?.meta.id !== id) return;
    this.#staging = null;
    staging
      .abort()
      .catch((error: unknown) =>
        this.#context.log.warn({ reason: asError(error).message }, 'could not delete a staged snapshot'),
      );
  }

  /** Clears `isBehind` once the log has covered the offered snapshot, as when a new leader still has the entries. */
  appliedUpTo(index: number): void {
    if (index >= this.#offeredIndex) this.#offeredIndex = 0;
  }

  /** Called when the store has switched to the staged snapshot. */
  installed(): void {
    this.#offeredIndex = 0;
    this.#completedId = null;
    this.#staging = null;
  }

  stop(): void {
    this.#isStopped = true;
    this.#waiting = [];
  }

  async #processQueue(): Promise<void> {
    this.#isProcessing = true;
    for (let item = this.#waiting.shift(); item !== undefined; item = this.#waiting.shift()) {
      const { from, message } = item;
      try {
        await this.#handle(from, message);
      } catch (error) {
        if (error instanceof UnsupportedLevelError) this.#context.events.failed(error);
        if (!this.#isStopped) this.#handleError(from, message, error);
      }
    }
    this.#isProcessing = false;
  }

  async #handle(from: MemberId, message: SenderMessage): Promise<void> {
    switch (message.type) {
      case 'snapshotOffer':
        return this.#handleOffer(from, message);
      case 'snapshotChunk':
        return this.#handleChunk(from, message);
      case 'snapshotEnd':
        return this.#handleEnd(from, message);
    }
  }

  async #handleOffer(from: MemberId, { level, meta, oldest, term }: Packed<'snapshotOffer'>): Promise<void> {
    this.#driver.push({ type: 'snapshotOffered', positions: [oldest, meta.position] });
    if (level > this.#context.store.level) await raiseDirectoryLevel(this.#context, level);
    if (meta.position.index <= this.#context.machine.applied.index) return this.#skipOffer(from, meta.id);
    // Staging this snapshot would delete the one that the store may be switching to. The sender repeats its offer.
    if (this.#completedId !== null && this.#completedId !== meta.id) return;
    this.#term = term;
    if (this.#offeredIndex === 0) this.#context.events.unavailable(installingSnapshot);
    this.#offeredIndex = meta.position.index;
    if (this.#staging?.meta.id !== meta.id) {
      this.#context.log.info({ from, index: meta.position.index, snapshot: meta.id }, 'receiving a snapshot');
      this.#staging = null;
      this.#staging = await this.#context.store.snapshots.stage(meta);
    }
    this.#sendProgress(from, meta.id);
  }

  /**
   * Reports a late or repeated offer as done, so that the leader continues with the log. Accepting it would mark this
   * member as behind, and in an idle cluster no entry would ever clear that mark.
   */
  #skipOffer(from: MemberId, id: string): void {
    if (this.#staging?.meta.id === id && this.#completedId !== id) this.discard(id);
    this.#messenger.send(from, { type: 'snapshotProgress', id, next: 0, done: true, failure: null });
  }

  async #handleChunk(from: MemberId, { bytes, id, number }: Packed<'snapshotChunk'>): Promise<void> {
    const staging = this.#staging;
    // Ignore chunks of another snapshot, and those that are out of order after a rewind.
    if (staging?.meta.id !== id || staging.finished || number !== staging.next) return;
    await staging.write(bytes);
    this.#sendProgress(from, id);
  }

  async #handleEnd(from: MemberId, { chunks, id }: Packed<'snapshotEnd'>): Promise<void> {
    const staging = this.#staging;
    if (staging?.meta.id !== id) return;
    if (!staging.finished && staging.next === chunks) {
      await staging.finish();
      this.#context.log.info({ from, chunks, index: staging.meta.position.index }, 'received a snapshot');
      this.#completedId = id;
      this.#driver.push({ type: 'snapshotReceived', snapshot: staging.meta, term: this.#term });
    }
    this.#sendProgress(from, id);
  }

  #sendProgress(to: MemberId, id: string): void {
    if (this.#isStopped || this.#staging?.meta.id !== id) return;
    const { finished, next } = this.#staging;
    this.#messenger.send(to, { type: 'snapshotProgress', id, next, done: finished, failure: null });
  }

  /** A corrupt chunk is requested again. Any other error aborts the transfer, but leaves log and state intact. */
  #handleError(from: MemberId, message: SenderMessage, error: unknown): void {
    const id = message.type === 'snapshotOffer' ? message.meta.id : message.id;
    const reason = asError(error).message;
    this.#context.log.warn({ from, snapshot: id, reason }, 'could not receive a snapshot');
    if ((error as { readonly code?: unknown }).code === 'bad-chunk') return this.#sendProgress(from, id);
    const next = this.#staging?.next ?? 0;
    this.#staging = null;
    this.#messenger.send(from, { type: 'snapshotProgress', id, next, done: false, failure: reason });
  }
}
