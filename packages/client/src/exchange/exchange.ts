import { ConclaveError } from '@conclave/formats';
import {
  asConclaveError,
  type ClientMessage,
  type ClientMutation,
  type Consistency,
  decodeResult,
  type Emergency,
  type ErrorBody,
  encodeClientMessage,
  encodeOperation,
  limits,
  type MemberMessage,
  ProtocolError,
  packedLevel,
  type Query,
  type Result,
  type Revision,
  type Txn,
  type Welcome,
  wireLimits,
} from '@conclave/protocol';
import { compression } from '#process';
import { bounds } from '../bounds.ts';
import type { Deadline } from '../call/call.ts';
import { canceledError, clientClosedError } from '../call/error.ts';
import { backoffMs } from '../link/endpoints.ts';
import type { Link, LinkListener } from '../link/link.ts';
import type { Environment } from '../platform/environment.ts';
import { type ControlFields, type ControlResult, type ControlType, controlResultTypes } from './control.ts';
import {
  DeadlineTimer,
  InFlightRequests,
  type MutationSession,
  OutgoingRequest,
  type Reply,
  RequestQueue,
  type RequestSpec,
  type SequenceSlot,
} from './request.ts';
import { RequestSpan } from './trace.ts';

/** The result of the operation whose `type` is `T`. */
export type ResultOf<T extends string> = Extract<
  Result,
  { readonly type: T extends 'sessionClose' ? 'leaseRevoke' : T }
>;

export interface RequestOptions {
  /** Names the request in error messages and traces, such as `put orders/42`. */
  readonly label: string;
  readonly deadline: Deadline;
}

interface QueryOptions extends RequestOptions {
  readonly consistency?: Consistency | undefined;
  /** Default: the newest revision that this client has seen. */
  readonly minRevision?: Revision;
  /** Whether to use the urgent queue. */
  readonly urgent?: boolean;
}

export interface MutateOptions extends RequestOptions {
  readonly reason?: string | undefined;
  readonly emergency?: Emergency | undefined;
  /**
   * Marks a cleanup mutation, such as a lock release. It is exempt from the queue limit, and while this returns true
   * it is retried after any error that did not come from the log.
   */
  readonly retryWhile?: () => boolean;
  /** The idempotency key. Default: a random one. */
  readonly key?: Uint8Array;
}

export interface ControlOptions extends RequestOptions {
  /** Whether to use the urgent queue. */
  readonly urgent?: boolean;
  /** Whether to resend after a transient error or a lost connection. Default: true. */
  readonly retry?: boolean;
  /** The queue of a session that must be attached before this request is sent. */
  readonly queue?: RequestQueue;
  /** A queue that waits for this request. Timeouts in that queue report this request's last error. */
  readonly blocks?: RequestQueue;
}

/** A validated operation. Mutations are encoded up front, so that an invalid one does not open a session. */
export interface Encoded<T extends string> {
  readonly type: T;
  readonly bytes: Uint8Array;
}

export function encode<O extends ClientMutation | Query>(operation: O): Encoded<O['type']> {
  try {
    return { type: operation.type, bytes: encodeOperation(operation) };
  } catch (cause) {
    if (cause instanceof ProtocolError) {
      // Calls check their own arguments, and leave only the total size and overlapping writes to the codec.
      const message = cause.message.replace(/^operation: (?=\d)/, 'the request has ').replace(/^operation: txn\./, '');
      throw new ConclaveError(cause.code, message, { details: cause.details, cause });
    }
    // The codec reads some properties before it validates them.
    throw new ConclaveError('INVALID_ARGUMENT', `operation ${operation.type} is malformed`, { cause });
  }
}

const idempotencyKeyBytes = 16;

/**
 * Sends requests and matches their responses. Keeps within the member's window and retries across connections until the
 * deadline. Every promise rejects with a ConclaveError.
 *
 * A caller resumes only after the whole frame that carried its response has been handled. It must therefore register
 * for pushes, such as lock grants, before its request is sent.
 */
export class Exchange implements LinkListener {
  /** Each function learns of the requests that are made with its signal. */
  readonly observers: WeakMap<AbortSignal, (request: OutgoingRequest) => void> = new WeakMap();
  /** See `HistoryCheck`. */
  areWritesPaused = false;
  readonly #environment: Environment;
  readonly #link: Link;
  readonly #onRequest: () => void;
  readonly #timer: DeadlineTimer;
  /**
   * Requests that keep sessions and holds alive. They go first, are not traced, and are exempt from the queue limit.
   * The queue's length is bounded by the number of sessions and holds.
   */
  readonly #urgentQueue = new RequestQueue();
  readonly #defaultQueue = new RequestQueue();
  /** All queues, highest priority first. Each session adds its own. */
  readonly #queues = new Set([this.#urgentQueue, this.#defaultQueue]);
  readonly #inFlight = new InFlightRequests();
  readonly #backingOff = new Set<OutgoingRequest>();
  /** `null` while disconnected. */
  #welcome: Welcome | null = null;
  #incarnation = 0;
  #revision: Revision = 0;
  #isFlushScheduled = false;
  #isClosed = false;

  /** Calls `onRequest` whenever a request has begun to wait for a connection or a response. */
  constructor(environment: Environment, link: Link, onRequest: () => void) {
    this.#environment = environment;
    this.#link = link;
    this.#onRequest = onRequest;
    this.#timer = new DeadlineTimer(environment);
  }

  /** Reads replicated state. */
  query<Q extends Query | Txn>(query: Q, options: QueryOptions): Promise<Reply<ResultOf<Q['type']>>> {
    const { consistency = 'linearizable', deadline, label, urgent = false } = options;
    const operation = encode(query).bytes;
    return this.#submit(deadline, {
      label,
      queue: urgent ? this.#urgentQueue : this.#defaultQueue,
      bytes: operation.length,
      mutates: false,
      retry: true,
      resultType: query.type,
      toMessage: (id, deadlineMs) => {
        const { minRevision = this.#revision } = options;
        return { type: 'query', id, consistency, minRevision, deadlineMs, operation };
      },
      isHistorical: query.type === 'range' && query.revision !== null,
    });
  }

  /**
   * Changes replicated state at most once (P4). The cluster recognizes a retry by the session and sequence number or,
   * without a session, by a random idempotency key.
   */
  mutate<T extends string>(
    { bytes, type }: Encoded<T>,
    { deadline, emergency, key, label, reason, retryWhile }: MutateOptions,
    session?: MutationSession,
    slot: SequenceSlot = { sequence: null },
  ): Promise<Reply<ResultOf<T>>> {
    const { clock, random } = this.#environment;
    if (session === undefined) {
      // Stop retrying well before the cluster forgets the key, or the mutation could apply twice.
      deadline = { ...deadline, atMs: Math.min(deadline.atMs, clock.nowMs() + limits.idempotencyTtlMs / 2) };
    }
    // Every attempt must have the same bytes, so a caller that passes a key may be repeating one. A level never falls.
    const mayPack = key === undefined && (this.#welcome?.level ?? 0) >= packedLevel;
    const operation = mayPack && compression ? compression.packOperation(bytes) : bytes;
    return this.#submit(deadline, {
      label,
      queue: session?.queue ?? this.#defaultQueue,
      bytes: bytes.length,
      mutates: true,
      retry: true,
      resultType: type === 'sessionClose' ? 'leaseRevoke' : type,
      toMessage: (id, deadlineMs) => {
        const identity = session?.identify(slot) ?? { by: 'key', key: (key ??= random.bytes(idempotencyKeyBytes)) };
        return {
          type: 'mutate',
          id,
          identity,
          reason: reason ?? null,
          deadlineMs,
          operation,
          emergency: emergency ?? null,
        };
      },
      session,
      slot,
      retryWhile,
    });
  }

  /** Sends a request that carries no operation. Pass a function if the fields differ between attempts. */
  control<T extends ControlType>(
    type: T,
    fields: ControlFields<T> | (() => ControlFields<T>),
    { blocks, deadline, label, queue = this.#defaultQueue, retry = true, urgent = false }: ControlOptions,
  ): Promise<Reply<ControlResult<T>>> {
    return this.#submit(deadline, {
      label,
      queue: urgent ? this.#urgentQueue : queue,
      bytes: 0,
      mutates: type === 'transferLeadership',
      retry,
      resultType: controlResultTypes[type],
      toMessage: (id) => {
        const current: object = typeof fields === 'function' ? fields() : fields;
        return { type, id, ...current } as ClientMessage;
      },
      blocks,
    });
  }

  /** The newest revision that this client has seen. Queries carry it, so reads never go backward. */
  get revision(): Revision {
    return this.#revision;
  }

  observeRevision(revision: Revision): void {
    if (revision > this.#revision) this.#revision = revision;
  }

  get isConnected(): boolean {
    return this.#link.isConnected;
  }

  /** Whether no request is pending, other than a keepalive. */
  get isIdle(): boolean {
    return this.#unsentCount === 0 && this.isDrained();
  }

  /** True if every pending request is a keepalive or a resume. */
  get isOnlyKeepingSessions(): boolean {
    const { keepalive, sessionResume } = controlResultTypes;
    return this.#listPending().every(({ spec }) => spec.resultType === keepalive || spec.resultType === sessionResume);
  }

  /** Whether any request is waiting to be sent, or has been in flight for at least `thresholdMs`. */
  hasDelayedRequests(thresholdMs: number): boolean {
    if (this.#unsentCount > 0) return true;
    const [oldest] = this.#inFlight.toArray();
    return oldest !== undefined && this.#environment.clock.nowMs() - oldest.sentMs >= thresholdMs;
  }

  addQueue(queue: RequestQueue): void {
    this.#queues.add(queue);
  }

  /** Removes a queue and fails its requests, including those already sent. */
  removeQueue(queue: RequestQueue, toError: (request: OutgoingRequest) => ConclaveError): void {
    for (const request of this.#listPending()) if (request.spec.queue === queue) request.fail(toError(request));
    this.#queues.delete(queue);
  }

  /** Sends as many queued requests as the window allows. */
  flush(): void {
    for (const queue of this.#queues) {
      for (let request = queue.next; request !== null && this.#hasRoom(request); request = queue.next) {
        queue.remove(request);
        this.#send(request);
      }
    }
  }

  /** Flushes once at the end of this event loop turn. */
  scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#environment.timers.soon(() => {
      this.#isFlushScheduled = false;
      this.flush();
    });
  }

  connected(welcome: Welcome): void {
    if (this.#incarnation !== 0 && this.#incarnation !== welcome.incarnation) this.#handleRestore();
    this.#incarnation = welcome.incarnation;
    this.#welcome = welcome;
    // Let the other link listeners handle the new connection first.
    this.scheduleFlush();
  }

  /** Keepalives do not count. Members delay their responses on purpose, and another one follows the move. */
  isDrained(): boolean {
    return this.#inFlight.toArray().every(({ spec }) => spec.resultType === controlResultTypes.keepalive);
  }

  stayed(): void {
    this.scheduleFlush();
  }

  disconnected(): void {
    const lost = this.#inFlight.toArray().filter(({ isSettled }) => !isSettled);
    this.#inFlight.clear();
    this.#welcome = null;
    // An unsent keepalive fails too. It names sessions that the next connection may not have claimed yet.
    for (const request of [...lost, ...this.#urgentQueue.toArray()]) {
      const { outcome, spec } = request;
      if (spec.retry) continue;
      request.fail(new ConclaveError('UNAVAILABLE', `${spec.label}: the connection was lost`, { outcome }));
    }
    for (const queue of this.#queues) queue.prepend(lost.filter(({ spec }) => spec.retry && spec.queue === queue));
  }

  handleMessage(message: MemberMessage): boolean {
    const request = 'id' in message ? this.#inFlight.take(message.id) : null;
    if (request === null) return false;
    this.#link.responded(request.sentMs);
    if (!request.isSettled) {
      if (message.type === 'error') this.#handleError(request, message.error);
      else this.#handleResult(request, message);
    }
    if (this.#unsentCount > 0) this.scheduleFlush();
    return true;
  }

  /** Fails every request except cleanup mutations, each with its own outcome (P4). */
  failPending(cause: ConclaveError): void {
    for (const request of this.#listPending()) {
      const { outcome, spec } = request;
      if (spec.retryWhile?.() === true) continue;
      request.fail(new ConclaveError(cause.code, `${spec.label}: ${cause.message}`, { outcome, cause }));
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const request of this.#listPending()) {
      const message = `${request.spec.label}: the client was closed before the call finished. Is an await missing?`;
      request.fail(new ConclaveError('CLIENT_CLOSED', message, { outcome: request.outcome }));
    }
  }

  #submit<R>(deadline: Deadline, spec: RequestSpec): Promise<Reply<R>> {
    const { label, queue } = spec;
    if (this.#isClosed) return Promise.reject(clientClosedError());
    if (deadline.signal?.aborted === true) return Promise.reject(canceledError(deadline.signal, label));
    const isUrgent = queue === this.#urgentQueue;
    const overload = isUrgent || spec.retryWhile !== undefined ? null : this.#checkQueueLimits(spec);
    if (overload !== null) return Promise.reject(overload);

    const { report, tracer } = this.#environment;
    const trace = tracer === undefined || isUrgent ? null : new RequestSpan(tracer, label, report);
    const request = new OutgoingRequest(spec, deadline, this.#timer, trace);
    if (deadline.signal !== undefined) this.observers.get(deadline.signal)?.(request);
    if (this.#hasRoom(request) && queue.canBypass(request)) {
      this.#send(request);
      this.#onRequest();
    } else this.#enqueue(request);
    // #handleResult checks the type of the result.
    return request.promise as Promise<Reply<R>>;
  }

  #checkQueueLimits({ bytes, label }: RequestSpec): ConclaveError | null {
    for (const queue of this.#queues) bytes += queue.bytes;
    const hasTooMany = this.#unsentCount >= bounds.maxQueuedRequests;
    if (!hasTooMany && bytes <= bounds.maxQueuedBytes) return null;
    const [limit, unit] = hasTooMany ? [bounds.maxQueuedRequests, 'requests'] : [bounds.maxQueuedBytes, 'bytes'];
    const message = `${label}: the send queue is full, the limit is ${limit} ${unit}`;
    return new ConclaveError('OVERLOADED', message, { details: { limit } });
  }

  #enqueue(request: OutgoingRequest): void {
    request.spec.queue.add(request);
    this.#onRequest();
    this.flush();
  }

  #hasRoom(request: OutgoingRequest): boolean {
    if (this.areWritesPaused && request.spec.mutates) return false;
    if (this.#link.isDraining && request.spec.queue !== this.#urgentQueue) return false;
    return this.#link.isConnected && this.#welcome !== null && this.#inFlight.fits(request, this.#welcome);
  }

  #send(request: OutgoingRequest): void {
    const nowMs = this.#environment.clock.nowMs();
    // The member's deadline is a little earlier, so that its report of the outcome arrives in time.
    const remainingMs = Math.max(0, request.deadlineMs - nowMs);
    const memberMs = Math.ceil(remainingMs - Math.min(bounds.responseMarginMs, remainingMs / 4));
    const id = this.#inFlight.nextId();
    let encoded: Uint8Array;
    try {
      const message = request.spec.toMessage(id, memberMs > wireLimits.maxDeadlineMs ? null : memberMs);
      encoded = encodeClientMessage(message);
      if (request.trace !== null) this.#traceAttempt(request.trace, message, id);
    } catch (error) {
      return request.fail(asConclaveError(error));
    }
    request.markSent(id, nowMs);
    this.#inFlight.add(request);
    this.#link.sendEncoded(encoded);
    if (request.spec.queue === this.#urgentQueue) this.#link.flush();
  }

  #traceAttempt(trace: RequestSpan, message: ClientMessage, id: number): void {
    trace.recordAttempt(message);
    const traceparent = this.#welcome?.tracing === true ? trace.parent : null;
    if (traceparent !== null) this.#link.send({ type: 'traced', id, traceparent });
  }

  #handleResult(request: OutgoingRequest, message: MemberMessage): void {
    const { isHistorical = false, label, resultType } = request.spec;
    try {
      const result = message.type === 'result' ? decodeResult(message.result) : message;
      if (result.type !== resultType) throw new Error(`expected ${resultType}, got ${result.type}`);
      if ('revision' in result && !isHistorical) this.observeRevision(result.revision);
      if (message.type === 'result') request.complete(result, message.result.length, message.stalenessMs);
      else request.complete(result, 0, null);
    } catch (cause) {
      request.fail(new ConclaveError('PROTOCOL', `${label}: invalid response`, { outcome: request.outcome, cause }));
    }
  }

  #handleError(request: OutgoingRequest, error: ErrorBody): void {
    const delayMs = this.#retryDelayMs(request, error);
    if (delayMs === null) request.reject(error);
    else this.#retryLater(request, error, delayMs);
    // Notify the session synchronously. Its holds must abort before any caller resumes from this frame.
    if (error.code === 'SESSION_EXPIRED') request.spec.session?.ended('expired');
    if (error.code === 'FENCED') void request.spec.session?.resume();
  }

  /** Returns the backoff before the next attempt, or `null` if the request should fail. */
  #retryDelayMs(request: OutgoingRequest, error: ErrorBody): number | null {
    if (!request.canRetryAfter(error)) return null;
    const delayMs = backoffMs(request.rejections, this.#environment.random);
    const spareMs = request.deadlineMs - this.#environment.clock.nowMs() - bounds.responseMarginMs;
    // Close to the deadline, another attempt would only replace an informative error with an unknown outcome.
    if (error.code === 'DEADLINE_EXCEEDED' && spareMs <= 0) return null;
    if (error.code === 'NO_SPACE' && spareMs <= delayMs) return null;
    return delayMs;
  }

  #retryLater(request: OutgoingRequest, error: ErrorBody, delayMs: number): void {
    request.markRejected(error);
    this.#backingOff.add(request);
    const cancelTimer = this.#environment.timers.after(delayMs, () => {
      this.#backingOff.delete(request);
      if (!request.isSettled) this.#enqueue(request);
    });
    request.onSettled = () => {
      cancelTimer();
      this.#backingOff.delete(request);
    };
  }

  /** A cluster restored from a backup cannot recognize retries, so resending a mutation could apply it twice. */
  #handleRestore(): void {
    this.#revision = 0;
    for (const request of this.#listPending()) {
      if (request.outcome !== 'unknown') continue;
      const message = `${request.spec.label}: the cluster was restored from a backup`;
      request.fail(new ConclaveError('OUTCOME_UNKNOWN', message, { outcome: 'unknown' }));
    }
  }

  get #unsentCount(): number {
    let count = this.#backingOff.size;
    for (const queue of this.#queues) count += queue.length;
    return count;
  }

  #listPending(): readonly OutgoingRequest[] {
    const queued = [...this.#queues].flatMap((queue) => queue.toArray());
    return [...queued, ...this.#inFlight.toArray(), ...this.#backingOff].filter(({ isSettled }) => !isSettled);
  }
}
