import { limits, type MemberMessage, type SessionClaim, type Welcome, wireLimits } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { startTimeout } from '../call/call.ts';
import { ConclaveError, clientClosedError } from '../call/error.ts';
import type { Exchange } from '../exchange/exchange.ts';
import type { Link, LinkListener } from '../link/link.ts';
import type { Environment } from '../platform/environment.ts';
import { SessionIdentity, type SessionOptions } from './identity.ts';
import { KeepaliveLoop } from './keepalive.ts';
import type { LocalLease } from './local-lease.ts';
import { explainExpiry, type Loss } from './loss.ts';
import type { SleepDetector } from './sleep-detector.ts';

type SessionLink = Pick<Link, 'isReady' | 'lacksQuorum' | 'lastReceivedMs' | 'leave' | 'patienceMs'>;

/** All sessions of a client. Claims them on each new connection and routes the member's pushes to them. */
export class Sessions implements LinkListener {
  readonly keepalives: KeepaliveLoop;
  readonly #environment: Environment;
  readonly #link: SessionLink;
  readonly #exchange: Exchange;
  readonly #metadata: SessionOptions['metadata'];
  readonly #onCreated: () => void;
  readonly #sleepDetector: SleepDetector;
  readonly #sessions = new Set<SessionIdentity>();
  /** The sessions that the client opened on its own, by the TTL that they asked for, and when each was last needed. */
  readonly #implicit = new Map<number | null, { readonly session: SessionIdentity; neededMs: number }>();
  /** The sessions in the last hello. The welcome reports on them in the same order. */
  #claimed: SessionIdentity[] = [];
  #isClosed = false;

  constructor(
    environment: Environment,
    link: SessionLink,
    exchange: Exchange,
    sleepDetector: SleepDetector,
    metadata: SessionOptions['metadata'],
    onCreated: () => void,
  ) {
    this.#environment = environment;
    this.#link = link;
    this.#exchange = exchange;
    this.#sleepDetector = sleepDetector;
    this.#metadata = metadata;
    this.#onCreated = onCreated;
    this.keepalives = new KeepaliveLoop(environment, exchange, sleepDetector, this.#sessions, () =>
      this.#closeUnused(),
    );
  }

  /** Whether to probe the member, because the last keepalive failed or a lock request is waiting for a push. */
  get needsProbe(): boolean {
    for (const { grantWaiters } of this.#sessions) if (this.keepalives.isFailing || grantWaiters.size > 0) return true;
    return false;
  }

  /** Whether the cluster has given a session the long default TTL. */
  get isInLargeFleet(): boolean {
    for (const { ttl, ttlMs } of this.#sessions)
      if (ttl.requestedMs === null && ttlMs > limits.defaultTtlMs) return true;
    return false;
  }

  /**
   * How much longer than usual the sessions and holds can do without a connection. It is 0 outside a large fleet, and
   * while a keepalive is failing or a lock request waits for its grant.
   */
  get spareMs(): number {
    if (!this.isInLargeFleet || this.needsProbe) return 0;
    const sessions = [...this.#sessions];
    const nowMs = this.#environment.clock.nowMs();
    let leftMs = Math.min(...sessions.map(({ liveness, ttlMs }) => Math.min(ttlMs, liveness.remainingMs())));
    for (const { liveness } of sessions)
      for (const hold of liveness.holds) leftMs = Math.min(leftMs, hold.remainingMs(nowMs));
    return Math.max(0, leftMs - limits.defaultTtlMs);
  }

  /** Creates a session. The caller must open it. */
  create({ metadata, ttlMs = null }: Partial<SessionOptions>): SessionIdentity {
    if (this.#isClosed) throw clientClosedError();
    const limit = wireLimits.maxSessionsPerConnection;
    if (this.#sessions.size >= limit) {
      throw new ConclaveError('LIMIT_EXCEEDED', `a client can have at most ${limit} sessions`, { details: { limit } });
    }
    const given = { ...this.#metadata, ...metadata };
    const options = { ttlMs, metadata: this.#environment.labelSession?.(given) ?? given };
    const session: SessionIdentity = new SessionIdentity(this.#environment, this.#exchange, options, {
      leaseStarted: (lease) => this.keepalives.leaseStarted(lease),
      explainExpiry: (lease) => this.#explainExpiry(lease),
      closed: () => {
        this.#sessions.delete(session);
        if (this.#sessions.size === 0) this.keepalives.stop();
      },
    });
    this.#sessions.add(session);
    this.keepalives.sessionAdded();
    this.#onCreated();
    return session;
  }

  #explainExpiry({ deadlineMs, ttlMs }: LocalLease): Loss {
    const { isReady, lacksQuorum, lastReceivedMs } = this.#link;
    const blockedMs = this.#sleepDetector.blockedSince(deadlineMs - ttlMs);
    return explainExpiry({
      ttlMs,
      blockedMs,
      lacksQuorum,
      isConnected: isReady,
      silentMs: deadlineMs - lastReceivedMs,
    });
  }

  /** Returns the client's own session for this TTL. Opens a new one if there is none or the last one has ended. */
  getImplicit(requestedMs: number | null = null): SessionIdentity {
    const ttlMs = requestedMs === null ? null : roundTtl(requestedMs);
    const neededMs = this.#environment.clock.nowMs();
    const existing = this.#implicit.get(ttlMs);
    if (existing !== undefined && !existing.session.liveness.hasEnded) {
      existing.neededMs = neededMs;
      return existing.session;
    }
    const session = this.create({ ttlMs });
    this.#implicit.set(ttlMs, { session, neededMs });
    // A failure reaches the application through the mutations queued under the session.
    session.open().catch(() => {});
    return session;
  }

  /** A TTL that a program has computed may never come up again. The default one stays, because all writes use it. */
  #closeUnused(): void {
    const nowMs = this.#environment.clock.nowMs();
    for (const [ttlMs, entry] of this.#implicit) {
      if (ttlMs === null || !entry.session.isIdle) entry.neededMs = nowMs;
      else if (nowMs - entry.neededMs >= bounds.unusedSessionMs) {
        this.#implicit.delete(ttlMs);
        void entry.session.close();
      }
    }
  }

  /** Returns the claims for a hello. */
  claimAll(): readonly SessionClaim[] {
    this.#claimed = [];
    const claims: SessionClaim[] = [];
    for (const session of this.#sessions) {
      // A claim renews the session, so one that has ended locally is resumed only after the welcome. Otherwise a client
      // that can send but not receive would keep its lost locks alive with every hello.
      const claim = session.liveness.hasEnded ? null : session.claim();
      if (claim === null) continue;
      this.#claimed.push(session);
      claims.push(claim);
    }
    return claims;
  }

  connected(welcome: Welcome, helloSentMs: number): void {
    for (const [index, session] of this.#claimed.splice(0).entries()) {
      session.resumed(welcome.sessions[index]?.ttlMs ?? null, helloSentMs);
    }
    for (const session of this.#sessions) if (session.liveness.hasEnded && !session.isAttached) void session.resume();
    this.keepalives.connected();
  }

  /** A move leaves the holds unconfirmed for about five turns of the event loop, so those must be short. */
  canMove(): boolean {
    return this.#sleepDetector.lagMs < this.keepalives.shortestTtlMs / 10;
  }

  /** The hello of a move claims nothing, because a claim would fence the connection that is still in use. */
  moved(): void {
    // A member that lags answers probes, but completes no claim until it has caught up.
    const limitMs = this.#link.patienceMs(Math.min(bounds.responseSilenceMs, this.keepalives.shortestTtlMs / 4));
    for (const session of this.#sessions) {
      const cancel = startTimeout(this.#environment, limitMs, () =>
        this.#link.leave('the member did not resume a session'),
      );
      void session.resume().then(() => {
        cancel();
        this.keepalives.connected();
      });
    }
  }

  disconnected(): void {
    for (const session of this.#sessions) session.disconnected();
  }

  handleMessage(message: MemberMessage): boolean {
    if (message.type === 'sessionEnded') {
      this.find(message.session)?.ended(message.cause);
      return true;
    }
    if (message.type !== 'granted' && message.type !== 'contended' && message.type !== 'revoked') return false;
    const session = this.find(message.session);
    session?.grantWaiters.get(message.sequence)?.handlePush(message);
    // A plain grant concerns only its waiter, so skip the search through all holds.
    if (message.type === 'granted' && !message.contended) return true;
    for (const hold of session?.liveness.holds ?? [])
      if (hold.holder.sequence === message.sequence) hold.handlePush(message);
    return true;
  }

  /** Closes all sessions in the cluster. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#sessions].map((session) => session.close()));
  }

  /** Ends the remaining sessions locally. The cluster expires them after their TTL. */
  abandon(): void {
    this.#isClosed = true;
    for (const session of this.#sessions) session.ended('closed');
  }

  find(id: number): SessionIdentity | null {
    for (const session of this.#sessions) if (session.id === id) return session;
    return null;
  }
}

/** Rounds up to two significant digits. That leaves 201 TTLs, fewer than a connection can have sessions. */
export function roundTtl(ttlMs: number): number {
  const step = 10 ** (`${ttlMs}`.length - 2);
  return Math.ceil(ttlMs / step) * step;
}
