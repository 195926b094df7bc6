import type { MemberId } from '@conclave/core';
import { type CommandHeader, type Identity, type Outcome, ProtocolError } from '@conclave/protocol';
import type { Response } from '@conclave/state-machine';
import { writeCostMs } from '../../admission/cost.ts';
import { owned } from '../../copy-views.ts';
import type { PeerRequestId } from '../../peers/messages.ts';
import type { RequestTrace } from '../request-trace.ts';

/**
 * Who waits for a mutation: a client of this member, or another member that has the client. Nobody waits for what a leader proposes by
 * itself (`office`); it is worth nothing when the leader no longer leads.
 */
export type Origin =
  | { readonly from: 'client'; readonly writer: Writer; readonly settle: (outcome: Settled) => void }
  | { readonly from: 'peer'; readonly peer: MemberId; readonly request: PeerRequestId }
  | { readonly from: 'office'; readonly decide: () => Uint8Array | null };

/** A client connection, as the write window sees it. */
export class Writer {
  readonly client: string;
  expressWrites = 0;

  constructor(client: string) {
    this.client = client;
  }
}

export type Settled = { readonly response: Response; readonly repeated: boolean } | { readonly error: ProtocolError };

/** The fields of the command's header that the serving member knows. The leader adds version and times. */
export type Intent = Pick<CommandHeader, 'author' | 'reason' | 'client'> & {
  readonly identity: Identity;
  readonly operation: Uint8Array;
  /** It finds what an earlier sending did, although nobody remembers that one: a session names itself by its secret. */
  readonly isIdempotent?: boolean;
};

/** What a mutation counts beside its operation: its identity, its texts, and what is kept of it. */
const envelopeBytes = 256;

/** One mutation on its way into the log. */
export class Mutation {
  intent: Intent;
  readonly origin: Origin;
  /** Monotonic time after which nobody waits any more, or it must not be proposed again. */
  deadlineMs: number;
  /** What it counts where bytes are bounded. */
  readonly bytes: number;
  /** Estimated work for the cluster. */
  readonly costMs: number;
  /** Its place in the write window, or null if it has none. A `reserved` write bypasses the window. */
  place: 'express' | 'regular' | 'reserved' | null = null;
  /** How often it was proposed or passed on without anybody having said what came of that: while it is not 0, only apply knows. */
  openAttempts = 0;
  /** Called once, when the mutation is answered or its client is gone. */
  onSettled: (() => void) | null = null;
  #isSettled = false;
  /** Null: its caller traces nothing. */
  trace: RequestTrace | null = null;
  /** How often it was found waiting. */
  #looks = 0;

  /** `steps` is the result of `stepsOf` for the operation. */
  constructor(intent: Intent, origin: Origin, deadlineMs: number, steps = 0) {
    this.costMs = writeCostMs(intent.operation.length, steps);
    this.intent = intent;
    this.origin = origin;
    this.deadlineMs = deadlineMs;
    this.bytes = intent.operation.length + envelopeBytes;
  }

  /**
   * It still waits, which somebody looks at now and then. At the second look it waits for longer than most do: from then on it takes as much memory as it counts,
   * and not all of the frame that it came in. A copy at the first one would be for nearly nobody, and a thousand of them held up a busy member for 0.4 s.
   */
  stillWaits(): void {
    if (++this.#looks === 2) this.intent = owned(this.intent);
  }

  /** Sending it again does no harm. */
  get isRepeatable(): boolean {
    const { identity, isIdempotent = false } = this.intent;
    return identity.by !== 'none' || isIdempotent || this.openAttempts === 0;
  }

  get outcome(): Outcome {
    return this.openAttempts > 0 ? 'unknown' : 'not-applied';
  }

  /** It is answered, or nobody waits for its answer. */
  get isSettled(): boolean {
    return this.#isSettled;
  }

  settle(): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    this.onSettled?.();
  }

  answer(settled: Settled): void {
    if (this.#isSettled) return;
    this.settle();
    if (this.origin.from === 'client') this.origin.settle(settled);
  }

  refuse(
    code: 'DEADLINE_EXCEEDED' | 'OVERLOADED' | 'OUTCOME_UNKNOWN' | 'UNAVAILABLE' | 'NO_SPACE',
    message: string,
  ): void {
    this.answer({ error: new ProtocolError(code, message, this.outcome) });
  }
}
