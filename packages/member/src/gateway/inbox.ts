import { ClientFrameReader, type ClientMessage, ProtocolError } from '@conclave/protocol';
import { admissionLimits } from '../admission/limits.ts';
import type { Account } from '../admission/pool.ts';
import type { Scheduler, Task } from '../admission/scheduler.ts';
import type { ClientSocket, Clock } from '../environment.ts';
import { bounds } from '../settings.ts';

export interface InboxOptions {
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly socket: Pick<ClientSocket, 'pause' | 'resume'>;
  /** The connection's account for pending requests. */
  readonly requests: Account;
  /** Handles one message. `arrivedMs` is `null` unless it had to wait. */
  readonly handle: (message: ClientMessage, bytes: number, arrivedMs: number | null) => void;
  /** Receives the error if a frame is malformed or `handle` throws. No later message is handled. */
  readonly failed: (error: unknown) => void;
}

/**
 * Decodes the frames of one connection, a message at a time.
 *
 * Messages are handled on arrival, unless the turn has no time left or the client has too many pending requests.
 * Then they wait here and the socket is not read, so TCP slows the sender down.
 */
export class Inbox {
  readonly #options: InboxOptions;
  readonly #task: Task;
  readonly #frames: Uint8Array[] = [];
  /** The frame that is being handled, and the average size of its messages. */
  #reader: ClientFrameReader | null = null;
  #averageBytes = 0;
  /** Set if the next request had no room. Once that is granted, the account holds it for the request. */
  #room: 'awaited' | 'granted' | null = null;
  /** Bytes received since the inbox was last empty. */
  #backlogBytes = 0;
  /** Monotonic time at which the socket was paused, or `null` if it is being read. */
  #pausedAtMs: number | null = null;
  #isClosed = false;

  constructor(options: InboxOptions) {
    this.#options = options;
    this.#task = options.scheduler.task(options.requests.flow, 'input', () => this.#step());
  }

  receive(frame: Uint8Array): void {
    if (this.#isClosed) return;
    this.#frames.push(frame);
    this.#backlogBytes += frame.length;
    if (this.#pausedAtMs !== null) return;
    this.#task.run(this.#backlogBytes);
    if (this.#isEmpty) return;
    this.#pausedAtMs = this.#options.clock.nowMs();
    this.#options.socket.pause();
  }

  /** True while messages have arrived that could not be handled yet. */
  get isWaiting(): boolean {
    return this.#pausedAtMs !== null;
  }

  get #isEmpty(): boolean {
    return this.#reader === null && this.#frames.length === 0;
  }

  #step(): boolean {
    if (this.#isEmpty || this.#room === 'awaited') return false;
    try {
      this.#handleNext();
    } catch (error) {
      this.#fail(error);
    }
    if (!this.#isEmpty) return true;
    this.#backlogBytes = 0;
    if (this.#pausedAtMs === null) return false;
    // The socket may deliver a frame within `resume`.
    this.#pausedAtMs = null;
    this.#options.socket.resume();
    return false;
  }

  #handleNext(): void {
    const { handle, requests } = this.#options;
    const reader = this.#reader ?? this.#readNextFrame();
    const message = reader.next();
    this.#reader = reader.isAtEnd ? null : reader;
    if (message === null) return;
    // A small message keeps its frame in memory, and a large one must not hide among small ones.
    const bytes = Math.max(this.#averageBytes, reader.lastMessageBytes);
    const neededBytes = bytes + admissionLimits.requestOverheadBytes;
    // The other messages cancel watches and grant credit, which frees memory.
    const needsRoom = 'id' in message || message.type === 'hello';
    if (this.#room === 'granted') requests.add(-neededBytes);
    else if (needsRoom && !requests.hasRoom(neededBytes)) return this.#waitForRoom(reader, neededBytes);
    this.#room = null;
    handle(message, bytes, this.#pausedAtMs);
  }

  #readNextFrame(): ClientFrameReader {
    const frame = this.#frames.shift() as Uint8Array;
    const reader = new ClientFrameReader(frame);
    this.#averageBytes = Math.floor(frame.length / Math.max(1, reader.length));
    return reader;
  }

  /** The request stays encoded meanwhile, because no pool would count its objects. */
  #waitForRoom(reader: ClientFrameReader, neededBytes: number): void {
    reader.unread();
    this.#reader = reader;
    this.#room = 'awaited';
    this.#options.requests.wait(neededBytes, () => {
      this.#room = 'granted';
      this.#task.wake(this.#backlogBytes);
    });
  }

  /** Fails the connection if its frames have waited too long. */
  sweep(nowMs: number): void {
    if (this.#pausedAtMs === null || nowMs - this.#pausedAtMs <= bounds.maxClientStallMs) return;
    const message = `requests on this connection could not be started within ${bounds.maxClientStallMs} ms`;
    this.#fail(new ProtocolError('OVERLOADED', message));
  }

  /** Drops all messages that were not handled. */
  close(): void {
    this.#isClosed = true;
    this.#task.cancel();
    this.#frames.length = 0;
    this.#reader = null;
    this.#pausedAtMs = null;
  }

  #fail(error: unknown): void {
    this.close();
    this.#options.failed(error);
  }
}
