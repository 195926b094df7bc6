import { once } from 'node:events';
import { createServer, IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { createServer as createNetServer, type Server as NetServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { admissionLimits, asError, clientIdentity } from '@conclave/member';
import { wireLimits } from '@conclave/protocol';
import type { Logger } from 'pino';
import type { WebSocketServer } from 'ws';
import { bounds } from '../bounds.ts';
import type { Endpoint } from '../config/options.ts';
import { handshakeRecord, type TlsAcceptor } from '../tls/tls-acceptor.ts';
import { ConnectionTable, ReconnectDelay } from './connection-limits.ts';
import { eventLoop } from './event-loop.ts';
import { flowOf, type PortAdmission } from './flow.ts';
import { HttpStream } from './http-stream.ts';
import { RelayedStream } from './relayed-stream.ts';
import { rejectUpgrade } from './web-socket.ts';

export interface PortEvents {
  /** Handles a request. `signal` aborts when the response ends, the client disconnects or the request times out. */
  request(request: IncomingMessage, response: ServerResponse, signal: AbortSignal): Promise<void>;
  /** Takes over a connection. `head` is what the client sent after its request. */
  upgrade(request: IncomingMessage, transport: Socket, head: Buffer): void;
  /** Takes over a connection that starts with HTTP/2. `head` is all that the client has sent. */
  http2?(transport: Socket, head: Buffer): void;
}

/**
 * A TCP port that speaks HTTP/1.1 and WebSocket to clients that may be hostile.
 *
 * It shares a connection limit among clients and closes connections that do not finish a request in time. Requests are
 * parsed by the scheduler's tasks, and handled one at a time per connection.
 */
export class HttpPort {
  readonly connections: ConnectionTable;
  readonly #admission: PortAdmission;
  readonly #events: PortEvents;
  readonly #log: Logger;
  readonly #listener: NetServer;
  /** Parses requests. It does not listen: `#accept` gives it connections. */
  readonly #http: Server<typeof HttpRequest>;
  readonly #reconnects = new ReconnectDelay();
  readonly #sockets: WebSocketServer;
  readonly #tls: TlsAcceptor | null;
  #port = 0;

  constructor(
    admission: PortAdmission,
    maxConnections: number,
    sockets: WebSocketServer,
    log: Logger,
    events: PortEvents,
    tls: TlsAcceptor | null = null,
  ) {
    this.#admission = admission;
    this.#tls = tls;
    this.connections = new ConnectionTable(maxConnections);
    this.#sockets = sockets;
    this.#log = log;
    this.#events = events;
    // A low mark makes a paused socket buffer one chunk at most, and makes every large write end with `drain`.
    const options = { allowHalfOpen: true, noDelay: true, highWaterMark: admissionLimits.smallBytes };
    // A response that is kept open may send nothing for hours. TCP keepalives detect that its client is gone.
    const keepAlive = { keepAlive: true, keepAliveInitialDelay: bounds.requestTimeoutMs };
    this.#listener = createNetServer({ ...options, ...keepAlive }, (socket) => this.#accept(socket));
    const maxHeaderSize = bounds.maxHeaderBytes + wireLimits.maxCredentialsBytes;
    this.#http = createServer({ maxHeaderSize, IncomingMessage: HttpRequest, keepAliveTimeout: bounds.idleTimeoutMs });
    // Node.js keeps no more than this. One more than the limit lets `#handle` see that it was exceeded.
    this.#http.maxHeadersCount = bounds.maxHeaders + 1;
    this.#http.on('request', (request, response) => void this.#request(request, response));
    this.#http.on('upgrade', (request, stream, head) => {
      request.toOriginForm();
      const { head: rest, transport } = (stream as unknown as HttpStream).detach(head);
      this.#measureLifetime(transport);
      events.upgrade(request, transport, rest);
    });
    sockets.on('wsClientError', ({ message }, transport) => this.refuseUpgrade(transport as Socket, 400, message));
  }

  /** Rejects if the address is in use. Resolves to the port, which the system chooses if it is 0. */
  async listen(endpoint: Endpoint | { readonly path: string }): Promise<number> {
    // Without a host, Node.js listens on `::`, or on 0.0.0.0 if the kernel has no IPv6.
    const place = 'host' in endpoint && endpoint.host === '::' ? { port: endpoint.port } : endpoint;
    await once(this.#listener.listen({ ...place, backlog: bounds.listenBacklog }), 'listening');
    this.#listener.on('error', ({ message }) => this.#log.error({ reason: message }, 'cannot accept a connection'));
    const address = this.#listener.address();
    this.#port = typeof address === 'object' && address !== null ? address.port : 0;
    return this.#port;
  }

  /** Stops listening, gives WebSockets `closeTimeoutMs` to close cleanly, and destroys all connections. */
  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#listener.close(() => resolve()));
    const open = [...this.#sockets.clients];
    const allClosed = Promise.all(open.map((socket) => new Promise((resolve) => socket.once('close', resolve))));
    for (const socket of open) socket.close(1001);
    const timer = setTimeout(() => {
      for (const socket of open) socket.terminate();
    }, bounds.closeTimeoutMs);
    await allClosed;
    clearTimeout(timer);
    this.#sockets.close();
    // This includes connections that were accepted or upgraded meanwhile.
    for (const socket of this.connections.sockets) socket.destroy();
    await closed;
  }

  /** Responds to an upgrade request with an HTTP error, and logs the reason. */
  refuseUpgrade(transport: Socket, status: number, reason: string): void {
    this.logRefusal(transport.remoteAddress, reason);
    rejectUpgrade(transport, status, reason);
  }

  logRefusal(address: string | undefined, reason: string): void {
    this.#log.warn({ address, port: this.#port, reason }, 'refused a connection');
  }

  /** Serves a plain request that has arrived as a stream of an HTTP/2 connection. It counts as a connection itself. */
  relay(
    connection: Socket,
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    rawHeaders: readonly string[],
  ): void {
    const relayed = new RelayedStream(connection, this.#admission, stream, headers, rawHeaders) as Duplex as Socket;
    // A few bytes open a stream, so one piece of input can hold hundreds.
    const start = this.#admission.scheduler.task(flowOf(connection), 'requests', () => {
      if (relayed.destroyed) return false;
      this.#add(relayed);
      this.#parse(relayed, () => this.connections.establish(connection) && this.connections.establish(relayed));
      return false;
    });
    relayed.once('close', () => start.cancel());
    start.wake(0);
  }

  #accept(socket: Socket): void {
    eventLoop.accepted();
    this.#add(socket);
    const delayMs = this.#reconnects.delayMs(clientIdentity(socket.remoteAddress), performance.now());
    if (delayMs === 0) this.#read(socket);
    else setTimeout(() => this.#read(socket), delayMs);
  }

  #add(socket: Socket): void {
    // Every error is followed by `close`, which does the cleanup.
    socket.on('error', () => {});
    const closed = this.connections.add(socket);
    if (closed !== null) {
      const fields = { address: closed.remoteAddress, port: this.#port, limit: this.connections.limit };
      this.#log.warn(fields, 'connection limit reached: closed a connection of the client that has the most');
    }
  }

  #read(socket: Socket): void {
    if (socket.destroyed) return;
    if (this.#tls === null) return this.#serve(socket);
    // A socket forgets its address when the other end resets the connection.
    const { remoteAddress } = socket;
    const onReady = (transport: Socket): void => {
      this.connections.alias(transport, socket);
      this.#serve(transport);
    };
    this.#tls.accept(socket, this.#admission, onReady, (reason) => this.logRefusal(remoteAddress, reason));
  }

  #serve(transport: Socket): void {
    const stream = this.#parse(transport, () => this.connections.establish(transport));
    // Its lifetime is not measured, because nginx opens a connection for each gRPC call by default.
    if (this.#events.http2 !== undefined)
      stream.once('http2', () => this.#events.http2?.(transport, stream.detach().head));
  }

  #parse(transport: Socket, establish: () => boolean): HttpStream {
    const stream = new HttpStream(transport, this.#admission, establish);
    stream.on('error', (error: HttpError) => {
      const reason = describeHttpError(error);
      if (reason !== null) this.logRefusal(stream.remoteAddress, reason);
    });
    this.#http.emit('connection', stream);
    return stream;
  }

  #measureLifetime(transport: Socket): void {
    const client = clientIdentity(transport.remoteAddress);
    const sinceMs = performance.now();
    transport.once('close', () => {
      const nowMs = performance.now();
      this.#reconnects.closed(client, nowMs - sinceMs, nowMs);
    });
  }

  async #request(request: HttpRequest, response: ServerResponse): Promise<void> {
    request.toOriginForm();
    const stream = request.socket as unknown as HttpStream;
    await stream.waitForTurn(request, response);
    // Node.js 26 refuses some requests by itself and may then close the connection. A request behind one must not run.
    if (response.socket === null) await new Promise((resolve) => response.once('socket', resolve));
    await this.#admission.scheduler.inTurn(stream.flow, 0, async () => this.#handle(request, response));
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    // An earlier response may have ended the connection. This one would then never be sent, and never emit `close`.
    if (!request.socket.writable) return;
    if (request.rawHeaders.length > 2 * bounds.maxHeaders)
      return void response.writeHead(431, { connection: 'close' }).end(`more than ${bounds.maxHeaders} headers\n`);
    const done = new AbortController();
    response.once('close', () => done.abort());
    try {
      await this.#events.request(request, response, done.signal);
    } catch (error) {
      if (done.signal.aborted) return;
      this.#log.error({ error: asError(error).message, method: request.method }, 'an HTTP request failed');
      response.destroy();
    }
  }
}

/** An error of an `HttpStream`. Those of Node's parser include the input. */
type HttpError = NodeJS.ErrnoException & { readonly rawPacket?: Buffer };

/** Returns `null` if the client has merely disconnected. */
function describeHttpError({ code, message, rawPacket }: HttpError): string | null {
  if (rawPacket?.[0] === handshakeRecord) return 'the client uses TLS, but this port has no certificate';
  return code === undefined || code.startsWith('HPE_') ? message : null;
}

/**
 * A request that Node.js treats as an upgrade only if it opens a WebSocket.
 *
 * A server may ignore `Upgrade` (RFC 9110 §7.8), and Java's client and curl rely on that when they offer `h2c`. Unlike
 * `shouldUpgradeCallback`, this property also covers `CONNECT`, which Node.js would close without a response.
 */
export class HttpRequest extends IncomingMessage {
  get upgrade(): boolean {
    const { connection = '', 'content-length': length = '0', 'transfer-encoding': encoding, upgrade } = this.headers;
    const hasBody = length !== '0' || encoding !== undefined;
    return (
      this.method === 'GET' && upgrade?.toLowerCase() === 'websocket' && /\bupgrade\b/i.test(connection) && !hasBody
    );
  }

  set upgrade(_isOffered: boolean) {}

  /** Splits a target such as `http://host/path` into the `Host` header and the path (RFC 9112 §3.2.2). */
  toOriginForm(): void {
    const [, host, rest] = /^https?:\/\/([^/?]*)\/?(.*)$/is.exec(this.url ?? '') ?? [];
    if (host === undefined) return;
    this.headers.host = host;
    this.url = `/${rest}`;
  }
}
