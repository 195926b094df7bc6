// Client errors become responses. Corruption and bugs are thrown, and they stop the member.
import { type ErrorBody, fromErrorBody, ProtocolError, type Result, toErrorBody } from '@conclave/protocol';

/** A `ProtocolError` as plain data, so that it can be returned and cached like a result. */
export interface ErrorResponse extends ErrorBody {
  readonly type: 'error';
}

export type Response = Result | ErrorResponse;

export function toErrorResponse(error: ProtocolError): ErrorResponse {
  return { type: 'error', ...toErrorBody(error) };
}

export function toProtocolError(response: ErrorResponse): ProtocolError {
  return fromErrorBody(response);
}

export function limitExceeded(problem: string, limit: number): ProtocolError {
  return new ProtocolError('LIMIT_EXCEEDED', `${problem}; the limit is ${limit}`, 'not-applied', { limit });
}

export function tooLarge(problem: string, limit: number): ProtocolError {
  return new ProtocolError('TOO_LARGE', `the command ${problem}; the limit is ${limit}`, 'not-applied', { limit });
}

/** The entry was written by a later version of Conclave. The member must stop: skipping it would fork the state. */
export class UnknownCommandError extends Error {
  override readonly name = 'UnknownCommandError';
}

/**
 * Stored records are missing, corrupt or inconsistent. The member must stop serving from this state, quarantine it, and
 * fetch a snapshot from a peer.
 */
export class DamagedStateError extends Error {
  override readonly name = 'DamagedStateError';
}

export function damagedRecord(key: Uint8Array, problem: string, options?: ErrorOptions): DamagedStateError {
  const hex = Array.from(key, (byte) => byte.toString(16).padStart(2, '0')).join('');
  return new DamagedStateError(`record ${hex}: ${problem}`, options);
}

/** Throws `DamagedStateError` if loaded records contradict each other. */
export function checkIntact(condition: boolean, problem: string): asserts condition {
  if (!condition) throw new DamagedStateError(problem);
}

/** Throws on a bug in this package or its caller. Stays enabled in production. */
export function invariant(condition: boolean, message: string): asserts condition {
  if (!condition) fail(message);
}

/** Replaces `invariant` on hot paths, where the message should be built only on failure. */
export function fail(message: string): never {
  throw new Error(`state machine: ${message}`);
}
