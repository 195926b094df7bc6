// The form in which responses are cached for duplicate commands.

import { bytes as byteField, converted, type Field, nullable, oneOf, uint, union } from '@conclave/formats/fields';
import {
  type ActiveLockState,
  decodeResult,
  type ErrorCode,
  encodeResult,
  errorCodes,
  errorDescriptions,
  type Fence,
  type LeaseId,
  type Outcome,
  type Result,
  type Revision,
} from '@conclave/protocol';
import { maxCachedResponseBytes, maxIdempotentResponseBytes, smallResponseBytes } from '../bounds.ts';
import type { StoredRecord } from '../checkpoint/table.ts';
import type { ErrorResponse, Response } from '../errors.ts';

export type CachedResponse =
  /** A small result, kept decoded. Loading a checkpoint turns it into `bytes`. */
  | { readonly form: 'result'; readonly result: Result }
  | { readonly form: 'bytes'; readonly bytes: Uint8Array }
  /** Omits the message, which may differ between releases. `number` is the only detail that is cached. */
  | { readonly form: 'error'; readonly code: ErrorCode; readonly outcome: Outcome; readonly number: number | null }
  /** The command was applied at this revision, but its response was too large to cache. */
  | { readonly form: 'forgotten'; readonly revision: Revision }
  /** A waiting or granted acquire. The response is built from the request's current state. */
  | { readonly form: 'request' }
  | { readonly form: 'refused' }
  | { readonly form: 'cancelled' }
  | { readonly form: 'released'; readonly fence: Fence };

/** Stores a `result` as `bytes`. */
export const cachedResponse: Field<CachedResponse> = converted(
  union<Exclude<CachedResponse, { form: 'result' }>>({
    bytes: { bytes: byteField },
    error: {
      code: oneOf(...(Object.keys(errorCodes) as ErrorCode[])),
      outcome: oneOf('not-applied', 'unknown'),
      number: nullable(uint),
    },
    forgotten: { revision: uint },
    request: {},
    refused: {},
    cancelled: {},
    released: { fence: uint },
  }),
  (cached: CachedResponse) =>
    cached.form === 'result' ? { form: 'bytes' as const, bytes: encodeResult(cached.result) } : cached,
  (stored) => stored,
);

/** The cached response to one command of a session. */
export interface ResponseRecord extends StoredRecord {
  readonly table: 'responses';
  readonly session: LeaseId;
  readonly sequence: number;
  cached: CachedResponse;
  /** Size charged against `maxCachedBytesPerSession`. */
  readonly bytes: number;
  /** Memory that is charged to the session's client. It is not stored. */
  readonly memoryBytes: number;
}

export interface SizedResponse {
  readonly cached: CachedResponse;
  /** Size charged against the session's cache budget. */
  readonly bytes: number;
}

/** Converts a response for a session's cache, which has `budgetBytes` left. */
export function prepareForSession(response: Response, revision: Revision, budgetBytes: number): SizedResponse {
  if (response.type === 'lockAcquire') {
    return { cached: response.state === 'refused' ? { form: 'refused' } : { form: 'request' }, bytes: 0 };
  }
  return toCachedForm(response, revision, Math.min(maxCachedResponseBytes, budgetBytes));
}

export function prepareForKey(response: Response, revision: Revision): CachedResponse {
  return toCachedForm(response, revision, maxIdempotentResponseBytes).cached;
}

function toCachedForm(response: Response, revision: Revision, budgetBytes: number): SizedResponse {
  if (response.type === 'error') return { cached: toCachedError(response), bytes: 0 };
  if (isSmall(response)) return { cached: { form: 'result', result: response }, bytes: 0 };
  // Copy, so that the cache does not retain the encoder's much larger buffer.
  const bytes = encodeResult(response).slice();
  // Small responses are not charged to the budget, because their number is bounded.
  if (bytes.length <= smallResponseBytes) return { cached: { form: 'bytes', bytes }, bytes: 0 };
  if (bytes.length > budgetBytes) return { cached: { form: 'forgotten', revision }, bytes: 0 };
  return { cached: { form: 'bytes', bytes }, bytes: bytes.length };
}

function toCachedError({ code, outcome, details }: ErrorResponse): CachedResponse {
  const number = details[cachedDetailNames[code] ?? 'limit'];
  return { form: 'error', code, outcome, number: typeof number === 'number' ? number : null };
}

/** Name of the one error detail that is cached, for codes where it is not `limit`. */
const cachedDetailNames: Partial<Record<ErrorCode, string>> = { FUTURE_REVISION: 'revision' };

/** Returns whether the result cannot contain keys or values. */
function isSmall(response: Result): boolean {
  if (response.type === 'put') return response.previous === null;
  if (response.type === 'delete') return response.previous.length === 0;
  return response.type !== 'txn';
}

/** Builds the response to a duplicate command. For an acquire, `request` is the state of its request. */
export function replayResponse(cached: CachedResponse, request: ActiveLockState | null, revision: Revision): Response {
  switch (cached.form) {
    case 'result':
      return cached.result;
    case 'error':
      return {
        type: 'error',
        code: cached.code,
        message: `the original request was rejected: ${errorDescriptions[cached.code]}`,
        outcome: cached.outcome,
        details: cached.number === null ? {} : { [cachedDetailNames[cached.code] ?? 'limit']: cached.number },
      };
    case 'bytes':
      return decodeResult(cached.bytes);
    case 'forgotten':
      return {
        type: 'error',
        code: 'RESPONSE_FORGOTTEN',
        message: `the command was applied at revision ${cached.revision}, but its response was too large to cache`,
        // Not `not-applied`: a retry under a new identity would apply the command twice.
        outcome: 'unknown',
        details: { revision: cached.revision },
      };
    case 'request':
      if (request === null) throw new Error('state machine: cached acquire has no lock request');
      return { type: 'lockAcquire', revision, ...request };
    case 'released':
      return { type: 'lockAcquire', revision, state: 'released', fence: cached.fence };
    case 'refused':
    case 'cancelled':
      return { type: 'lockAcquire', revision, state: cached.form };
  }
}
