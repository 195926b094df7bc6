import { ConclaveError, withUnknownOutcome } from '@conclave/formats';
import type { ErrorBody, Outcome } from '@conclave/protocol';

export function fromBody(body: ErrorBody, outcome: Outcome = body.outcome): ConclaveError {
  return new ConclaveError(body.code, body.message, { outcome, details: body.details });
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
