import type { StateMachine } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import type { Timers } from '../environment.ts';
import { bounds } from '../settings.ts';
import type { Checkpointer } from './checkpointer.ts';

/** Deletes the records of compacted history in small batches. Reads already treat them as deleted. */
export class HistorySweeper {
  readonly #machine: StateMachine;
  readonly #timers: Timers;
  readonly #checkpointer: Pick<Checkpointer, 'recordsRemoved'>;
  #removedSinceCheckpoint = 0;
  #isScheduled = false;
  #isStopped = false;

  constructor({ machine, timers }: MemberContext, checkpointer: Pick<Checkpointer, 'recordsRemoved'>) {
    this.#machine = machine;
    this.#timers = timers;
    this.#checkpointer = checkpointer;
  }

  /** Resumes sweeping after a checkpoint has written the previous deletions. */
  checkpointed(): void {
    this.#removedSinceCheckpoint = 0;
    if (this.#machine.compacted > 0) this.#schedule();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Undoes `stop`. Sweeping continues after the next checkpoint. */
  resume(): void {
    this.#isStopped = false;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#isStopped || this.#removedSinceCheckpoint >= bounds.sweptPerCheckpoint) return;
    this.#isScheduled = true;
    this.#timers.soon(() => {
      this.#isScheduled = false;
      if (!this.#isStopped) this.#sweep();
    });
  }

  #sweep(): void {
    const { done, removed } = this.#machine.sweep(bounds.sweptPerTurn);
    if (removed > 0) {
      this.#removedSinceCheckpoint += removed;
      this.#checkpointer.recordsRemoved(removed);
    }
    if (!done) this.#schedule();
  }
}
