import type { Index } from '@conclave/core';
import type { MemberContext } from '../../component.ts';
import type { Cancel } from '../../environment.ts';
import { bounds } from '../../settings.ts';

/** The pacer does not wait for the last few clients, because some never return. */
const awaitedShare = 0.85;
/** A batch of at most this many writes holds back no others. Such batches are typical of a quiet cluster. */
const maxQuietWrites = 2;

/** A wait of `perWriteMs` for each write in a batch, clamped to `minMs` and `maxMs`. */
interface WaitTime {
  readonly perWriteMs: number;
  readonly minMs: number;
  readonly maxMs: number;
}

/**
 * Decides when the leader proposes its queued writes (docs/decisions/batches.md).
 *
 * A batch costs every member a sync and a round of messages, as much work as dozens of puts. If writes were proposed on
 * arrival, busy clients would split into small groups that take turns. Two short waits keep them together:
 *
 * ```text
 * propose ──── hold ────► applied ──── linger ────► propose
 *          one batch is            the clients that got a
 *          in flight               response write again
 * ```
 *
 * Both waits grow with the batch, because members and clients need longer to process it. The linger is also limited to
 * the time that the batch took, so it is long only where batches are expensive. A full batch never waits, and neither
 * does a sole client that awaits each write. A batch of one or two writes holds back nothing: new writes are
 * proposed at once, and count as part of it.
 */
export class BatchPacer {
  readonly #context: Pick<MemberContext, 'clock' | 'meters' | 'timers' | 'tuning'>;
  readonly #wake: () => void;
  /** The last entry of the batch in flight, or `null` if there is none. */
  #lastIndex: Index | null = null;
  #inFlightWrites = 0;
  #proposedMs = 0;
  /** The current wait ends at this time, or when this many writes are queued. */
  #untilMs = Number.NEGATIVE_INFINITY;
  #awaitedWrites = 0;
  #timer: Cancel | null = null;

  constructor(context: Pick<MemberContext, 'clock' | 'meters' | 'timers' | 'tuning'>, wake: () => void) {
    this.#context = context;
    this.#wake = wake;
  }

  /** Returns whether to propose the queued writes now. If not, `wake` is called when the wait times out. */
  isDue(writes: number, bytes: number): boolean {
    const waitMs = this.#untilMs - this.#context.clock.nowMs();
    if (waitMs <= 0 || writes >= this.#awaitedWrites || bytes >= this.#context.tuning.fullBatchBytes) {
      this.reset();
      return true;
    }
    if (this.#lastIndex !== null && this.#inFlightWrites <= maxQuietWrites) return true;
    if (this.#timer === null && this.#lastIndex === null) this.#context.meters.batches.lingers++;
    this.#timer ??= this.#context.timers.after(waitMs, () => {
      this.reset();
      this.#wake();
    });
    return false;
  }

  /** Holds back new writes until this entry is applied. Called for each entry of a batch. */
  proposed(index: Index, writes: number): void {
    this.#lastIndex = index;
    this.#inFlightWrites += writes;
    this.#proposedMs = this.#context.clock.nowMs();
    this.#wait(waitTimeMs(this.#context.tuning.batchHold, this.#inFlightWrites), Number.POSITIVE_INFINITY);
  }

  /** Starts to linger if `index` completes the batch in flight. */
  appliedUpTo(index: Index, queuedWrites: number): void {
    if (this.#lastIndex === null || index < this.#lastIndex) return;
    const expected = this.#inFlightWrites + queuedWrites;
    const tookMs = this.#context.clock.nowMs() - this.#proposedMs;
    const lingerMs = waitTimeMs(this.#context.tuning.batchLinger, this.#inFlightWrites, tookMs);
    this.reset();
    if (expected >= bounds.minLingerWrites) this.#wait(lingerMs, awaitedShare * expected);
    if (queuedWrites > 0) this.#wake();
  }

  /** Ends the current wait. */
  reset(): void {
    this.#timer?.();
    this.#timer = null;
    this.#lastIndex = null;
    this.#inFlightWrites = 0;
    this.#awaitedWrites = 0;
  }

  #wait(maxMs: number, awaitedWrites: number): void {
    this.#untilMs = this.#context.clock.nowMs() + maxMs;
    this.#awaitedWrites = awaitedWrites;
  }
}

function waitTimeMs({ maxMs, minMs, perWriteMs }: WaitTime, writes: number, limitMs = maxMs): number {
  return Math.max(minMs, Math.min(writes * perWriteMs, maxMs, limitMs));
}
