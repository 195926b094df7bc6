import type { ClientRequestArgs } from 'node:http';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import {
  type Channel,
  channels,
  decodeHello,
  EnrollmentPendingError,
  type Member,
  type MemberId,
  type PeerConnection,
  type PeerRoute,
} from '@conclave/member';
import type { Logger } from 'pino';
import { WebSocket } from 'ws';
import { bounds } from '../bounds.ts';
import { parseEndpoint } from '../config/options.ts';
import { LivenessMonitor } from '../net/liveness.ts';
import { describeNetworkError } from '../net/network-error.ts';
import { closeWebSocket, failWebSocket, policyViolation, sendFrame } from '../net/web-socket.ts';
import { type DialFailure, DialFailures } from './dial-failures.ts';
import {
  enrollingCode,
  leftClusterCode,
  peerLiveness,
  peerSubprotocol,
  repairSubprotocol,
  verdictCodes,
} from './peer-listener.ts';
import { lookupOf, type PeerLocation, PeerLocator, type PeerSource, secureUrl } from './peer-locator.ts';
import { type DialerOptions, describeConnection, dial, secure } from './peer-tls.ts';

/** State that the connections to one peer share. */
interface ConnectionContext {
  readonly peer: MemberId;
  readonly member: () => Member;
  readonly log: Logger;
  readonly liveness: LivenessMonitor;
  readonly tls: DialerOptions;
  readonly failures: DialFailures;
  readonly locator: PeerLocator;
}

type ConnectionsToPeer = Readonly<Record<Channel, OutboundConnection>> &
  Pick<ConnectionContext, 'failures' | 'locator'>;

/** This member's outgoing connections: one per channel to each peer. */
export class PeerDialer {
  readonly #member: () => Member;
  readonly #log: Logger;
  readonly #tls: DialerOptions;
  readonly #connections = new Map<MemberId, ConnectionsToPeer>();
  readonly #liveness = new LivenessMonitor(peerLiveness);
  #isClosed = false;

  constructor(member: () => Member, log: Logger, tls: DialerOptions) {
    this.#tls = tls;
    this.#member = member;
    this.#log = log;
  }

  send(to: MemberId, channel: Channel, frame: Uint8Array): boolean {
    return this.#connections.get(to)?.[channel].send(frame) ?? false;
  }

  bufferedBytes(to: MemberId, channel: Channel): number {
    return this.#connections.get(to)?.[channel].bufferedBytes ?? 0;
  }

  failure(peer: MemberId): string | null {
    return this.#connections.get(peer)?.failures.latest ?? null;
  }

  /** Whether Raft messages can be sent to the peer. */
  isConnected(peer: MemberId): boolean {
    return this.#connections.get(peer)?.control.isReady ?? false;
  }

  /** Opens and closes connections to match the given peers. */
  setPeers(peers: readonly PeerRoute[]): void {
    if (this.#isClosed) return;
    const peerIds = new Set(peers.map(({ id }) => id));
    for (const [id, connections] of this.#connections) {
      if (peerIds.has(id)) continue;
      this.#connections.delete(id);
      closeAll(connections);
    }
    for (const route of peers) {
      const { id } = route;
      const connections = this.#connections.getOrInsertComputed(id, () => this.#createConnections(id));
      for (const channel of channels) connections[channel].setRoute(route);
    }
  }

  /** Retries any broken connections to a peer that has just connected to this member. */
  peerConnected(peer: MemberId, source: PeerSource): void {
    const connections = this.#connections.get(peer);
    if (connections === undefined) return;
    for (const channel of channels) connections[channel].retryNow();
    const { isReady, url } = connections.control;
    // While the peer is reachable, another source address can only belong to a proxy or to a copy of the peer.
    if (!isReady && url !== undefined) connections.locator.probe(url, source);
  }

  #createConnections(peer: MemberId): ConnectionsToPeer {
    const failures = new DialFailures(peer, this.#log);
    const locator = new PeerLocator(this.#tls, (address) => {
      for (const channel of channels) connections[channel].redirect(address);
    });
    const shared = { member: this.#member, log: this.#log, liveness: this.#liveness, tls: this.#tls };
    const open = (channel: Channel): OutboundConnection =>
      new OutboundConnection(channel, { ...shared, peer, failures, locator });
    const connections = { control: open('control'), bulk: open('bulk'), snapshot: open('snapshot') };
    return { ...connections, failures, locator };
  }

  close(): void {
    this.#isClosed = true;
    this.#liveness.close();
    for (const connections of this.#connections.values()) closeAll(connections);
    this.#connections.clear();
  }
}

function closeAll(connections: ConnectionsToPeer): void {
  for (const channel of channels) connections[channel].close();
  connections.locator.reset();
}

/** The outgoing WebSocket for one channel to one peer. It connects, handshakes, and reconnects with backoff. */
export class OutboundConnection {
  readonly #context: ConnectionContext;
  readonly #channel: Channel;
  /** Tried in turn, most likely first. */
  #urls: readonly string[] = [];
  /** The lookup that the current attempt is waiting for. */
  #locating: Promise<PeerLocation> | null = null;
  #socket: WebSocket | null = null;
  /** Where `#socket` was dialed. */
  #location: PeerLocation | null = null;
  /** The first thing that went wrong with `#socket`. */
  #failure: DialFailure | null = null;
  /** The TLS socket under `#socket`. */
  #transport: Socket | null = null;
  /** Set once the hello was sent on `#socket`. */
  #connection: PeerConnection | null = null;
  #isReady = false;
  #isClosed = false;
  #attempts = 0;
  #retryTimer: NodeJS.Timeout | null = null;
  /** Earliest time at which `retryNow` may skip the backoff again. */
  #nextEarlyRetryMs = 0;

  constructor(channel: Channel, context: ConnectionContext) {
    this.#channel = channel;
    this.#context = context;
  }

  /** The peer's most likely URL. */
  get url(): string | undefined {
    return this.#urls[0];
  }

  /** Updates the peer's addresses. An open connection is kept, unless it uses the wrong key. */
  setRoute({ key, urls }: PeerRoute): void {
    if (key !== null && this.#socket !== null && this.#connection !== null && key !== this.#connection.key) {
      failWebSocket(this.#socket, `the cluster has recorded another key for member ${this.#context.peer}`);
    }
    const hasChanged = urls.join() !== this.#urls.join();
    this.#urls = urls;
    if (!hasChanged || this.#socket !== null) return;
    this.#attempts = 0;
    this.#dialAfter(0);
  }

  /**
   * Skips the backoff, because the peer has just connected to this member. This is rate-limited: if only one side
   * accepts the other, their attempts would otherwise trigger each other in a tight loop.
   */
  retryNow(): void {
    const nowMs = performance.now();
    if (this.#retryTimer === null || nowMs < this.#nextEarlyRetryMs) return;
    this.#nextEarlyRetryMs = nowMs + bounds.peerProbeMs;
    this.#dial();
  }

  /** Dials the address at which the peer was just found. An attempt to connect to another one is abandoned. */
  redirect(address: string): void {
    const socket = this.#socket;
    if (socket !== null) {
      const isRightAddress = this.#location?.addresses.some((dialed) => dialed.address === address) === true;
      if (isRightAddress || socket.readyState !== WebSocket.CONNECTING) return;
      this.#socket = null;
      this.#failure = null;
      socket.terminate();
    }
    this.#attempts = 0;
    this.#dial();
  }

  #dialAfter(delayMs: number): void {
    if (this.#retryTimer !== null) clearTimeout(this.#retryTimer);
    this.#locating = null;
    this.#retryTimer = setTimeout(() => this.#dial(), delayMs);
  }

  #dial(): void {
    if (this.#retryTimer !== null) clearTimeout(this.#retryTimer);
    this.#retryTimer = null;
    const url = this.#urls[this.#attempts % Math.max(1, this.#urls.length)];
    if (this.#isClosed || url === undefined) return;
    const locating = this.#context.locator.locate(url);
    this.#locating = locating;
    locating.then(
      (location) => {
        if (locating === this.#locating) this.#connect(url, location);
      },
      (error: unknown) => {
        if (locating !== this.#locating) return;
        this.#context.failures.record(
          url,
          { kind: 'unreachable', reason: describeNetworkError(error) },
          performance.now(),
        );
        this.#backOff();
      },
    );
  }

  #connect(url: string, location: PeerLocation): void {
    const { liveness, member, peer, tls } = this.#context;
    // A repair requires that the URL itself leads to the damaged member.
    const subprotocols = location.isSource ? [peerSubprotocol] : [peerSubprotocol, repairSubprotocol];
    const isAdmitted = (): boolean => socket === this.#socket && this.#isReady;
    const { host, port } = parseEndpoint(url);
    const tcp = dial(host, port, lookupOf(location));
    // TLS starts only if the peer listens. Key shares for a dead leader would take CPU time from the election.
    const createConnection: ClientRequestArgs['createConnection'] = (_, done) =>
      void tcp
        .once('error', done)
        .once('connect', () => done(null, secure(tcp.off('error', done), host, tls, isAdmitted)));
    const socket: WebSocket = new WebSocket(new URL(`/${this.#channel}`, secureUrl(url)).href, subprotocols, {
      createConnection,
      perMessageDeflate: false,
      // The peer sends only its hello or its request for a repair on this connection.
      maxPayload: bounds.maxPeerHelloBytes,
      // Masking only protects proxies from browsers. A zero mask saves a copy of every frame.
      generateMask: (mask) => mask.fill(0),
    });
    this.#socket = socket;
    this.#location = location;
    const onError = (error: Error): void => {
      if (socket === this.#socket) this.#failure ??= { kind: 'unreachable', reason: describeNetworkError(error) };
    };
    // The `handshakeTimeout` of ws starts again with each byte.
    const timeoutMs = bounds.peerSilenceMs;
    const timer = setTimeout(() => failWebSocket(socket, `no connection within ${timeoutMs} ms`), timeoutMs);
    for (const event of ['open', 'close']) socket.once(event, () => clearTimeout(timer));
    socket.on('upgrade', ({ socket: transport }) => {
      // ws does not pass on the errors of an open connection.
      this.#transport = transport.on('error', onError);
      liveness.watch(socket, transport);
    });
    socket.on('open', () =>
      socket.protocol === repairSubprotocol ? this.#answerRepair(socket, url) : this.#sendHello(socket),
    );
    socket.on('error', onError);
    socket.on('close', (code, reason) => {
      tcp.destroy();
      for (const verdict of ['removed', 'lost'] as const) {
        if (code !== verdictCodes[verdict] || this.#connection === null) continue;
        member().rejectedBy(peer, verdict, this.#connection);
      }
      if (socket === this.#socket && !this.#isClosed) this.#onClose(url, location, code, reason.toString());
    });
  }

  #sendHello(socket: WebSocket): void {
    try {
      const connection = describeConnection(this.#transport as TLSSocket);
      socket.send(this.#context.member().hello(this.#context.peer, connection));
      this.#connection = connection;
      onFirstMessage(socket, 'hello', (data) => {
        this.#onHello(socket, connection, data).catch((error: unknown) => this.#refuse(socket, error));
      });
    } catch (error) {
      this.#refuse(socket, error);
    }
  }

  /** Answers one request and closes the connection. The next attempt to connect brings the next request. */
  #answerRepair(socket: WebSocket, url: string): void {
    onFirstMessage(socket, 'repair request', (request) => {
      try {
        const connection = describeConnection(this.#transport as TLSSocket);
        socket.send(this.#context.member().answerRepair(request, { ...connection, peer: this.#context.peer, url }));
        this.#failure = { kind: 'damaged', reason: 'it has asked for a repair' };
        socket.close();
      } catch (error) {
        this.#failure = { kind: 'refusedHere', reason: describeNetworkError(error) };
        closeWebSocket(socket, policyViolation, this.#failure.reason);
      }
    });
  }

  #refuse(socket: WebSocket, error: unknown): void {
    const kind = error instanceof EnrollmentPendingError ? 'enrolling' : 'refusedHere';
    if (socket === this.#socket) this.#failure ??= { kind, reason: describeNetworkError(error) };
    socket.terminate();
  }

  /** Returns `false` if the frame was dropped because the connection is down or its buffer is full. */
  send(frame: Uint8Array): boolean {
    const socket = this.#socket;
    const transport = this.#transport;
    if (socket === null || transport === null || !this.#isReady) return false;
    if (socket.bufferedAmount > bounds.maxPeerBufferedBytes) return false;
    sendFrame(socket, transport, frame, true);
    this.#context.liveness.sent(socket);
    return true;
  }

  /** Whether the peer has accepted this connection. */
  get isReady(): boolean {
    return this.#isReady;
  }

  /** Bytes queued but not yet written to the network. */
  get bufferedBytes(): number {
    return this.#socket?.bufferedAmount ?? 0;
  }

  close(): void {
    this.#isClosed = true;
    this.#locating = null;
    if (this.#retryTimer !== null) clearTimeout(this.#retryTimer);
    this.#socket?.terminate();
  }

  /** Verifies the peer's hello, which also means that it accepted this member. No frame is sent before that. */
  async #onHello(socket: WebSocket, connection: PeerConnection, data: Buffer): Promise<void> {
    const { failures, locator, log, member, peer } = this.#context;
    const hello = decodeHello(data);
    if (hello.memberId !== peer) {
      throw new Error(`expected member ${peer} at this address, found member ${hello.memberId}`);
    }
    await member().admit(hello, connection);
    if (socket !== this.#socket || socket.readyState !== WebSocket.OPEN) return;
    this.#isReady = true;
    member().acceptedBy(peer);
    this.#attempts = 0;
    failures.connected();
    if (this.#location?.isSource === false) locator.reset();
    log.info({ peer, channel: this.#channel, address: this.#transport?.remoteAddress }, 'connected to a peer');
  }

  #onClose(url: string, location: PeerLocation, code: number, closeReason: string): void {
    const { failures, locator, log, member, peer } = this.#context;
    const wasReady = this.#isReady;
    const hasMoved = location.isSource && this.#connection === null;
    const failure = this.#failure ?? describeClose(code, closeReason);
    this.#failure = null;
    this.#socket = null;
    this.#connection = null;
    this.#isReady = false;
    if (wasReady) {
      const fields = { peer, channel: this.#channel, reason: failure.reason };
      if (code === leftClusterCode) log.info(fields, 'the peer closed the connection');
      else log.warn(fields, 'lost a peer connection');
      member().peerLost(peer, this.#channel);
    } else if (hasMoved) locator.forget(location);
    else failures.record(url, failure, performance.now());
    this.#backOff();
  }

  #backOff(): void {
    const ceiling = Math.min(bounds.peerProbeMs, bounds.minReconnectMs * 2 ** this.#attempts++);
    this.#dialAfter(ceiling * (0.5 + Math.random() / 2));
  }
}

/** A stranger at an address must not keep the connection from trying the peer's other addresses. */
function onFirstMessage(socket: WebSocket, name: string, handle: (data: Buffer) => void): void {
  const timeoutMs = bounds.peerSilenceMs;
  const timer = setTimeout(() => failWebSocket(socket, `no ${name} within ${timeoutMs} ms`), timeoutMs);
  socket.once('close', () => clearTimeout(timer));
  socket.once('message', (data: Buffer) => {
    clearTimeout(timer);
    handle(data);
  });
}

function describeClose(code: number, reason: string): DialFailure {
  if (reason === '') return { kind: 'unreachable', reason: 'the other end closed the connection' };
  return { kind: code === enrollingCode ? 'enrolling' : 'refusedByPeer', reason };
}
