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
import { describeNetworkError } from '../net/network-error.ts';
import { failWebSocket, sendFrame } from '../net/web-socket.ts';
import { type LinkFailure, LinkFailures } from './link-failures.ts';
import { enrollingCode, leftClusterCode, peerLiveness, peerSubprotocol, verdictCodes } from './peer-listener.ts';
import { type DialerOptions, describeConnection } from './peer-tls.ts';

/** State that the links to one peer share. */
interface LinkContext {
  readonly peer: MemberId;
  readonly member: () => Member;
  readonly log: Logger;
  readonly liveness: LivenessMonitor;
  readonly tls: DialerOptions;
  readonly failures: LinkFailures;
}

type LinksToPeer = Readonly<Record<Channel, PeerLink>> & Pick<LinkContext, 'failures'>;

/** This member's outgoing links: one per channel to each peer. */
export class PeerLinks {
  readonly #member: () => Member;
  readonly #log: Logger;
  readonly #tls: DialerOptions;
  readonly #links = new Map<MemberId, LinksToPeer>();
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

  failure(peer: MemberId): string | null {
    return this.#links.get(peer)?.failures.latest ?? null;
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
      const links = this.#links.get(id) ?? this.#createLinks(id);
      this.#links.set(id, links);
      for (const channel of channels) links[channel].setRoute(route);
    }
  }

  /** Retries any broken links to a peer that has just connected to this member. */
  retryNow(from: MemberId): void {
    const links = this.#links.get(from);
    if (links !== undefined) for (const channel of channels) links[channel].retryNow();
  }

  #createLinks(peer: MemberId): LinksToPeer {
    const failures = new LinkFailures(peer, this.#log);
    const context = { peer, member: this.#member, log: this.#log, liveness: this.#liveness, tls: this.#tls, failures };
    const link = (channel: Channel): PeerLink => new PeerLink(channel, context);
    return { control: link('control'), bulk: link('bulk'), snapshot: link('snapshot'), failures };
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
  readonly #failures: LinkFailures;
  #socket: WebSocket | null = null;
  /** The first thing that went wrong with `#socket`. */
  #failure: LinkFailure | null = null;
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

  constructor(channel: Channel, { failures, liveness, log, member, peer, tls }: LinkContext) {
    this.#tls = tls;
    this.#liveness = liveness;
    this.#peer = peer;
    this.#channel = channel;
    this.#member = member;
    this.#log = log;
    this.#failures = failures;
  }

  /** Updates the peer's addresses. An open connection is kept, unless it uses the wrong key. */
  setRoute({ key, urls }: PeerRoute): void {
    if (key !== null && this.#socket !== null && this.#connection !== null && key !== this.#connection.key) {
      failWebSocket(this.#socket, `the cluster has recorded another key for member ${this.#peer}`);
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
      handshakeTimeout: bounds.peerSilenceMs,
      // The peer sends only its hello on this link.
      maxPayload: bounds.maxPeerHelloBytes,
      // Masking only protects proxies from browsers. A zero mask saves a copy of every frame.
      generateMask: (mask) => mask.fill(0),
    });
    this.#socket = socket;
    const onError = (error: Error): void => {
      if (socket === this.#socket) this.#failure ??= { kind: 'unreachable', reason: describeNetworkError(error) };
    };
    socket.on('upgrade', ({ socket: transport }) => {
      // ws does not pass on the errors of an open connection.
      this.#transport = transport.on('error', onError);
      this.#liveness.watch(socket, transport);
    });
    socket.on('open', () => this.#sendHello(socket));
    socket.on('error', onError);
    socket.on('close', (code, reason) => {
      for (const verdict of ['removed', 'lost'] as const) {
        if (code !== verdictCodes[verdict] || this.#connection === null) continue;
        this.#member().rejectedBy(this.#peer, verdict, this.#connection);
      }
      this.#onClose(socket, url, code, reason.toString());
    });
  }

  #sendHello(socket: WebSocket): void {
    try {
      const connection = describeConnection(this.#transport as TLSSocket);
      socket.send(this.#member().hello(this.#peer, connection));
      this.#connection = connection;
      // A stranger at this address must not keep the link from trying the peer's other addresses.
      const timeoutMs = bounds.peerSilenceMs;
      const timer = setTimeout(() => failWebSocket(socket, `no hello within ${timeoutMs} ms`), timeoutMs);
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
    const kind = error instanceof EnrollmentPendingError ? 'enrolling' : 'refusedHere';
    if (socket === this.#socket) this.#failure ??= { kind, reason: describeNetworkError(error) };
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
    this.#failures.linked();
    this.#log.info({ peer: this.#peer, channel: this.#channel }, 'linked');
  }

  #onClose(socket: WebSocket, url: string, code: number, closeReason: string): void {
    if (socket !== this.#socket || this.#isClosed) return;
    const wasReady = this.#isReady;
    const failure = this.#failure ?? describeClose(code, closeReason);
    this.#failure = null;
    this.#socket = null;
    this.#connection = null;
    this.#isReady = false;
    if (wasReady) {
      const fields = { peer: this.#peer, channel: this.#channel, reason: failure.reason };
      if (code === leftClusterCode) this.#log.info(fields, 'the peer closed the link');
      else this.#log.warn(fields, 'link lost');
      this.#member().peerLost(this.#peer, this.#channel);
    } else this.#failures.record(url, failure, performance.now());
    const ceiling = Math.min(bounds.peerProbeMs, bounds.minReconnectMs * 2 ** this.#attempts++);
    this.#dialAfter(ceiling * (0.5 + Math.random() / 2));
  }
}

function describeClose(code: number, reason: string): LinkFailure {
  if (reason === '') return { kind: 'unreachable', reason: 'the other end closed the connection' };
  return { kind: code === enrollingCode ? 'enrolling' : 'refusedByPeer', reason };
}
