import type { StateMachine } from '@conclave/state-machine';
import type { Timers } from '../environment.ts';
import { bounds } from '../settings.ts';

/** Removes what was compacted, a little at a time and beside everything else: that it is forgotten already is the log's word. */
export class Sweeper {
  readonly #machine: StateMachine;
  readonly #timers: Timers;
  /** So many records are to go from the disk. */
  readonly #removed: (records: number) => void;
  #sinceCheckpoint = 0;
  #isScheduled = false;
  #isStopped = false;

  constructor(machine: StateMachine, timers: Timers, removed: (records: number) => void) {
    this.#machine = machine;
    this.#timers = timers;
    this.#removed = removed;
  }

  /** What the checkpoint holds may go now, if it was compacted, and the disk has heard of what is gone. */
  checkpointed(): void {
    this.#sinceCheckpoint = 0;
    if (this.#machine.compacted > 0) this.#schedule();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#isStopped || this.#sinceCheckpoint >= bounds.sweptPerCheckpoint) return;
    this.#isScheduled = true;
    this.#timers.soon(() => {
      this.#isScheduled = false;
      if (!this.#isStopped) this.#sweep();
    });
  }

  #sweep(): void {
    const { done, removed } = this.#machine.sweep(bounds.sweptPerTurn);
    if (removed > 0) {
      this.#sinceCheckpoint += removed;
      this.#removed(removed);
    }
    if (!done) this.#schedule();
  }
}
