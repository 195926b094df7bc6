import { type ErrorBody, type ErrorCode, errorCodes, type Outcome, ProtocolError } from '@conclave/protocol';

/** The cluster's error codes, plus three that only the client produces. See docs/reference/errors.md. */
export type ConclaveErrorCode = ErrorCode | 'LOCK_LOST' | 'CANCELLED' | 'CLIENT_CLOSED';

export interface ConclaveErrorOptions {
  /** Default: `not-applied`. */
  readonly outcome?: Outcome;
  /** Default: none. */
  readonly details?: Readonly<Record<string, number | string>>;
  /** Default: none. */
  readonly cause?: unknown;
}

/** Lets several copies of this package in one program recognize each other's errors. */
const brand: symbol = Symbol.for('conclave.error');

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
    this.outcome = options.outcome ?? 'not-applied';
    this.retryable = isRetryable(code) && this.outcome === 'not-applied';
    this.details = options.details ?? {};
    Object.defineProperty(this, brand, { value: true });
  }

  /** Tests for a `ConclaveError`, optionally with a code. Unlike `instanceof`, works across copies of the package. */
  static is(error: unknown, code?: ConclaveErrorCode): error is ConclaveError {
    if (typeof error !== 'object' || error === null || !(brand in error)) return false;
    return code === undefined || ('code' in error && error.code === code);
  }

  /** Returns the fields for a JSON logger. `JSON.stringify` would otherwise omit the message. */
  toJSON(): object {
    const { code, details, message, name, outcome, retryable } = this;
    return { name, code, message, outcome, retryable, details };
  }
}

function isRetryable(code: ConclaveErrorCode): boolean {
  return code in errorCodes && errorCodes[code as ErrorCode].retryable;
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

export function clientClosedError(outcome: Outcome = 'not-applied'): ConclaveError {
  return new ConclaveError('CLIENT_CLOSED', 'the client is closed', { outcome });
}
