import { encodeMemberMessage, type Flow, joinFrame, type MemberMessage, wireLimits } from '@conclave/protocol';
import { Budget } from '../admission/budget.ts';
import { costMs } from '../admission/cost.ts';
import { SharedBlocks } from '../admission/shared-blocks.ts';
import type { Throttle } from '../admission/throttle.ts';
import type { ClientSocket } from '../environment.ts';
import { bounds } from '../settings.ts';
import type { WatchOutbox } from '../watch/watch-client.ts';
import type { OutboxFlusher } from './outbox-flusher.ts';

/** Size of the header that precedes the messages of a frame. */
const frameHeaderBytes = 3;

interface OutboxOptions {
  readonly socket: ClientSocket;
  readonly client: Flow;
  /** Called when the client reads so slowly that it must be disconnected. */
  readonly onOverflow: (reason: string) => void;
}

export interface OutboxServices {
  readonly flusher: OutboxFlusher;
  readonly throttle: Throttle;
}

/**
 * Buffers the messages to one client, and applies backpressure when the client reads slowly.
 *
 * Each turn's messages are sent in as few frames as possible. As unsent bytes pile up, responses wait (`hasRoom`),
 * then watches fall behind (`isCongested`), and finally the client is disconnected (`flush` and `poll`).
 */
export class Outbox implements WatchOutbox {
  /** Charged for the work of producing responses. */
  readonly budget: Budget;
  readonly #socket: ClientSocket;
  readonly #flusher: OutboxFlusher;
  readonly #share: SharedBlocks;
  readonly #onOverflow: (message: string) => void;
  #messages: Uint8Array[] = [];
  #bytes = 0;
  /** `#bytes` without watch events, because this client does not control their size. */
  #chargedBytes = 0;
  /** Bytes in the socket's buffer at the last flush or poll. */
  #socketBytes = 0;
  /** Bytes reserved for responses in progress. */
  #reservedBytes = 0;
  /** Total bytes written to the socket. */
  #writtenBytes = 0;
  /** Total bytes that have left the socket's buffer, and when that last increased (`null` before the first poll). */
  #drainedBytes = 0;
  #drainedAtMs: number | null = null;
  #isClosed = false;

  constructor({ flusher, throttle }: OutboxServices, { client, onOverflow, socket }: OutboxOptions) {
    this.budget = new Budget(throttle, client, 'responses');
    this.#socket = socket;
    this.#flusher = flusher;
    this.#share = new SharedBlocks(flusher.unsent, client, bounds.unsentBlockBytes);
    this.#onOverflow = onOverflow;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** True while so much is unsent that watch events must wait. */
  get isCongested(): boolean {
    const bytes = this.#socket.bufferedBytes + this.#bytes;
    return bytes > bounds.maxClientBufferedBytes || !this.#share.hasRoom(bytes);
  }

  /** Returns whether this connection's share of memory has room for `bytes` of watch events. Small ones always fit. */
  hasRoomForEvents(bytes: number): boolean {
    return bytes <= bounds.unsentBlockBytes || this.#share.hasRoom(this.#socket.bufferedBytes + this.#bytes + bytes);
  }

  /** Returns whether a small response may bypass the scheduler: little is unsent, and this turn has time left. */
  tryFastPath(): boolean {
    return this.#socketBytes + this.#bytes <= bounds.unsentBlockBytes && this.#flusher.tryFastPath();
  }

  /** Returns whether a response of about `bytes` can be produced now. */
  hasRoom(bytes: number): boolean {
    const unsent = this.#socket.bufferedBytes + this.#bytes + this.#reservedBytes;
    return unsent <= bounds.maxUnsentResponseBytes && this.#share.hasRoom(unsent + bytes) && this.budget.allows(bytes);
  }

  /** Reserves room for a response until `unreserve` is called with the same number. */
  reserve(bytes: number): void {
    this.#reservedBytes += bytes;
    this.#updateUsage();
  }

  unreserve(bytes: number): void {
    this.#reservedBytes -= bytes;
    this.#updateUsage();
  }

  /** Encodes the message immediately, so that frame sizes are exact and an encoding error reaches the caller. */
  add(message: MemberMessage): void {
    if (this.#isClosed) return;
    const bytes = encodeMemberMessage(message);
    const isFull = this.#messages.length >= wireLimits.maxFrameMessages;
    if (isFull || this.#bytes + bytes.length > wireLimits.maxMemberFrameBytes - frameHeaderBytes) this.flush();
    if (this.#messages.push(bytes) === 1) this.#flusher.add(this);
    this.#flusher.countBytes(bytes.length);
    this.#bytes += bytes.length;
    if (message.type !== 'watchEvents') this.#chargedBytes += bytes.length;
    if (this.#bytes > bounds.unsentBlockBytes) this.#updateUsage();
  }

  flush(): void {
    const messages = this.#messages;
    if (messages.length === 0 || this.#isClosed) return;
    this.#messages = [];
    this.#bytes = 0;
    const frame = joinFrame(messages);
    this.budget.charge(this.#chargedBytes * costMs.sentByte);
    this.#chargedBytes = 0;
    this.#writtenBytes += frame.length;
    this.#socket.send(frame);
    this.#socketBytes = this.#socket.bufferedBytes;
    if (this.#share.isCounted || this.#socketBytes > bounds.unsentBlockBytes) this.#updateUsage();
    if (this.#socketBytes > bounds.maxClientBacklogBytes) {
      this.#onOverflow(
        `slow client: ${this.#socketBytes} bytes are unsent, the limit is ${bounds.maxClientBacklogBytes}`,
      );
    }
  }

  /** Unsent bytes of this connection, and of all connections of its client. */
  get backlog(): { readonly bytes: number; readonly clientBytes: number } {
    return { bytes: this.#socketBytes + this.#bytes, clientBytes: this.#share.clientTotal };
  }

  /** Disconnects the client to free memory. */
  evict(): void {
    const { clientBytes } = this.backlog;
    this.close();
    this.#onOverflow(`slow client: it has ${clientBytes} unsent bytes, and the member has no room for more`);
  }

  /** Checks the client's progress. Called regularly while the outbox is backlogged. */
  poll(nowMs: number): void {
    this.#socketBytes = this.#socket.bufferedBytes;
    this.#updateUsage();
    const drainedBytes = this.#writtenBytes - this.#socketBytes;
    if (drainedBytes > this.#drainedBytes || this.#socketBytes === 0 || this.#drainedAtMs === null) {
      this.#drainedBytes = drainedBytes;
      this.#drainedAtMs = nowMs;
    } else if (nowMs - this.#drainedAtMs > bounds.maxClientStallMs) {
      this.#onOverflow(`slow client: read none of ${this.#socketBytes} bytes for ${bounds.maxClientStallMs} ms`);
    }
  }

  #updateUsage(): void {
    if (this.#isClosed) return;
    if (!this.#share.isCounted) this.#drainedAtMs = null;
    this.#share.use(this.#socketBytes + this.#bytes + this.#reservedBytes);
    this.#flusher.setBacklogged(this, this.#share.isCounted);
  }

  /** Drops unsent messages. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#messages = [];
    this.#share.use(0);
    this.#flusher.setBacklogged(this, false);
  }
}
