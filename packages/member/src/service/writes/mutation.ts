import type { MemberId } from '@conclave/core';
import { type Command, type ErrorCode, type Flow, limits, type Operation, ProtocolError } from '@conclave/protocol';
import type { Response } from '@conclave/state-machine';
import type { Caller } from '../../access/caller.ts';
import { copyViews } from '../../copy-views.ts';
import type { Clock } from '../../environment.ts';
import type { PeerRequestId } from '../../peers/messages.ts';
import type { RequestTrace } from '../request-trace.ts';
import type { Cost } from './unapplied-writes.ts';

/** A write's room in the pool `writes`. It has that room when it is submitted. */
export interface WriteWindow {
  leave(): void;
  /** Waits for as much room as the write needs by now. Never settles if its client closes first. */
  reenter(): Promise<void>;
}

/** One connection, whose writes keep their order. */
export interface Writer {
  readonly flow: Flow;
}

/** The source of a mutation: a local client, a follower that forwarded it, or the leader itself. */
export type Origin =
  | {
      readonly from: 'client';
      readonly client: Writer;
      readonly caller: Caller;
      readonly window: WriteWindow;
      readonly respond: (result: MutationResult) => void;
    }
  | { readonly from: 'peer'; readonly peer: MemberId; readonly request: PeerRequestId }
  | { readonly from: 'leader'; readonly build: () => Operation | null };

export type MutationResult =
  { readonly response: Response; readonly repeated: boolean } | { readonly error: ProtocolError };

/** A command that is not in the log yet. */
export type Intent = Command & {
  /**
   * What a follower does if it has forwarded this write and the leader does not acknowledge it: `wait` until the
   * deadline (the default), `resend` it, or `fail` it. Writes with a session or an idempotency key are always resent.
   */
  readonly ifLost?: 'wait' | 'resend' | 'fail';
};

/** Fixed per-mutation overhead, in bytes, charged against the queue limits. */
const envelopeBytes = 256;

/** One write on its way into the log. */
export class Mutation {
  intent: Intent;
  readonly origin: Origin;
  /** Monotonic deadline. The mutation must not be proposed after it. */
  deadlineMs: number;
  readonly bytes: number;
  /** Set when the write is submitted. */
  worstCost: Cost = { workMs: 0, memoryBytes: 0 };
  /** Attempts that may have reached the log. A failure has the outcome `not-applied` only while this is 0. */
  unresolvedAttempts = 0;
  #isSettled = false;
  trace: RequestTrace | null = null;
  #sweeps = 0;

  constructor(intent: Intent, origin: Origin, deadlineMs: number) {
    this.intent = intent;
    this.origin = origin;
    this.deadlineMs = deadlineMs;
    this.bytes = intent.operation.length + envelopeBytes;
  }

  /**
   * Called on each sweep. The second call copies the intent, so that it no longer pins the frame it arrived in. Copying
   * on the first call is wasted on writes that are about to complete, and can stall a busy member (measured: 0.4 s).
   */
  onSweep(): void {
    if (++this.#sweeps === 2) this.intent = copyViews(this.intent);
  }

  /** True if another attempt cannot apply the write twice. */
  get isRetryable(): boolean {
    const { identity, ifLost } = this.intent;
    return identity.by !== 'none' || ifLost === 'resend' || this.unresolvedAttempts === 0;
  }

  get isSettled(): boolean {
    return this.#isSettled;
  }

  /** Ends the mutation, and sends `result` to its client. */
  settle(result: MutationResult): void {
    this.#isSettled = true;
    if (this.origin.from === 'client') this.origin.respond(result);
  }

  /** Returns an error result that states whether the write may have been applied. */
  failure(code: ErrorCode, message: string, details?: ProtocolError['details']): MutationResult {
    return {
      error: new ProtocolError(code, message, this.unresolvedAttempts > 0 ? 'unknown' : 'not-applied', details),
    };
  }
}

/** Only a client's write waits for its result. */
export function clientOf({ origin }: Mutation): Extract<Origin, { readonly from: 'client' }> {
  if (origin.from === 'client') return origin;
  throw new Error(`a write from the ${origin.from} waited for its result`);
}

/** Clients stop retrying within this time of their first attempt. Idempotency keys are retained twice as long. */
const maxTimeoutMs = limits.idempotencyTtlMs / 2;

/** Socket read lag up to this limit is not deducted from a request's timeout. */
const maxLagMs = limits.idempotencyTtlMs / 10;

/**
 * Limits how long a write with an idempotency key may be proposed. After the key expires, it could be applied twice.
 *
 * After a pause, a process reads old requests that their clients have since completed through another member. The
 * timeout therefore counts from the earliest time at which a request can have arrived.
 */
export class IdempotencyDeadline {
  readonly #clock: Clock;
  #lastTickMs: number;
  /** All input that arrived before this time has been read. */
  #readUpToMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#lastTickMs = clock.nowMs();
    this.#readUpToMs = this.#lastTickMs;
  }

  /** Must be called from a timer. Input that had arrived at one tick has been read by the next. */
  tick(nowMs: number): void {
    this.#readUpToMs = this.#lastTickMs;
    this.#lastTickMs = nowMs;
  }

  /** Returns the safe deadline for a request that was just read. */
  limit(deadlineMs: number): number {
    const nowMs = this.#clock.nowMs();
    const timeoutMs = Math.min(deadlineMs - nowMs, maxTimeoutMs);
    return Math.min(nowMs, this.#readUpToMs + maxLagMs) + timeoutMs;
  }
}
