// One gRPC call on an HTTP/2 stream. The protocol is in PROTOCOL-HTTP2.md of the gRPC project.
import { constants, type IncomingHttpHeaders, type OutgoingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import type { Duplex } from 'node:stream';
import type { Encoded } from './call.ts';
import type { EtcdConnection } from './connection.ts';
import { compressionError, frameMessage, MessageBuffer } from './grpc-messages.ts';
import { etcdLimits } from './limits.ts';
import { type Method, methodsByGrpcPath } from './methods.ts';
import { type RequestLimits, requestLimits } from './request-limits.ts';
import { type Metadata, Rpc, type Wire } from './rpc.ts';
import { codes, StatusError } from './status.ts';

const responseHeaders = { ':status': 200, 'content-type': 'application/grpc' } as const;
const withTrailers = { waitForTrailers: true, sendDate: false } as const;
const withoutBody = { endStream: true, sendDate: false } as const;
const okTrailers = { 'grpc-status': '0' } as const;
const grpcType = /^application\/grpc(?:$|[+;])/;
const unitsMs: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1_000, m: 1, u: 0.001, n: 0.000_001 };
/** Bounds `grpc-message`. Clients refuse trailers above 8 KiB, and percent-encoding can triple the size. */
const maxMessageBytes = 2_048;
/** With header compression, a client without credentials can repeat a header of 4 KiB for one byte. */
const maxEchoedLength = 64;
/** A larger event is not joined with its header, because that would copy it for each of its clients. */
const maxJoinedBytes = 16_384;
const truncatedRequest = new StatusError(codes.internal, 'the call ended in the middle of a request');

/** A request with `Origin` is from a web page, and must pass the port's check of origins like any other. */
export function isGrpc({ ':method': method, 'content-type': type = '', origin }: IncomingHttpHeaders): boolean {
  return method === 'POST' && grpcType.test(type) && origin === undefined;
}

/** Serves a new stream. Returns its method, or `null` if it was refused. */
export function serveCall(
  connection: EtcdConnection,
  socket: Duplex,
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  rawHeaders: readonly string[],
): Method | null {
  try {
    const method = methodsByGrpcPath.get(headers[':path'] ?? '');
    if (method === undefined)
      throw new StatusError(
        codes.unimplemented,
        `Conclave does not serve ${headers[':path']?.slice(0, maxEchoedLength)}`,
      );
    new GrpcCall(connection, method, readMetadata(headers, rawHeaders), socket, stream).rpc.start();
    return method;
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    endWithoutBody(stream, { ...responseHeaders, ...toTrailers(error) });
    return null;
  }
}

/** Also discards the request and closes the stream (RFC 9113 §8.1), because a refused one has no timeout. */
function endWithoutBody(stream: ServerHttp2Stream, headers: OutgoingHttpHeaders): void {
  stream.resume().respond(headers, withoutBody);
  // Closing takes a write to the socket, so the refusals of one turn are sent together first.
  if (!stream.readableEnded) setImmediate(() => stream.close());
}

/** @throws StatusError if the headers are too large, or ask for something that is not supported. */
export function readMetadata(headers: IncomingHttpHeaders, rawHeaders: readonly string[]): Metadata {
  const { authorization = null, hasleader, token, 'grpc-encoding': encoding, 'grpc-timeout': timeout } = headers;
  const bytes = sizeOfHeaders(rawHeaders);
  if (bytes > etcdLimits.maxMetadataBytes) {
    const message = `the metadata has ${bytes} bytes, the limit is ${etcdLimits.maxMetadataBytes}`;
    throw new StatusError(codes.resourceExhausted, message);
  }
  if (encoding !== undefined && encoding !== 'identity') throw compressionError;
  // Node.js joins repeated headers with commas. clientv3 can send its token twice, and etcd takes the first.
  const firstToken = token === undefined ? undefined : String(token).split(',', 1)[0];
  return {
    authorization: firstToken ?? authorization,
    timeoutMs: timeout === undefined ? null : parseTimeout(String(timeout)),
    requiresLeader: hasleader !== undefined && String(hasleader).startsWith('true'),
    bytes,
  };
}

function parseTimeout(text: string): number {
  if (/^\d{1,8}[HMSmun]$/.test(text)) return Number.parseInt(text, 10) * (unitsMs[text.slice(-1)] as number);
  const quoted = JSON.stringify(text.slice(0, maxEchoedLength));
  throw new StatusError(codes.internal, `grpc-timeout must be up to 8 digits and a unit, got ${quoted}`);
}

function toTrailers(status: StatusError | null): OutgoingHttpHeaders {
  if (status === null) return okTrailers;
  const bytes = Buffer.from(status.message).toString('latin1', 0, maxMessageBytes);
  const message = bytes.replaceAll(/[^ -$&-~]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
  return { 'grpc-status': `${status.code}`, 'grpc-message': message.trim() };
}

class GrpcCall implements Wire {
  readonly rpc: Rpc;
  readonly #method: Method;
  readonly #socket: Duplex;
  readonly #stream: ServerHttp2Stream;
  readonly #limits: RequestLimits;
  readonly #messages: MessageBuffer;
  #hasInputEnded = false;
  /** True while part of the current write has not been passed to the stream. */
  #hasUnwritten = false;
  /** The status to end with after that write, or `undefined` if `end` has not been called. */
  #pendingEnd: StatusError | null | undefined;

  constructor(
    connection: EtcdConnection,
    method: Method,
    metadata: Metadata,
    socket: Duplex,
    stream: ServerHttp2Stream,
  ) {
    this.#limits = requestLimits(connection.host, method, 'binary');
    this.rpc = new Rpc(connection, method, metadata, this);
    this.#method = method;
    this.#socket = socket;
    this.#stream = stream;
    this.#messages = new MessageBuffer(this.#limits, this.rpc);
    stream.on('close', () => this.rpc.closed());
  }

  start(): void {
    this.#stream.on('data', (chunk: Buffer) => this.#receive(chunk));
    this.#stream.on('end', () => {
      this.#hasInputEnded = true;
      this.rpc.wake();
    });
    // Some clients wait for the headers of a stream before they send its first request.
    if (this.#method.kind === 'stream' && this.#isOpen) this.#stream.respond(responseHeaders, withTrailers);
  }

  #receive(chunk: Buffer): void {
    if (this.rpc.isInputDone) return;
    try {
      if (this.#messages.push(chunk)) this.rpc.wake();
    } catch (error) {
      this.rpc.abort(error);
    }
  }

  get backlogBytes(): number {
    return this.#messages.length;
  }

  read(): object | 'end' | null {
    const message = this.#messages.shift();
    if (message !== null) return this.#method.request.decode(message, this.#limits.maxFields);
    if (this.#hasInputEnded && this.#messages.length > 0) throw truncatedRequest;
    return this.#hasInputEnded ? 'end' : null;
  }

  frame(response: Encoded): Encoded {
    return frameMessage(response);
  }

  write(pieces: Encoded, done: () => void): void {
    if (!this.#isOpen) return;
    if (!this.#stream.headersSent) this.#stream.respond(responseHeaders, withTrailers);
    const queue = pieces.toReversed();
    const next = (): void => {
      if (!this.#isOpen) return;
      const parts = takeBytes(queue, etcdLimits.maxPieceBytes);
      this.#hasUnwritten = queue.length > 0;
      this.#stream.cork();
      if (parts.length > 1 && parts.at(-1)!.length > maxJoinedBytes)
        this.#stream.write(Buffer.concat(parts.splice(0, parts.length - 1)));
      this.#stream.write(parts.length === 1 ? parts[0] : Buffer.concat(parts), this.#hasUnwritten ? next : done);
      this.#stream.uncork();
      if (this.#pendingEnd !== undefined) this.end(this.#pendingEnd);
    };
    next();
  }

  end(status: StatusError | null): void {
    const stream = this.#stream;
    this.#pendingEnd = this.#hasUnwritten ? status : undefined;
    if (!this.#isOpen || this.#hasUnwritten) return;
    if (!stream.headersSent) return endWithoutBody(stream, { ...responseHeaders, ...toTrailers(status) });
    stream.on('wantTrailers', () => stream.sendTrailers(toTrailers(status))).end();
  }

  reset(): void {
    // A reset does not free the bytes in the socket's queue. Only closing the connection does.
    if (this.#socket.writableLength > etcdLimits.maxPieceBytes)
      return void this.#socket.destroy(new Error('slow client: it does not read its responses'));
    // clientv3 resumes a watch after this code. It gives up after `CANCEL`.
    this.#stream.close(constants.NGHTTP2_INTERNAL_ERROR);
    this.#stream.destroy();
  }

  /** A stream that the client has reset emits `close` only later. */
  get #isOpen(): boolean {
    return !this.#stream.closed && !this.#stream.destroyed;
  }
}

/** Removes up to `maxBytes` from `queue`, whose last element comes first, and returns them. */
function takeBytes(queue: Uint8Array[], maxBytes: number): Uint8Array[] {
  const parts: Uint8Array[] = [];
  for (let room = maxBytes; room > 0 && queue.length > 0; room -= parts.at(-1)!.length) {
    const piece = queue.pop()!;
    if (piece.length > room) queue.push(piece.subarray(room));
    parts.push(piece.length > room ? piece.subarray(0, room) : piece);
  }
  return parts;
}

/** HTTP/2 limits this to `maxMetadataBytes` itself, but only after the client has acknowledged that setting. */
export function sizeOfHeaders(rawHeaders: readonly string[]): number {
  return rawHeaders.reduce((sum, { length }) => sum + length, 0);
}
