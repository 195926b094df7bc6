import {
  type Broken,
  type ClientAddress,
  type ClientDetails,
  type ClientMessage,
  type ClientOperation,
  type Contended,
  commonVersion,
  decodeClientOperation,
  decodeOperation,
  encodeOperation,
  type Granted,
  type Hello,
  isReadOnly,
  type Keepalive,
  type LeaseId,
  type LeaseTimes,
  type MemberMessage,
  type Mutate,
  minProtocolVersion,
  originalClusterId,
  ProtocolError,
  protocolVersion,
  type QueryRequest,
  type Revision,
  type SessionEndCause,
  type SessionOpenRequest,
  type SessionResume,
  type SessionTtl,
  type Traced,
  toErrorBody,
  wireLimits,
} from '@conclave/protocol';
import { Budget } from '../admission/budget.ts';
import { bookkeepingSteps, costMs, stepsOf } from '../admission/cost.ts';
import { FrameQueue } from '../admission/frame-queue.ts';
import { RequestWindow } from '../admission/request-window.ts';
import type { ClientServices } from '../client/client-services.ts';
import { mustHaveLevel } from '../command-level.ts';
import { asError } from '../defect.ts';
import type { Cancel, ClientSocket } from '../environment.ts';
import { bounds } from '../settings.ts';
import { noWatches, type WatchClient } from '../watch/watch-client.ts';
import { ClusterRequests } from './admin-requests.ts';
import { clientIdentity } from './client-identity.ts';
import { Outbox } from './outbox.ts';
import { RequestTrace } from './request-trace.ts';
import { Replies } from './responder.ts';
import type { Attached } from './sessions/attachments.ts';
import type { KeptAlive } from './sessions/keepalives.ts';
import { LargeCommand } from './writes/large-command.ts';
import { Mutation, type Settled, Writer } from './writes/mutation.ts';

/** When to try a member again that has no leader: about when it may have one. */
const leaderlessRetryMs = 100;

/** One client's connection, from its hello to its end: what it asks, what it is answered, and what it is told unasked. */
export class ClientConnection implements Attached {
  readonly #services: ClientServices;
  readonly #socket: ClientSocket;
  readonly #address: ClientAddress;
  readonly #outbox: Outbox;
  readonly #replies: Replies;
  readonly #window: RequestWindow;
  readonly #frames: FrameQueue;
  readonly #cluster: ClusterRequests;
  readonly #sessions = new Set<LeaseId>();
  /** Ended while they were here, the last few: their requests are told so. */
  readonly #ended = new Set<LeaseId>();
  readonly #helloTimer: Cancel;
  readonly #budget: Budget;
  readonly #writer: Writer;
  readonly order: number;
  readonly #sinceMs: number;
  /** What it is told unasked before the welcome, which comes first. */
  #early: MemberMessage[] = [];
  #watches: WatchClient | null = null;
  /** The last request whose caller traces it. */
  #traced: Traced | null = null;
  #state: 'new' | 'greeting' | 'open' | 'closed' = 'new';

  constructor(services: ClientServices, socket: ClientSocket, order: number) {
    this.#services = services;
    this.order = order;
    this.#socket = socket;
    this.#address = { host: clientIdentity(socket.address), port: socket.port ?? 1 + (order % 65_535) };
    this.#outbox = new Outbox(socket, services, this.#address, (reason) => this.#overrun(reason));
    this.#replies = new Replies(services, this.#outbox, socket.address);
    this.#writer = new Writer(this.#address.host);
    this.#budget = new Budget(services.throttle, this.#address, 'requests');
    this.#window = new RequestWindow(services.requestTables, this.#address);
    this.#frames = new FrameQueue({
      clock: services.clock,
      scheduler: services.frames,
      socket,
      budget: this.#budget,
      window: this.#window,
      handle: (message, bytes) => this.#handle(message, bytes),
      failed: (error) => (error instanceof ProtocolError ? this.#end(error) : services.failed(asError(error))),
    });
    this.#cluster = new ClusterRequests(services, this.#outbox, this.#replies, this.#window);
    this.#sinceMs = services.clock.wallMs();
    this.#helloTimer = services.timers.after(bounds.helloTimeoutMs, () => {
      if (this.#state === 'new')
        this.#end(new ProtocolError('PROTOCOL', `no hello within ${bounds.helloTimeoutMs} ms`));
      else
        this.goodbye(
          new ProtocolError('UNAVAILABLE', 'the sessions could not be confirmed in time'),
          leaderlessRetryMs,
        );
    });
  }

  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  /** `revision`: what the state has. */
  details(revision: Revision): ClientDetails {
    const { address = null, bufferedBytes } = this.#socket;
    const own = { author: this.#replies.author, address, sinceMs: this.#sinceMs, bufferedBytes };
    const watching = this.#watches?.standing(revision) ?? noWatches;
    return { ...own, ...watching, sessions: this.#sessions.size, pending: this.#window.requests };
  }

  receive(frame: Uint8Array): void {
    this.#frames.receive(frame);
  }

  /** Charges the client for time that was spent on this connection outside the member. */
  charge(tookMs: number): void {
    this.#budget.charge(tookMs);
  }

  /** The connection is gone. Its sessions live on, until they are taken over or their time is up. */
  closed(): void {
    if (this.isClosed) return;
    this.#state = 'closed';
    this.#helloTimer();
    this.#frames.close();
    this.#outbox.close();
    this.#window.close();
    this.#watches?.close();
    for (const session of this.#sessions) this.#services.attachments.detach(session, this);
    this.#services.mutations.clientGone(this.#writer);
    this.#services.scheduler.clientGone(this.#outbox);
    this.#cluster.close();
    this.#services.connectionClosed(this);
  }

  /** This member stops: the client is told to go elsewhere. */
  goodbye(error: ProtocolError, retryAfterMs: number | null): void {
    if (this.#state === 'closed') return;
    this.#outbox.add({ type: 'goodbye', error: toErrorBody(error), retryAfterMs });
    this.#outbox.flush();
    // Even this may have been one too many.
    if (this.isClosed) return;
    this.closed();
    this.#socket.close();
  }

  told(message: Granted | Contended | Broken): void {
    this.#push(message);
  }

  ended(session: LeaseId, cause: SessionEndCause): void {
    this.#sessions.delete(session);
    if (cause !== 'fenced') this.#noteEnded(session);
    this.#push({ type: 'sessionEnded', session, cause });
  }

  #noteEnded(session: LeaseId): void {
    this.#ended.add(session);
    if (this.#ended.size <= wireLimits.maxSessionsPerConnection) return;
    for (const oldest of this.#ended) {
      this.#ended.delete(oldest);
      return;
    }
  }

  #push(message: MemberMessage): void {
    if (this.#state === 'greeting') this.#early.push(message);
    else this.#outbox.add(message);
  }

  membersChanged(): void {
    if (this.#state !== 'open') return;
    const { leaderId, members } = this.#services.cluster();
    this.#outbox.add({ type: 'membersChanged', leaderId, members });
  }

  #end(error: ProtocolError): void {
    this.#services.log.warn({ code: error.code, reason: error.message }, 'closing a client connection');
    this.goodbye(error, null);
  }

  /** The client does not take what it is sent. */
  #overrun(reason: string): void {
    this.#services.log.warn({ client: this.#socket.address, author: this.#replies.author }, reason);
    this.closed();
    this.#socket.close();
  }

  #handle(message: ClientMessage, bytes: number): void {
    if (message.type === 'hello') return this.#hello(message);
    if (this.#state !== 'open' || this.#watches === null) {
      throw new ProtocolError('PROTOCOL', `${message.type}: nothing is answered before the welcome`);
    }
    switch (message.type) {
      case 'mutate':
        return this.#mutate(message, bytes);
      case 'query':
        return this.#query(message, bytes);
      case 'sessionOpen':
        return this.#openSession(message, bytes);
      case 'sessionResume':
        return this.#resumeSessions(message, bytes);
      case 'keepalive':
        return this.#keepalive(message, bytes);
      case 'leaseTimes':
        return this.#leaseTimes(message, bytes);
      case 'watchCreate':
        return this.#watches.create(message);
      case 'watchCredit':
        return this.#watches.credit(message);
      case 'watchCancel':
        return this.#watches.cancel(message);
      case 'progressRequest':
        return this.#watches.progress(message);
      case 'statusRequest':
      case 'transferLeader':
      case 'backupRead':
      case 'statsSubscribe':
      case 'statsRequest':
        return this.#cluster.take(message, bytes);
      case 'traced':
        this.#traced = message;
    }
  }

  #hello({ author, clusterId, maxVersion, minVersion, sessions }: Hello): void {
    if (this.#state !== 'new') throw new ProtocolError('PROTOCOL', 'hello: it was said before');
    const version = commonVersion(minVersion, maxVersion);
    if (version === null) {
      const own = `${minProtocolVersion} to ${protocolVersion}`;
      const message = `the client speaks versions ${minVersion} to ${maxVersion}, this member ${own}`;
      const range = { minVersion: minProtocolVersion, maxVersion: protocolVersion };
      throw new ProtocolError('UNSUPPORTED_VERSION', message, 'not-applied', range);
    }
    const own = this.#services.cluster().clusterId;
    // A cluster that was restored is the same to its clients: the incarnation tells them what it means for them.
    if (clusterId !== null && originalClusterId(clusterId) !== originalClusterId(own)) {
      throw new ProtocolError('INVALID_ARGUMENT', `this is cluster ${own}, not ${clusterId}`);
    }
    this.#budget.charge(sessions.length * costMs.step);
    this.#state = 'greeting';
    this.#replies.author = author;
    this.#services.claims.take(sessions, this.#claimant, (standings) => {
      if (this.#state !== 'greeting') return;
      if (standings === null) {
        const message = 'there is no leader that could confirm the sessions';
        return this.goodbye(new ProtocolError('UNAVAILABLE', message), leaderlessRetryMs);
      }
      this.#adopt(standings);
      this.#state = 'open';
      this.#helloTimer();
      this.#watches = this.#services.watches(this.#outbox, this.#address);
      this.#outbox.add({
        type: 'welcome',
        version,
        tracing: this.#services.traced !== undefined,
        ...this.#services.cluster(),
        windowRequests: bounds.windowRequests,
        windowBytes: bounds.windowBytes,
        maxFrameBytes: wireLimits.maxClientFrameBytes,
        sessions: standings,
      });
      for (const message of this.#early.splice(0)) this.#outbox.add(message);
    });
  }

  get #claimant(): Parameters<ClientServices['claims']['take']>[1] {
    return { by: this, writer: this.#writer, isHandshake: this.#state === 'greeting', author: this.#replies.author };
  }

  #adopt(standings: readonly SessionTtl[]): void {
    for (const { session } of standings) {
      if (this.#services.attachments.isAttached(session, this)) this.#sessions.add(session);
    }
  }

  #mutate({ deadlineMs, id, identity, operation, reason }: Mutate, bytes: number): void {
    let decoded: ClientOperation;
    try {
      decoded = decodeClientOperation(operation);
      if (!isReadOnly(decoded)) mustHaveLevel(decoded.type, this.#services.level(), this.#services.commands);
      else {
        throw new ProtocolError('INVALID_ARGUMENT', 'operation: it only reads, and is asked for by a query');
      }
      if (identity.by === 'session') this.#mustHave(identity);
    } catch (error) {
      return this.#replies.refuse(id, error, identity);
    }
    const answered = this.#window.enter(bytes);
    const { clock, meters } = this.#services;
    const beganMs = clock.nowMs();
    const settle = (settled: Settled): void => {
      answered();
      const tookMs = clock.nowMs() - beganMs;
      if (!('error' in settled)) meters.writes.record(tookMs);
      const asked = mutation.intent;
      if (tookMs >= bounds.slowRequestMs)
        this.#replies.slow(id, decodeOperation(asked.operation).type, tookMs, asked.identity);
      mutation.trace?.ended(settled);
      this.#replies.answer(id, settled, null, asked.identity);
    };
    // A session's commands count against the client that opened it.
    const client = identity.by === 'session' ? null : this.#address;
    const intent = { identity, author: this.#replies.author, reason, client, operation };
    const origin = { from: 'client', writer: this.#writer, settle } as const;
    // `settle` must not hold the intent itself, which the mutation exchanges for a smaller one when it waits for long.
    const mutation = new Mutation(intent, origin, this.#deadline(deadlineMs), stepsOf(decoded));
    this.#services.throttle.requested(this.#address.host);
    if (this.#traced?.id === id) mutation.trace = new RequestTrace(this.#traced, operation, this.#services);
    const { mutations, scheduler } = this.#services;
    const answerBytes = this.#services.answerBytes(decoded);
    if (answerBytes <= bounds.smallAnswerBytes) return mutations.submit(mutation);
    mutations.limitDeadline(mutation);
    scheduler.submit(new LargeCommand(this.#outbox, mutation, answerBytes, mutations, scheduler), 'command');
  }

  #mustHave({ epoch, session }: Extract<Mutate['identity'], { by: 'session' }>): void {
    const present = this.#services.attachments.epochOf(session, this);
    if (present === epoch) return;
    // Whether an earlier sending was applied before the end, only the SDK may know.
    if (this.#ended.has(session)) throw new ProtocolError('SESSION_EXPIRED', `session ${session} has ended`, 'unknown');
    const problem = present === null ? 'is not, or no longer, on this connection' : `has epoch ${present} here`;
    throw new ProtocolError('FENCED', `session ${session} ${problem}; the request names epoch ${epoch}`);
  }

  #query({ consistency, deadlineMs, id, minRevision, operation }: QueryRequest, bytes: number): void {
    let query: ClientOperation;
    try {
      query = decodeClientOperation(operation);
      if (!isReadOnly(query))
        throw new ProtocolError('INVALID_ARGUMENT', `operation: ${query.type} writes, and is no query`);
    } catch (error) {
      return this.#replies.refuse(id, error);
    }
    const answered = this.#window.enter(bytes);
    const { clock, meters } = this.#services;
    const beganMs = clock.nowMs();
    // `settle` must hold neither query nor operation, which keep the frame that they came in.
    const { type } = query;
    this.#services.throttle.requested(this.#address.host);
    this.#budget.charge(costMs.read);
    const trace = this.#traced?.id === id ? new RequestTrace(this.#traced, operation, this.#services) : null;
    this.#services.queries.submit({
      number: 0,
      query,
      outbox: this.#outbox,
      consistency,
      minRevision,
      deadlineMs: this.#deadline(deadlineMs),
      settle: (answer) => {
        answered();
        const tookMs = clock.nowMs() - beganMs;
        if (!('error' in answer)) meters.reads.record(tookMs);
        if (tookMs >= bounds.slowRequestMs) this.#replies.slow(id, type, tookMs);
        trace?.ended(answer);
        this.#replies.answer(id, answer, 'error' in answer ? null : answer.stalenessMs);
      },
    });
  }

  #openSession({ id, metadata, secret, ttlMs }: SessionOpenRequest, bytes: number): void {
    if (this.#sessions.size >= wireLimits.maxSessionsPerConnection) {
      const message = `this connection has ${this.#sessions.size} sessions, the limit is ${wireLimits.maxSessionsPerConnection}`;
      const limit = wireLimits.maxSessionsPerConnection;
      return this.#replies.refuse(id, new ProtocolError('LIMIT_EXCEEDED', message, 'not-applied', { limit }));
    }
    const answered = this.#window.enter(bytes);
    const secretHash = this.#services.hash(secret);
    const operation = encodeOperation({ type: 'sessionOpen', ttlMs, secretHash, metadata });
    const settle = (settled: Settled): void => {
      answered();
      if ('error' in settled || settled.response.type !== 'sessionOpen') return this.#replies.answer(id, settled, null);
      this.#attach(settled.response.session);
      if (settled.repeated) this.#renewed(id, settled, settled.response.session);
      else this.#replies.answer(id, settled, null);
    };
    // The secret's hash is identity enough: opened twice with the same secret, it is one session. It takes none of the room for idempotency
    // keys: where that is full, sessions are still opened.
    const intent = {
      identity: { by: 'none' },
      isIdempotent: true,
      author: this.#replies.author,
      reason: null,
      client: this.#address,
      operation,
    } as const;
    const origin = { from: 'client', writer: this.#writer, settle } as const;
    const mutation = new Mutation(intent, origin, this.#deadline(null), bookkeepingSteps);
    this.#services.throttle.requested(this.#address.host);
    this.#services.mutations.submit(mutation);
  }

  /** Opened by an earlier sending, its time runs since then; the client counts from this one, so it is renewed first. */
  #renewed(id: number, settled: Settled, session: LeaseId): void {
    this.#services.renewals.renew([session], (ttlsMs) => {
      if (ttlsMs === null)
        return this.#replies.refuse(id, new ProtocolError('UNAVAILABLE', 'no leader could confirm it', 'unknown'));
      if (ttlsMs[0] === null)
        return this.#replies.refuse(
          id,
          new ProtocolError('SESSION_EXPIRED', `session ${session} has ended`, 'unknown'),
        );
      this.#replies.answer(id, settled, null);
    });
  }

  #attach(session: LeaseId): void {
    if (this.#state !== 'open' || !this.#services.claims.opened(session, this)) return;
    this.#sessions.add(session);
  }

  #resumeSessions({ id, sessions }: SessionResume, bytes: number): void {
    this.#budget.charge(costMs.write + sessions.length * costMs.step);
    const answered = this.#window.enter(bytes);
    this.#services.claims.take(sessions, this.#claimant, (standings) => {
      answered();
      if (standings === null) return this.#replies.refuse(id, new ProtocolError('UNAVAILABLE', 'there is no leader'));
      this.#adopt(standings);
      this.#outbox.add({ type: 'sessionsResumed', id, sessions: standings });
    });
  }

  #keepalive(message: Keepalive, bytes: number): void {
    const { holds, id, leases } = message;
    this.#budget.charge(leases.length * costMs.lease);
    const answered = this.#window.enter(bytes);
    // Renewed over a connection that it has left, it would live on although whoever has it now is gone.
    const elsewhere = new Set(leases.filter((lease) => this.#services.claims.isElsewhere(lease, this)));
    for (const session of elsewhere) this.#push({ type: 'sessionEnded', session, cause: 'fenced' });
    const renewed = elsewhere.size === 0 ? leases : leases.filter((lease) => !elsewhere.has(lease));
    const done = (answer: KeptAlive | null): void => {
      answered();
      if (answer === null)
        return this.#replies.refuse(id, new ProtocolError('UNAVAILABLE', 'no leader could confirm it'));
      const { lost, ttlsMs } = answer;
      const standing = renewed.map((lease, at) => ({ lease, ttlMs: ttlsMs[at] ?? null }));
      this.#outbox.add({ type: 'keepaliveResponse', id, leases: standing, lost });
    };
    this.#services.keepalives.take({ leases: renewed, holds, done });
  }

  #leaseTimes({ id, leases }: LeaseTimes, bytes: number): void {
    this.#budget.charge(costMs.read + leases.length * costMs.lease);
    const answered = this.#window.enter(bytes);
    this.#services.renewals.look(leases, (leftMs) => {
      answered();
      if (leftMs === null)
        return this.#replies.refuse(id, new ProtocolError('UNAVAILABLE', 'no leader could confirm it'));
      const times = leases.map((lease, at) => ({ lease, remainingMs: leftMs[at] ?? null }));
      this.#outbox.add({ type: 'leaseTimesResponse', id, leases: times });
    });
  }

  #deadline(deadlineMs: number | null): number {
    return (this.#frames.waitingSinceMs ?? this.#services.clock.nowMs()) + (deadlineMs ?? bounds.defaultDeadlineMs);
  }
}
