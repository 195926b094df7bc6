import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Member } from '@conclave/member';
import { subprotocol, wireLimits } from '@conclave/protocol';
import type { Logger } from 'pino';
import { type WebSocket, WebSocketServer } from 'ws';
import { bounds } from './bounds.ts';
import { closeWebSocket, policyViolation, webSocketServerOptions } from './close-web-socket.ts';
import { answerPings } from './control-frames.ts';
import { MetricsPage } from './endpoints/metrics.ts';
import { answerHttp } from './http.ts';
import { LargeMessages } from './large-messages.ts';
import type { Endpoint } from './options.ts';
import type { OriginPolicy } from './origin-policy.ts';
import { HttpPort } from './port/http-port.ts';
import { refuse } from './refuse.ts';
import { RequestSlots } from './request-slots.ts';
import { type SilenceBounds, SilenceWatch } from './silence.ts';
import { SocketReader } from './socket-reader.ts';
import type { WebFile } from './web-files.ts';
import { sendWhole } from './whole-frame.ts';

export interface ClientListenerOptions {
  /** Files of the dashboard by path, or `null` to serve a status page instead. */
  readonly dashboard?: ReadonlyMap<string, WebFile> | null;
  readonly maxConnections?: number;
  readonly silence?: SilenceBounds;
}

const clientSilence = { pingIntervalMs: bounds.clientPingIntervalMs, silenceMs: bounds.clientSilenceMs };

/** The port for clients and browsers: WebSocket for the protocol, HTTP for everything else. */
export class ClientListener {
  readonly #member: Member;
  readonly #policy: OriginPolicy;
  readonly #log: Logger;
  readonly #port: HttpPort;
  readonly #sockets: WebSocketServer;
  readonly #silence: SilenceWatch;
  readonly #reader = new SocketReader();
  readonly #largeMessages = new LargeMessages();

  constructor(
    member: Member,
    policy: OriginPolicy,
    log: Logger,
    {
      dashboard = null,
      maxConnections = bounds.maxClientConnections,
      silence = clientSilence,
    }: ClientListenerOptions = {},
  ) {
    this.#member = member;
    this.#policy = policy;
    this.#log = log;
    this.#sockets = new WebSocketServer({
      ...webSocketServerOptions,
      noServer: true,
      autoPong: false,
      maxPayload: wireLimits.maxClientFrameBytes,
      handleProtocols: (offered) => (offered.has(subprotocol) ? subprotocol : false),
    });
    this.#port = new HttpPort(maxConnections, this.#sockets, log, {
      request: async (request, response, signal) => answerHttp(site, request, response, signal),
      upgrade: (request, transport, head) => this.#upgrade(request, transport, head),
    });
    const site = {
      member,
      policy,
      dashboard,
      metrics: new MetricsPage(member),
      slots: new RequestSlots(bounds.maxHttpRequests),
      tasks: this.#port.tasks,
    };
    this.#silence = new SilenceWatch(silence);
  }

  /** Rejects if the address is in use. Resolves to the port, which the system chooses if it is 0. */
  async listen(endpoint: Endpoint): Promise<number> {
    return this.#port.listen(endpoint);
  }

  async close(): Promise<void> {
    this.#silence.close();
    await this.#port.close();
  }

  #upgrade(request: IncomingMessage, transport: Socket, head: Buffer): void {
    const refusal = this.#refusal(request, transport);
    const forbidden = this.#policy.upgradeRefusal(request.headers);
    const reason = refusal?.reason ?? forbidden;
    if (reason !== null) this.#log.warn({ address: transport.remoteAddress, reason }, 'refused a client');
    if (refusal !== null) return refuse(transport, refusal.status, refusal.reason);
    this.#sockets.handleUpgrade(request, transport, head, (client) => {
      if (forbidden === null) return this.#accept(client, transport);
      // A page can read the reason of a closed WebSocket, but not the response to a refused upgrade.
      client.on('error', () => {});
      this.#reader.attach(client, transport);
      closeWebSocket(client, policyViolation, forbidden);
    });
  }

  #refusal(request: IncomingMessage, transport: Socket): { readonly status: number; readonly reason: string } | null {
    const offered = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((one) => one.trim());
    if (!offered.includes(subprotocol))
      return { status: 400, reason: `the WebSocket subprotocol must be ${subprotocol}` };
    const { connections } = this.#port;
    if (connections.establish(transport)) return null;
    return {
      status: 503,
      reason: `this member has ${connections.establishedLimit} client connections, which is its limit`,
    };
  }

  #accept(client: WebSocket, transport: Socket): void {
    client.binaryType = 'nodebuffer';
    let handledMs = 0;
    // This listener must run first: `LargeMessages` keeps the slot of a message if the member pauses the socket here.
    client.on('message', (data: Buffer, isBinary) => {
      const beganMs = performance.now();
      if (isBinary) connection.receive(data);
      else client.close(1003, 'binary frames only');
      handledMs += performance.now() - beganMs;
    });
    const input = this.#reader.attach(client, transport, (tookMs) => {
      // The member has charged its own time already.
      connection.charge(tookMs - handledMs);
      handledMs = 0;
    });
    const reading = this.#largeMessages.watch(client, transport, input);
    const connection = this.#member.connectClient({
      send: (frame) => sendWhole(client, transport, frame),
      get bufferedBytes(): number {
        return client.bufferedAmount;
      },
      address: transport.remoteAddress,
      port: transport.remotePort,
      ...reading,
      close: () => client.close(),
    });
    this.#silence.watch(client, transport);
    answerPings(client, () => {
      const facts = { address: transport.remoteAddress, limitPerSecond: bounds.maxControlFramesPerSecond };
      this.#log.warn(facts, 'closed a client connection that sent too many pings or pongs');
    });
    client.on('error', (error: NodeJS.ErrnoException) =>
      this.#log.warn(
        { error: error.message },
        error.code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH'
          ? `a client sent a frame of more than ${wireLimits.maxClientFrameBytes} bytes`
          : 'client connection broke',
      ),
    );
    client.on('close', () => connection.closed());
  }
}
