import type { Socket } from 'node:net';
import { type Channel, channels, decodeHello, type Member, type MemberId, type PeerRoute } from '@conclave/member';
import type { Logger } from 'pino';
import { WebSocket } from 'ws';
import { bounds } from '../bounds.ts';
import { LivenessMonitor } from '../net/liveness.ts';
import { sendFrame } from '../net/web-socket.ts';
import { leftClusterCode, peerLiveness, peerSubprotocol, verdictCodes } from './peer-listener.ts';

/** This member's outgoing links: one per channel to each peer. */
export class PeerLinks {
  readonly #member: () => Member;
  readonly #log: Logger;
  readonly #links = new Map<MemberId, Readonly<Record<Channel, PeerLink>>>();
  readonly #liveness = new LivenessMonitor(peerLiveness);
  #isClosed = false;

  constructor(member: () => Member, log: Logger) {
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
    for (const { id, urls } of peers) {
      const existing = this.#links.get(id);
      const links = existing ?? {
        control: this.#createLink(id, 'control'),
        bulk: this.#createLink(id, 'bulk'),
        snapshot: this.#createLink(id, 'snapshot'),
      };
      this.#links.set(id, links);
      for (const channel of channels) links[channel].setUrls(urls);
    }
  }

  /** Retries any broken links to a peer that has just connected to this member. */
  retryNow(from: MemberId): void {
    const links = this.#links.get(from);
    if (links !== undefined) for (const channel of channels) links[channel].retryNow();
  }

  #createLink(peer: MemberId, channel: Channel): PeerLink {
    return new PeerLink(peer, channel, this.#member, this.#log, this.#liveness);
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
  #socket: WebSocket | null = null;
  /** The TCP socket under `#socket`. */
  #transport: Socket | null = null;
  #isReady = false;
  #isClosed = false;
  #attempts = 0;
  #retryTimer: NodeJS.Timeout | null = null;
  /** Earliest time at which `retryNow` may skip the backoff again. */
  #nextEarlyRetryMs = 0;

  constructor(peer: MemberId, channel: Channel, member: () => Member, log: Logger, liveness: LivenessMonitor) {
    this.#liveness = liveness;
    this.#peer = peer;
    this.#channel = channel;
    this.#member = member;
    this.#log = log.child({ peer, channel });
  }

  /** Updates the peer's addresses. An open connection is kept, because the handshake verifies the peer's identity. */
  setUrls(urls: readonly string[]): void {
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
    const socket = new WebSocket(new URL(`/${this.#channel}`, url).href, peerSubprotocol, {
      perMessageDeflate: false,
      handshakeTimeout: bounds.peerHelloTimeoutMs,
      maxPayload: bounds.maxPeerFrameBytes,
      // Masking only protects proxies from browsers. A zero mask saves a copy of every frame.
      generateMask: (mask) => mask.fill(0),
    });
    this.#socket = socket;
    socket.on('upgrade', ({ socket: transport }) => {
      this.#transport = transport;
      this.#liveness.watch(socket, transport);
    });
    socket.on('open', () => socket.send(this.#member().hello(this.#peer)));
    socket.on('message', (data: Buffer) => this.#onHello(socket, data));
    socket.on('error', (error) => this.#log.debug({ error: error.message }, 'link failed'));
    socket.on('close', (code, reason) => {
      for (const verdict of ['removed', 'lost'] as const) {
        if (code === verdictCodes[verdict]) this.#member().rejectedBy(this.#peer, verdict);
      }
      this.#onClose(socket, reason.toString(), code === leftClusterCode);
    });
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
  #onHello(socket: WebSocket, data: Buffer): void {
    if (this.#isReady || socket !== this.#socket) return;
    const admit = (): Promise<void> => {
      const peerHello = decodeHello(data);
      if (peerHello.memberId !== this.#peer)
        throw new Error(`expected member ${this.#peer} at this address, found member ${peerHello.memberId}`);
      return this.#member().admit(peerHello);
    };
    Promise.resolve()
      .then(admit)
      .then(
        () => {
          if (socket !== this.#socket || socket.readyState !== WebSocket.OPEN) return;
          this.#isReady = true;
          this.#member().acceptedBy(this.#peer);
          this.#attempts = 0;
          this.#log.info('linked');
        },
        (error: unknown) => {
          this.#log.warn({ reason: error instanceof Error ? error.message : String(error) }, 'refused a peer');
          socket.terminate();
        },
      );
  }

  #onClose(socket: WebSocket, reason: string, isGraceful = false): void {
    if (socket !== this.#socket || this.#isClosed) return;
    const wasReady = this.#isReady;
    this.#socket = null;
    this.#isReady = false;
    if (wasReady) {
      if (isGraceful) this.#log.info({ reason }, 'the peer closed the link');
      else this.#log.warn({ reason }, 'link lost');
      this.#member().peerLost(this.#peer, this.#channel);
    } else if (reason !== '') {
      this.#log.warn({ reason }, 'the peer refused the link');
    }
    const ceiling = Math.min(bounds.maxReconnectMs, bounds.minReconnectMs * 2 ** this.#attempts++);
    this.#dialAfter(ceiling * (0.5 + Math.random() / 2));
  }
}
