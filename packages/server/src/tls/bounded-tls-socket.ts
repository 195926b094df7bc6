import { TLSSocket } from 'node:tls';
import { bounds } from '../bounds.ts';

interface Write {
  readonly chunk: Uint8Array | string;
  readonly encoding: BufferEncoding;
}

/** The encoding that streams pass for a chunk that is no string. */
const asBytes = 'buffer' as BufferEncoding;

type Done = (error?: Error | null) => void;

/**
 * Encrypts its output one record at a time.
 *
 * Node.js encrypts each write into a buffer outside V8, and keeps that buffer until the connection closes. One large
 * response would otherwise pin that much memory.
 *
 * It skips empty writes, such as the last one of an HTTP response. If a client provokes an alert during one, Node.js
 * starts a second write and fails an assertion, which ends the process (nodejs/node#35384).
 */
export class BoundedTlsSocket extends TLSSocket {
  override _write(chunk: Write['chunk'], encoding: BufferEncoding, done: Done): void {
    if (chunk.length > 0 && chunk.length <= bounds.outputPieceBytes) super._write(chunk, encoding, done);
    else this._writev([{ chunk, encoding }], done);
  }

  override _writev(writes: readonly Write[], done: Done): void {
    const records = inRecords(writes);
    const next: Done = (error) => {
      const record = error ? undefined : records.next().value;
      if (record === undefined) done(error);
      else super._write(record, asBytes, next);
    };
    next();
  }
}

/** Joins small writes and splits large ones. */
function* inRecords(writes: readonly Write[]): Generator<Uint8Array, undefined> {
  let parts: Uint8Array[] = [];
  let room: number = bounds.outputPieceBytes;
  for (const { chunk, encoding } of writes) {
    for (let rest = typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk; rest.length > 0; ) {
      const part = rest.subarray(0, room);
      parts.push(part);
      rest = rest.subarray(part.length);
      room -= part.length;
      if (room > 0) continue;
      yield parts.length === 1 ? part : Buffer.concat(parts);
      [parts, room] = [[], bounds.outputPieceBytes];
    }
  }
  if (parts.length > 0) yield Buffer.concat(parts);
}
