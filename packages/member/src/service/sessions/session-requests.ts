import {
  encodeOperation,
  type Keepalive,
  type LeaseId,
  type LeaseTimes,
  limits,
  type Outcome,
  ProtocolError,
  type SessionOpenRequest,
  type SessionResume,
  type SessionSecret,
  wireLimits,
} from '@conclave/protocol';
import type { Caller } from '../../access/caller.ts';
import { bookkeepingSteps } from '../../admission/cost.ts';
import type { Leadership, MemberContext } from '../../component.ts';
import type { PeerMessenger } from '../../peers/messenger.ts';
import type { MemberReports } from '../../replication/member-reports.ts';
import type { Job } from '../job.ts';
import type { Request } from '../request.ts';
import type { MutationResult } from '../writes/mutation.ts';
import { completeWrite, type WriteRequests } from '../writes/write-requests.ts';
import { Attachments } from './attachments.ts';
import { expiredError } from './client-sessions.ts';
import { Keepalives } from './keepalives.ts';
import { type RenewalCallback, Renewals } from './renewals.ts';

const anonymous = { identity: { by: 'none' }, reason: null, emergency: null } as const;

/** Opens sessions, resumes them, and keeps them and plain leases alive. */
export class SessionRequests {
  readonly attachments: Attachments = new Attachments();
  readonly renewals: Renewals;
  readonly #context: MemberContext;
  readonly #writes: WriteRequests;
  readonly #keepalives: Keepalives;
  readonly #reports: MemberReports;
  readonly #hasQuorum: () => boolean;

  constructor(
    context: MemberContext,
    writes: WriteRequests,
    messenger: PeerMessenger,
    reports: MemberReports,
    hasQuorum: () => boolean,
  ) {
    this.#hasQuorum = hasQuorum;
    this.#context = context;
    this.#writes = writes;
    this.#reports = reports;
    this.renewals = new Renewals(context, messenger);
    this.#keepalives = new Keepalives(context, this.renewals);
  }

  /** Counts clients and not sessions, because those without a session compete for the same handshakes. */
  get #defaultTtlMs(): number {
    const { largeFleetClients, longMs, shortMs } = this.#context.tuning.defaultTtl;
    return this.#reports.clusterConnections > largeFleetClients ? longMs : shortMs;
  }

  open(request: Request, { metadata, secret, ttlMs: requestedMs }: SessionOpenRequest): Job {
    const { flow, sessions } = request.client;
    const limit = wireLimits.maxSessionsPerConnection;
    if (sessions.count >= limit) {
      const message = `this connection has ${sessions.count} sessions, the limit is ${limit}`;
      throw new ProtocolError('LIMIT_EXCEEDED', message, 'not-applied', { limit });
    }
    const ttlMs = requestedMs ?? this.#defaultTtlMs;
    const operation = encodeOperation({ type: 'sessionOpen', ttlMs, secretHash: this.#context.hash(secret), metadata });
    // Opening twice with one secret yields the same session. No idempotency key is needed, so sessions can still be
    // opened when the idempotency key table is full.
    const write = { ...anonymous, ifLost: 'resend', flow, operation } as const;
    return this.#writes.job(request, write, bookkeepingSteps, (result) => this.#opened(request, result));
  }

  #opened(request: Request, result: MutationResult): void {
    if ('error' in result || result.response.type !== 'sessionOpen') return completeWrite(request, result);
    const { session } = result.response;
    // A retried open must not take the session from a client that has resumed it in the meantime.
    if (this.#context.machine.session(session)?.epoch === 0) request.client.sessions.attach(session, 0);
    if (!result.repeated) return completeWrite(request, result);
    // The TTL has been running since the first attempt, but the client counts from this one. Renew before responding.
    this.renewals.renew([session], [], (ttlsMs) => {
      if (ttlsMs === null) request.fail(unconfirmedError('session', 'unknown'));
      else if (ttlsMs[0] === null) request.fail(expiredError(session));
      else completeWrite(request, result);
    });
  }

  /**
   * Moves sessions to this client and renews them. The new epochs go through the log, so a command with an older epoch
   * is rejected no matter which member received it. Keepalives need not wait for that, because they change no state.
   */
  resume(request: Request, { id, sessions: claims }: SessionResume): Job {
    const { caller } = request.client;
    const valid = claims.filter((claim) => this.mayClaim(caller, claim));
    for (const { epoch, session } of valid) request.client.sessions.claim(session, epoch);
    if (claims.length === 0 || !(caller.permissions.mayChange || valid.length > 0)) {
      // A sender that may only read gets no log entry for a claim that must fail.
      if (claims.some(({ session }) => session >= this.#context.machine.nextLease)) throw unconfirmedError('sessions');
      const sessions = claims.map(({ session }) => ({ session, ttlMs: null }));
      return { request, execute: () => request.complete({ type: 'sessionsResumed', id, sessions }) };
    }
    const { hash, tuning } = this.#context;
    if (!this.renewals.expectsLeader) throw unconfirmedError('sessions');
    // A hello fails fast, so that the client can try another member before its sessions expire. Other claims get the
    // default deadline, because the SDK looks for another member while it waits for them.
    if (request.envelope.isHello === true) request.deadlineMs = request.startedMs + tuning.renewalTimeoutMs;
    const sessions = claims.map(({ epoch, secret, session }) => ({ session, secretHash: hash(secret), epoch }));
    const operation = encodeOperation({ type: 'sessionAttach', sessions });
    // A claim is not idempotent, because each epoch can be used once. The client retries with a larger epoch.
    const write = { ...anonymous, ifLost: 'fail', flow: null, operation } as const;
    // Each hash is a buffer, which takes ten times its length.
    const kept = claims.map(({ epoch, session }) => ({ session, epoch }));
    return this.#writes.job(request, write, claims.length, (result) => this.#claimed(request, kept, result));
  }

  /** Whether the caller has the session's secret, and no other principal owns it. */
  mayClaim({ principal }: Caller, { secret, session }: SessionSecret): boolean {
    const { hash, machine } = this.#context;
    return machine.sessionWithSecret(hash(secret)) === session && (machine.ownerOf(session) ?? principal) === principal;
  }

  #claimed(request: Request, claims: readonly { session: LeaseId; epoch: number }[], result: MutationResult): void {
    if ('error' in result || result.response.type !== 'sessionAttach')
      return request.fail(unconfirmedError('sessions'));
    const { sessions } = request.client;
    const outcomes = result.response.sessions;
    const granted = claims
      .filter(({ epoch, session }, i) => (outcomes[i]?.ttlMs ?? null) !== null && sessions.attach(session, epoch))
      .map(({ session }) => session);
    this.renewals.renew(granted, [], (ttlsMs) => {
      if (ttlsMs === null) {
        for (const session of granted) sessions.detach(session);
        return request.fail(unconfirmedError('sessions'));
      }
      const ttlBySession = new Map(granted.map((session, i) => [session, ttlsMs[i]]));
      const ttls = claims.map(({ session }) => ({ session, ttlMs: ttlBySession.get(session) ?? null }));
      request.complete({ type: 'sessionsResumed', id: request.id, sessions: ttls });
    });
  }

  keepalive(request: Request, { holds, id, leases }: Keepalive): Job {
    const { client } = request;
    // A client that has lost a session must not renew it, or the session could outlive its new owner.
    const isForeign = (lease: LeaseId): boolean => {
      const session = this.#context.machine.session(lease);
      return session !== null && !client.sessions.mayRenew(session);
    };
    let renewable = leases;
    if (leases.some(isForeign)) {
      for (const session of new Set(leases.filter(isForeign)))
        client.notify({ type: 'sessionEnded', session, cause: 'fenced' });
      renewable = leases.filter((lease) => !isForeign(lease));
    }
    const done: RenewalCallback = (ttlsMs, lost, isReprieve) => {
      if (isReprieve === true && renewable === leases) return request.fail(this.#reprieve());
      if (ttlsMs === null) return request.fail(unconfirmedError('keepalive'));
      const ttls = renewable.map((lease, i) => ({ lease, ttlMs: ttlsMs[i] ?? null }));
      request.complete({
        type: 'keepaliveResponse',
        id,
        leases: ttls,
        lost,
        hasQuorum: this.#hasQuorum(),
        defaultTtlMs: this.#defaultTtlMs,
      });
    };
    return { request, execute: () => this.#keepalives.submit({ leases: renewable, holds, done }) };
  }

  /** It is an error, because only a client that checks its own deadline may count it as a renewal. */
  #reprieve(): ProtocolError {
    const reprievedTtlMs = Math.min(this.#context.tuning.leaseCheckpoints.aboveTtlMs, limits.maxTtlMs);
    const message = 'the new leader still replicates the writes of the previous one';
    return new ProtocolError('UNAVAILABLE', message, 'not-applied', { reprievedTtlMs });
  }

  leaseTimes(request: Request, { id, leases }: LeaseTimes): Job {
    const done = (remainingMs: readonly (number | null)[] | null): void => {
      if (remainingMs === null) return request.fail(unconfirmedError('read'));
      const times = leases.map((lease, i) => ({ lease, remainingMs: remainingMs[i] ?? null }));
      request.complete({ type: 'leaseTimesResponse', id, leases: times });
    };
    return { request, execute: () => this.renewals.timeToLive(leases, done) };
  }

  leadershipChanged(leadership: Leadership): void {
    this.renewals.leadershipChanged(leadership);
  }

  stop(): void {
    this.#keepalives.stop();
    this.renewals.stop();
  }
}

function unconfirmedError(subject: string, outcome: Outcome = 'not-applied'): ProtocolError {
  return new ProtocolError('UNAVAILABLE', `no leader confirmed the ${subject}`, outcome);
}
