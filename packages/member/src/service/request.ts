import { type ErrorCode, type Identity, type Permissions, ProtocolError } from '@conclave/protocol';
import type { Response } from '@conclave/state-machine';
import { admissionLimits } from '../admission/limits.ts';
import type { MemberContext } from '../component.ts';
import { toRequestError } from '../errors.ts';
import { bounds } from '../settings.ts';
import type { Call, Envelope, Reply } from './calls.ts';
import type { Job, WaitingRequest } from './job.ts';
import type { RequestTrace } from './request-trace.ts';
import type { ServiceClient } from './service-client.ts';

/** The last step of a request. A call without an ID that succeeds has the outcome `null`. */
type Respond = (request: Request, outcome: Reply | ProtocolError | null) => void;

/**
 * One call, from its arrival to its reply. It holds the call's share of the pools, and completing it releases them all.
 * It does not keep the call itself, whose byte arrays are views that would keep a whole frame in memory.
 */
export class Request implements WaitingRequest {
  readonly client: ServiceClient;
  readonly callType: Call['type'];
  /** The ID of the call, or of the watch that it creates. */
  readonly id: number;
  readonly expectsReply: boolean;
  bytes: number;
  readonly envelope: Envelope;
  readonly startedMs: number;
  /** The session that sent a write, and the write's sequence number. */
  readonly session: Extract<Identity, { readonly by: 'session' }> | null;
  deadlineMs: number;
  outputBytes = 0;
  writeUs = 0;
  /** The type of the operation in a `mutate` or `query`, once it is decoded. */
  operationType: string | null = null;
  /** The permissions with which the call was authorized. */
  permissions: Permissions | null = null;
  /** Set for a job whose response must be checked against new permissions. */
  toRecheck: Pick<Job, 'recheck'> | null = null;
  trace: RequestTrace | null = null;
  readonly #context: MemberContext;
  #respond: Respond | null;

  constructor(context: MemberContext, client: ServiceClient, call: Call, envelope: Envelope, respond: Respond) {
    this.#context = context;
    this.client = client;
    this.callType = call.type;
    this.expectsReply = 'id' in call;
    this.id = 'id' in call ? call.id : call.type === 'watchCreate' ? call.watch : 0;
    this.bytes = envelope.bytes + admissionLimits.requestOverheadBytes;
    this.envelope = envelope;
    this.session = call.type === 'mutate' && call.identity.by === 'session' ? call.identity : null;
    this.startedMs = context.clock.nowMs();
    const timeoutMs = call.type === 'mutate' || call.type === 'query' ? call.deadlineMs : null;
    this.deadlineMs = (envelope.arrivedMs ?? this.startedMs) + (timeoutMs ?? bounds.defaultDeadlineMs);
    this.#respond = respond;
    client.pendingRequests++;
    client.requests.add(this.bytes);
  }

  /** Only the first call has an effect. */
  complete(outcome: Reply | ProtocolError | null): void {
    const respond = this.#respond;
    if (respond === null) return;
    this.#respond = null;
    const { client } = this;
    client.pendingRequests--;
    client.requests.add(-this.bytes);
    client.output.add(-this.outputBytes);
    this.leaveWriteWindow();
    respond(this, outcome);
  }

  /** Charges for data that the request will keep while it waits. Call it only while the request is in no queue. */
  keep(bytes: number): void {
    if (this.#respond === null) return;
    this.bytes += bytes;
    this.client.requests.add(bytes);
  }

  /** Returns the request's room in the log to the other writes. */
  leaveWriteWindow(): void {
    this.client.writes.add(-this.writeUs);
    this.writeUs = 0;
  }

  /** Rejects if the client has closed. Never settles if it closes during the wait. */
  async reenterWriteWindow(writeUs: number): Promise<void> {
    if (this.client.isClosed) throw new ProtocolError('UNAVAILABLE', 'the connection has closed');
    await this.client.writes.acquire(writeUs);
    this.writeUs = writeUs;
    if (this.#respond === null) this.leaveWriteWindow();
  }

  /** Accepts anything that the request's work has thrown. See `toRequestError`. */
  fail(thrown: unknown): void {
    this.complete(toRequestError(this.#context, thrown, this.callType === 'query' ? 'not-applied' : 'unknown'));
  }

  /** Completes the request when `reply` settles. */
  completeWhen(reply: Promise<Reply>): void {
    reply.then((outcome) => this.complete(outcome)).catch((error: unknown) => this.fail(error));
  }

  /** Completes the request with the state machine's response. */
  completeWith(response: Response, stalenessMs: number | null = null): void {
    const { id } = this;
    this.complete(
      response.type === 'error'
        ? { type: 'error', id, error: response }
        : { type: 'result', id, stalenessMs, result: response },
    );
  }
}

/** Errors from the state machine that an operator may have to act on. The others are regular outcomes. */
const limitErrors: ReadonlySet<ErrorCode> = new Set(['LIMIT_EXCEEDED', 'TOO_LARGE']);

/** Reports a completed request to the metrics, the trace and the log. */
export function recordOutcome(context: MemberContext, request: Request, outcome: Reply | ProtocolError | null): void {
  const { clock, log, meters } = context;
  const isRejected = outcome instanceof ProtocolError;
  const error = isRejected ? outcome : outcome?.type === 'error' ? outcome.error : null;
  request.trace?.end(error?.code ?? null);
  if (request.client.isClosed) return;
  if (request.operationType !== null) {
    const tookMs = clock.nowMs() - request.startedMs;
    if (!isRejected) (request.callType === 'query' ? meters.reads : meters.writes).record(tookMs);
    if (tookMs >= bounds.slowRequestMs)
      log.warn({ ...describe(request), operation: request.operationType, tookMs: Math.round(tookMs) }, 'slow request');
  }
  if (error === null) return;
  if (!isRejected) meters.countIfOverQuota(error);
  if (!isRejected && !limitErrors.has(error.code)) return;
  meters.countRejection(error.code);
  // The auditor logs a missing permission.
  if (error.code !== 'PERMISSION_DENIED')
    log.warn({ ...describe(request), code: error.code, reason: error.message }, 'rejected a request');
}

/** Returns identifiers that the client also knows, so that the logs of both can be correlated. */
function describe({ id, client, session }: Request): Readonly<Record<string, unknown>> {
  const sender = session === null ? {} : { session: session.session, sequence: session.sequence };
  return { ...sender, author: client.author, address: client.transport.address, request: id };
}
