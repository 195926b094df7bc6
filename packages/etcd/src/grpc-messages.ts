// gRPC's framing: each message starts with a byte that says whether it is compressed, and its length in four bytes.
import { type Encoded, sizeOfEncoded } from './call.ts';
import { etcdLimits } from './limits.ts';
import type { RequestLimits } from './request-limits.ts';
import { codes, errors, StatusError } from './status.ts';

const prefixBytes = 5;
const emptyBuffer = Buffer.alloc(0);

export const compressionError: StatusError = new StatusError(codes.unimplemented, 'compression is not supported');

export function frameMessage(pieces: Encoded): Encoded {
  // A prefix from Node's buffer pool would keep a whole slab for as long as its message waits.
  const prefix = Buffer.alloc(prefixBytes);
  prefix.writeUInt32BE(sizeOfEncoded(pieces), 1);
  return [prefix, ...pieces];
}

/**
 * Splits the input of one call into messages. It joins the chunks as they arrive, because a chunk of one byte keeps a
 * whole piece of the connection's input in memory.
 */
export class MessageBuffer {
  readonly #limits: Pick<RequestLimits, 'checkBytes'>;
  readonly #memory: { reserve(bytes: number): void };
  #buffer: Buffer = emptyBuffer;
  #start = 0;
  #end = 0;
  #reservedBytes = 0;
  /** Whether the last message is a view of `#buffer`. */
  #isLent = false;
  /** The reservation for an earlier buffer, of which the last message is a view. */
  #lentBytes = 0;

  constructor(limits: Pick<RequestLimits, 'checkBytes'>, memory: { reserve(bytes: number): void }) {
    this.#limits = limits;
    this.#memory = memory;
  }

  get length(): number {
    return this.#end - this.#start;
  }

  /** Returns whether a whole message is ready. Throws `StatusError` if it is invalid or there is no room for it. */
  push(chunk: Buffer): boolean {
    if (this.length + chunk.length > Math.max(etcdLimits.maxBacklogBytes, this.#nextBytes()))
      throw errors.tooManyRequests;
    if (this.length === 0) this.#replace(chunk, chunk.length, 0);
    else {
      if (this.#end + chunk.length > this.#buffer.length) this.#grow(this.length + chunk.length);
      this.#end += chunk.copy(this.#buffer, this.#end);
    }
    return this.length >= this.#nextBytes();
  }

  /**
   * Returns the next message, or `null` if it is incomplete. Its bytes are never overwritten. They stay reserved until
   * the next call, because the handler of a stream can keep its request for as long as it is busy.
   */
  shift(): Buffer | null {
    if (this.#lentBytes > 0) this.#memory.reserve(-this.#lentBytes);
    this.#lentBytes = 0;
    this.#isLent = false;
    if (this.length === 0) this.#replace(emptyBuffer, 0, 0);
    const end = this.#start + this.#nextBytes();
    if (end > this.#end) return null;
    const message = this.#buffer.subarray(this.#start + prefixBytes, end);
    this.#start = end;
    this.#isLent = true;
    return message;
  }

  /** Returns the size of the next message with its prefix, as far as it is known. */
  #nextBytes(): number {
    if (this.length < prefixBytes) return prefixBytes;
    if (this.#buffer[this.#start] !== 0) throw compressionError;
    const bytes = this.#buffer.readUInt32BE(this.#start + 1);
    this.#limits.checkBytes(bytes);
    return prefixBytes + bytes;
  }

  #grow(neededBytes: number): void {
    const nextBytes = this.#nextBytes();
    const size = neededBytes <= nextBytes ? nextBytes : 2 * neededBytes;
    const buffer = Buffer.allocUnsafe(size);
    this.#replace(buffer, this.#buffer.copy(buffer, 0, this.#start, this.#end), size);
  }

  #replace(buffer: Buffer, end: number, reservedBytes: number): void {
    if (this.#isLent) {
      this.#lentBytes = this.#reservedBytes;
      this.#reservedBytes = 0;
      this.#isLent = false;
    }
    if (reservedBytes !== this.#reservedBytes) this.#memory.reserve(reservedBytes - this.#reservedBytes);
    this.#reservedBytes = reservedBytes;
    this.#buffer = buffer;
    this.#start = 0;
    this.#end = end;
  }
}
