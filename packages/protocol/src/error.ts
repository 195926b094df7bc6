import { brandClass, ConclaveError, type ErrorCode, type Outcome } from '@conclave/formats';

const v8Error = Error as { stackTraceLimit?: number | undefined };

/** An error that can be sent to a client as an `ErrorBody`. It has no stack trace. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
  readonly code: ErrorCode;
  readonly outcome: Outcome;
  /** Machine-readable context. docs/reference/errors.md lists the details of each code. */
  readonly details: Readonly<Record<string, number | string>>;

  constructor(
    code: ErrorCode,
    message: string,
    outcome: Outcome = 'not-applied',
    details: Readonly<Record<string, number | string>> = {},
  ) {
    // Under a flood of rejected requests, capturing stack traces took half of a member's CPU time.
    const { stackTraceLimit } = v8Error;
    v8Error.stackTraceLimit = 0;
    super(message);
    v8Error.stackTraceLimit = stackTraceLimit;
    this.code = code;
    this.outcome = outcome;
    this.details = details;
  }
}
brandClass(ProtocolError, 'protocol-error');

/** Descriptions of the error codes. The table in docs/reference/errors.md is generated from them. */
export const errorDescriptions: Readonly<Record<ErrorCode, string>> = {
  INVALID_ARGUMENT: 'The request is malformed or a value is out of range. The message names the field.',
  TOO_LARGE: 'The request or its effect exceeds a size limit.',
  NOT_FOUND: 'The lease, session, member, candidate, job or document does not exist.',
  COMPACTED: 'The requested revision has been compacted.',
  FUTURE_REVISION: 'The requested revision has not been written yet.',
  SESSION_EXPIRED: 'The session has ended, so this attempt was not applied. An earlier one may have been.',
  STALE_SEQUENCE: 'The client has already acknowledged the response to this request.',
  RESPONSE_FORGOTTEN: 'The request was applied earlier, but its response was too large to cache.',
  LIMIT_EXCEEDED: 'A quota is used up, such as the number of sessions or lock waiters.',
  NOT_LEADER: 'This member is not the leader and could not forward the request.',
  UNAVAILABLE: 'There is no leader or no quorum, or the member is starting or stopping.',
  OVERLOADED: 'Too many requests are queued.',
  NO_SPACE: 'Disks or memory are nearly full. Only reads, rollbacks and operations that free resources are accepted.',
  OUTCOME_UNKNOWN: 'The session ended, or the caller stopped waiting, before the response arrived.',
  DEADLINE_EXCEEDED: 'The call timed out.',
  PROTOCOL: 'The other side violated the protocol, and the connection was closed.',
  UNSUPPORTED_VERSION: 'Client and member share no protocol version, or the operation needs a higher cluster level.',
  FENCED: 'The session was resumed on another connection.',
  DEADLOCK: 'Waiting for the lock would cause a deadlock.',
  UNAUTHENTICATED: 'The credentials are missing, unknown, expired or revoked, or their principal is blocked.',
  PERMISSION_DENIED: 'The principal lacks a permission. The message names it.',
  POLICY_VIOLATION: 'The write breaks the schema or the policy of a configuration document.',
  INTERNAL: 'A bug in Conclave, which you should report, or an error that is newer than this client.',
};

/** Converts any exception to a ConclaveError. Unexpected exceptions are bugs and become INTERNAL. */
export function asConclaveError(cause: unknown): ConclaveError {
  if (ConclaveError.is(cause)) return cause;
  if (cause instanceof ProtocolError) {
    return new ConclaveError(cause.code, cause.message, { outcome: cause.outcome, details: cause.details, cause });
  }
  const message = cause instanceof Error ? cause.message : 'unknown error';
  return new ConclaveError('INTERNAL', message, { outcome: 'unknown', cause });
}
