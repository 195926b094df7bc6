// Client errors become responses. Corruption and bugs are thrown, and they stop the member.
import { type Command, type ErrorBody, ProtocolError, type Result, toErrorBody } from '@conclave/protocol';

/** A `ProtocolError` as plain data, so that it can be returned and cached like a result. */
export interface ErrorResponse extends ErrorBody {
  readonly type: 'error';
}

export type Response = Result | ErrorResponse;

/** Rethrows anything other than a `ProtocolError`. */
export function catchProtocolError(error: unknown): ErrorResponse {
  if (error instanceof ProtocolError) return { type: 'error', ...toErrorBody(error) };
  throw error;
}

export function limitExceeded(problem: string, limit: number): ProtocolError {
  return new ProtocolError('LIMIT_EXCEEDED', `${problem}; the limit is ${limit}`, 'not-applied', { limit });
}

export function tooLarge(problem: string, limit: number): ProtocolError {
  return new ProtocolError('TOO_LARGE', `the command ${problem}; the limit is ${limit}`, 'not-applied', { limit });
}

/** A record or an entry is intact, but has the layout of another release. The member must stop, without a repair. */
export class UnknownFormatError extends Error {
  override readonly name: string = 'UnknownFormatError';
}

/** An entry or a state says that it needs a newer release. */
export class UnsupportedLevelError extends UnknownFormatError {
  override readonly name = 'UnsupportedLevelError';
}

/**
 * Stored records are missing, corrupt or inconsistent. The member must stop serving from this state, quarantine it, and
 * fetch a snapshot from a peer.
 */
export class DamagedStateError extends Error {
  override readonly name = 'DamagedStateError';
}

/** Returns whether this member's disk caused the error. Any other unexpected error is a bug that all members share. */
export function isDiskFault(error: unknown): boolean {
  // The `ValueSource` throws the errors of the storage package, which this package must not load.
  return error instanceof DamagedStateError || (error instanceof Error && error.name === 'StorageError');
}

/** A bug has interrupted a command. The member must stop, because the command may be half applied. */
export class FailedCommandError extends Error {
  override readonly name = 'FailedCommandError';
  readonly index: number;
  /** The commands of the entry before this position were applied, and may have been acknowledged. */
  readonly position: number;

  constructor(index: number, position: number, { author, flow }: Command, cause: unknown) {
    const sender = JSON.stringify(author ?? flow?.client ?? null);
    super(`entry ${index} with the author ${sender} cannot be applied: ${String(cause)}`, { cause });
    this.index = index;
    this.position = position;
  }
}

export function damagedRecord(key: Uint8Array, problem: string, options?: ErrorOptions): DamagedStateError {
  return new DamagedStateError(`${nameRecord(key)}: ${problem}`, options);
}

export function unknownRecord(key: Uint8Array, problem: string, options?: ErrorOptions): UnknownFormatError {
  return new UnknownFormatError(`${nameRecord(key)}: ${problem}`, options);
}

function nameRecord(key: Uint8Array): string {
  return `record ${key.toHex()}`;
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
