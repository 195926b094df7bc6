import type { Duplex } from 'node:stream';
import { TLSSocket, type TLSSocketOptions } from 'node:tls';
import type { Account } from '@conclave/member';
import { bounds } from '../bounds.ts';

interface Write {
  readonly chunk: Uint8Array | string;
  readonly encoding: BufferEncoding;
}

/** The encoding that streams pass for a chunk that is no string. */
const asBytes = 'buffer' as BufferEncoding;

type Done = (error?: Error | null) => void;

/** Node.js keeps the last two buffers that a connection has encrypted into (`NodeBIO::FreeEmpty`). */
const keptBuffers = 2;

/**
 * Encrypts its output in pieces, one for each turn of the event loop.
 *
 * Node.js encrypts each write into a buffer outside V8, and keeps that buffer until the connection closes. A piece is
 * therefore two records, until the connection has much to write and a pool has room for larger ones.
 *
 * It skips empty writes, such as the last one of an HTTP response. If a client provokes an alert during one, Node.js
 * starts a second write and fails an assertion, which ends the process (nodejs/node#35384).
 */
export class BoundedTlsSocket extends TLSSocket {
  readonly #buffers: Account;
  #pieceBytes: number = bounds.minOutputPieceBytes;

  constructor(socket: Duplex, options: TLSSocketOptions, buffers: Account) {
    super(socket, options);
    this.#buffers = buffers;
    this.once('close', () => buffers.close());
  }

  override _write(chunk: Write['chunk'], encoding: BufferEncoding, done: Done): void {
    if (chunk.length > 0 && chunk.length <= this.#pieceBytes) super._write(chunk, encoding, done);
    else this._writev([{ chunk, encoding }], done);
  }

  override _writev(writes: readonly Write[], done: Done): void {
    this.#growFor(writes.reduce((sum, { chunk }) => sum + chunk.length, 0));
    const pieces = inPieces(writes, this.#pieceBytes);
    const next: Done = (error) => {
      const piece = error ? undefined : pieces.next().value;
      if (piece === undefined) done(error);
      else super._write(piece, asBytes, next);
    };
    next();
  }

  /** A write of a few records takes nothing, or one document that a fleet follows would use up the pool. */
  #growFor(bytes: number): void {
    const wanted = Math.min(bytes, bounds.maxOutputPieceBytes);
    if (wanted <= Math.max(this.#pieceBytes, bounds.maxUnreservedBytes)) return;
    if (this.#buffers.take(keptBuffers * wanted - this.#buffers.used)) this.#pieceBytes = wanted;
  }
}

/** Joins small writes and splits large ones. */
function* inPieces(writes: readonly Write[], pieceBytes: number): Generator<Uint8Array, undefined> {
  let parts: Uint8Array[] = [];
  let room = pieceBytes;
  for (const { chunk, encoding } of writes) {
    for (let rest = typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk; rest.length > 0;) {
      const part = rest.subarray(0, room);
      parts.push(part);
      rest = rest.subarray(part.length);
      room -= part.length;
      if (room > 0) continue;
      yield parts.length === 1 ? part : Buffer.concat(parts);
      [parts, room] = [[], pieceBytes];
    }
  }
  if (parts.length > 0) yield parts.length === 1 ? parts[0]! : Buffer.concat(parts);
}
