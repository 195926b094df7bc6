import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { EtcdApi } from '@conclave/etcd';
import { clientIdentity, type HostConnections, type Member } from '@conclave/member';
import { noConnection, statsLimits, subprotocol, wireLimits } from '@conclave/protocol';
import type { Logger } from 'pino';
import type { WebSocket, WebSocketServer } from 'ws';
import { bounds } from '../bounds.ts';
import type { Endpoint } from '../config/options.ts';
import type { OriginPolicy } from '../config/origin-policy.ts';
import { etcdDisabled, routeRequest } from '../http/routes.ts';
import type { WebFile } from '../http/web-files.ts';
import { flowOf, portAdmission } from '../net/flow.ts';
import { GrpcStream } from '../net/grpc-stream.ts';
import { HttpPort, type PortEvents } from '../net/http-port.ts';
import { type HttpStream, keepOpen } from '../net/http-stream.ts';
import { LivenessMonitor, type LivenessOptions } from '../net/liveness.ts';
import { RelayedStream } from '../net/relayed-stream.ts';
import { closeWebSocket, createWebSocketServer, failWebSocket, policyViolation, sendFrame } from '../net/web-socket.ts';
import { MetricsPage } from '../telemetry/metrics.ts';
import { readClientCertificate } from '../tls/client-certificate.ts';
import { isGeneralClient } from '../tls/protocol-choice.ts';
import type { TlsAcceptor } from '../tls/tls-acceptor.ts';
import { respondToPings, SocketReader } from './input.ts';

export interface ClientListenerOptions {
  /** Files of the dashboard by path, or `null` to serve a status page instead. */
  readonly dashboard?: ReadonlyMap<string, WebFile> | null;
  /** `null` without `--etcd`. */
  readonly etcd?: EtcdApi | null;
  readonly maxConnections?: number;
  readonly liveness?: LivenessOptions;
  readonly tls?: TlsAcceptor | null;
  /** Gives every client the `admin` role. Only for the admin socket, which serves no HTTP endpoints. */
  readonly isHostAdmin?: boolean;
}

export const clientLiveness: LivenessOptions = {
  pingIntervalMs: bounds.clientPingIntervalMs,
  silenceMs: bounds.clientSilenceMs,
};

/** The port for clients and browsers: WebSocket for the protocol, gRPC for the etcd API, and HTTP for the rest. */
export class ClientListener {
  readonly #member: Member;
  readonly #policy: OriginPolicy;
  readonly #log: Logger;
  readonly #isHostAdmin: boolean;
  readonly #port: HttpPort;
  readonly #sockets: WebSocketServer;
  readonly #liveness: LivenessMonitor;

  constructor(
    member: Member,
    policy: OriginPolicy,
    log: Logger,
    {
      dashboard = null,
      etcd = null,
      maxConnections = bounds.maxClientConnections,
      liveness = clientLiveness,
      tls = null,
      isHostAdmin = false,
    }: ClientListenerOptions = {},
  ) {
    this.#member = member;
    this.#policy = policy;
    this.#log = log;
    this.#isHostAdmin = isHostAdmin;
    this.#sockets = createWebSocketServer({
      autoPong: false,
      maxPayload: wireLimits.maxClientFrameBytes,
      handleProtocols: (offered) => (offered.has(subprotocol) ? subprotocol : false),
    });
    const events: PortEvents = {
      request: async (request, response, signal) =>
        routes === null ? void response.writeHead(426).end() : routeRequest(routes, request, response, signal),
      upgrade: (request, transport, head) => this.#upgrade(request, transport, head),
      http2: (transport, head) => this.#serveGrpc(etcd, transport, head),
    };
    this.#port = new HttpPort(
      portAdmission(member.admission, 'clients'),
      maxConnections,
      this.#sockets,
      log,
      events,
      tls,
    );
    const serveEtcd = this.#serveJson.bind(this, etcd);
    const routes = isHostAdmin ? null : { member, policy, log, dashboard, metrics: new MetricsPage(member), serveEtcd };
    this.#liveness = new LivenessMonitor(liveness);
  }

  /** Rejects if the address is in use. Resolves to the port, which the system chooses if it is 0. */
  async listen(endpoint: Endpoint | { readonly path: string }): Promise<number> {
    return this.#port.listen(endpoint);
  }

  get connections(): Required<HostConnections> {
    return this.#port.connections;
  }

  async close(): Promise<void> {
    this.#liveness.close();
    await this.#port.close();
  }

  #serveGrpc(etcd: EtcdApi | null, transport: Socket, head: Buffer): void {
    const address = transport.remoteAddress;
    const stream = new GrpcStream(transport, head, this.#member.admission);
    if (etcd === null) {
      this.#port.logRefusal(address, etcdDisabled);
      return stream.refuse(etcdDisabled);
    }
    etcd.serveGrpc(stream, {
      address,
      flow: flowOf(transport),
      ...readClientCertificate(transport, this.#log),
      isGeneral: isGeneralClient(transport),
      serveHttp: (...request) => this.#port.relay(transport, ...request),
      welcomed: () => {
        if (!this.#port.connections.establish(transport)) stream.destroy(new Error(this.#describeLimit()));
      },
    });
  }

  #serveJson(etcd: EtcdApi | null, path: string, request: IncomingMessage, response: ServerResponse): boolean {
    const { remoteAddress: address, transport } = request.socket as unknown as HttpStream;
    const connection = transport instanceof RelayedStream ? transport.connection : transport;
    const identify = () => ({
      address,
      certificate: readClientCertificate(connection, this.#log).certificate,
      // In the replicated shares, all requests of one HTTP client count as one connection.
      flow: { client: clientIdentity(address), connection: noConnection },
    });
    return etcd?.serveJson(path, { request, response, identify, keepOpen: () => keepOpen(request) }) ?? false;
  }

  #upgrade(request: IncomingMessage, transport: Socket, head: Buffer): void {
    const rejection = this.#checkUpgrade(request, transport);
    if (rejection !== null) return this.#port.refuseUpgrade(transport, rejection.status, rejection.reason);
    const originRejection = this.#policy.checkUpgrade(request.headers);
    this.#sockets.handleUpgrade(request, transport, head, (client) => {
      const input = new SocketReader(this.#member.admission, client, transport);
      if (originRejection === null) return this.#accept(client, transport, input, labelsOf(request));
      this.#port.logRefusal(transport.remoteAddress, originRejection);
      // A web page can read a WebSocket's close reason, but not the response to a rejected upgrade.
      client.on('error', () => {});
      closeWebSocket(client, policyViolation, originRejection);
    });
  }

  #checkUpgrade(
    request: IncomingMessage,
    transport: Socket,
  ): { readonly status: number; readonly reason: string } | null {
    if (/^\/v3(?:alpha|beta)?\//.test(request.url ?? ''))
      return { status: 501, reason: 'Conclave does not serve the etcd API over WebSocket: use gRPC or POST' };
    const offered = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((protocol) => protocol.trim());
    if (!offered.includes(subprotocol))
      return { status: 400, reason: `the WebSocket subprotocol must be ${subprotocol}` };
    return this.#port.connections.hasRoomFor(transport) ? null : { status: 503, reason: this.#describeLimit() };
  }

  #describeLimit(): string {
    return `this member has ${this.#port.connections.establishedLimit} client connections, which is its limit`;
  }

  #accept(client: WebSocket, transport: Socket, input: SocketReader, labels: string): void {
    const address = transport.remoteAddress;
    const logClosing = (reason: string): void => this.#log.warn({ address, reason }, 'closing a client connection');
    client.binaryType = 'nodebuffer';
    client.on('message', (data: Buffer, isBinary) => {
      if (isBinary) connection.receive(data);
      else {
        logClosing('the client sent a text frame');
        client.close(1003, 'binary frames only');
      }
      input.delivered();
    });
    const connection = this.#member.connectClient({
      send: (frame) => sendFrame(client, transport, frame),
      get bufferedBytes(): number {
        return client.bufferedAmount;
      },
      address,
      labels,
      flow: flowOf(transport),
      pause: () => input.pause(),
      resume: () => input.resume(),
      isHostAdmin: this.#isHostAdmin,
      welcomed: () => {
        input.welcomed();
        if (!this.#port.connections.establish(transport)) failWebSocket(client, this.#describeLimit());
      },
      close: () => {
        client.close();
        // A paused connection would never read the client's close frame.
        input.resume();
        // No pool counts the unsent output any more. TLS reports a finished write only in the next turn.
        setImmediate(() => {
          if (client.bufferedAmount > bounds.maxUnreservedBytes) client.terminate();
        });
      },
    });
    transport.on('drain', () => connection.drained());
    this.#liveness.watch(client, transport);
    respondToPings(client, () =>
      logClosing(`the client sent more than ${bounds.maxControlFramesPerSecond} pings or pongs per second`),
    );
    client.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      const isTooLarge = code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH';
      logClosing(isTooLarge ? `a client sent a frame of more than ${wireLimits.maxClientFrameBytes} bytes` : message);
    });
    client.on('close', () => connection.closed());
  }
}

/** Ignores a header that is too long or not URL-encoded. Labels are never a reason to refuse a client. */
function labelsOf({ headers }: IncomingMessage): string {
  const labels = String(headers['conclave-labels'] ?? '');
  return labels.length <= statsLimits.maxLabelsBytes && /^[!-~]*$/.test(labels) ? labels : '';
}
