import { ClientFrameReader, type ClientMessage, ProtocolError } from '@conclave/protocol';
import type { ClientSocket, Clock } from '../environment.ts';
import { bounds } from '../settings.ts';
import type { Budget } from './budget.ts';
import type { FrameScheduler } from './frame-scheduler.ts';
import type { RequestWindow } from './request-window.ts';

export interface FrameQueueOptions {
  readonly clock: Clock;
  readonly scheduler: FrameScheduler;
  readonly socket: Pick<ClientSocket, 'pause' | 'resume'>;
  readonly budget: Pick<Budget, 'allows' | 'charge' | 'client'>;
  readonly window: Pick<RequestWindow, 'hasRoom'>;
  /** Handles one message, which counts as `bytes` in the window. */
  readonly handle: (message: ClientMessage, bytes: number) => void;
  /** Receives the error if a frame is malformed or `handle` throws. No later message is handled. */
  readonly failed: (error: unknown) => void;
}

/**
 * The received frames of one connection, in order.
 *
 * Messages are handled on arrival, unless this turn has no time left, the request window is full or the client is
 * throttled. Then they wait here and the socket is not read, so TCP slows the sender down.
 */
export class FrameQueue {
  readonly #options: FrameQueueOptions;
  readonly #frames: Uint8Array[] = [];
  /** The frame that is being handled. */
  #reader: ClientFrameReader | null = null;
  /** A decoded request that the window had no room for. */
  #blockedMessage: ClientMessage | null = null;
  /** Average message size in the current frame. */
  #averageBytes = 0;
  /** Size of the latest decoded message in the window. */
  #messageBytes = 0;
  /** Bytes received since the queue was last empty. */
  #backlogBytes = 0;
  /** Monotonic time at which the socket was paused, or null if it is being read. */
  #pausedAtMs: number | null = null;
  #isClosed = false;

  constructor(options: FrameQueueOptions) {
    this.#options = options;
  }

  get client(): string {
    return this.#options.budget.client;
  }

  /** Monotonic time since which messages have been waiting here, or null if they are handled on arrival. */
  get waitingSinceMs(): number | null {
    return this.#pausedAtMs;
  }

  get backlogBytes(): number {
    return this.#backlogBytes;
  }

  get isEmpty(): boolean {
    return this.#blockedMessage === null && this.#reader === null && this.#frames.length === 0;
  }

  /** Whether the client's quota or the request window is holding back the next message. */
  get isBlocked(): boolean {
    const { budget, window } = this.#options;
    return !budget.allows(this.#backlogBytes) || (this.#blockedMessage !== null && !window.hasRoom(this.#messageBytes));
  }

  receive(frame: Uint8Array): void {
    if (this.#isClosed) return;
    const { clock, scheduler, socket } = this.#options;
    this.#frames.push(frame);
    this.#backlogBytes += frame.length;
    if (this.#pausedAtMs !== null) return;
    const nowMs = clock.nowMs();
    this.run(nowMs, scheduler.sliceEndMs(nowMs));
    if (this.isEmpty) return;
    this.#pausedAtMs = nowMs;
    socket.pause();
    scheduler.add(this);
  }

  /** Handles messages from the monotonic time `fromMs` until `untilMs`, or until the queue is empty or blocked. */
  run(fromMs: number, untilMs: number): void {
    const { budget, clock, socket } = this.#options;
    try {
      for (let nowMs = fromMs; nowMs < untilMs && !this.isEmpty && !this.isBlocked; ) {
        const startedMs = nowMs;
        this.#handleNext();
        nowMs = clock.nowMs();
        budget.charge(nowMs - startedMs);
      }
    } catch (error) {
      this.#fail(error);
    }
    if (!this.isEmpty) return;
    this.#backlogBytes = 0;
    if (this.#pausedAtMs === null) return;
    this.#pausedAtMs = null;
    socket.resume();
  }

  /** Fails the connection if its frames have waited longer than `maxFrameWaitMs`. */
  expire(nowMs: number): void {
    if (this.#pausedAtMs === null || nowMs - this.#pausedAtMs <= bounds.maxFrameWaitMs) return;
    const message = `requests on this connection could not be started within ${bounds.maxFrameWaitMs} ms`;
    this.#fail(new ProtocolError('OVERLOADED', message));
  }

  /** Drops all messages that were not handled. */
  close(): void {
    this.#isClosed = true;
    this.#frames.length = 0;
    this.#reader = null;
    this.#blockedMessage = null;
    this.#pausedAtMs = null;
  }

  #handleNext(): void {
    const message = this.#blockedMessage ?? this.#decodeNext();
    if (message === null) return;
    this.#blockedMessage = this.#options.window.hasRoom(this.#messageBytes) || !('id' in message) ? null : message;
    if (this.#blockedMessage === null) this.#options.handle(message, this.#messageBytes);
  }

  /** Returns null for a frame without messages. */
  #decodeNext(): ClientMessage | null {
    if (this.#reader === null) {
      const frame = this.#frames.shift() as Uint8Array;
      this.#reader = new ClientFrameReader(frame);
      this.#averageBytes = Math.floor(frame.length / Math.max(1, this.#reader.length));
    }
    const message = this.#reader.next();
    // Padding a frame with tiny messages must not make a large operation count as small.
    const operationBytes = message !== null && 'operation' in message ? message.operation.length : 0;
    this.#messageBytes = Math.max(this.#averageBytes, operationBytes);
    if (this.#reader.isAtEnd) this.#reader = null;
    return message;
  }

  #fail(error: unknown): void {
    this.close();
    this.#options.failed(error);
  }
}
