// The form in which responses are cached for duplicate commands.
import type { ClientAddress, ErrorCode, Fence, LeaseId, Outcome, Result, Revision } from '@conclave/protocol';
import type { Lanes } from '../records/hash.ts';

export type Answer =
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

/** The cached response to one command of a session. */
export class Remembered {
  readonly table = 'response';
  readonly session: LeaseId;
  readonly sequence: number;
  answer: Answer;
  /** Size charged against `maxCachedBytesPerSession`. */
  readonly bytes: number;

  high = 0;
  low = 0;
  stored = false;

  constructor(session: LeaseId, sequence: number, answer: Answer, bytes: number) {
    this.session = session;
    this.sequence = sequence;
    this.answer = answer;
    this.bytes = bytes;
  }
}

/** The cached response to a command with an idempotency key. */
export class Keyed {
  readonly table = 'idempotency';
  /** The idempotency key as a Latin-1 string. */
  readonly key: string;
  /** Log index of the command. Keys expire in this order. */
  readonly order: number;
  readonly expiresAtMs: number;
  /** Hash of the operation and its author. */
  readonly fingerprint: Lanes;
  /** The client whose quota the record counts against. */
  readonly client: ClientAddress;
  /** Whether the record uses the quota reserved for operator commands. */
  readonly isReserved: boolean;
  readonly answer: Answer;

  high = 0;
  low = 0;
  stored = false;

  constructor(
    key: string,
    order: number,
    expiresAtMs: number,
    fingerprint: Lanes,
    client: ClientAddress,
    isReserved: boolean,
    answer: Answer,
  ) {
    this.key = key;
    this.order = order;
    this.expiresAtMs = expiresAtMs;
    this.fingerprint = fingerprint;
    this.client = client;
    this.isReserved = isReserved;
    this.answer = answer;
  }
}
