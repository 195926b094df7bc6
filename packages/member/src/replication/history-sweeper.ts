import type { StateMachine } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import type { Clock, Timers } from '../environment.ts';
import { bounds } from '../settings.ts';
import type { Tuning } from '../tuning.ts';

/** Ends a turn early. One large delete raises its budget so far that it would take a second. */
const maxTurnMs = 50;

/** Deletes the records of compacted history in small batches. Reads already treat them as deleted. */
export class HistorySweeper {
  readonly #machine: StateMachine;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #tuning: Tuning;
  readonly #onRemoved: (versions: number) => void;
  readonly #onDone: () => void;
  #removedSinceCheckpoint = 0;
  #maxPerCheckpoint: number = bounds.sweptPerCheckpoint;
  /** `machine.versionsWritten` at the last checkpoint. */
  #writtenAtCheckpoint: number;
  #isScheduled = false;
  #isStopped = false;

  constructor(
    { clock, machine, timers, tuning }: MemberContext,
    onRemoved: (versions: number) => void,
    onDone: () => void,
  ) {
    this.#machine = machine;
    this.#clock = clock;
    this.#timers = timers;
    this.#tuning = tuning;
    this.#onRemoved = onRemoved;
    this.#onDone = onDone;
    this.#writtenAtCheckpoint = machine.versionsWritten;
  }

  /** Resumes sweeping after a checkpoint has written the previous deletions. */
  checkpointed(): void {
    this.#removedSinceCheckpoint = 0;
    this.#maxPerCheckpoint = this.#budget(bounds.sweptPerCheckpoint, this.#writtenAtCheckpoint);
    this.#writtenAtCheckpoint = this.#machine.versionsWritten;
    if (this.#machine.compacted > 0) this.schedule();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Undoes `stop`. Sweeping continues after the next checkpoint. */
  resume(): void {
    this.#isStopped = false;
    this.#writtenAtCheckpoint = this.#machine.versionsWritten;
  }

  /** Sweeps in the next turn, unless the removals so far must wait for a checkpoint. */
  schedule(): void {
    if (this.#isScheduled || this.#isStopped || this.#removedSinceCheckpoint >= this.#maxPerCheckpoint) return;
    this.#isScheduled = true;
    const written = this.#machine.versionsWritten;
    this.#timers.soon(() => {
      this.#isScheduled = false;
      if (!this.#isStopped) this.#sweep(this.#budget(this.#tuning.sweptPerTurn, written));
    });
  }

  /** With a fixed budget, large transactions could add versions faster than they are removed. */
  #budget(minimum: number, writtenBefore: number): number {
    return Math.max(minimum, bounds.sweptPerWritten * (this.#machine.versionsWritten - writtenBefore));
  }

  #sweep(maxVersions: number): void {
    const { sweptPerTurn } = this.#tuning;
    const untilMs = this.#clock.nowMs() + maxTurnMs;
    let [removed, isDone] = [0, false];
    for (let left = maxVersions; left > 0 && !isDone && this.#clock.nowMs() < untilMs; left -= sweptPerTurn) {
      const sweep = this.#machine.sweep(Math.min(left, sweptPerTurn));
      removed += sweep.removed;
      isDone = sweep.done;
    }
    if (removed > 0) {
      this.#removedSinceCheckpoint += removed;
      this.#onRemoved(removed);
    }
    if (isDone) this.#onDone();
    else this.schedule();
  }
}
