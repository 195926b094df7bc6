import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Member } from '@conclave/member';
import { subprotocol, wireLimits } from '@conclave/protocol';
import type { Logger } from 'pino';
import { type WebSocket, WebSocketServer } from 'ws';
import { bounds } from '../bounds.ts';
import type { Endpoint } from '../config/options.ts';
import type { OriginPolicy } from '../config/origin-policy.ts';
import { routeRequest } from '../http/routes.ts';
import type { WebFile } from '../http/web-files.ts';
import { HttpPort, type PortEvents } from '../net/http-port.ts';
import { LivenessMonitor, type LivenessOptions } from '../net/liveness.ts';
import { RequestSlots } from '../net/request-slots.ts';
import {
  closeWebSocket,
  failWebSocket,
  policyViolation,
  sendFrame,
  webSocketServerOptions,
} from '../net/web-socket.ts';
import { MetricsPage } from '../telemetry/metrics.ts';
import type { TlsAcceptor } from '../tls/tls-acceptor.ts';
import { LargeMessages, limitInput, respondToPings, SocketReader } from './input.ts';

export interface ClientListenerOptions {
  /** Files of the dashboard by path, or `null` to serve a status page instead. */
  readonly dashboard?: ReadonlyMap<string, WebFile> | null;
  readonly maxConnections?: number;
  readonly liveness?: LivenessOptions;
  readonly tls?: TlsAcceptor | null;
  /** Gives every client the `admin` role. Only for the admin socket, which serves no HTTP endpoints. */
  readonly isHostAdmin?: boolean;
}

const clientLiveness = { pingIntervalMs: bounds.clientPingIntervalMs, silenceMs: bounds.clientSilenceMs };

/** The port for clients and browsers: WebSocket for the protocol, HTTP for everything else. */
export class ClientListener {
  readonly #member: Member;
  readonly #policy: OriginPolicy;
  readonly #log: Logger;
  readonly #isHostAdmin: boolean;
  readonly #port: HttpPort;
  readonly #sockets: WebSocketServer;
  readonly #liveness: LivenessMonitor;
  readonly #reader = new SocketReader();
  readonly #largeMessages = new LargeMessages();

  constructor(
    member: Member,
    policy: OriginPolicy,
    log: Logger,
    {
      dashboard = null,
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
    this.#sockets = new WebSocketServer({
      ...webSocketServerOptions,
      noServer: true,
      autoPong: false,
      maxPayload: wireLimits.maxClientFrameBytes,
      handleProtocols: (offered) => (offered.has(subprotocol) ? subprotocol : false),
    });
    const events: PortEvents = {
      request: async (request, response, signal) =>
        routes === null ? void response.writeHead(426).end() : routeRequest(routes, request, response, signal),
      upgrade: (request, transport, head) => this.#upgrade(request, transport, head),
    };
    this.#port = new HttpPort(maxConnections, this.#sockets, log, events, tls);
    const routes = isHostAdmin
      ? null
      : {
          member,
          policy,
          log,
          dashboard,
          metrics: new MetricsPage(member),
          slots: new RequestSlots(bounds.maxHttpRequests),
          tasks: this.#port.tasks,
        };
    this.#liveness = new LivenessMonitor(liveness);
  }

  /** Rejects if the address is in use. Resolves to the port, which the system chooses if it is 0. */
  async listen(endpoint: Endpoint | { readonly path: string }): Promise<number> {
    return this.#port.listen(endpoint);
  }

  async close(): Promise<void> {
    this.#liveness.close();
    await this.#port.close();
  }

  #upgrade(request: IncomingMessage, transport: Socket, head: Buffer): void {
    const rejection = this.#checkUpgrade(request, transport);
    if (rejection !== null) return this.#port.refuseUpgrade(transport, rejection.status, rejection.reason);
    const originRejection = this.#policy.checkUpgrade(request.headers);
    this.#sockets.handleUpgrade(request, transport, head, (client) => {
      if (originRejection === null) return this.#accept(client, transport);
      this.#port.logRefusal(transport.remoteAddress, originRejection);
      // A web page can read a WebSocket's close reason, but not the response to a rejected upgrade.
      client.on('error', () => {});
      this.#reader.attach(client, transport);
      closeWebSocket(client, policyViolation, originRejection);
    });
  }

  #checkUpgrade(
    request: IncomingMessage,
    transport: Socket,
  ): { readonly status: number; readonly reason: string } | null {
    const offered = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((protocol) => protocol.trim());
    if (!offered.includes(subprotocol))
      return { status: 400, reason: `the WebSocket subprotocol must be ${subprotocol}` };
    return this.#port.connections.hasRoomFor(transport) ? null : { status: 503, reason: this.#describeLimit() };
  }

  #describeLimit(): string {
    return `this member has ${this.#port.connections.establishedLimit} client connections, which is its limit`;
  }

  #accept(client: WebSocket, transport: Socket): void {
    const address = transport.remoteAddress;
    const logClosing = (reason: string): void => this.#log.warn({ address, reason }, 'closing a client connection');
    client.binaryType = 'nodebuffer';
    let handledMs = 0;
    // This listener must run first: `LargeMessages` keeps the slot of a message if the member pauses the socket here.
    client.on('message', (data: Buffer, isBinary) => {
      const startedMs = performance.now();
      if (isBinary) connection.receive(data);
      else {
        logClosing('the client sent a text frame');
        client.close(1003, 'binary frames only');
      }
      handledMs += performance.now() - startedMs;
    });
    const input = this.#reader.attach(client, transport, (tookMs) => {
      // The member has already charged for handling the messages, so charge only for parsing them.
      connection.charge(tookMs - handledMs);
      handledMs = 0;
    });
    const flow = this.#largeMessages.watch(client, transport, input, (): string => connection.address.client);
    const liftLimit = limitInput(transport, bounds.maxBytesBeforeWelcome, () =>
      failWebSocket(client, `the client sent too much before its welcome: over ${bounds.maxBytesBeforeWelcome} bytes`),
    );
    const connection = this.#member.connectClient({
      send: (frame) => sendFrame(client, transport, frame),
      get bufferedBytes(): number {
        return client.bufferedAmount;
      },
      address,
      port: transport.remotePort,
      ...flow,
      isHostAdmin: this.#isHostAdmin,
      welcomed: () => {
        liftLimit();
        if (!this.#port.connections.establish(transport)) failWebSocket(client, this.#describeLimit());
      },
      close: () => client.close(),
    });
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
