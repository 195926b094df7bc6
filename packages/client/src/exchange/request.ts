// The state of a pending request, and the queue and timer that it waits in.

import type { ConclaveError } from '@conclave/formats';
import {
  type ClientMessage,
  type ErrorBody,
  type ErrorCode,
  type Identity,
  type Outcome,
  type Welcome,
  wireLimits,
} from '@conclave/protocol';
import { type Deadline, onAbort, startTimeout } from '../call/call.ts';
import { canceledError, fromBody, timeoutError } from '../call/error.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import type { RequestSpan } from './trace.ts';

/** A successful response. Times are monotonic milliseconds. */
export interface Reply<R> {
  readonly result: R;
  /** Size of the encoded result. 0 for a control request. */
  readonly bytes: number;
  /** How stale a local read may be. `null` for every other request. */
  readonly stalenessMs: number | null;
  /** When the successful attempt was sent. */
  readonly sentMs: number;
  /** When the first attempt was sent, possibly on an earlier connection. */
  readonly firstSentMs: number;
}

/**
 * Holds the sequence number of a mutation. The number is assigned on the first send, so that mutations that time out in
 * the queue do not use up the session's window.
 */
export interface SequenceSlot {
  /** Starts as `null`, or as `unnumbered` for a mutation that is harmless to repeat. */
  sequence: number | null;
  /** What the latest attempt has acknowledged. */
  acknowledgedBelow?: number;
  /** Called before the mutation is sent, and therefore before any server notification can refer to the number. */
  assigned?(sequence: number): void;
}

/** The part of a session that the exchange uses to send its mutations. */
export interface MutationSession {
  readonly queue: RequestQueue;
  /** Returns the identity for one attempt. A retry keeps its sequence number, but the epoch may change. */
  identify(slot: SequenceSlot): Identity;
  /**
   * Takes the number back from a mutation that was certainly not applied. While it waits for its retry, it would
   * otherwise make the cluster keep all later results. A lock request without a number needs no cancel.
   */
  withdraw(slot: SequenceSlot): void;
  /** Attaches the session to the current connection. */
  resume(): Promise<void>;
  ended(cause: 'expired'): void;
}

/** The common form of queries, mutations and control requests. Only the exchange creates these. */
export interface RequestSpec {
  readonly label: string;
  readonly queue: RequestQueue;
  /** Size of the operation, charged against the queue limit and the member's window. */
  readonly bytes: number;
  /** Whether an attempt without a response leaves the outcome unknown. */
  readonly mutates: boolean;
  readonly retry: boolean;
  /** The expected `type` of the result. */
  readonly resultType: string;
  /** Builds the message for one attempt. */
  readonly toMessage: (id: number, deadlineMs: number | null) => ClientMessage;
  /** Whether the request reads a past revision. */
  readonly isHistorical?: boolean;
  readonly session?: MutationSession | undefined;
  readonly slot?: SequenceSlot;
  readonly retryWhile?: (() => boolean) | undefined;
  /** A queue that waits for this request. */
  readonly blocks?: RequestQueue | undefined;
}

/**
 * Errors that are retried with backoff until the caller's deadline. DEADLINE_EXCEEDED is among them because a member
 * applies its own time limit to requests that carry none.
 */
const transientErrors: ReadonlySet<ErrorCode> = new Set([
  'NOT_LEADER',
  'UNAVAILABLE',
  'OVERLOADED',
  'NO_SPACE',
  'DEADLINE_EXCEEDED',
] as const);

/** Errors that a member generates itself, as opposed to results from the log. They cover only the current attempt. */
export const memberErrors: ReadonlySet<string> = new Set([
  ...transientErrors,
  'OUTCOME_UNKNOWN',
  'FENCED',
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
  'PROTOCOL',
  'INTERNAL',
] as const);

/** One request from the call until it settles, across all attempts and connections. */
export class OutgoingRequest {
  readonly spec: RequestSpec;
  readonly deadlineMs: number;
  readonly trace: RequestSpan | null;
  readonly promise: Promise<Reply<unknown>>;
  readonly #timer: DeadlineTimer;
  /** Wire ID of the latest attempt. */
  id = 0;
  /** Position in the `DeadlineTimer`, or -1 if the request is not in it. */
  timerIndex = -1;
  attempts = 0;
  rejections = 0;
  sentMs = 0;
  firstSentMs = 0;
  isSettled = false;
  /** Ends the latest backoff. There is only one slot, because a request can be retried without limit. */
  onSettled: Cancel | null = null;
  /** Attempts that may have been applied. */
  #attemptsInDoubt = 0;
  #lastError: ConclaveError | null = null;
  readonly #removeAbortListener: Cancel | undefined;
  #resolve!: (reply: Reply<unknown>) => void;
  #reject!: (error: unknown) => void;

  constructor(spec: RequestSpec, { atMs, signal }: Deadline, timer: DeadlineTimer, trace: RequestSpan | null = null) {
    this.spec = spec;
    this.deadlineMs = atMs;
    this.trace = trace;
    this.#timer = timer;
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    timer.add(this);
    if (signal === undefined) return;
    this.#removeAbortListener = onAbort(signal, () => this.fail(canceledError(signal, spec.label, this.outcome)));
  }

  /** The outcome to report if the request failed now. */
  get outcome(): Outcome {
    return this.spec.mutates && this.#attemptsInDoubt > 0 ? 'unknown' : 'not-applied';
  }

  get needsSequence(): boolean {
    return this.spec.session !== undefined && this.spec.slot?.sequence === null;
  }

  /** Whether the request was sent before, and does not have to wait for room in its session's window. */
  get isResend(): boolean {
    return this.attempts > 0 && !this.needsSequence;
  }

  markSent(id: number, nowMs: number): void {
    if (this.attempts++ === 0) this.firstSentMs = nowMs;
    this.#attemptsInDoubt++;
    this.id = id;
    this.sentMs = nowMs;
  }

  canRetryAfter({ code }: ErrorBody): boolean {
    const { retry, retryWhile, session } = this.spec;
    if (transientErrors.has(code)) return retry;
    if (code === 'FENCED' && session !== undefined) return true;
    return memberErrors.has(code) && retryWhile?.() === true;
  }

  /** Records a rejection that will be retried. */
  markRejected(error: ErrorBody): void {
    this.#endAttempt(error);
    this.rejections++;
    this.trace?.recordRejection(error.code);
    this.#lastError = fromBody(error);
    if (this.spec.blocks !== undefined) this.spec.blocks.lastError = this.#lastError;
  }

  complete(result: unknown, bytes: number, stalenessMs: number | null): void {
    if (!this.#settle()) return;
    this.trace?.end(null);
    this.#resolve({ result, bytes, stalenessMs, sentMs: this.sentMs, firstSentMs: this.firstSentMs });
  }

  /** Fails the request with the member's error. The reported outcome covers all attempts (P4). */
  reject(error: ErrorBody): void {
    this.#endAttempt(error);
    // The state machine does not cache LIMIT_EXCEEDED, and never sees plaintext, so another attempt may still succeed.
    // The leader refuses a change of a role before the log.
    const isUncached =
      error.code === 'LIMIT_EXCEEDED' || error.details['rule'] === 'plaintext' || this.spec.resultType === 'memberRole';
    const coversAllAttempts = this.spec.mutates && !memberErrors.has(error.code) && !isUncached;
    this.fail(fromBody(error, coversAllAttempts ? error.outcome : this.outcome));
  }

  #endAttempt({ outcome }: ErrorBody): void {
    if (outcome === 'not-applied') this.#attemptsInDoubt--;
    const { session, slot } = this.spec;
    if (this.#attemptsInDoubt === 0 && slot !== undefined) session?.withdraw(slot);
  }

  timeOut(linkError: ConclaveError | null): void {
    const { label, queue } = this.spec;
    const phase = this.attempts === 0 ? 'before the request could be sent' : 'waiting for a response';
    // A refusal of the whole cluster is why the request has waited, whatever an earlier connection said.
    const cause =
      linkError?.code === 'INVALID_ARGUMENT' ? linkError : (this.#lastError ?? queue.lastError ?? linkError);
    this.fail(timeoutError(`${label}: timed out ${phase}`, cause, this.outcome));
  }

  fail(error: unknown): void {
    if (!this.#settle()) return;
    this.trace?.end(error);
    this.#reject(error);
  }

  #settle(): boolean {
    if (this.isSettled) return false;
    this.isSettled = true;
    this.#timer.remove(this);
    this.spec.queue.remove(this);
    this.#removeAbortListener?.();
    this.onSettled?.();
    return true;
  }
}

/**
 * Requests waiting to be sent, in FIFO order. Each session has its own queue, so a session that is not attached to the
 * connection blocks no other requests.
 */
export class RequestQueue {
  bytes = 0;
  /** Why the queue is blocked, if known. Reported when one of its requests times out. */
  lastError: ConclaveError | null = null;
  /** Resends go first. A new request may be waiting for one of them to free the session's window. */
  #resends = new Set<OutgoingRequest>();
  readonly #newRequests = new Set<OutgoingRequest>();
  readonly #canSend: (request: OutgoingRequest) => boolean;

  constructor(canSend: (request: OutgoingRequest) => boolean = () => true) {
    this.#canSend = canSend;
  }

  get length(): number {
    return this.#resends.size + this.#newRequests.size;
  }

  /** The next request to send, or `null` if the queue is empty or blocked. */
  get next(): OutgoingRequest | null {
    for (const request of this.#resends) return this.#canSend(request) ? request : null;
    for (const request of this.#newRequests) return this.#canSend(request) ? request : null;
    return null;
  }

  canBypass(request: OutgoingRequest): boolean {
    return this.length === 0 && this.#canSend(request);
  }

  add(request: OutgoingRequest): void {
    (request.isResend ? this.#resends : this.#newRequests).add(request);
    this.bytes += request.spec.bytes;
  }

  prepend(requests: readonly OutgoingRequest[]): void {
    this.#resends = new Set([...requests, ...this.#resends]);
    for (const request of requests) this.bytes += request.spec.bytes;
  }

  remove(request: OutgoingRequest): void {
    if (this.#resends.delete(request) || this.#newRequests.delete(request)) this.bytes -= request.spec.bytes;
  }

  toArray(): readonly OutgoingRequest[] {
    return [...this.#resends, ...this.#newRequests];
  }
}

/** Times out all requests of a client with one timer. A timer per request would cost more than sending it. */
export class DeadlineTimer {
  readonly #environment: Environment;
  /** Unordered. Each request knows its index, so removal takes constant time. */
  readonly #requests: OutgoingRequest[] = [];
  #cancel: Cancel | null = null;
  #firesAtMs = Number.POSITIVE_INFINITY;

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  add(request: OutgoingRequest): void {
    if (request.deadlineMs === Number.POSITIVE_INFINITY) return;
    request.timerIndex = this.#requests.push(request) - 1;
    // A request that starts after its deadline gets no extra time, or a loop of requests could go on forever.
    if (request.deadlineMs < this.#firesAtMs)
      this.#fireBy(Math.max(request.deadlineMs, this.#environment.clock.nowMs()));
  }

  remove(request: OutgoingRequest): void {
    if (request.timerIndex < 0) return;
    const last = this.#requests.pop() as OutgoingRequest;
    if (last !== request) {
      this.#requests[request.timerIndex] = last;
      last.timerIndex = request.timerIndex;
    }
    request.timerIndex = -1;
    // An idle timer must not keep the process alive.
    if (this.#requests.length === 0) this.#stop();
  }

  #fireBy(atMs: number): void {
    if (atMs >= this.#firesAtMs) return;
    this.#stop();
    const delayMs = atMs - this.#environment.clock.nowMs();
    this.#firesAtMs = atMs;
    this.#cancel = startTimeout(this.#environment, delayMs, (firedMs) => this.#fire(firedMs));
  }

  #stop(): void {
    this.#cancel?.();
    this.#cancel = null;
    this.#firesAtMs = Number.POSITIVE_INFINITY;
  }

  #fire(firedMs: number): void {
    this.#stop();
    const linkError = this.#environment.linkError?.() ?? null;
    for (const request of this.#requests.filter(({ deadlineMs }) => deadlineMs <= firedMs)) request.timeOut(linkError);
    this.#fireBy(this.#requests.reduce((min, { deadlineMs }) => Math.min(min, deadlineMs), Number.POSITIVE_INFINITY));
  }
}

/** The largest 32-bit ID is reserved for the liveness probe. */
const maxRequestId = 0xffff_fffe;

/**
 * The requests in flight on one connection. A request that timed out stays until its response arrives, because it still
 * occupies the member's window.
 */
export class InFlightRequests {
  #count = 0;
  #bytes = 0;
  /** Indexed by the low bits of the ID. A `Map` would retain deleted entries (docs/decisions/id-map.md). */
  #slots: (OutgoingRequest | undefined)[] = [];
  #lastId = 0;

  /** Returns the next ID whose slot is free. */
  nextId(): number {
    const old = this.#slots;
    if (this.#count * 2 >= old.length) {
      this.#slots = Array.from({ length: old.length * 2 || 16 }, () => undefined);
      for (const request of old) if (request !== undefined) this.#slots[this.#indexOf(request.id)] = request;
    }
    do this.#lastId = (this.#lastId % maxRequestId) + 1;
    while (this.#slots[this.#indexOf(this.#lastId)] !== undefined);
    return this.#lastId;
  }

  /** Whether the window has room for the request. A single request always fits. */
  fits(request: OutgoingRequest, { windowBytes, windowRequests }: Welcome): boolean {
    return this.#count === 0 || (this.#count < windowRequests && this.#bytes + windowCost(request) <= windowBytes);
  }

  add(request: OutgoingRequest): void {
    this.#slots[this.#indexOf(request.id)] = request;
    this.#count++;
    this.#bytes += windowCost(request);
  }

  take(id: number): OutgoingRequest | null {
    const index = this.#indexOf(id);
    const request = this.#slots[index];
    if (request?.id !== id) return null;
    this.#slots[index] = undefined;
    this.#count--;
    this.#bytes -= windowCost(request);
    return request;
  }

  clear(): void {
    this.#slots = [];
    this.#count = 0;
    this.#bytes = 0;
  }

  /** Returns the requests in send order. The order is wrong when IDs wrap around, which sessions tolerate. */
  toArray(): readonly OutgoingRequest[] {
    return this.#slots.filter((request) => request !== undefined).toSorted((a, b) => a.id - b.id);
  }

  #indexOf(id: number): number {
    return id & (this.#slots.length - 1);
  }
}

function windowCost({ spec }: OutgoingRequest): number {
  return spec.bytes + wireLimits.maxRequestOverheadBytes;
}
