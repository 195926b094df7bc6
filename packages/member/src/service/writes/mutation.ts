import type { MemberId } from '@conclave/core';
import type { Command, Flow, Operation, Outcome, ProtocolError } from '@conclave/protocol';
import type { Response } from '@conclave/state-machine';
import type { Caller } from '../../access/caller.ts';
import { copyViews } from '../../copy-views.ts';
import { broken } from '../../errors.ts';
import type { PeerRequestId } from '../../peers/messages.ts';
import type { RequestTrace } from '../request-trace.ts';
import type { Cost } from './worst-cost.ts';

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

export interface Completion {
  readonly response: Response;
  /** Whether an earlier attempt has produced the response. */
  readonly repeated: boolean;
}

export type MutationResult = Completion | { readonly error: ProtocolError };

/** A command that is not in the log yet. */
export type Intent = Command & {
  /**
   * What a follower does if it has forwarded this write and the leader does not acknowledge it: `wait` until the
   * deadline (the default), `resend` it, or `fail` it. Writes with a session or an idempotency key are always resent.
   */
  readonly ifLost?: 'wait' | 'resend' | 'fail';
};

/** The operation is a placeholder, because an internal command is built when it is proposed. */
export const internalIntent: Intent = {
  identity: { by: 'none' },
  author: null,
  reason: null,
  emergency: null,
  flow: null,
  rulesIndex: null,
  review: null,
  operation: new Uint8Array(0),
};

/** Where a write is. `write-pipeline.ts` draws the stages. */
type Stage = 'new' | 'queued' | 'proposing' | 'forwarded' | 'logged' | 'reviewing' | 'ended';

const nextStages: Readonly<Record<Stage, readonly Stage[]>> = {
  new: ['queued'],
  queued: ['proposing', 'forwarded', 'ended'],
  proposing: ['logged', 'queued', 'ended'],
  forwarded: ['logged', 'queued', 'ended'],
  logged: ['ended', 'reviewing', 'queued'],
  reviewing: ['queued', 'ended'],
  ended: [],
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
  trace: RequestTrace | null = null;
  #stage: Stage = 'new';
  /** Attempts that may have reached the log. */
  #unresolvedAttempts = 0;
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

  /** A write is in one stage at a time, and ends once. */
  moveTo(stage: Stage): void {
    if (!nextStages[this.#stage].includes(stage)) broken(`a write went from the stage ${this.#stage} to ${stage}`);
    if (stage === 'forwarded' || (stage === 'logged' && this.#stage === 'proposing')) this.#unresolvedAttempts++;
    this.#stage = stage;
  }

  /** Records that the latest attempt is known to have had no effect. */
  ruleOutAttempt(): void {
    if (--this.#unresolvedAttempts < 0) broken('an attempt to write was ruled out twice');
  }

  /** Tells the client of a failed write whether it may still have been applied. */
  get outcome(): Outcome {
    return this.#unresolvedAttempts > 0 ? 'unknown' : 'not-applied';
  }

  /** True if another attempt cannot apply the write twice. */
  get isRetryable(): boolean {
    const { identity, ifLost } = this.intent;
    return identity.by !== 'none' || ifLost === 'resend' || this.#unresolvedAttempts === 0;
  }
}

/** Only a client's write waits for its result. */
export function clientOf({ origin }: Mutation): Extract<Origin, { readonly from: 'client' }> {
  return origin.from === 'client' ? origin : broken(`a write from the ${origin.from} waited for its result`);
}
