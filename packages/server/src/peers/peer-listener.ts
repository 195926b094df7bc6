import type { TLSSocket } from 'node:tls';
import {
  asError,
  decodeHello,
  EnrollmentPendingError,
  type Member,
  type MemberId,
  type PeerConnection,
  type PeerHello,
  PeerRefusedError,
  type PeerRoute,
  type Verdict,
} from '@conclave/member';
import type { Logger } from 'pino';
import type { WebSocket, WebSocketServer } from 'ws';
import { bounds } from '../bounds.ts';
import type { Endpoint } from '../config/options.ts';
import { portAdmission } from '../net/flow.ts';
import { HttpPort, type PortEvents } from '../net/http-port.ts';
import { LivenessMonitor, type LivenessOptions } from '../net/liveness.ts';
import { closeWebSocket, createWebSocketServer, failWebSocket, policyViolation } from '../net/web-socket.ts';
import type { KeyedCertificate } from '../tls/certificates.ts';
import { TlsAcceptor } from '../tls/tls-acceptor.ts';
import type { PeerSource } from './peer-locator.ts';
import { describeConnection, listenerOptions } from './peer-tls.ts';

export const peerSubprotocol = 'conclave-peer.v1';
/** Every dialer offers this one too. A damaged member selects it, and asks for its repair. */
export const repairSubprotocol = 'conclave-repair.v1';

/** WebSocket close codes that reject a member permanently. */
export const verdictCodes: Readonly<Record<Verdict, number>> = { removed: 4001, lost: 4002 };
/** Normal closure: one of the two members has left the cluster. */
export const leftClusterCode = 1000;
/** "Try again later": the dialing member's key is being recorded. */
export const enrollingCode = 1013;

export const peerLiveness: LivenessOptions = {
  pingIntervalMs: bounds.peerProbeMs,
  silenceMs: bounds.peerSilenceMs,
};

const wrongPort = 'this port is for the other members';

interface AdmittedConnection {
  readonly peer: MemberId;
  readonly bootId: number;
  readonly connection: PeerConnection;
}

/** Accepts peer connections. After the handshake they only carry input. Replies go out through `PeerDialer`. */
export class PeerListener {
  readonly #member: Member;
  readonly #log: Logger;
  readonly #onConnected: (peer: MemberId, source: PeerSource) => void;
  readonly #tls: TlsAcceptor;
  readonly #port: HttpPort;
  readonly #sockets: WebSocketServer;
  readonly #admitted = new Map<WebSocket, AdmittedConnection>();
  readonly #addresses = new WeakMap<WebSocket, string | undefined>();
  readonly #liveness = new LivenessMonitor(peerLiveness);

  /** `onConnected` is called for each accepted connection. */
  constructor(
    member: Member,
    certificate: KeyedCertificate,
    log: Logger,
    onConnected: (peer: MemberId, source: PeerSource) => void,
    maxConnections: number = bounds.maxPeerConnections,
  ) {
    this.#member = member;
    this.#log = log;
    this.#onConnected = onConnected;
    this.#sockets = createWebSocketServer({
      maxPayload: bounds.maxPeerFrameBytes,
      handleProtocols: (offered) => (offered.has(peerSubprotocol) ? peerSubprotocol : false),
    });
    const events: PortEvents = {
      request: async (request, response) => {
        this.#port.logRefusal(request.socket.remoteAddress, wrongPort);
        response.writeHead(426, { connection: 'close' }).end(`${wrongPort}\n`);
      },
      upgrade: (request, transport, head) => {
        const { origin, 'sec-websocket-protocol': offered = '' } = request.headers;
        const isMember = origin === undefined && offered.includes(peerSubprotocol);
        if (!isMember) return this.#port.refuseUpgrade(transport, 403, wrongPort);
        this.#sockets.handleUpgrade(request, transport, head, (socket) => {
          this.#liveness.watch(socket, transport);
          this.#accept(socket, transport as TLSSocket);
        });
      },
    };
    this.#tls = new TlsAcceptor(listenerOptions(certificate));
    this.#port = new HttpPort(
      portAdmission(member.admission, 'peers'),
      maxConnections,
      this.#sockets,
      log,
      events,
      this.#tls,
    );
  }

  async listen(endpoint: Endpoint): Promise<number> {
    return this.#port.listen(endpoint);
  }

  async close(): Promise<void> {
    this.#liveness.close();
    await this.#port.close();
  }

  /** Closes the connections from members that are not in `peers`, or whose recorded key turned out to be another. */
  setPeers(peers: readonly PeerRoute[]): void {
    for (const [socket, { connection, peer }] of this.#admitted) {
      const route = peers.find(({ id }) => id === peer);
      if (route !== undefined) {
        if (route.key !== null && route.key !== connection.key) this.#drop(socket, `member ${peer} has another key`);
        continue;
      }
      const reason = 'one of the two members has left the cluster';
      this.#log.info({ peer, reason }, 'closed a connection from a peer');
      closeWebSocket(socket, leftClusterCode, reason);
    }
  }

  #accept(socket: WebSocket, transport: TLSSocket): void {
    const address = transport.remoteAddress;
    this.#addresses.set(socket, address);
    let hasSentHello = false;
    let from: MemberId | null = null;
    let receivedBytes = 0;
    const limitHello = (data: Buffer): void => {
      receivedBytes += data.length;
      if (receivedBytes <= bounds.maxPeerHelloBytes) return;
      failWebSocket(socket, `received more than ${bounds.maxPeerHelloBytes} bytes before the hello was accepted`);
    };
    transport.on('data', limitHello);
    const timer = setTimeout(
      () => this.#drop(socket, `no hello within ${bounds.peerSilenceMs} ms`),
      bounds.peerSilenceMs,
    );
    socket.on('error', ({ message }) =>
      this.#log.warn({ peer: from, address, reason: message }, 'a connection from a peer failed'),
    );
    socket.on('close', () => {
      clearTimeout(timer);
      this.#admitted.delete(socket);
    });
    socket.on('message', (data: Buffer) => {
      // Ignore messages that arrive while the connection is closing.
      if (socket.readyState !== socket.OPEN) return;
      if (from !== null) return this.#receive(socket, from, data);
      if (hasSentHello) return this.#drop(socket, 'received a second message before the hello was accepted');
      hasSentHello = true;
      clearTimeout(timer);
      // Pause until the handshake is decided. The peer's store UUID must be durable before its messages count.
      socket.pause();
      this.#admit(transport, data)
        .then((admitted) => {
          if (socket.readyState !== socket.OPEN) return;
          socket.send(this.#member.hello(admitted.peer, admitted.connection));
          from = admitted.peer;
          transport.off('data', limitHello);
          this.#admitted.set(socket, admitted);
          this.#port.connections.establish(transport);
          this.#tls.trust(transport);
          socket.resume();
          if (address !== undefined) this.#onConnected(admitted.peer, { address, key: admitted.connection.key });
        })
        .catch((error: unknown) => this.#reject(socket, error));
    });
  }

  async #admit(transport: TLSSocket, data: Buffer): Promise<AdmittedConnection> {
    const connection = describeConnection(transport);
    const hello = decodeHello(data);
    await this.#rejectDuplicate(hello, connection);
    await this.#member.admit(hello, connection);
    return { peer: hello.memberId, bootId: hello.bootId, connection };
  }

  /**
   * Rejects with PeerRefusedError if another process runs as the same member, as happens when a copied data directory
   * is started. It pings the connections of the old process, and a pong proves that both are alive.
   */
  async #rejectDuplicate({ bootId, memberId }: PeerHello, { key }: PeerConnection): Promise<void> {
    const others = [...this.#admitted].filter(([, other]) => other.connection.key === key && other.bootId !== bootId);
    const responses = await Promise.all(others.map(async ([socket]) => respondsToPing(socket)));
    if (responses.includes(true)) throw new PeerRefusedError(describeDuplicate(memberId));
  }

  #receive(socket: WebSocket, from: MemberId, data: Buffer): void {
    try {
      this.#member.receivePeer(from, data);
    } catch (error) {
      this.#drop(socket, `member ${from}: ${asError(error).message}`);
    }
  }

  #reject(socket: WebSocket, error: unknown): void {
    if (error instanceof EnrollmentPendingError) return closeWebSocket(socket, enrollingCode, error.message);
    const verdict = error instanceof PeerRefusedError ? error.verdict : null;
    const code = verdict === null ? policyViolation : verdictCodes[verdict];
    this.#drop(socket, asError(error).message, code);
  }

  #drop(socket: WebSocket, reason: string, code = policyViolation): void {
    this.#log.warn({ address: this.#addresses.get(socket), reason }, 'dropped a connection from a peer');
    closeWebSocket(socket, code, reason);
  }
}

/** The message must fit in the 123 bytes of a WebSocket close reason. */
function describeDuplicate(memberId: MemberId): string {
  return `another process already runs as member ${memberId}: was its data directory copied? Stop one of them`;
}

/** Distinct from the 8-byte pings of `LivenessMonitor`. */
const probe = Buffer.from('are you still there?');

/** Resolves to false if the connection closes first, or stays silent for `bounds.peerProbeMs`. */
async function respondsToPing(socket: WebSocket): Promise<boolean> {
  return new Promise((resolve) => {
    const settle = (isAlive: boolean): void => {
      clearTimeout(timer);
      socket.off('pong', onPong);
      socket.off('close', onClose);
      resolve(isAlive);
    };
    const onPong = (data: Buffer): void => {
      if (data.equals(probe)) settle(true);
    };
    const onClose = (): void => settle(false);
    const timer = setTimeout(onClose, bounds.peerProbeMs);
    socket.on('pong', onPong);
    socket.on('close', onClose);
    if (socket.readyState === socket.OPEN) socket.ping(probe, undefined, () => {});
    else settle(false);
  });
}
