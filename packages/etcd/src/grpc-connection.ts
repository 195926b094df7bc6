import {
  type IncomingHttpHeaders,
  performServerHandshake,
  type ServerHttp2Session,
  type ServerHttp2Stream,
  type ServerOptions,
} from 'node:http2';
import type { Duplex } from 'node:stream';
import type { EtcdConnection, Peer } from './connection.ts';
import { isGrpc, serveCall, sizeOfHeaders } from './grpc-call.ts';
import { etcdLimits } from './limits.ts';

/** A connection that starts with the preface of HTTP/2. The port paces its input, and its `closing` event. */
export interface GrpcSocket extends Duplex, Pick<Peer, 'verifying'> {
  /** Bytes that this stream has delivered. */
  readonly bytesRead: number;
}

/** The port's knowledge of the client at the other end of a `GrpcSocket`. */
export interface GrpcClient extends Omit<Peer, 'redirected' | 'verifying'> {
  /** Whether the client is known to send more than gRPC. */
  readonly isGeneral: boolean;
  /** Takes over a stream that is not gRPC. */
  serveHttp(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, rawHeaders: readonly string[]): void;
}

export interface Liveness {
  /** A connection is pinged after this much silence. */
  readonly pingIntervalMs: number;
  /** A connection is closed after this much silence. */
  readonly silenceMs: number;
}

const unlimited = 0xffff_ffff;

const serverOptions: ServerOptions = {
  settings: {
    maxConcurrentStreams: etcdLimits.maxCallsPerConnection,
    maxHeaderListSize: etcdLimits.maxMetadataBytes,
    // Requests are read as they arrive, so a small window would save no memory.
    initialWindowSize: etcdLimits.maxBacklogBytes / 2,
  },
  // The pools bound the memory. Node.js would refuse all new calls while 10 MB of responses are unsent.
  maxSessionMemory: unlimited,
  // The scheduler bounds the time. The default closes a connection whose client cancels over 33 calls per second.
  streamResetBurst: unlimited,
  streamResetRate: unlimited,
};

/** Serves gRPC on one socket. */
export class GrpcConnection {
  readonly #socket: GrpcSocket;
  readonly #session: ServerHttp2Session;
  readonly #closeSession: () => void;
  /** The last stream that is served, or `null` before `goAway`. */
  #lastStreamId: number | null = null;
  #bytesRead = 0;
  #silentMs = 0;
  #unaryCalls = 0;

  constructor(socket: GrpcSocket, client: GrpcClient, connect: (peer: Peer) => EtcdConnection) {
    const { address, flow, hasCertificate } = client;
    const connection = connect({
      ...client,
      verifying: (isVerifying) => socket.verifying?.(isVerifying),
      redirected: () => this.goAway(),
    });
    const { log, member } = connection.host;
    this.#socket = socket;
    this.#session = performServerHandshake(socket, serverOptions);
    this.#closeSession = this.#session.close.bind(this.#session);
    // Node.js calls this itself when the client sends GOAWAY.
    this.#session.close = () => this.goAway();
    this.#session.setLocalWindowSize(etcdLimits.maxBacklogBytes);
    this.#session.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (code !== 'ECONNRESET' && code !== 'EPIPE')
        log.warn({ address, reason: message }, 'closing a client connection');
    });
    // Native code holds a session whose settings are unacknowledged, and the stack of an error can hold that code.
    // Our functions would close this cycle, which the garbage collector cannot see through.
    this.#session.once('close', () => {
      this.#session.removeAllListeners();
      this.#session.close = ignore;
    });
    // A refused stream stays in memory until the client has read the refusal. The end of a relayed one is alike.
    const refusals = member.admission.pools.input.open(flow, () =>
      socket.destroy(new Error('too many unread refusals')),
    );
    const refusalClosed = (): void => refusals.add(-etcdLimits.callOverheadBytes);
    const unaryClosed = (): void => void this.#unaryCalls--;
    this.#session.on('stream', (stream, headers, _flags, rawHeaders: string[] = []) => {
      // Every error is followed by `close`.
      stream.on('error', ignore);
      // Sending GOAWAY closes this stream, and the client may then repeat the call.
      if (this.#lastStreamId !== null && (stream.id ?? 0) > this.#lastStreamId) return;
      const isOpen = !stream.closed && !stream.destroyed;
      const isHttp = isOpen && !isGrpc(headers);
      // With header compression, a hundred bytes can stand for half a megabyte.
      if (isHttp && sizeOfHeaders(rawHeaders) > etcdLimits.maxMetadataBytes)
        return this.#session.destroy(new Error(`the headers of a request exceed ${etcdLimits.maxMetadataBytes} bytes`));
      if (isHttp) client.serveHttp(stream, headers, rawHeaders);
      const method = isOpen && !isHttp ? serveCall(connection, socket, stream, headers, rawHeaders) : null;
      // Only a new connection can present a renewed certificate.
      if (isHttp && hasCertificate) stream.on('close', () => stream.sentHeaders?.[':status'] === 401 && this.goAway());
      if (isHttp || (stream.writableEnded && !stream.destroyed)) {
        refusals.add(etcdLimits.callOverheadBytes);
        stream.on('close', refusalClosed);
      } else if (method?.kind === 'unary') {
        this.#unaryCalls++;
        stream.on('close', unaryClosed);
      }
    });
    socket.once('closing', () => {
      this.#session.destroy();
      refusals.close();
      connection.close();
    });
  }

  get hasUnaryCalls(): boolean {
    return this.#unaryCalls > 0;
  }

  /** Tells the client to start no more calls here. The connection closes after the last one. */
  goAway(): void {
    if (this.#lastStreamId !== null || this.#session.destroyed) return;
    this.#lastStreamId = this.#session.state.lastProcStreamID ?? 0;
    this.#session.goaway();
    setImmediate(() => this.#closeIfGoAwaySent());
  }

  /**
   * A closed session refuses a new stream from inside the parser. If its GOAWAY is still queued, that frees the stream
   * while the parser uses it, and corrupts the heap. Once GOAWAY is sent, the parser ignores new streams.
   */
  #closeIfGoAwaySent(): void {
    if (this.#lastStreamId !== null && this.#session.state.outboundQueueSize === 0) this.#closeSession();
  }

  /** Closes the connection if it has died silently, as after a power loss. */
  sweep({ pingIntervalMs, silenceMs }: Liveness): void {
    this.#closeIfGoAwaySent();
    const { bytesRead } = this.#socket;
    const wasPinged = this.#silentMs >= pingIntervalMs;
    this.#silentMs = bytesRead === this.#bytesRead ? this.#silentMs + etcdLimits.sweepMs : 0;
    this.#bytesRead = bytesRead;
    if (this.#silentMs >= silenceMs) this.#socket.destroy(new Error('no response to pings'));
    else if (this.#silentMs >= pingIntervalMs && !wasPinged && !this.#session.destroyed) this.#session.ping(ignore);
  }
}

function ignore(): void {}
