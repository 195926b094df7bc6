import type { IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { Account, Admission } from '@conclave/member';
import { bounds } from '../bounds.ts';
import { openInput } from './flow.ts';

const aborted = new Error('the request was aborted');
const endOfHead = '\r\n\r\n';
/** Memory of a waiting chunk, apart from its bytes. */
const chunkOverheadBytes = 256;

/**
 * Presents an HTTP/2 stream as a connection that carries one HTTP/1.0 request.
 *
 * The port then applies the same limits, timeouts and routes as to any other connection. In version 1.0, the response
 * is never chunked, and ends with the connection.
 */
export class RelayedStream extends Duplex {
  /** The connection of the HTTP/2 session. */
  readonly connection: Socket;
  readonly remoteAddress: string | undefined;
  readonly remotePort: number | undefined;
  readonly #stream: ServerHttp2Stream;
  readonly #input: Account;
  /** The request line and headers. They wait until it is known whether a body follows. */
  #requestHead: string | null;
  readonly #hasLength: boolean;
  /** The stream is never paused, because no pool would count what Node.js then keeps. */
  #body: Uint8Array[] = [];
  #bodyBytes = 0;
  #hasBodyEnded = false;
  #wantsInput = false;
  #responseHead = '';

  constructor(
    connection: Socket,
    admission: Admission,
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    rawHeaders: readonly string[],
  ) {
    super({ readableHighWaterMark: 1 });
    this.connection = connection;
    this.remoteAddress = connection.remoteAddress;
    this.remotePort = connection.remotePort;
    this.#stream = stream;
    this.#input = openInput(admission, this as Duplex as Socket, () => this.destroy());
    this.#requestHead = toRequestHead(headers, rawHeaders);
    this.#hasLength = headers['content-length'] !== undefined;
    this.#passOn();
    if (headers.expect === '100-continue') stream.additionalHeaders({ ':status': 100 });
    stream.on('data', (chunk: Buffer) => {
      // A view would keep all the input that arrived with it.
      this.#body.push(new Uint8Array(chunk));
      this.#bodyBytes += chunk.length + chunkOverheadBytes;
      if (this.#bodyBytes > bounds.maxRelayedBytes) this.destroy();
      else this.#passOn();
    });
    stream.on('end', () => {
      // Node.js also ends a stream that the client has reset.
      this.#hasBodyEnded = !stream.closed;
      this.#passOn();
    });
    stream.on('close', () => this.destroy());
  }

  override _read(): void {
    this.#wantsInput = true;
    this.#passOn();
  }

  #passOn(): void {
    if (this.#wantsInput && (this.#body.length > 0 || this.#hasBodyEnded)) {
      const body = Buffer.concat(this.#body.splice(0));
      const head = this.#requestHead;
      const isChunked = !this.#hasLength && (head === null || body.length > 0);
      let before = head === null ? '' : `${head}${isChunked ? '\r\ntransfer-encoding: chunked' : ''}${endOfHead}`;
      let after = isChunked && this.#hasBodyEnded ? `0${endOfHead}` : '';
      if (isChunked && body.length > 0) [before, after] = [`${before}${body.length.toString(16)}\r\n`, `\r\n${after}`];
      this.#requestHead = null;
      this.#bodyBytes = 0;
      this.#hasBodyEnded = this.#wantsInput = false;
      this.push(Buffer.concat([Buffer.from(before, 'latin1'), body, Buffer.from(after)]));
    }
    if (!this.destroyed)
      this.#input.add((this.#requestHead?.length ?? 0) + this.#bodyBytes + this.readableLength - this.#input.used);
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    const stream = this.#stream;
    if (stream.closed || stream.destroyed) return void this.destroy();
    let body = chunk;
    if (!stream.headersSent) {
      this.#responseHead += chunk.toString('latin1');
      const end = this.#responseHead.indexOf(endOfHead);
      if (end === -1) return done();
      stream.respond(toResponseHeaders(this.#responseHead.slice(0, end)));
      body = Buffer.from(this.#responseHead.slice(end + endOfHead.length), 'latin1');
      this.#responseHead = '';
    }
    if (body.length === 0 || stream.writableEnded) done();
    else stream.write(body, done);
  }

  override _final(done: () => void): void {
    if (!this.#stream.headersSent) return void this.destroy();
    this.#stream.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#input.close();
    this.#stream.removeAllListeners('data');
    // Only an error tells the client that the response is incomplete.
    if (this.#stream.writableEnded) this.#stream.close();
    else this.#stream.destroy(aborted);
    done(error);
  }
}

/** HTTP/2 has already refused line breaks and the headers that belong to a connection. */
function toRequestHead(headers: IncomingHttpHeaders, rawHeaders: readonly string[]): string {
  const { ':authority': authority, ':method': method, ':path': path } = headers;
  const lines = [`${method} ${path} HTTP/1.0`, ...(authority === undefined ? [] : [`host: ${authority}`])];
  for (let i = 0; i < rawHeaders.length; i += 2) {
    if (!/^(?::|te$)/.test(rawHeaders[i]!)) lines.push(`${rawHeaders[i]}: ${rawHeaders[i + 1]}`);
  }
  return lines.join('\r\n');
}

function toResponseHeaders(head: string): OutgoingHttpHeaders {
  const [statusLine = '', ...lines] = head.split('\r\n');
  const headers: OutgoingHttpHeaders = { ':status': Number(statusLine.split(' ')[1]) };
  for (const line of lines) {
    const [name = '', value] = line.split(/: (.*)/s);
    if (name.toLowerCase() !== 'connection') headers[name.toLowerCase()] = value;
  }
  return headers;
}
