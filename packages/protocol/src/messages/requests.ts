// Messages that carry operations, results and errors. Operations and results stay encoded, so members can forward them
// without encoding them again.

import { type ErrorCode, errorCodes, type Outcome, truncateUtf8, utf8Length } from '@conclave/formats';
import { ProtocolError } from '../error.ts';
import { emergency, LeaseId, Revision, reason, requestId, sequence } from '../fields.ts';
import { limits, wireLimits } from '../limits.ts';
import { nullable, struct, union, variant, variantBy } from '../schema/composites.ts';
import { bytes, choice, integer, record, recordIntegerBytes, string } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';

const deadlineMs = nullable(integer(0, wireLimits.maxDeadlineMs));
const encodedOperation = bytes(1, limits.maxRaisedOperationBytes);

/**
 * The `sequence` of a session's mutation that is not deduplicated. Only `lockRelease`, `lockCancel`, `sessionExtend`
 * and `sessionClose` may use it, because applying them twice is harmless. A full cluster accepts them, because it
 * stores no response.
 */
export const unnumbered: number = 0x1f_ffff_ffff_ffff;

/** Identifies a mutation so that the cluster can recognize a retry. */
export type Identity = Infer<typeof Identity>;
export const Identity = union('identity', [
  /** No deduplication. A retry may be applied again. */
  variantBy('by', 'none', 0, {}),
  variantBy('by', 'session', 1, {
    /** A session that this connection opened or resumed. */
    session: LeaseId,
    /** Numbers the session's mutations, from 1. With 2^53 - 1, a repeatable mutation is not deduplicated. */
    sequence,
    /** The lowest sequence still awaiting a response. The cluster may drop cached responses below it. */
    acknowledgedBelow: sequence,
    /** The epoch with which this connection resumed the session, or 0 if it opened the session. */
    epoch: integer(0),
  }).unroll((fields, reader) => ({
    by: 'session',
    session: fields.session.read(reader),
    sequence: fields.sequence.read(reader),
    acknowledgedBelow: fields.acknowledgedBelow.read(reader),
    epoch: fields.epoch.read(reader),
  })),
  /** An idempotency key, for callers without a session. */
  variantBy('by', 'key', 2, { key: bytes(1, limits.maxIdempotencyKeyBytes) }),
]);

/** Submits a mutation. The `result` arrives once it is durable on a majority and applied. */
export interface Mutate extends Infer<typeof Mutate> {}
export const Mutate = variant('mutate', 2, {
  id: requestId,
  identity: Identity,
  /** An audit note, stored with the revision. */
  reason,
  /** Remaining timeout at send time. A mutation that is not proposed in time fails with `DEADLINE_EXCEEDED`. */
  deadlineMs,
  operation: encodedOperation,
  /** Lets a write of configuration use the reserves of a full cluster. It is stored with the revision. */
  emergency,
})
  .unroll((fields, reader) => ({
    type: 'mutate',
    id: fields.id.read(reader),
    identity: fields.identity.read(reader),
    reason: fields.reason.read(reader),
    deadlineMs: fields.deadlineMs.read(reader),
    operation: fields.operation.read(reader),
    emergency: fields.emergency.read(reader),
  }))
  .reserve(1);

/**
 * A `linearizable` read sees every write acknowledged before it was sent. A `local` read may be stale, but works
 * without a quorum.
 */
export type Consistency = Infer<typeof Consistency>;
export const Consistency = choice({ linearizable: 0, local: 1 });

/** Submits a query or a read-only `txn`. The response is `result`. Always safe to retry. */
export interface QueryRequest extends Infer<typeof QueryRequest> {}
export const QueryRequest = variant('query', 3, {
  id: requestId,
  consistency: Consistency,
  /** The member waits until it has applied this revision. Pass the highest one seen to get monotonic reads. */
  minRevision: Revision,
  /** Remaining timeout at send time. */
  deadlineMs,
  operation: encodedOperation,
})
  .unroll((fields, reader) => ({
    type: 'query',
    id: fields.id.read(reader),
    consistency: fields.consistency.read(reader),
    minRevision: fields.minRevision.read(reader),
    deadlineMs: fields.deadlineMs.read(reader),
    operation: fields.operation.read(reader),
  }))
  .reserve(2);

export interface ResultMessage extends Infer<typeof ResultMessage> {}
export const ResultMessage = variant('result', 65, {
  id: requestId,
  /** For a local read, the time since the leader last confirmed this member's state. Otherwise `null`. */
  stalenessMs: nullable(integer(0)),
  result: bytes(1, limits.maxResponseBytes),
}).unroll((fields, reader) => ({
  type: 'result',
  id: fields.id.read(reader),
  stalenessMs: fields.stalenessMs.read(reader),
  result: fields.result.read(reader),
}));

/**
 * Attaches a trace context to the `mutate` or `query` that follows it. Send it only if `welcome.tracing` is set. It has
 * no response.
 */
export interface Traced extends Infer<typeof Traced> {}
export const Traced = variant('traced', 22, {
  /** The ID of the following request. */
  id: requestId,
  /** A W3C Trace Context header, version 00. Ignored if malformed. */
  traceparent: string(55),
});

const codeNumbers = Object.fromEntries(
  Object.entries(errorCodes).map(([code, { number }]) => [code, number]),
) as Readonly<Record<ErrorCode, number>>;

export interface ErrorBody extends Infer<typeof ErrorBody> {}
export const ErrorBody = struct({
  code: choice(codeNumbers, 'INTERNAL'),
  message: string(wireLimits.maxErrorMessageBytes),
  outcome: choice<Outcome>({ 'not-applied': 0, unknown: 1 }),
  details: record<number | string>(wireLimits.maxErrorDetailsBytes, { allowsIntegers: true }),
});

/** The response to any request that failed. */
export interface ErrorMessage extends Infer<typeof ErrorMessage> {}
export const ErrorMessage = variant('error', 66, { id: requestId, error: ErrorBody });

/** Converts an error for the wire. Truncates or drops whatever the schema would reject, so encoding cannot fail. */
export function toErrorBody(error: ProtocolError): ErrorBody {
  const details: Record<string, number | string> = {};
  let bytesLeft: number = wireLimits.maxErrorDetailsBytes;
  for (const [name, value] of Object.entries(error.details)) {
    if (typeof value === 'number' && !(Number.isSafeInteger(value) && value >= 0)) continue;
    const needed = utf8Length(name) + (typeof value === 'number' ? recordIntegerBytes : 0);
    if (needed > bytesLeft || truncateUtf8(name, bytesLeft) !== name) continue;
    const truncated = typeof value === 'string' ? truncateUtf8(value, bytesLeft - needed) : value;
    bytesLeft -= needed + (typeof truncated === 'string' ? utf8Length(truncated) : 0);
    details[name] = truncated;
  }
  const message = truncateUtf8(error.message, wireLimits.maxErrorMessageBytes);
  return { code: error.code, message, outcome: error.outcome, details };
}

export function fromErrorBody(body: ErrorBody): ProtocolError {
  return new ProtocolError(body.code, body.message, body.outcome, body.details);
}
