// Paces encrypted input. On a plain socket, Node.js decrypts everything that has arrived before it runs other code.
// That can be 70,000 records per connection, and key updates produce no data that a later limit could count.
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { clientIdentity } from '@conclave/member';
import { bounds } from '../bounds.ts';
import { eventLoop } from '../net/event-loop.ts';
import { TaskQueue } from '../net/task-queue.ts';

/** A TLS record starts with its type, two version bytes and two length bytes (RFC 8446 §5.1). */
const headerBytes = 5;
const emptyBuffer = Buffer.alloc(0);

/** Returns the end of the TLS record that starts at `offset`, or `null` if the record is incomplete. */
export function recordEnd(bytes: Buffer, offset: number): number | null {
  if (bytes.length < offset + headerBytes) return null;
  const end = offset + headerBytes + bytes.readUInt16BE(offset + 3);
  return end <= bytes.length ? end : null;
}

/** The records that all connections of a port may decrypt on arrival. Further records wait in `overflow`. */
export class RecordBudget {
  readonly overflow: TaskQueue = new TaskQueue(bounds.tlsOverflowShare);
  #used = 0;

  /** Counts one record. Returns false if the budget for this turn of the event loop is used up. */
  take(): boolean {
    if (this.#used === 0) eventLoop.soon(() => (this.#used = 0));
    return ++this.#used <= bounds.maxTlsRecordsPerTurn;
  }
}

/** Wraps a TCP connection and passes its input to a TLSSocket one record at a time. */
export class RecordStream extends Duplex {
  readonly #socket: Socket;
  readonly #client: string;
  readonly #budget: RecordBudget;
  /** Input not yet passed on. The socket is paused while this holds a whole record. */
  #received: Buffer;
  #hasEnded = false;
  #wantsInput = false;
  #isQueued = false;
  #isTrusted = false;
  /** The queue of a restricted stream and the input that it may still pass on, or `null` if it is not restricted. */
  #restriction: { readonly tasks: TaskQueue; allowedBytes: number } | null = null;

  /** `received` is the input that the caller has already read from the socket. */
  constructor(socket: Socket, received: Buffer, budget: RecordBudget) {
    super({ readableHighWaterMark: 1 });
    this.#socket = socket;
    this.#client = clientIdentity(socket.remoteAddress);
    this.#budget = budget;
    this.#received = received;
    socket.on('data', (chunk: Buffer) => {
      this.#received = this.#received.length === 0 ? chunk : Buffer.concat([this.#received, chunk]);
      this.#advance();
    });
    socket.on('end', () => {
      this.#hasEnded = true;
      this.#advance();
    });
    socket.on('close', () => this.destroy());
  }

  /** Queues every record, and closes the connection after `maxBytes`, until the returned function is called. */
  restrict(tasks: TaskQueue, maxBytes: number): () => void {
    this.#restriction = { tasks, allowedBytes: maxBytes };
    return () => (this.#restriction = null);
  }

  /** Passes all further input on as it arrives, without splitting it into records. */
  trust(): void {
    this.#isTrusted = true;
  }

  override _read(): void {
    this.#wantsInput = true;
    this.#advance();
  }

  override _writev(chunks: { chunk: Buffer }[], done: (error?: Error | null) => void): void {
    this.#socket.cork();
    for (const [i, { chunk }] of chunks.entries())
      this.#socket.write(chunk, i === chunks.length - 1 ? done : undefined);
    this.#socket.uncork();
  }

  override _final(done: () => void): void {
    this.#socket.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.destroy();
    done(error);
  }

  #advance(): void {
    const end = this.#isTrusted && this.#received.length > 0 ? this.#received.length : recordEnd(this.#received, 0);
    if (end === null) {
      if (this.#hasEnded) this.push(null);
      else this.#socket.resume();
    } else if (!this.#wantsInput || this.#isQueued) this.#socket.pause();
    else if (this.#restriction !== null) this.#enqueue(end);
    // A connection's only record always passes, so that a flood does not delay heartbeats and single requests.
    else if (end === this.#received.length || this.#budget.take()) this.#passOn(end);
    else this.#enqueue(end);
  }

  #enqueue(end: number): void {
    this.#isQueued = true;
    this.#socket.pause();
    (this.#restriction?.tasks ?? this.#budget.overflow).add(this.#client, () => {
      this.#isQueued = false;
      if (!this.destroyed) this.#passOn(end);
    });
  }

  #passOn(end: number): void {
    if (this.#restriction !== null) {
      if (end > this.#restriction.allowedBytes) return void this.destroy(new Error('the TLS handshake is too large'));
      this.#restriction.allowedBytes -= end;
    }
    const record = this.#received.subarray(0, end);
    this.#received = end === this.#received.length ? emptyBuffer : this.#received.subarray(end);
    this.#wantsInput = false;
    this.push(record);
  }
}
