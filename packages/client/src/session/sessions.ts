import { ConclaveError } from '@conclave/formats';
import { type Exiting, encodeClientMessage, limits, type MemberMessage, wireLimits } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { clientClosedError } from '../call/error.ts';
import type { Exchange } from '../exchange/exchange.ts';
import type { Link, LinkListener } from '../link/link.ts';
import type { Environment } from '../platform/environment.ts';
import { SessionIdentity, type SessionOptions } from './identity.ts';
import { KeepaliveLoop } from './keepalive.ts';
import type { LocalLease } from './local-lease.ts';
import { explainExpiry, type Loss } from './loss.ts';
import type { SleepDetector } from './sleep-detector.ts';

/** The protocol version that added the message `exiting`. */
const exitingVersion = 3;

type SessionLink = Pick<
  Link,
  'connections' | 'isConnected' | 'keepStandby' | 'lacksQuorum' | 'lastReceivedMs' | 'patienceMs'
>;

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
  #lostMemberMs = Number.NEGATIVE_INFINITY;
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
    this.keepalives = new KeepaliveLoop(environment, exchange, sleepDetector, this.#sessions, {
      beforeRenewal: () => this.#closeUnused(),
      renewed: () => {
        if (this.keepalives.lateMs > link.patienceMs(bounds.promptRenewalMs)) return;
        // The members have time again, and the next failure must be noticed early. At first, they only seem to have.
        if (environment.clock.nowMs() - this.#lostMemberMs > bounds.minFailoverMs) this.#lostMemberMs = -Infinity;
        if (this.#hasLocks) link.keepStandby(this.keepalives.shortestTtlMs);
      },
    });
  }

  /** Whether to probe the member, because the last keepalive failed or a lock request is waiting for a push. */
  get needsProbe(): boolean {
    for (const { grantWaiters } of this.#sessions) if (this.keepalives.isFailing || grantWaiters.size > 0) return true;
    return false;
  }

  /** The time that all sessions can do without a renewal, if a member has failed lately. Otherwise 0. */
  get spareMs(): number {
    const { failoverReserveMs, maxFailoverMs, maxSpareMs } = bounds;
    const reserveShare = (this.#environment.clock.nowMs() - this.#lostMemberMs) / maxFailoverMs;
    if (this.#sessions.size === 0 || reserveShare >= 1) return 0;
    const sparesMs = Array.from(
      this.#sessions,
      ({ liveness, ttlMs }) => liveness.remainingMs() - Math.max(failoverReserveMs, reserveShare * ttlMs),
    );
    return Math.max(0, Math.min(maxSpareMs, ...sparesMs));
  }

  get #hasLocks(): boolean {
    return [...this.#sessions].some(({ grantWaiters, liveness }) => liveness.holds.size + grantWaiters.size > 0);
  }

  /** Whether the cluster has given a session the long default TTL. */
  get isInLargeFleet(): boolean {
    for (const { ttl, ttlMs } of this.#sessions)
      if (ttl.requestedMs === null && ttlMs > limits.defaultTtlMs) return true;
    return false;
  }

  /** The ID of a session that has not ended, or `null`. */
  get liveId(): number | null {
    for (const { id, liveness } of this.#sessions) if (id !== 0 && !liveness.hasEnded) return id;
    return null;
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
      resumed: () => this.keepalives.resumed(),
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
    const { isConnected, lacksQuorum, lastReceivedMs } = this.#link;
    const blockedMs = this.#sleepDetector.blockedSince(deadlineMs - ttlMs);
    return explainExpiry({
      ttlMs,
      blockedMs,
      lacksQuorum,
      isConnected,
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

  lostMember(): void {
    this.#lostMemberMs = this.#environment.clock.nowMs();
  }

  connected(): void {
    for (const session of this.#sessions) void session.resume();
    this.keepalives.connected();
  }

  /** A move leaves the holds unconfirmed for about five turns of the event loop, so those must be short. */
  canMove(): boolean {
    return this.#sleepDetector.lagMs < this.keepalives.shortestTtlMs / 10;
  }

  disconnected(): void {
    for (const session of this.#sessions) session.disconnected();
  }

  handleMessage(message: MemberMessage): boolean {
    if (message.type === 'sessionEnded') {
      const session = this.find(message.session);
      // A member may refuse a keepalive for a session whose claim it has not accepted yet. The claim decides.
      if (message.cause !== 'fenced' || session?.isResuming !== true) session?.ended(message.cause);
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

  /** Gives each wait for a lock a pending request, which the next refusal of the client's credentials then fails. */
  pollWaiters(): void {
    for (const { grantWaiters } of this.#sessions) for (const waiter of grantWaiters.values()) waiter.poll();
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

  /** Aborts all signals, and only then lets the cluster know (P3). See `ExitListener`. */
  exit(code: number): (() => void) | null {
    // A listener of a signal must not open another session.
    this.#isClosed = true;
    const explanation = `exit code ${code}`;
    const sessions = [...this.#sessions].flatMap((session) => session.exit(explanation) ?? []);
    return sessions.length === 0 ? null : () => this.#sendEverywhere({ type: 'exiting', sessions, explanation });
  }

  /** The standby connection helps if the client's member has failed, or if TLS holds a write back for another turn. */
  #sendEverywhere(message: Exiting): void {
    for (const connection of this.#link.connections) {
      if ((connection.welcome?.version ?? 0) < exitingVersion) continue;
      connection.send(encodeClientMessage(message));
      connection.flush();
    }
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
