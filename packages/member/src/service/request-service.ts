import type { Entry, Index, MemberId } from '@conclave/core';
import {
  type ClientDetails,
  type ClientOperation,
  checkClientMessage,
  decodeClientOperation,
  type Flow,
  type LeaseId,
  ProtocolError,
  toErrorBody,
} from '@conclave/protocol';
import type { Applied } from '@conclave/state-machine';
import { AccessControl } from '../access/access-control.ts';
import { MemberQuotas } from '../access/member-quotas.ts';
import type { Admission } from '../admission/admission.ts';
import type { Component, Leadership, MemberContext } from '../component.ts';
import type { Channel } from '../environment.ts';
import { toRequestError } from '../errors.ts';
import type { Peers } from '../peers/peers.ts';
import type { Replication } from '../replication/replication.ts';
import type { WatchHub } from '../watch/watch-hub.ts';
import { AdminRequests, type StatsService } from './admin-requests.ts';
import { Authorizer } from './authorizer.ts';
import type { Call, Envelope, Reply } from './calls.ts';
import { ClusterView } from './cluster-view.ts';
import type { Job } from './job.ts';
import { ProofRequests } from './proof-requests.ts';
import { ReadJob, type ReadServices } from './reads/read-job.ts';
import { ReadPipeline } from './reads/read-pipeline.ts';
import { Staleness } from './reads/staleness.ts';
import { Request, recordOutcome } from './request.ts';
import { checkRequestSize } from './request-size.ts';
import { RequestTrace } from './request-trace.ts';
import { type ClientServices, type ClientTransport, ServiceClient } from './service-client.ts';
import { type Credentials, ServiceClients } from './service-clients.ts';
import { Exits } from './sessions/exits.ts';
import { type JoinedSession, JoinedSessions } from './sessions/joined-sessions.ts';
import { SessionRequests } from './sessions/session-requests.ts';
import { WritePipeline } from './writes/write-pipeline.ts';
import { WriteRequests } from './writes/write-requests.ts';

interface ServiceDependencies {
  readonly admission: Admission;
  readonly peers: Peers;
  readonly replication: Replication;
  readonly watches: WatchHub;
  readonly stats: () => StatsService;
  /** Returns the reason why this member rejects clients, or `null`. */
  readonly unready: () => string | null;
}

/**
 * Serves the requests of all clients, whatever their transport.
 *
 * A transport calls `open` and `authenticate` for each client, `submit` for each call, and `ServiceClient.close` at the
 * end. `gateway/connection.ts` does that for WebSocket, and `promises/` for the HTTP and etcd APIs.
 *
 * Every request takes the same five steps (`#serve`), except that a call which controls a stream has no job to admit
 * and execute. This is the path of a put:
 *
 * ```text
 * socket ─► Inbox ─► submit ─► authorize   `Authorizer`: may the caller write this key?
 *                              validate    `WriteRequests.mutate`: checks the put, and returns a `Job`
 *                              admit       `JobQueue`: waits for the client's turn and for room in the log
 *                              execute     `WritePipeline`: proposes to Raft, or forwards to the leader
 * socket ◄─ Outbox ◄────────── respond     once this member has applied the entry
 * ```
 */
export class RequestService implements Component {
  readonly access: AccessControl;
  readonly cluster: ClusterView;
  readonly quotas: MemberQuotas;
  readonly writes: WritePipeline;
  readonly #context: MemberContext;
  readonly #watches: WatchHub;
  readonly #divergence: Replication['divergence'];
  readonly #clientServices: ClientServices;
  readonly #clients: ServiceClients;
  readonly #authorizer: Authorizer;
  readonly #readServices: ReadServices;
  readonly #reads: ReadPipeline;
  readonly #writeRequests: WriteRequests;
  readonly #sessions: SessionRequests;
  readonly #exits: Exits;
  readonly #joined: JoinedSessions;
  readonly #proofs: ProofRequests;
  readonly #admin: AdminRequests;
  #nextClient = 1;

  constructor(context: MemberContext, dependencies: ServiceDependencies) {
    const { admission, peers, replication, stats, unready, watches } = dependencies;
    const { barrier, driver, transfers } = replication;
    this.#context = context;
    this.#watches = watches;
    this.#divergence = replication.divergence;
    this.access = new AccessControl(context, barrier);
    this.cluster = new ClusterView(context, peers.membership, this.access.policy);
    this.quotas = new MemberQuotas(context);
    this.writes = new WritePipeline(context, {
      checkpointer: replication.checkpointer,
      driver,
      transfers,
      messenger: peers.messenger,
      admission,
    });
    this.#authorizer = new Authorizer(this.access, admission.scheduler, (request, call) => this.#serve(request, call));
    const staleness = new Staleness(context, barrier);
    this.#readServices = { clock: context.clock, machine: context.machine, quotas: this.quotas, staleness };
    this.#reads = new ReadPipeline(context, barrier);
    this.#writeRequests = new WriteRequests(context, this.writes.pending, this.access.policy);
    const hasQuorum = (): boolean => this.hasQuorum;
    this.#sessions = new SessionRequests(context, this.#writeRequests, peers.messenger, replication.reports, hasQuorum);
    this.#exits = new Exits(context, this.writes);
    this.#joined = new JoinedSessions(this.access);
    this.#proofs = new ProofRequests(context);
    this.#admin = new AdminRequests(context, replication, this.access, this.writes, stats);
    this.#clients = new ServiceClients(this.access, this.writes, admission.scheduler, unready, (present) => {
      // Only a member with clients needs prompt entries, commit notices and a recent staleness bound.
      driver.push({ type: 'waiters', present });
      if (present) staleness.start();
      else staleness.stop();
    });
    const onClosed = (client: ServiceClient): void => {
      for (const part of [this.#clients, this.#authorizer, this.writes.clients, this.#admin, this.#exits])
        part.clientClosed(client);
    };
    const { attachments } = this.#sessions;
    this.#clientServices = { access: this.access, admission, attachments, quotas: this.quotas, watches, onClosed };
  }

  /** Whether this member has a leader and keeps up with it. */
  get hasQuorum(): boolean {
    return this.#admin.hasQuorum;
  }

  /** Registers a new client. It accepts calls once `authenticate` has succeeded. */
  open(transport: ClientTransport): ServiceClient {
    return this.#clients.add(new ServiceClient(this.#clientServices, transport, this.#nextClient++));
  }

  /** Calls `done` if the client is accepted, possibly within this call. Otherwise disconnects it. */
  authenticate(client: ServiceClient, credentials: Credentials, done: () => void): void {
    this.#clients.authenticate(client, credentials, this.cluster.referral, done);
  }

  /** Lets an authenticated client use the session that has this secret. Rejects with `ProtocolError`. */
  async joinSession(client: ServiceClient, secret: Uint8Array): Promise<JoinedSession> {
    return this.#joined.join(client, secret);
  }

  /**
   * Serves one call. A call with an ID gets exactly one reply, unless the client closes first.
   *
   * The call is checked against the protocol's schema here, so no transport can pass on a value that the log or a
   * peer would reject. Only a call that `isDecoded` has passed that check already.
   */
  submit(client: ServiceClient, call: Call, envelope: Envelope): void {
    if (client.state === 'new') throw new Error(`${call.type} was submitted on a client that is not authenticated`);
    if (!client.isClosed) this.#serve(new Request(this.#context, client, call, envelope, this.#respond), call);
  }

  #serve(request: Request, call: Call): void {
    try {
      if (request.envelope.isDecoded !== true) checkClientMessage(call);
      const operation = this.#decodeOperation(request, call);
      if (!this.#authorizer.allows(request, call, operation)) return;
      const { dispute } = this.#divergence;
      if (dispute !== null && !isServedInDispute(call, operation)) throw new ProtocolError('UNAVAILABLE', dispute);
      const job = this.#validate(request, call, operation as ClientOperation);
      if (job === null) request.complete(null);
      else this.#admit(request, job);
    } catch (error) {
      request.fail(error);
    }
  }

  /** An operation arrives as the bytes that go into the log, so that no member has to encode it again. */
  #decodeOperation(request: Request, call: Call): ClientOperation | null {
    if (call.type !== 'mutate' && call.type !== 'query') return null;
    const operation = decodeClientOperation(call.operation);
    const { followsRequestBytes } = request.client.transport;
    checkRequestSize(operation, call.operation.length, this.#context.machine.clusterQuotas, followsRequestBytes);
    const { traceparent = null } = request.envelope;
    request.operationType = operation.type;
    if (traceparent !== null) request.trace ??= new RequestTrace(this.#context, traceparent, operation.type);
    return operation;
  }

  /** Returns the job for a call, or throws `ProtocolError`. A call that controls a stream takes effect at once. */
  #validate(request: Request, call: Call, operation: ClientOperation): Job | null {
    const { client } = request;
    switch (call.type) {
      case 'mutate':
        return this.#writeRequests.mutate(request, call, operation);
      case 'query':
        return new ReadJob(this.#readServices, request, call, operation);
      case 'sessionOpen':
        return this.#sessions.open(request, call);
      case 'sessionResume':
        return this.#sessions.resume(request, call);
      case 'exiting': {
        const sessions = call.sessions.filter((claim) => this.#sessions.mayClaim(client.caller, claim));
        this.#exits.add(client, { ...call, sessions });
        return null;
      }
      case 'keepalive':
        return this.#sessions.keepalive(request, call);
      case 'leaseTimes':
        return this.#sessions.leaseTimes(request, call);
      case 'proofRequest':
        return this.#proofs.sign(request, call);
      case 'authenticate':
        return this.#clients.renewCredentials(request, call, () => client.admit(this.#admin.describeAccess(request)));
      case 'accessRequest':
        return this.#admin.describeAccess(request);
      case 'ping':
        return this.#admin.ping(request);
      case 'statusRequest':
        return this.#admin.status(request, call);
      case 'statsRequest':
        return this.#admin.queryStats(request, call);
      case 'backupRead':
        return this.#admin.readBackup(request, call);
      case 'transferLeadership':
        return this.#admin.transferLeadership(request, call);
      case 'issuerCheck':
        return this.#admin.checkIssuer(request, call);
      case 'statsSubscribe':
        this.#admin.subscribeToStats(client, call.on);
        return null;
      case 'watchCreate':
      case 'watchCredit':
      case 'watchCancel':
      case 'progressRequest':
        client.watches.handle(call);
        return null;
    }
  }

  /** A read first waits for a state that is recent enough. Each job then runs when its client has room for it. */
  #admit(request: Request, job: Job): void {
    const { client } = request;
    if (job.recheck !== undefined) request.toRecheck = job;
    if (job.consistency === undefined) client.admit(job);
    else this.#reads.wait(client, job);
  }

  readonly #respond = (request: Request, result: Reply | ProtocolError | null): void => {
    try {
      this.#reply(request, result);
    } catch (error) {
      // The response could not be produced, but a write has taken effect all the same.
      const { code, details, message } = toRequestError(this.#context, error, 'unknown');
      const failure = new ProtocolError(
        code,
        message,
        request.callType === 'query' ? 'not-applied' : 'unknown',
        details,
      );
      request.trace = null;
      request.toRecheck = null;
      if (result instanceof ProtocolError) request.client.abort(failure);
      else this.#respond(request, failure);
    }
  };

  #reply(request: Request, result: Reply | ProtocolError | null): void {
    const { callType, envelope, id, client } = request;
    // The rules in the state that was read decide, so a linearizable read respects every acknowledged revocation.
    const mustRecheck = !client.isClosed && client.caller.permissions !== request.permissions;
    const outcome = (mustRecheck ? request.toRecheck?.recheck?.() : null) ?? result;
    recordOutcome(this.#context, request, outcome);
    if (client.isClosed || outcome === null) return;
    if (!(outcome instanceof ProtocolError)) envelope.respond(outcome);
    else if (request.expectsReply) envelope.respond({ type: 'error', id, error: toErrorBody(outcome) });
    else if (outcome.code === 'PROTOCOL' || outcome.code === 'INTERNAL') client.end(outcome, null);
    else if (callType === 'watchCreate') client.notify({ type: 'watchEnded', watch: id, error: toErrorBody(outcome) });
  }

  get counts(): Record<'connections' | 'sessions' | 'watches' | 'pending', number> {
    let pending = this.writes.pending.count;
    let connections = 0;
    for (const { isStandby, waitingWrites } of this.#clients.all) {
      pending += waitingWrites;
      if (!isStandby) connections++;
    }
    return { connections, sessions: this.#sessions.attachments.count, watches: this.#watches.count, pending };
  }

  /** The connections that hold a lock and have few requests and watches. */
  get quietHolders(): ReadonlySet<Flow> {
    const holdsLock = (session: LeaseId): boolean => (this.#context.machine.describeLease(session)?.holds ?? 0) > 0;
    const quiet = [...this.#clients.all].filter(
      ({ requests, watches }) => requests.counted + watches.memory.counted === 0,
    );
    return new Set(quiet.filter(({ sessions }) => sessions.ids.some(holdsLock)).map(({ flow }) => flow));
  }

  get clients(): ClientDetails[] {
    const active = [...this.#clients.all].filter(({ isStandby }) => !isStandby);
    return active.map(({ author, output, pendingRequests, sessions, sinceMs, transport, watches }) => ({
      author,
      address: transport.address ?? null,
      labels: transport.labels ?? '',
      sinceMs,
      bufferedBytes: output.used,
      ...watches.lagBehind(this.#context.machine.revision),
      sessions: sessions.count,
      session: sessions.ids[0] ?? null,
      pending: pendingRequests,
    }));
  }

  start(): void {
    this.#clients.start();
  }

  sweep(): void {
    for (const part of [this.writes, this.#reads, this.#clients]) part.sweep(this.#context.clock.nowMs());
  }

  leadershipChanged(leadership: Leadership): void {
    this.cluster.leadership = leadership;
    for (const part of [this.writes, this.#sessions, this.#reads, this.#admin]) part.leadershipChanged(leadership);
  }

  applied(entry: Entry, result: Applied, position: number): void {
    // The response comes first: it may attach the session that the notifications are for.
    this.writes.clients.waiters.applied(entry, result, position);
    this.#sessions.attachments.notify(result.notifications);
    this.#joined.notify(result.notifications);
    if (this.cluster.leaderId === this.#context.settings.id) {
      if (result.action !== null) this.access.auditor.committed(result.action);
      for (const notice of result.notifications) if (notice.type === 'revoked') this.access.auditor.revoked(notice);
    }
    this.#clients.applyRules();
  }

  appliedUpTo(index: Index): void {
    this.writes.appliedUpTo(index);
    this.#reads.stateAdvanced();
  }

  snapshotInstalled(index: Index): void {
    this.writes.clients.waiters.skipTo(index);
    this.#clients.applyRules();
  }

  messagesLost(peer: MemberId, channel: Channel): void {
    if (peer !== this.cluster.leaderId) return;
    this.#sessions.renewals.leaderDisconnected(channel);
    this.writes.leaderDisconnected(channel);
  }

  /** Disconnects all clients, so that they move to another member. */
  redirectClients(reason: string): void {
    this.#clients.redirect(reason);
  }

  stop(reason: ProtocolError): void {
    // Fail pending requests before disconnecting, so that each client learns their exact outcome.
    this.#readServices.staleness.stop();
    for (const part of [this.#admin, this.writes, this.#sessions, this.#reads]) part.stop();
    for (const client of this.#clients.all) {
      client.failWaiting(new ProtocolError('UNAVAILABLE', 'this member is stopping'));
      client.end(reason, 0);
    }
  }
}

const adminRequests: ReadonlySet<Call['type'] | ClientOperation['type']> = new Set([
  'authenticate',
  'accessRequest',
  'ping',
  'statusRequest',
  'statsRequest',
  'statsSubscribe',
  'transferLeadership',
  'members',
  'memberAdd',
  'memberUpdate',
  'memberRole',
] as const);

/** Returns whether a member whose state is disputed serves the call. An operator needs these to end the dispute. */
export function isServedInDispute(call: Call, operation: ClientOperation | null): boolean {
  // Every handshake includes this call.
  if (call.type === 'sessionResume') return call.sessions.length === 0;
  return adminRequests.has((operation ?? call).type);
}
