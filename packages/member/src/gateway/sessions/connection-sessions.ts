import {
  encodeOperation,
  type Identity,
  type Keepalive,
  type LeaseId,
  type LeaseTimes,
  type MemberMessage,
  type Outcome,
  ProtocolError,
  type SessionClaim,
  type SessionEndCause,
  type SessionOpenRequest,
  type SessionResume,
  type SessionTtl,
  wireLimits,
} from '@conclave/protocol';
import { bookkeepingSteps, costMs } from '../../admission/cost.ts';
import { bounds } from '../../settings.ts';
import type { ClientConnection } from '../connection.ts';
import type { Gateway } from '../gateway.ts';
import { type Intent, Mutation, type MutationResult } from '../writes/mutation.ts';
import type { SessionOwner } from './attachments.ts';
import type { KeepaliveResult } from './keepalives.ts';

/** Receives the TTL of each claimed session, or `null` if no leader confirmed the claims. */
type ClaimCallback = (sessions: readonly SessionTtl[] | null) => void;

/** The sessions of one connection: opens them, resumes them and keeps them alive. */
export class ConnectionSessions implements SessionOwner {
  readonly #gateway: Gateway;
  readonly #connection: ClientConnection;
  readonly #attached = new Set<LeaseId>();
  /** Late requests of these sessions fail with `SESSION_EXPIRED` rather than `FENCED`. */
  readonly #recentlyEnded = new Set<LeaseId>();
  #claims = 0;

  constructor(gateway: Gateway, connection: ClientConnection) {
    this.#gateway = gateway;
    this.#connection = connection;
  }

  get count(): number {
    return this.#attached.size;
  }

  get order(): number {
    return this.#connection.order;
  }

  get isClosed(): boolean {
    return this.#connection.isClosed;
  }

  open({ id, metadata, secret, ttlMs }: SessionOpenRequest, bytes: number): void {
    const { context, throttle, writes } = this.#gateway;
    const { access: caller, address, responder, window, writer } = this.#connection;
    const limit = wireLimits.maxSessionsPerConnection;
    if (this.count >= limit) {
      const message = `this connection has ${this.count} sessions, the limit is ${limit}`;
      return responder.reject(id, new ProtocolError('LIMIT_EXCEEDED', message, 'not-applied', { limit }));
    }
    const leaveWindow = window.enter(bytes);
    const respond = (result: MutationResult): void => {
      leaveWindow();
      this.#finishOpen(id, result);
    };
    // Opening twice with one secret yields the same session. No idempotency key is needed, so sessions can still be
    // opened when the idempotency key table is full.
    const intent: Intent = {
      identity: { by: 'none' },
      isIdempotent: true,
      author: responder.author,
      reason: null,
      flow: address,
      rulesIndex: caller.rulesIndex,
      operation: encodeOperation({ type: 'sessionOpen', ttlMs, secretHash: context.hash(secret), metadata }),
    };
    const deadlineMs = this.#connection.deadlineAfter(null);
    throttle.requested(address.client);
    writes.submit(new Mutation(intent, { from: 'client', writer, caller, respond }, deadlineMs, bookkeepingSteps));
  }

  #finishOpen(id: number, result: MutationResult): void {
    const { attachments, context, renewals } = this.#gateway;
    const { responder } = this.#connection;
    if ('error' in result || result.response.type !== 'sessionOpen') return responder.respond(id, result, null);
    const { session } = result.response;
    // A retried open must not take the session from a connection that has resumed it in the meantime.
    const isUnclaimed = context.machine.session(session)?.epoch === 0;
    if (isUnclaimed && attachments.attach(session, 0, this)) this.#attached.add(session);
    if (!result.repeated) return responder.respond(id, result, null);
    // The TTL has been running since the first attempt, but the client counts from this one. Renew before responding.
    renewals.renew([session], (ttlsMs) => {
      if (ttlsMs === null) responder.reject(id, unconfirmedError('session', 'unknown'));
      else if (ttlsMs[0] === null) responder.reject(id, expiredError(session));
      else responder.respond(id, result, null);
    });
  }

  resume({ id, sessions: claims }: SessionResume, bytes: number): void {
    const { outbox, responder, window } = this.#connection;
    this.#connection.charge(costMs.write + claims.length * costMs.step);
    const leaveWindow = window.enter(bytes);
    this.claim(claims, (sessions) => {
      leaveWindow();
      if (sessions === null) responder.reject(id, unconfirmedError('sessions'));
      else outbox.add({ type: 'sessionsResumed', id, sessions });
    });
  }

  /**
   * Moves sessions to this connection and renews them. The new epochs go through the log, so a command with an older
   * epoch is rejected no matter which member received it.
   */
  claim(claims: readonly SessionClaim[], done: ClaimCallback): void {
    if (claims.length === 0) return done([]);
    const { attachments, cluster, context, writes } = this.#gateway;
    const { access: caller, responder, writer } = this.#connection;
    // Fail fast, so that the client can try another member before its sessions expire.
    if (cluster.leaderId === null) return done(null);
    const sessions = claims.map(({ epoch, secret, session }) => ({ session, secretHash: context.hash(secret), epoch }));
    const operation = encodeOperation({ type: 'sessionAttach', sessions });
    const respond = (result: MutationResult): void => {
      if ('error' in result || result.response.type !== 'sessionAttach') return done(null);
      const outcomes = result.response.sessions;
      const granted: LeaseId[] = [];
      for (const [i, { epoch, session }] of claims.entries()) {
        if ((outcomes[i]?.ttlMs ?? null) !== null && attachments.attach(session, epoch, this)) granted.push(session);
      }
      this.#renewClaimed(claims, granted, done);
    };
    // A claim is not idempotent, because each epoch can be used once. The client retries with a larger epoch.
    const intent: Intent = {
      identity: { by: 'none' },
      author: responder.author,
      reason: null,
      flow: null,
      rulesIndex: caller.rulesIndex,
      operation,
    };
    const deadlineMs = context.clock.nowMs() + bounds.renewalTimeoutMs;
    const mutation = new Mutation(intent, { from: 'client', writer, caller, respond }, deadlineMs);
    // Bypass the write window, or the sessions could expire behind a flood of writes from the same address.
    this.#claims += claims.length;
    if (this.#claims <= bounds.maxReservedClaims) mutation.slot = 'reserved';
    writes.submit(mutation);
  }

  #renewClaimed(claims: readonly SessionClaim[], granted: readonly LeaseId[], done: ClaimCallback): void {
    const { attachments, renewals } = this.#gateway;
    renewals.renew(granted, (ttlsMs) => {
      if (ttlsMs === null) {
        for (const session of granted) attachments.detach(session, this);
        return done(null);
      }
      for (const { session } of claims) if (attachments.isAttached(session, this)) this.#attached.add(session);
      const ttlBySession = new Map(granted.map((session, i) => [session, ttlsMs[i]]));
      done(claims.map(({ session }) => ({ session, ttlMs: ttlBySession.get(session) ?? null })));
    });
  }

  keepalive({ holds, id, leases }: Keepalive, bytes: number): void {
    const { outbox, responder, window } = this.#connection;
    this.#connection.charge(leases.length * costMs.lease);
    const leaveWindow = window.enter(bytes);
    // A connection that has lost a session must not renew it, or the session could outlive its new owner.
    const fenced = new Set(leases.filter((lease) => this.#isForeignSession(lease)));
    for (const session of fenced) this.notify({ type: 'sessionEnded', session, cause: 'fenced' });
    const renewable = fenced.size === 0 ? leases : leases.filter((lease) => !fenced.has(lease));
    const done = (result: KeepaliveResult | null): void => {
      leaveWindow();
      if (result === null) return responder.reject(id, unconfirmedError('keepalive'));
      const ttls = renewable.map((lease, i) => ({ lease, ttlMs: result.ttlsMs[i] ?? null }));
      outbox.add({ type: 'keepaliveResponse', id, leases: ttls, lost: result.lost });
    };
    this.#gateway.keepalives.submit({ leases: renewable, holds, done });
  }

  #isForeignSession(lease: LeaseId): boolean {
    const { attachments, context } = this.#gateway;
    return !attachments.isAttached(lease, this) && context.machine.session(lease) !== null;
  }

  leaseTimes({ id, leases }: LeaseTimes, bytes: number): void {
    const { outbox, responder, window } = this.#connection;
    this.#connection.charge(costMs.read + leases.length * costMs.lease);
    const leaveWindow = window.enter(bytes);
    this.#gateway.renewals.timeToLive(leases, (remainingMs) => {
      leaveWindow();
      if (remainingMs === null) return responder.reject(id, unconfirmedError('read'));
      const times = leases.map((lease, i) => ({ lease, remainingMs: remainingMs[i] ?? null }));
      outbox.add({ type: 'leaseTimesResponse', id, leases: times });
    });
  }

  /** Throws unless the session is attached to this connection with the given epoch. */
  assertAttached({ epoch, session }: Extract<Identity, { by: 'session' }>): void {
    const current = this.#gateway.attachments.epochOf(session, this);
    if (current === epoch) return;
    if (this.#recentlyEnded.has(session)) throw expiredError(session);
    const problem = current === null ? 'is not attached to this connection' : `has epoch ${current}`;
    throw new ProtocolError('FENCED', `session ${session} ${problem} (the request has epoch ${epoch})`);
  }

  notify(message: MemberMessage): void {
    this.#connection.notify(message);
  }

  sessionEnded(session: LeaseId, cause: SessionEndCause): void {
    this.#attached.delete(session);
    if (cause !== 'fenced') this.#recentlyEnded.add(session);
    for (const oldest of this.#recentlyEnded) {
      if (this.#recentlyEnded.size <= wireLimits.maxSessionsPerConnection) break;
      this.#recentlyEnded.delete(oldest);
    }
    this.notify({ type: 'sessionEnded', session, cause });
  }

  detachAll(): void {
    for (const session of this.#attached) this.#gateway.attachments.detach(session, this);
  }
}

function unconfirmedError(subject: string, outcome: Outcome = 'not-applied'): ProtocolError {
  return new ProtocolError('UNAVAILABLE', `no leader confirmed the ${subject}`, outcome);
}

/** The outcome is unknown, because an earlier attempt may have been applied before the session ended. */
function expiredError(session: LeaseId): ProtocolError {
  return new ProtocolError('SESSION_EXPIRED', `session ${session} has ended`, 'unknown');
}
