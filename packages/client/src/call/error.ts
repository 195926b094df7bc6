import {
  brandClass,
  type ErrorBody,
  type ErrorCode,
  errorCodes,
  type Outcome,
  ProtocolError,
} from '@conclave/protocol';

/** The cluster's error codes, plus four that only the client produces. See docs/reference/errors.md. */
export type ConclaveErrorCode = ErrorCode | 'LOCK_BUSY' | 'LOCK_LOST' | 'CANCELLED' | 'CLIENT_CLOSED';

export interface ConclaveErrorOptions {
  /** Default: `not-applied`, except for `LOCK_LOST`, because work may have been done under the lock. */
  readonly outcome?: Outcome;
  /** Default: none. */
  readonly details?: Readonly<Record<string, number | string>>;
  /** Default: none. */
  readonly cause?: unknown;
}

/** The error that SDK calls throw or reject with. Branch on `code`, not on the message. */
export class ConclaveError extends Error {
  override readonly name = 'ConclaveError';
  /** The kind of failure. See docs/reference/errors.md. */
  readonly code: ConclaveErrorCode;
  /** Whether repeating the same call is safe and may succeed later. */
  readonly retryable: boolean;
  /** `not-applied` if the call certainly changed nothing, `unknown` if it may have been applied. */
  readonly outcome: Outcome;
  /** Machine-readable context that depends on the code, such as `limit`, `revision`, `oldest` or `cause`. */
  readonly details: Readonly<Record<string, number | string>>;

  /** Creates an error. */
  constructor(code: ConclaveErrorCode, message: string, options: ConclaveErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.outcome = options.outcome ?? (code === 'LOCK_LOST' ? 'unknown' : 'not-applied');
    this.retryable = isRetryable(code) && this.outcome === 'not-applied';
    this.details = options.details ?? {};
  }

  /** Tests for a `ConclaveError`, optionally with a code. */
  static is(error: unknown, code?: ConclaveErrorCode): error is ConclaveError {
    return error instanceof ConclaveError && (code === undefined || error.code === code);
  }

  /** Returns the fields for a JSON logger. `JSON.stringify` would otherwise omit the message. */
  toJSON(): object {
    const { code, details, message, name, outcome, retryable } = this;
    return { name, code, message, outcome, retryable, details };
  }
}
brandClass(ConclaveError, 'error');

function isRetryable(code: ConclaveErrorCode): boolean {
  return code === 'LOCK_BUSY' || (code in errorCodes && errorCodes[code as ErrorCode].retryable);
}

export function fromBody(body: ErrorBody, outcome: Outcome = body.outcome): ConclaveError {
  return new ConclaveError(body.code, body.message, { outcome, details: body.details });
}

/** Converts any exception to a ConclaveError. Unexpected exceptions are bugs and become INTERNAL. */
export function asConclaveError(cause: unknown): ConclaveError {
  if (ConclaveError.is(cause)) return cause;
  if (cause instanceof ProtocolError) {
    return new ConclaveError(cause.code, cause.message, { outcome: cause.outcome, details: cause.details, cause });
  }
  const message = cause instanceof Error ? cause.message : 'unknown error';
  return new ConclaveError('INTERNAL', message, { outcome: 'unknown', cause });
}

/**
 * Returns the error for a call that has already had an effect, such as starting the application's function. An error of
 * ours may describe only the last step, and must not suggest that the whole call is safe to repeat.
 */
export function withUnknownOutcome(error: unknown): unknown {
  if (!ConclaveError.is(error) || error.outcome === 'unknown') return error;
  const { code, details, message } = error;
  // The cause of a cancellation is always the signal's reason.
  const cause = code === 'CANCELLED' ? error.cause : error;
  return new ConclaveError(code, message, { outcome: 'unknown', details, cause });
}

/** Rethrows the error of a request that follows an applied write of the same call. */
export function failAfterWrite(error: unknown): never {
  throw withUnknownOutcome(error);
}

/** Creates the error for a missed deadline. A NO_SPACE cause keeps its code, because more time would not help. */
export function timeoutError(
  message: string,
  cause: ConclaveError | null,
  outcome: Outcome = 'not-applied',
): ConclaveError {
  if (cause === null) return new ConclaveError('DEADLINE_EXCEEDED', message, { outcome });
  const code = cause.code === 'NO_SPACE' && outcome === 'not-applied' ? cause.code : 'DEADLINE_EXCEEDED';
  return new ConclaveError(code, `${message} (${cause.message})`, { outcome, details: cause.details, cause });
}

export function canceledError(
  signal: AbortSignal | undefined,
  label: string,
  outcome: Outcome = 'not-applied',
): ConclaveError {
  return new ConclaveError('CANCELLED', `${label}: the caller's signal aborted`, { outcome, cause: signal?.reason });
}

export function clientClosedError(): ConclaveError {
  return new ConclaveError('CLIENT_CLOSED', 'the client is closed');
}
