import type { Socket } from 'node:net';
import {
  decodeHello,
  type Member,
  type MemberId,
  PeerRefusedError,
  type PeerRoute,
  type Verdict,
} from '@conclave/member';
import type { Logger } from 'pino';
import { type WebSocket, WebSocketServer } from 'ws';
import { bounds } from './bounds.ts';
import { closeWebSocket, policyViolation, webSocketServerOptions } from './close-web-socket.ts';
import type { Endpoint } from './options.ts';
import { PeerProcesses } from './peer-processes.ts';
import { HttpPort } from './port/http-port.ts';
import { refuse } from './refuse.ts';
import { type SilenceBounds, SilenceWatch } from './silence.ts';

export const peerSubprotocol = 'conclave-peer.v1';

/** Of a WebSocket that is closed because its member was turned away for good. */
export const verdictCodes: Readonly<Record<Verdict, number>> = { removed: 4001, lost: 4002 };
/** In good order: one of the two has left the cluster. */
export const leftCode = 1000;

/** Of both ends of a link. */
export const peerSilence: SilenceBounds = {
  pingIntervalMs: bounds.peerPingIntervalMs,
  silenceMs: bounds.peerSilenceMs,
};

/** Where the other members connect, once for each channel. What comes here is only read; what this member sends goes over its own links. */
export class PeerListener {
  readonly #member: Member;
  readonly #log: Logger;
  readonly #heard: (peer: MemberId) => void;
  readonly #port: HttpPort;
  readonly #sockets: WebSocketServer;
  readonly #admitted = new Map<WebSocket, MemberId>();
  readonly #silence = new SilenceWatch(peerSilence);
  readonly #processes = new PeerProcesses();

  /** `heard`: of each link that a peer has made. */
  constructor(
    member: Member,
    log: Logger,
    heard: (peer: MemberId) => void,
    maxConnections: number = bounds.maxPeerConnections,
  ) {
    this.#member = member;
    this.#log = log;
    this.#heard = heard;
    this.#sockets = new WebSocketServer({
      ...webSocketServerOptions,
      noServer: true,
      maxPayload: bounds.maxPeerFrameBytes,
      handleProtocols: (offered) => (offered.has(peerSubprotocol) ? peerSubprotocol : false),
    });
    this.#port = new HttpPort(maxConnections, this.#sockets, log, {
      request: async (_request, response) => {
        response.writeHead(426, { connection: 'close' }).end('this port is for the other members\n');
      },
      upgrade: (request, transport, head) => {
        if (request.headers.origin !== undefined) return refuse(transport, 403, 'this port is for the other members');
        this.#sockets.handleUpgrade(request, transport, head, (socket) => {
          this.#silence.watch(socket, transport);
          this.#accept(socket, transport);
        });
      },
    });
  }

  async listen(endpoint: Endpoint): Promise<number> {
    return this.#port.listen(endpoint);
  }

  async close(): Promise<void> {
    this.#silence.close();
    await this.#port.close();
  }

  /** Nobody else is listened to any more. */
  reach(peers: readonly PeerRoute[]): void {
    const wanted = new Set(peers.map(({ id }) => id));
    for (const [socket, peer] of this.#admitted) {
      if (wanted.has(peer)) continue;
      const reason = 'one of the two members has left the cluster';
      this.#log.info({ peer, reason }, 'closed a link from a peer');
      this.#close(socket, reason, leftCode);
    }
  }

  #accept(socket: WebSocket, transport: Socket): void {
    let from: MemberId | null = null;
    let receivedBytes = 0;
    const limitHello = (data: Buffer): void => {
      receivedBytes += data.length;
      if (receivedBytes <= bounds.maxPeerHelloBytes) return;
      this.#log.warn({ limitBytes: bounds.maxPeerHelloBytes }, 'a peer sent too much before it was admitted');
      socket.terminate();
    };
    transport.on('data', limitHello);
    const timer = setTimeout(
      () => this.#drop(socket, `no hello within ${bounds.peerHelloTimeoutMs} ms`),
      bounds.peerHelloTimeoutMs,
    );
    socket.on('error', (error) => this.#log.warn({ error: error.message }, 'a link from a peer broke'));
    socket.on('close', () => {
      clearTimeout(timer);
      this.#admitted.delete(socket);
    });
    socket.on('message', (data: Buffer) => {
      // It is being closed: what comes still is nobody's.
      if (socket.readyState !== socket.OPEN) return;
      if (from !== null) return this.#receive(socket, from, data);
      clearTimeout(timer);
      // Nothing behind the hello is read before it is decided on: a peer's store is on record before its first message counts.
      socket.pause();
      this.#admit(socket, data).then(
        (peer) => {
          if (socket.readyState !== socket.OPEN) return;
          from = peer;
          transport.off('data', limitHello);
          this.#admitted.set(socket, peer);
          this.#port.connections.establish(transport);
          socket.send(this.#member.hello(peer));
          socket.resume();
          this.#heard(peer);
        },
        (error: unknown) => this.#refuse(socket, error),
      );
    });
  }

  async #admit(socket: WebSocket, data: Buffer): Promise<MemberId> {
    const hello = decodeHello(data);
    await this.#processes.refuseDuplicate(hello);
    await this.#member.admit(hello);
    this.#processes.linked(socket, hello);
    return hello.memberId;
  }

  #receive(socket: WebSocket, from: MemberId, data: Buffer): void {
    try {
      this.#member.receivePeer(from, data);
    } catch (error) {
      this.#drop(socket, `member ${from}: ${error instanceof Error ? error.message : String(error)}`);
    }
  }

  #refuse(socket: WebSocket, error: unknown): void {
    const verdict = error instanceof PeerRefusedError ? error.verdict : null;
    const code = verdict === null ? policyViolation : verdictCodes[verdict];
    this.#drop(socket, error instanceof Error ? error.message : String(error), code);
  }

  #drop(socket: WebSocket, reason: string, code = policyViolation): void {
    this.#log.warn({ reason }, 'dropped a link from a peer');
    this.#close(socket, reason, code);
  }

  #close(socket: WebSocket, reason: string, code: number): void {
    closeWebSocket(socket, code, reason);
  }
}
