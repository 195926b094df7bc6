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
import { LivenessMonitor } from '../net/liveness.ts';
import { sendFrame } from '../net/web-socket.ts';
import { enrollingCode, leftClusterCode, peerLiveness, peerSubprotocol, verdictCodes } from './peer-listener.ts';
import { type DialerOptions, describeConnection } from './peer-tls.ts';

/** This member's outgoing links: one per channel to each peer. */
export class PeerLinks {
  readonly #member: () => Member;
  readonly #log: Logger;
  readonly #tls: DialerOptions;
  readonly #links = new Map<MemberId, Readonly<Record<Channel, PeerLink>>>();
  readonly #liveness = new LivenessMonitor(peerLiveness);
  #isClosed = false;

  constructor(member: () => Member, log: Logger, tls: DialerOptions) {
    this.#tls = tls;
    this.#member = member;
    this.#log = log;
  }

  send(to: MemberId, channel: Channel, frame: Uint8Array): boolean {
    return this.#links.get(to)?.[channel].send(frame) ?? false;
  }

  bufferedBytes(to: MemberId, channel: Channel): number {
    return this.#links.get(to)?.[channel].bufferedBytes ?? 0;
  }

  /** Whether Raft messages can be sent to the peer. */
  isLinked(peer: MemberId): boolean {
    return this.#links.get(peer)?.control.isReady ?? false;
  }

  /** Opens and closes links to match the given peers. */
  setPeers(peers: readonly PeerRoute[]): void {
    if (this.#isClosed) return;
    const peerIds = new Set(peers.map(({ id }) => id));
    for (const [id, links] of this.#links) {
      if (peerIds.has(id)) continue;
      this.#links.delete(id);
      for (const channel of channels) links[channel].close();
    }
    for (const route of peers) {
      const { id } = route;
      const existing = this.#links.get(id);
      const links = existing ?? {
        control: this.#createLink(id, 'control'),
        bulk: this.#createLink(id, 'bulk'),
        snapshot: this.#createLink(id, 'snapshot'),
      };
      this.#links.set(id, links);
      for (const channel of channels) links[channel].setRoute(route);
    }
  }

  /** Retries any broken links to a peer that has just connected to this member. */
  retryNow(from: MemberId): void {
    const links = this.#links.get(from);
    if (links !== undefined) for (const channel of channels) links[channel].retryNow();
  }

  #createLink(peer: MemberId, channel: Channel): PeerLink {
    return new PeerLink(peer, channel, this.#member, this.#log, this.#liveness, this.#tls);
  }

  close(): void {
    this.#isClosed = true;
    this.#liveness.close();
    for (const links of this.#links.values()) for (const channel of channels) links[channel].close();
    this.#links.clear();
  }
}

/** The outgoing WebSocket for one channel to one peer. It connects, handshakes, and reconnects with backoff. */
export class PeerLink {
  readonly #peer: MemberId;
  readonly #channel: Channel;
  /** Tried in turn, most likely first. */
  #urls: readonly string[] = [];
  readonly #member: () => Member;
  readonly #log: Logger;
  readonly #liveness: LivenessMonitor;
  readonly #tls: DialerOptions;
  #socket: WebSocket | null = null;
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

  constructor(
    peer: MemberId,
    channel: Channel,
    member: () => Member,
    log: Logger,
    liveness: LivenessMonitor,
    tls: DialerOptions,
  ) {
    this.#tls = tls;
    this.#liveness = liveness;
    this.#peer = peer;
    this.#channel = channel;
    this.#member = member;
    this.#log = log.child({ peer, channel });
  }

  /** Updates the peer's addresses. An open connection is kept, unless it uses the wrong key. */
  setRoute({ key, urls }: PeerRoute): void {
    if (key !== null && this.#connection !== null && key !== this.#connection.key) this.#socket?.terminate();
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
    this.#nextEarlyRetryMs = nowMs + bounds.maxReconnectMs;
    clearTimeout(this.#retryTimer);
    this.#dial();
  }

  #dialAfter(delayMs: number): void {
    if (this.#retryTimer !== null) clearTimeout(this.#retryTimer);
    this.#retryTimer = setTimeout(() => this.#dial(), delayMs);
  }

  #dial(): void {
    this.#retryTimer = null;
    const url = this.#urls[this.#attempts % Math.max(1, this.#urls.length)];
    if (this.#isClosed || url === undefined) return;
    // Links use TLS whatever the scheme of the peer URL.
    const socket = new WebSocket(new URL(`/${this.#channel}`, url.replace(/^ws:/i, 'wss:')).href, peerSubprotocol, {
      ...this.#tls,
      perMessageDeflate: false,
      handshakeTimeout: bounds.peerHelloTimeoutMs,
      // The peer sends only its hello on this link.
      maxPayload: bounds.maxPeerHelloBytes,
      // Masking only protects proxies from browsers. A zero mask saves a copy of every frame.
      generateMask: (mask) => mask.fill(0),
    });
    this.#socket = socket;
    socket.on('upgrade', ({ socket: transport }) => {
      this.#transport = transport;
      this.#liveness.watch(socket, transport);
    });
    socket.on('open', () => this.#sendHello(socket));
    socket.on('error', (error) => this.#log.debug({ error: error.message }, 'link failed'));
    socket.on('close', (code, reason) => {
      for (const verdict of ['removed', 'lost'] as const) {
        if (code !== verdictCodes[verdict] || this.#connection === null) continue;
        this.#member().rejectedBy(this.#peer, verdict, this.#connection);
      }
      this.#onClose(socket, code, reason.toString());
    });
  }

  #sendHello(socket: WebSocket): void {
    try {
      const connection = describeConnection(this.#transport as TLSSocket);
      socket.send(this.#member().hello(this.#peer, connection));
      this.#connection = connection;
      // A stranger at this address must not keep the link from trying the peer's other addresses.
      const timer = setTimeout(() => socket.terminate(), bounds.peerHelloTimeoutMs);
      socket.once('close', () => clearTimeout(timer));
      socket.once('message', (data: Buffer) => {
        clearTimeout(timer);
        this.#onHello(socket, connection, data).catch((error: unknown) => this.#refuse(socket, error));
      });
    } catch (error) {
      this.#refuse(socket, error);
    }
  }

  #refuse(socket: WebSocket, error: unknown): void {
    const level = error instanceof EnrollmentPendingError ? 'debug' : 'warn';
    this.#log[level]({ reason: error instanceof Error ? error.message : String(error) }, 'refused a peer');
    socket.terminate();
  }

  /** Returns `false` if the frame was dropped because the link is down or its buffer is full. */
  send(frame: Uint8Array): boolean {
    const socket = this.#socket;
    const transport = this.#transport;
    if (socket === null || transport === null || !this.#isReady) return false;
    if (socket.bufferedAmount > bounds.maxPeerBufferedBytes) return false;
    sendFrame(socket, transport, frame, true);
    this.#liveness.sent(socket);
    return true;
  }

  /** Whether the peer has accepted this link. */
  get isReady(): boolean {
    return this.#isReady;
  }

  /** Bytes queued but not yet written to the network. */
  get bufferedBytes(): number {
    return this.#socket?.bufferedAmount ?? 0;
  }

  close(): void {
    this.#isClosed = true;
    if (this.#retryTimer !== null) clearTimeout(this.#retryTimer);
    this.#socket?.terminate();
  }

  /** Verifies the peer's hello, which also means that it accepted this member. The link is unusable until then. */
  async #onHello(socket: WebSocket, connection: PeerConnection, data: Buffer): Promise<void> {
    const hello = decodeHello(data);
    if (hello.memberId !== this.#peer) {
      throw new Error(`expected member ${this.#peer} at this address, found member ${hello.memberId}`);
    }
    await this.#member().admit(hello, connection);
    if (socket !== this.#socket || socket.readyState !== WebSocket.OPEN) return;
    this.#isReady = true;
    this.#member().acceptedBy(this.#peer);
    this.#attempts = 0;
    this.#log.info('linked');
  }

  #onClose(socket: WebSocket, code: number, reason: string): void {
    if (socket !== this.#socket || this.#isClosed) return;
    const wasReady = this.#isReady;
    this.#socket = null;
    this.#connection = null;
    this.#isReady = false;
    if (wasReady) {
      if (code === leftClusterCode) this.#log.info({ reason }, 'the peer closed the link');
      else this.#log.warn({ reason }, 'link lost');
      this.#member().peerLost(this.#peer, this.#channel);
    } else if (code === enrollingCode) {
      this.#log.info('the peer accepted the join token: waiting for the leader to record the key');
    } else if (reason !== '') {
      this.#log.warn({ reason }, 'the peer refused the link');
    }
    const ceiling = Math.min(bounds.maxReconnectMs, bounds.minReconnectMs * 2 ** this.#attempts++);
    this.#dialAfter(ceiling * (0.5 + Math.random() / 2));
  }
}
