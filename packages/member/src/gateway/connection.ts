import {
  type ClientMessage,
  type Hello,
  isNamingClaim,
  negotiateVersion,
  ProtocolError,
  type SessionTtl,
  type Traced,
  toErrorBody,
  wireLimits,
} from '@conclave/protocol';
import { clientIdentity } from '../access/client-identity.ts';
import { admissionLimits } from '../admission/limits.ts';
import type { Scheduler } from '../admission/scheduler.ts';
import type { MemberContext } from '../component.ts';
import type { Cancel, ClientSocket } from '../environment.ts';
import { toRequestError } from '../errors.ts';
import type { Notice, Reply } from '../service/calls.ts';
import type { RequestService } from '../service/request-service.ts';
import type { ServiceClient } from '../service/service-client.ts';
import { leaderlessRetryMs, memberIsStopping } from '../service/service-clients.ts';
import { bounds } from '../settings.ts';
import { Inbox } from './inbox.ts';
import { Outbox, type OutboxFlusher } from './outbox.ts';
import { Traffic } from './traffic.ts';

export interface ConnectionServices {
  readonly flusher: OutboxFlusher;
  readonly context: MemberContext;
  readonly service: RequestService;
  readonly scheduler: Scheduler;
  readonly isDraining: () => boolean;
  readonly onClosed: (connection: ClientConnection) => void;
}

/** Adapts one socket to the request service: its frames become calls, and the replies become frames. */
export class ClientConnection {
  readonly client: ServiceClient;
  readonly outbox: Outbox;
  readonly traffic: Traffic = new Traffic();
  readonly #services: ConnectionServices;
  readonly #socket: ClientSocket;
  readonly #inbox: Inbox;
  readonly #cancelHelloTimer: Cancel;
  /** Notices that are held back during the handshake, because the welcome must be the first message. */
  readonly #deferred: Notice[] = [];
  /** The sessions of the hello, while its credentials are verified. That can outlast the connection. */
  #claims: Hello['sessions'] = [];
  /** The latest trace context. It applies to the next request if the IDs match. */
  #traced: Traced | null = null;
  #state: 'new' | 'handshake' | 'open' | 'closed' = 'new';

  /** `number` tells this connection from the others of its client, unless the socket has a flow. */
  constructor(services: ConnectionServices, socket: ClientSocket, number: number) {
    const { context, scheduler, service } = services;
    const { address, isHostAdmin, flow = { client: clientIdentity(address), connection: number } } = socket;
    this.#services = services;
    this.#socket = socket;
    this.client = service.open({
      address,
      labels: socket.labels,
      isHostAdmin,
      flow,
      notify: (notice) => this.notify(notice),
      ended: (error, retryAfterMs) => this.#goodbye(error, retryAfterMs),
    });
    this.outbox = new Outbox(services.flusher, socket, this.client.output);
    this.#inbox = new Inbox({
      clock: context.clock,
      scheduler,
      socket,
      requests: this.client.requests,
      handle: (message, bytes, arrivedMs) => this.#handle(message, bytes, arrivedMs),
      failed: (error) => this.client.abort(toRequestError(context, error, 'unknown')),
    });
    this.#cancelHelloTimer = context.timers.after(bounds.helloTimeoutMs, () => this.#handshakeTimedOut());
  }

  /** True from the welcome until the connection closes. */
  get isOpen(): boolean {
    return this.#state === 'open';
  }

  /** Whether the client uses this connection. */
  get isActive(): boolean {
    return this.isOpen && !this.client.isStandby;
  }

  /** Call this with each frame from the socket. */
  receive(frame: Uint8Array): void {
    this.#inbox.receive(frame);
  }

  /** Call this when the socket has sent its buffer. Otherwise waiting responses continue only at the next sweep. */
  drained(): void {
    this.outbox.measure();
  }

  /** Call this when the socket has closed. */
  closed(): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#claims = [];
    this.#cancelHelloTimer();
    for (const part of [this.#inbox, this.outbox, this.client]) part.close();
    this.#services.onClosed(this);
  }

  #handle(message: ClientMessage, bytes: number, arrivedMs: number | null): void {
    if (message.type === 'hello') return this.#hello(message, bytes);
    if (this.#state !== 'open') throw new ProtocolError('PROTOCOL', `${message.type}: received before the welcome`);
    if (message.type !== 'ping') this.client.isStandby = false;
    if (message.type === 'traced') return void (this.#traced = message);
    if (message.type === 'mutate' || (message.type === 'query' && message.consistency !== 'local'))
      this.traffic.count();
    const traced = this.#traced;
    const traceparent = traced !== null && 'id' in message && message.id === traced.id ? traced.traceparent : null;
    const envelope = { bytes, arrivedMs, traceparent, isDecoded: true, borrowsReply: true, respond: this.#reply };
    this.#services.service.submit(this.client, message, envelope);
  }

  readonly #reply = (reply: Reply): void => this.outbox.add(reply);

  #hello(hello: Hello, bytes: number): void {
    if (this.#state !== 'new') throw new ProtocolError('PROTOCOL', 'hello: received twice');
    const version = negotiateVersion(hello.minVersion, hello.maxVersion);
    const { isDraining, service } = this.#services;
    if (isDraining() && this.#socket.isHostAdmin !== true)
      return this.client.end(new ProtocolError('UNAVAILABLE', memberIsStopping), null);
    this.#state = 'handshake';
    this.client.isStandby = hello.sessions.length === 1 && hello.sessions.every(isNamingClaim);
    const named = this.client.isStandby ? hello.sessions.map(({ session }) => ({ session, ttlMs: null })) : [];
    const respond = (reply: Reply): void => {
      if (reply.type === 'sessionsResumed') this.#welcome(version, [...named, ...reply.sessions]);
      else this.client.end(this.#unavailable('no leader confirmed the sessions'), leaderlessRetryMs);
    };
    this.#claims = hello.sessions.slice(named.length);
    service.authenticate(this.client, hello, () => {
      const sessions = this.#claims;
      this.#claims = [];
      service.submit(this.client, { type: 'sessionResume', id: 1, sessions }, { bytes, respond, isHello: true });
    });
  }

  #welcome(version: number, sessions: readonly SessionTtl[]): void {
    const { context, service } = this.#services;
    const { clusterId, foundedAtMs, incarnation, leaderId, memberId, members, revision } = service.cluster;
    this.#state = 'open';
    this.#cancelHelloTimer();
    this.#socket.welcomed?.();
    this.outbox.add({
      type: 'welcome',
      version,
      tracing: context.traced !== undefined,
      clusterId,
      incarnation,
      foundedAtMs,
      memberId,
      leaderId,
      members,
      revision,
      windowRequests: context.tuning.windowRequests,
      windowBytes: admissionLimits.windowBytes,
      maxFrameBytes: wireLimits.maxClientFrameBytes,
      sessions,
      access: this.client.caller.describe(),
      level: context.machine.level,
    });
    for (const notice of this.#deferred.splice(0)) this.outbox.add(notice);
  }

  #handshakeTimedOut(): void {
    const { client } = this;
    if (this.#state === 'new' && this.#inbox.isWaiting)
      return client.abort(new ProtocolError('OVERLOADED', 'the member had no room for the hello in time'));
    if (this.#state === 'new')
      return client.abort(new ProtocolError('PROTOCOL', `no hello within ${bounds.helloTimeoutMs} ms`));
    const message = `the ${client.state === 'new' ? 'credentials' : 'sessions'} could not be confirmed in time`;
    client.abort(this.#unavailable(message), leaderlessRetryMs);
  }

  /** A client that gets no welcome cannot ask for the quorum with a ping. */
  #unavailable(message: string): ProtocolError {
    const details = this.#services.service.hasQuorum ? {} : { cause: 'no-quorum' };
    return new ProtocolError('UNAVAILABLE', message, 'not-applied', details);
  }

  notify(notice: Notice): void {
    if (this.#state === 'handshake') this.#deferred.push(notice);
    else this.outbox.add(notice);
  }

  sweep(nowMs: number): void {
    this.#inbox.sweep(nowMs);
    const stall = this.outbox.checkProgress(nowMs);
    if (stall !== null) this.client.abort(new ProtocolError('OVERLOADED', stall));
  }

  #goodbye(error: ProtocolError, retryAfterMs: number | null): void {
    this.outbox.add({ type: 'goodbye', error: toErrorBody(error), retryAfterMs });
    this.outbox.flush();
    this.closed();
    this.#socket.close();
  }
}
