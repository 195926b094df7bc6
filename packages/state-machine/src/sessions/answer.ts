import {
  decodeResult,
  type ErrorCode,
  encodeResult,
  errorMeanings,
  limits,
  type Result,
  type Revision,
} from '@conclave/protocol';
import { maxKeyedResponseBytes, smallResponseBytes } from '../bounds.ts';
import type { LockRequest } from '../locks/lock.ts';
import { requestState } from '../locks/lock-acquire.ts';
import type { Refusal, Response } from '../response.ts';
import type { Answer } from './remembered.ts';

export interface Kept {
  readonly answer: Answer;
  /** Size charged against the session's cache budget. */
  readonly bytes: number;
}

/** `room` is the session's remaining cache budget in bytes. */
export function keepForSession(response: Response, revision: Revision, room: number): Kept {
  if (response.type === 'lockAcquire') {
    return { answer: response.state === 'refused' ? { form: 'refused' } : { form: 'request' }, bytes: 0 };
  }
  return keep(response, revision, Math.min(limits.maxRememberedResponseBytes, room));
}

export function keepForKey(response: Response, revision: Revision): Answer {
  return keep(response, revision, maxKeyedResponseBytes).answer;
}

function keep(response: Response, revision: Revision, room: number): Kept {
  if (response.type === 'error') return { answer: withoutWords(response), bytes: 0 };
  if (isSmall(response)) return { answer: { form: 'result', result: response }, bytes: 0 };
  // Copy, so that the cache does not retain the encoder's much larger buffer.
  const bytes = encodeResult(response).slice();
  // Small responses are free, because their number is bounded.
  if (bytes.length <= smallResponseBytes) return { answer: { form: 'bytes', bytes }, bytes: 0 };
  if (bytes.length > room) return { answer: { form: 'forgotten', revision }, bytes: 0 };
  return { answer: { form: 'bytes', bytes }, bytes: bytes.length };
}

function withoutWords({ code, outcome, details }: Refusal): Answer {
  const number = details[numberNames[code] ?? 'limit'];
  return { form: 'error', code, outcome, number: typeof number === 'number' ? number : null };
}

/** Name of the one error detail that is cached, for codes where it is not `limit`. */
const numberNames: Partial<Record<ErrorCode, string>> = { FUTURE_REVISION: 'revision' };

/** Returns whether the result cannot contain keys or values. */
function isSmall(response: Result): boolean {
  if (response.type === 'put') return response.previous === null;
  if (response.type === 'delete') return response.previous.length === 0;
  return response.type !== 'txn';
}

/** Builds the response to a duplicate command. For an acquire, `request` is its waiting or granted request. */
export function recall(answer: Answer, request: LockRequest | undefined, revision: Revision): Response {
  switch (answer.form) {
    case 'result':
      return answer.result;
    case 'error':
      return {
        type: 'error',
        code: answer.code,
        message: `the original request was rejected: ${errorMeanings[answer.code]}`,
        outcome: answer.outcome,
        details: answer.number === null ? {} : { [numberNames[answer.code] ?? 'limit']: answer.number },
      };
    case 'bytes':
      return decodeResult(answer.bytes);
    case 'forgotten':
      return {
        type: 'error',
        code: 'RESPONSE_FORGOTTEN',
        message: `the command was applied at revision ${answer.revision}, but its response was too large to cache`,
        // Not `not-applied`: a retry under a new identity would apply the command twice.
        outcome: 'unknown',
        details: { revision: answer.revision },
      };
    case 'request':
      if (request === undefined)
        throw new Error('state machine: cached acquire has no lock request');
      return { type: 'lockAcquire', revision, ...requestState(request) };
    case 'released':
      return { type: 'lockAcquire', revision, state: 'released', fence: answer.fence };
    case 'refused':
    case 'cancelled':
      return { type: 'lockAcquire', revision, state: answer.form };
  }
}
