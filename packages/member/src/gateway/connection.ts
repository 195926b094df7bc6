import {
  type Authenticate,
  type ClientDetails,
  type ClientMessage,
  type ClientOperation,
  decodeClientOperation,
  decodeOperation,
  type Hello,
  isReadOnly,
  type MemberMessage,
  type Mutate,
  missingForOperation,
  negotiateVersion,
  originalClusterId,
  ProtocolError,
  type QueryRequest,
  type Traced,
  toErrorBody,
  type WatchCreate,
  wireLimits,
} from '@conclave/protocol';
import { Caller } from '../access/caller.ts';
import { clientIdentity } from '../access/client-identity.ts';
import { Budget } from '../admission/budget.ts';
import { costMs, stepsOf } from '../admission/cost.ts';
import { FrameQueue } from '../admission/frame-queue.ts';
import type { QuotaAccount } from '../admission/member-quotas.ts';
import { RequestWindow } from '../admission/request-window.ts';
import { Writer } from '../admission/write-window.ts';
import { assertCommandEnabled, commandsOf } from '../command-level.ts';
import type { Cancel, ClientSocket } from '../environment.ts';
import { bounds } from '../settings.ts';
import { WatchClient } from '../watch/watch-client.ts';
import { AdminRequests, type StatsService } from './admin-requests.ts';
import type { Gateway } from './gateway.ts';
import { Outbox } from './outbox.ts';
import { Activity } from './placement/activity.ts';
import { ProofRequests } from './proof-requests.ts';
import type { PendingRead } from './reads/read-pipeline.ts';
import { toQuery, toWaitingQuery } from './reads/waiting-query.ts';
import { RequestAuthorizer } from './request-authorizer.ts';
import { RequestTrace } from './request-trace.ts';
import { Responder } from './responder.ts';
import { ConnectionSessions } from './sessions/connection-sessions.ts';
import { LargeCommand } from './writes/large-command.ts';
import { Mutation, type MutationResult } from './writes/mutation.ts';

/** Retry delay suggested to a client whose handshake failed for lack of a leader. */
const leaderlessRetryMs = 100;
/** Retry delay suggested to a client whose principal has too many connections. */
const overQuotaRetryMs = 1_000;

/** One client connection: performs the handshake, authorizes each request and passes it to the right pipeline. */
export class ClientConnection {
  /** Sequence number of this connection on this member. Newer connections have larger numbers. */
  readonly order: number;
  /** The name under which shared resources are counted. The principal replaces the host before any are taken. */
  readonly address: { client: string; readonly connection: number };
  readonly access: Caller;
  readonly outbox: Outbox;
  readonly responder: Responder;
  readonly window: RequestWindow;
  readonly activity: Activity = new Activity();
  writer: Writer;
  readonly #gateway: Gateway;
  readonly #socket: ClientSocket;
  readonly #budget: Budget;
  readonly #quota: QuotaAccount;
  readonly #frames: FrameQueue;
  readonly #authorizer: RequestAuthorizer;
  readonly #sessions: ConnectionSessions;
  readonly #watches: WatchClient;
  readonly #proofs: ProofRequests;
  readonly #admin: AdminRequests;
  readonly #cancelHelloTimer: Cancel;
  readonly #connectedAtMs: number;
  /** Notifications held back during the handshake, because the welcome must be the first message. */
  readonly #deferred: MemberMessage[] = [];
  /** The latest trace context. It applies to the next request if the IDs match. */
  #traceContext: Traced | null = null;
  #isRenewingCredentials = false;
  #state: 'new' | 'authenticating' | 'handshake' | 'open' | 'closed' = 'new';

  constructor(gateway: Gateway, stats: StatsService, socket: ClientSocket, order: number) {
    const { clock, timers } = gateway.context;
    this.#gateway = gateway;
    this.#socket = socket;
    this.order = order;
    this.address = { client: clientIdentity(socket.address), connection: socket.port ?? 1 + (order % 65_535) };
    this.outbox = new Outbox(gateway, {
      socket,
      client: this.address,
      onOverflow: (reason) => this.#disconnectSlowClient(reason),
    });
    this.responder = new Responder(gateway, this.outbox, socket.address);
    this.writer = new Writer(this.address.client);
    this.window = new RequestWindow(gateway.requestTables, this.address);
    this.#budget = new Budget(gateway.throttle, this.address, 'requests');
    this.#frames = new FrameQueue({
      clock,
      scheduler: gateway.frames,
      socket,
      budget: this.#budget,
      window: this.window,
      handle: (message, bytes) => this.#handle(message, bytes),
      failed: (error) => this.#fail(error),
    });
    this.access = new Caller(gateway.access, socket.address);
    this.#authorizer = new RequestAuthorizer(gateway, this, (message, bytes) => {
      try {
        this.#handle(message, bytes);
      } catch (error) {
        this.#fail(error);
      }
    });
    this.#sessions = new ConnectionSessions(gateway, this);
    this.#quota = gateway.quotas.account('connections', this.access);
    const watchQuota = gateway.quotas.account('watches', this.access);
    this.#watches = new WatchClient(gateway.watches, this.outbox, this.address, watchQuota);
    this.#proofs = new ProofRequests(gateway, this, this.#sessions);
    this.#admin = new AdminRequests(gateway, stats, this);
    this.#connectedAtMs = clock.wallMs();
    this.#cancelHelloTimer = timers.after(bounds.helloTimeoutMs, () => this.#handshakeTimedOut());
  }

  /** True from the welcome until the connection closes. */
  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  /** Whether another member would take over the sessions and watches without delay. */
  get isMovable(): boolean {
    const { cluster, quotas } = this.#gateway;
    if (!this.isOpen || this.#sessions.count > bounds.maxReservedClaims) return false;
    return quotas.fitsOnOneMember(this.access.principal, cluster.members.length);
  }

  receive(frame: Uint8Array): void {
    this.#frames.receive(frame);
  }

  #handle(message: ClientMessage, bytes: number): void {
    if (message.type === 'hello') return this.#hello(message);
    if (this.#state !== 'open') throw new ProtocolError('PROTOCOL', `${message.type}: received before the welcome`);
    if (!this.#authorizer.admit(message, bytes)) return;
    switch (message.type) {
      case 'mutate':
        return this.#mutate(message, bytes);
      case 'query':
        return this.#query(message, bytes);
      case 'sessionOpen':
        return this.#sessions.open(message, bytes);
      case 'sessionResume':
        return this.#sessions.resume(message, bytes);
      case 'keepalive':
        return this.#sessions.keepalive(message, bytes);
      case 'leaseTimes':
        return this.#sessions.leaseTimes(message, bytes);
      case 'proofRequest':
        return this.#proofs.handle(message, bytes);
      case 'watchCreate':
        return this.#createWatch(message);
      case 'watchCredit':
        return this.#watches.credit(message);
      case 'watchCancel':
        return this.#watches.cancel(message);
      case 'progressRequest':
        return this.#watches.progress(message);
      case 'authenticate':
        return this.#renewCredentials(message, bytes);
      case 'accessRequest':
        return this.#admin.describeAccess(message.id, bytes);
      case 'issuerCheck':
        return this.#admin.checkIssuer(message, bytes);
      case 'ping':
        return this.#admin.ping(message, bytes);
      case 'statusRequest':
        return this.#admin.status(message, bytes);
      case 'transferLeader':
        return this.#admin.transferLeader(message, bytes);
      case 'backupRead':
        return this.#admin.readBackup(message, bytes);
      case 'statsSubscribe':
        return this.#admin.subscribeToStats(message.on);
      case 'statsRequest':
        return this.#admin.queryStats(message, bytes);
      case 'traced':
        this.#traceContext = message;
    }
  }

  #hello(hello: Hello): void {
    if (this.#state !== 'new') throw new ProtocolError('PROTOCOL', 'hello: received twice');
    const version = negotiateVersion(hello.minVersion, hello.maxVersion);
    this.#state = 'authenticating';
    this.#authenticate(hello, (error) => {
      if (error === null) this.#welcome(hello, version);
      else this.goodbye(error, error.code === 'UNAVAILABLE' ? leaderlessRetryMs : null);
    });
  }

  #authenticate({ credentials, type }: Authenticate | Hello, done: (error: ProtocolError | null) => void): void {
    if (credentials?.includes('.') === true) this.charge(costMs.jwt);
    this.#gateway.access.authenticate(
      this.access,
      { credentials, isHostAdmin: this.#socket.isHostAdmin },
      type,
      (error) => {
        if (!this.isClosed) done(error);
      },
    );
  }

  #welcome(hello: Hello, version: number): void {
    const { settings, traced } = this.#gateway.context;
    // A restored cluster accepts the clients of the original. They detect the restore from the incarnation.
    if (hello.clusterId !== null && originalClusterId(hello.clusterId) !== originalClusterId(settings.clusterId)) {
      const message = `this is cluster ${settings.clusterId}, not ${hello.clusterId}: check the endpoints, or restart the client`;
      return this.#closeWithError(new ProtocolError('INVALID_ARGUMENT', message));
    }
    const refusal = this.#quota.refusal();
    if (refusal !== null) return this.#closeWithError(refusal, overQuotaRetryMs);
    this.#quota.use(1);
    const { principal } = this.access;
    if (principal !== null) {
      this.address.client = this.access.shareName;
      this.writer = new Writer(this.address.client);
    }
    this.charge(hello.sessions.length * costMs.step);
    this.#state = 'handshake';
    this.responder.author = principal ?? hello.author;
    this.#sessions.claim(hello.sessions, (sessions) => {
      if (this.#state !== 'handshake') return;
      if (sessions === null) {
        const error = new ProtocolError('UNAVAILABLE', 'no leader confirmed the sessions');
        return this.#closeWithError(error, leaderlessRetryMs);
      }
      this.#state = 'open';
      this.#cancelHelloTimer();
      this.#socket.welcomed?.();
      this.outbox.add({
        type: 'welcome',
        version,
        tracing: traced !== undefined,
        ...this.#gateway.cluster,
        windowRequests: bounds.windowRequests,
        windowBytes: bounds.windowBytes,
        maxFrameBytes: wireLimits.maxClientFrameBytes,
        sessions,
        access: this.access.describe(),
      });
      for (const message of this.#deferred.splice(0)) this.outbox.add(message);
    });
  }

  #renewCredentials(message: Authenticate, bytes: number): void {
    const { id } = message;
    if (this.access.principal === null || this.#isRenewingCredentials) {
      const problem = this.#isRenewingCredentials ? 'another one is in progress' : 'the hello had no credentials';
      return this.responder.reject(id, new ProtocolError('INVALID_ARGUMENT', `authenticate: ${problem}`));
    }
    this.#isRenewingCredentials = true;
    const { permissions } = this.access;
    this.#authenticate(message, (error) => {
      this.#isRenewingCredentials = false;
      if (error !== null) return this.responder.reject(id, error);
      // A new JWT may give fewer roles than the old one.
      if (this.access.permissions !== permissions) this.#recheckStreams();
      this.#admin.describeAccess(id, bytes);
    });
  }

  /** Applies the current rules and time. Closes the connection if its credentials are no longer valid. */
  recheckAccess(mayForbidWatches: boolean): void {
    if (this.#state !== 'handshake' && this.#state !== 'open') return;
    const refusal = this.access.refresh();
    if (refusal !== null) {
      this.access.auditRefusal(refusal, 'connection');
      this.goodbye(refusal, null);
    } else if (mayForbidWatches) this.#recheckStreams();
  }

  #recheckStreams(): void {
    this.#watches.recheck(this.access);
    if (!this.access.permissions.allows('cluster read')) this.#admin.subscribeToStats(false);
  }

  #handshakeTimedOut(): void {
    if (this.#state === 'new') {
      this.#closeWithError(new ProtocolError('PROTOCOL', `no hello within ${bounds.helloTimeoutMs} ms`));
    } else {
      const message = `the ${this.#state === 'handshake' ? 'sessions' : 'credentials'} could not be confirmed in time`;
      this.#closeWithError(new ProtocolError('UNAVAILABLE', message), leaderlessRetryMs);
    }
  }

  #mutate(message: Mutate, bytes: number): void {
    const { deadlineMs, id, identity, operation, reason } = message;
    const { context, scheduler, throttle, writes } = this.#gateway;
    const { clock, machine, meters, settings } = context;
    let decoded: ClientOperation;
    try {
      decoded = decodeClientOperation(operation);
      if (isReadOnly(decoded)) {
        throw new ProtocolError('INVALID_ARGUMENT', `operation: ${decoded.type} only reads, so send it as a query`);
      }
      if (!this.#authorizer.admitOperation(message, bytes, decoded)) return;
      if (decoded.type === 'rulesSet') this.#gateway.access.policy.assertModeAllowed(decoded);
      assertCommandEnabled(decoded.type, machine.level, commandsOf(settings));
      if (identity.by === 'session') this.#sessions.assertAttached(identity);
      if (!machine.hasRoomForResponse(identity, decoded)) {
        throw new ProtocolError('OVERLOADED', "the client's sessions have too many unacknowledged responses");
      }
    } catch (error) {
      return this.responder.reject(id, error, identity);
    }
    const leaveWindow = this.window.enter(bytes);
    const startedMs = clock.nowMs();
    // This closure must not capture `operation` or `identity`. They are views that keep the whole frame in memory.
    const respond = (result: MutationResult): void => {
      leaveWindow();
      const tookMs = clock.nowMs() - startedMs;
      if (!('error' in result)) meters.writes.record(tookMs);
      const { intent, trace } = mutation;
      if (tookMs >= bounds.slowRequestMs) {
        this.responder.logSlow(id, decodeOperation(intent.operation).type, tookMs, intent.identity);
      }
      trace?.end(result);
      this.responder.respond(id, result, null, intent.identity);
    };
    // A session's commands count against the client that opened it.
    const flow = identity.by === 'session' ? null : this.address;
    const mutation = new Mutation(
      { identity, author: this.responder.author, reason, flow, rulesIndex: this.access.rulesIndex, operation },
      { from: 'client', writer: this.writer, caller: this.access, respond },
      this.deadlineAfter(deadlineMs),
      stepsOf(decoded),
    );
    throttle.requested(this.address.client);
    this.activity.count();
    mutation.trace = this.#startTrace(id, decoded.type);
    const responseBytes = machine.estimateResponseBytes(decoded);
    if (responseBytes <= bounds.smallResponseBytes) return writes.submit(mutation);
    writes.limitDeadline(mutation);
    scheduler.submit(new LargeCommand(this.#gateway, this.outbox, mutation, responseBytes), 'command');
  }

  #query(message: QueryRequest, bytes: number): void {
    const { consistency, deadlineMs, id, minRevision, operation } = message;
    let query: ClientOperation;
    try {
      query = decodeClientOperation(operation);
      if (!isReadOnly(query)) {
        throw new ProtocolError('INVALID_ARGUMENT', `operation: ${query.type} writes, so send it as a mutation`);
      }
    } catch (error) {
      return this.responder.reject(id, error);
    }
    if (!this.#authorizer.admitOperation(message, bytes, query)) return;
    const { permissions } = this.access;
    const { context, reads, throttle } = this.#gateway;
    const leaveWindow = this.window.enter(bytes);
    const startedMs = context.clock.nowMs();
    const { type } = query;
    throttle.requested(this.address.client);
    if (consistency !== 'local') this.activity.count();
    this.charge(costMs.read);
    const trace = this.#startTrace(id, type);
    const read: PendingRead = {
      sequence: 0,
      query: toWaitingQuery(query, operation),
      outbox: this.outbox,
      consistency,
      minRevision,
      deadlineMs: this.deadlineAfter(deadlineMs),
      // This closure must not capture `query` or `operation`. They keep the whole frame in memory.
      respond: (outcome) => {
        // The rules in the state that was read decide, so a linearizable read respects every acknowledged revocation.
        const error =
          this.access.permissions === permissions
            ? null
            : this.access.recheck(missingForOperation, toQuery(read.query));
        let result = error === null ? outcome : { error };
        if (type === 'quotas' && 'response' in result) {
          result = { ...result, response: this.#gateway.quotas.complete(result.response) };
        }
        leaveWindow();
        const tookMs = context.clock.nowMs() - startedMs;
        if (!('error' in result)) context.meters.reads.record(tookMs);
        if (tookMs >= bounds.slowRequestMs) this.responder.logSlow(id, type, tookMs);
        trace?.end(result);
        this.responder.respond(id, result, 'error' in result ? null : result.stalenessMs);
      },
    };
    reads.submit(read);
  }

  #createWatch(message: WatchCreate): void {
    const refusal = this.#watches.create(message);
    if (refusal !== null) this.responder.logRejection(message.watch, refusal);
  }

  #startTrace(id: number, type: string): RequestTrace | null {
    return this.#traceContext?.id === id ? new RequestTrace(this.#gateway.context, this.#traceContext, type) : null;
  }

  /** Returns the monotonic deadline of the current request. Time spent in the frame queue counts against it. */
  deadlineAfter(timeoutMs: number | null): number {
    const arrivedMs = this.#frames.waitingSinceMs ?? this.#gateway.context.clock.nowMs();
    return arrivedMs + (timeoutMs ?? bounds.defaultDeadlineMs);
  }

  /** Charges the client for work that the frame queue does not measure. */
  charge(workMs: number): void {
    this.#budget.charge(workMs);
  }

  /** Sends a message that is not a response. */
  notify(message: MemberMessage): void {
    if (this.#state === 'handshake') this.#deferred.push(message);
    else this.outbox.add(message);
  }

  membersChanged(): void {
    if (this.#state !== 'open') return;
    const { leaderId, members } = this.#gateway.cluster;
    this.outbox.add({ type: 'membersChanged', leaderId, members });
  }

  details(): ClientDetails {
    return {
      author: this.responder.author,
      address: this.#socket.address ?? null,
      sinceMs: this.#connectedAtMs,
      bufferedBytes: this.#socket.bufferedBytes,
      ...this.#watches.lagBehind(this.#gateway.context.machine.revision),
      sessions: this.#sessions.count,
      pending: this.window.requests,
    };
  }

  /** Sends `error` to the client and closes the connection. */
  goodbye(error: ProtocolError, retryAfterMs: number | null): void {
    if (this.#state === 'closed') return;
    this.outbox.add({ type: 'goodbye', error: toErrorBody(error), retryAfterMs });
    this.outbox.flush();
    // The flush closes the connection if it overflows the socket's buffer.
    if (this.isClosed) return;
    this.closed();
    this.#socket.close();
  }

  #fail(error: unknown): void {
    if (error instanceof ProtocolError) this.#closeWithError(error);
    else this.#gateway.context.events.failed(error);
  }

  #closeWithError(error: ProtocolError, retryAfterMs: number | null = null): void {
    this.responder.logClosing(error.message, error.code);
    this.goodbye(error, retryAfterMs);
  }

  #disconnectSlowClient(reason: string): void {
    this.responder.logClosing(reason);
    this.closed();
    this.#socket.close();
  }

  /** Releases the connection's resources. Its sessions stay alive until they expire, and can be resumed. */
  closed(): void {
    if (this.isClosed) return;
    this.#state = 'closed';
    this.#cancelHelloTimer();
    this.#frames.close();
    this.outbox.close();
    this.window.close();
    this.#quota.use(0);
    this.#watches.close();
    this.#sessions.detachAll();
    this.#gateway.writes.connectionClosed(this.writer);
    this.#gateway.scheduler.connectionClosed(this.outbox);
    this.#admin.close();
    this.#gateway.connectionClosed(this);
  }
}
