import { type Outcome, ProtocolError } from '@conclave/protocol';
import { isDiskFault } from '@conclave/state-machine';
import type { QuarantineCause } from '@conclave/storage';
import { asError, type MemberContext } from './component.ts';

/**
 * Returns the error for a request whose work threw outside the state machine's `apply`.
 *
 * Such work changes no replicated state, so a bug in it fails only the request. If the member stopped instead, the
 * client would retry the request on the next one. A disk fault does stop the member (P7), and so does a broken
 * invariant, which no request can cause.
 */
export function toRequestError(context: MemberContext, thrown: unknown, outcome: Outcome): ProtocolError {
  return thrown instanceof ProtocolError ? thrown : reportUnexpected(context, thrown, outcome);
}

/** Like `toRequestError`, for work that should not even throw `ProtocolError`. */
export function reportUnexpected({ events, log }: MemberContext, thrown: unknown, outcome: Outcome): ProtocolError {
  if (isDiskFault(thrown) || thrown instanceof InvariantError) {
    events.failed(thrown);
    return new ProtocolError('UNAVAILABLE', 'this member has failed', outcome);
  }
  const { message, stack } = asError(thrown);
  log.error({ code: 'INTERNAL', error: message, stack }, 'a request failed because of a bug');
  return new ProtocolError('INTERNAL', 'the request failed because of a bug: see the log of the member', outcome);
}

/** The member's own bookkeeping is wrong. It stops, because a lost or repeated write could follow. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

/** Use it as `if (...) broken(...)`, so that the message costs nothing. No input from a client may lead here. */
export function broken(message: string): never {
  throw new InvariantError(message);
}

/** The member's data must not be used again. The host must quarantine it before the process ends. */
export class QuarantineError extends Error {
  override readonly name = 'QuarantineError';
  /** The code of the `StorageError` with which every later start fails. */
  readonly code: QuarantineCause;

  constructor(code: QuarantineCause, finding: string) {
    super(finding);
    this.code = code;
  }
}
