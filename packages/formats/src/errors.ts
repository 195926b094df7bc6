// Error codes are stable, and programs may rely on them. Error messages may change.

/** Whether a failed mutation took effect. Only `not-applied` is safe to retry under a new identity. */
export type Outcome = 'not-applied' | 'unknown';

/** The wire number of each code, which is never reused, and whether the same request may be retried unchanged. */
export const errorCodes = {
  INVALID_ARGUMENT: { number: 1, retryable: false },
  TOO_LARGE: { number: 2, retryable: false },
  NOT_FOUND: { number: 3, retryable: false },
  COMPACTED: { number: 4, retryable: false },
  FUTURE_REVISION: { number: 5, retryable: false },
  SESSION_EXPIRED: { number: 6, retryable: false },
  STALE_SEQUENCE: { number: 7, retryable: false },
  RESPONSE_FORGOTTEN: { number: 8, retryable: false },
  LIMIT_EXCEEDED: { number: 9, retryable: false },
  NOT_LEADER: { number: 10, retryable: true },
  UNAVAILABLE: { number: 11, retryable: true },
  OVERLOADED: { number: 12, retryable: true },
  NO_SPACE: { number: 13, retryable: true },
  OUTCOME_UNKNOWN: { number: 14, retryable: false },
  DEADLINE_EXCEEDED: { number: 15, retryable: false },
  PROTOCOL: { number: 16, retryable: false },
  UNSUPPORTED_VERSION: { number: 17, retryable: false },
  FENCED: { number: 18, retryable: false },
  INTERNAL: { number: 19, retryable: false },
  DEADLOCK: { number: 20, retryable: false },
  UNAUTHENTICATED: { number: 21, retryable: false },
  PERMISSION_DENIED: { number: 22, retryable: false },
  POLICY_VIOLATION: { number: 23, retryable: false },
} as const;

/** An error code that members can send. See docs/reference/errors.md. */
export type ErrorCode = keyof typeof errorCodes;

/** Makes `instanceof` recognize the instances of every copy of a class, in a program that loads a package twice. */
export function brandClass(branded: { readonly prototype: object }, name: string): void {
  const brand = Symbol.for(`conclave.${name}`);
  Object.defineProperty(branded.prototype, brand, { value: true });
  Object.defineProperty(branded, Symbol.hasInstance, {
    value(this: object, value: unknown): boolean {
      // A subclass inherits this method, but must match only its own instances.
      if (this !== branded) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === 'object' && value !== null && brand in value;
    },
  });
}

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

/** Anything can be thrown. */
export function messageOf(thrown: unknown): string {
  const error = firstError(thrown);
  return error instanceof Error ? error.message : String(error);
}

/** If a disposal fails after an error, `using` throws a wrapper that says nothing. Returns the original error. */
export function firstError(thrown: unknown): unknown {
  const isWrapper = thrown instanceof Error && 'suppressed' in thrown;
  return isWrapper ? firstError(thrown.suppressed) : thrown;
}
