import {
  encodeMemberMessage,
  encodeResultMessage,
  joinFrames,
  type MemberMessage,
  maxFrameHeaderBytes,
  type WatchEvents,
  type WatchPacked,
  wireLimits,
} from '@conclave/protocol';
import { admissionLimits } from '../admission/limits.ts';
import type { Account } from '../admission/pool.ts';
import type { ClientSocket, Clock, Timers } from '../environment.ts';
import type { Corkable } from '../replication/replication.ts';
import type { Reply } from '../service/calls.ts';
import { bounds } from '../settings.ts';

/** Memory of the objects around each frame that waits in the socket. */
const bufferedFrameBytes = 512;

/** Smaller events are cheaper to encode again than to look up. */
const minSharedEventBytes = 4_096;

type Outgoing = Exclude<MemberMessage, { type: 'result' }> | Reply;

/**
 * Sends the messages of each turn to one client in as few frames as possible.
 *
 * Unsent bytes count in the client's `output` account. While it is full, responses wait and watches fall behind.
 */
export class Outbox {
  readonly #flusher: OutboxFlusher;
  readonly #socket: Pick<ClientSocket, 'bufferedBytes' | 'send'>;
  readonly #output: Account;
  #messages: Uint8Array[] = [];
  #bytes = 0;
  /** Bytes in the socket's buffer when it was last measured. */
  #socketBytes = 0;
  /** The length of each frame among them, oldest first, and their sum. */
  readonly #frameLengths: number[] = [];
  #framesBytes = 0;
  /** The first sweep since the client last read anything, or `null` if there was none yet. */
  #stalledSinceMs: number | null = null;
  #isClosed = false;

  constructor(flusher: OutboxFlusher, socket: Pick<ClientSocket, 'bufferedBytes' | 'send'>, output: Account) {
    this.#flusher = flusher;
    this.#socket = socket;
    this.#output = output;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Encodes the message immediately, so that frame sizes are exact and an encoding error reaches the caller. */
  add(message: Outgoing): void {
    if (this.#isClosed) return;
    const bytes = this.#encode(message);
    const isFull = this.#messages.length >= wireLimits.maxFrameMessages;
    if (isFull || this.#bytes + bytes.length > bounds.clientFrameBytes - maxFrameHeaderBytes) this.flush();
    if (this.#messages.push(bytes) === 1) this.#flusher.add(this);
    this.#bytes += bytes.length;
    this.#output.add(bytes.length);
  }

  #encode(message: Outgoing): Uint8Array {
    if (message.type === 'result') return encodeResultMessage(message);
    const isEvents = message.type === 'watchEvents' || message.type === 'watchPacked';
    const isShared = isEvents && message.bytes.length >= minSharedEventBytes;
    return isShared ? this.#flusher.encodeOnce(message) : encodeMemberMessage(message);
  }

  flush(): void {
    if (this.#messages.length === 0) return;
    const frame = joinFrames(this.#messages);
    this.#output.add(frame.length - this.#bytes + bufferedFrameBytes);
    this.#socketBytes += frame.length;
    this.#frameLengths.push(frame.length);
    this.#framesBytes += frame.length;
    this.#messages = [];
    this.#bytes = 0;
    this.#socket.send(frame);
    this.measure();
  }

  /** Releases the bytes that the socket has sent. */
  measure(): void {
    const { bufferedBytes } = this.#socket;
    if (bufferedBytes < this.#socketBytes) this.#stalledSinceMs = null;
    let sent = 0;
    for (const length of this.#frameLengths) {
      if (this.#framesBytes - length < bufferedBytes) break;
      this.#framesBytes -= length;
      sent++;
    }
    this.#frameLengths.splice(0, sent);
    this.#output.add(bufferedBytes - this.#socketBytes - sent * bufferedFrameBytes);
    this.#socketBytes = bufferedBytes;
  }

  /** Called on each sweep. Returns the reason to disconnect a client that has stopped reading, or `null`. */
  checkProgress(nowMs: number): string | null {
    if (this.#socketBytes > 0) this.measure();
    if (this.#socketBytes <= admissionLimits.smallBytes) return null;
    this.#stalledSinceMs ??= nowMs;
    if (nowMs - this.#stalledSinceMs <= bounds.maxClientStallMs) return null;
    return `slow client: read none of ${this.#socketBytes} bytes for ${bounds.maxClientStallMs} ms`;
  }

  /** Drops unsent messages. */
  close(): void {
    this.#isClosed = true;
    this.#messages = [];
  }
}

const flushesPerClockCheck = 64;

/**
 * Flushes the outboxes of all clients. Most responses are produced during a Raft driver turn and sent at its end.
 * Messages added between turns are sent after pending I/O has been processed.
 */
export class OutboxFlusher implements Corkable {
  readonly #clock: Clock;
  readonly #timers: Timers;
  #waiting: Outbox[] = [];
  /** True if a flush is scheduled or the turn will end with one. */
  #isFlushPending = false;
  /** The events that were last encoded in this turn, and their message for each list of watches. */
  #encoded: { readonly bytes: Uint8Array; readonly messages: Map<string, Uint8Array> } | null = null;

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /** Schedules a flush of `outbox`. Called for its first message since the last flush. */
  add(outbox: Outbox): void {
    this.#waiting.push(outbox);
    if (this.#isFlushPending) return;
    this.#isFlushPending = true;
    this.#timers.soon(() => this.uncork());
  }

  /** Clients with the same watch IDs share one encoding. Instances of one application usually have the same IDs. */
  encodeOnce(message: WatchEvents | WatchPacked): Uint8Array {
    const { bytes, watches } = message;
    if (this.#encoded?.bytes !== bytes) this.#encoded = { bytes, messages: new Map() };
    const key = `${message.type === 'watchEvents' && message.more} ${watches.join()}`;
    return this.#encoded.messages.getOrInsertComputed(key, () => encodeMemberMessage(message));
  }

  cork(): void {
    this.#isFlushPending = true;
  }

  uncork(): void {
    this.#isFlushPending = false;
    this.#encoded = null;
    const waiting = this.#waiting;
    if (waiting.length === 0) return;
    this.#waiting = [];
    const untilMs = waiting.length > flushesPerClockCheck ? this.#clock.nowMs() + bounds.maxFlushSliceMs : 0;
    for (const [i, outbox] of waiting.entries()) {
      outbox.flush();
      // Yield when the time slice ends: one event may go to 10,000 connections, at one system call each.
      if ((i + 1) % flushesPerClockCheck !== 0 || this.#clock.nowMs() < untilMs) continue;
      for (const deferred of waiting.slice(i + 1)) this.add(deferred);
      return;
    }
  }
}
