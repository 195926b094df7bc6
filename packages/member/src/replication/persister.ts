import type { PersistJob, PersistSequence } from '@conclave/core';
import type { MemberContext } from '../component.ts';
import type { RaftDriver } from './raft-driver.ts';

/**
 * Writes Raft's log entries and voting state to disk, with group commit.
 *
 * One synced write is in flight at a time, and all jobs that arrive meanwhile form the next one. Raft holds back its
 * acknowledgements until this class reports `persisted` (see durability.ts in the core package).
 */
export class Persister {
  readonly #context: MemberContext;
  readonly #driver: RaftDriver;
  #waiting: PersistJob[] = [];
  #isWriting = false;
  #startedMs = 0;
  #isPaused = false;
  #isStopped = false;

  constructor(context: MemberContext, driver: RaftDriver) {
    this.#context = context;
    this.#driver = driver;
  }

  submit(job: PersistJob): void {
    this.#waiting.push(job);
    if (!this.#isWriting && !this.#isPaused) this.#write();
  }

  /** Like `submit`, but pauses all writes until `ready` resolves. */
  submitAfter(ready: Promise<void>, job: PersistJob): void {
    this.#isPaused = true;
    this.#waiting.push(job);
    ready.then(
      () => {
        this.#isPaused = false;
        if (!this.#isWriting) this.#write();
      },
      (error: unknown) => this.#fail(error),
    );
  }

  stop(): void {
    this.#isStopped = true;
    this.#waiting = [];
  }

  #write(): void {
    const jobs = this.#waiting;
    const last = jobs.at(-1);
    if (last === undefined || this.#isStopped || this.#isPaused) return;
    this.#waiting = [];
    this.#isWriting = true;
    this.#startedMs = this.#context.clock.nowMs();
    this.#context.store.log.persist(jobs).then(
      () => this.#onWritten(last.sequence),
      (error: unknown) => this.#fail(error),
    );
  }

  #onWritten(sequence: PersistSequence): void {
    this.#isWriting = false;
    this.#context.meters.syncs.record(this.#context.clock.nowMs() - this.#startedMs);
    // Start the next write first, so that the disk is never idle.
    this.#write();
    if (this.#isStopped) return;
    this.#driver.push({ type: 'persisted', sequence });
    this.#driver.hurry();
  }

  /** A failed write is never retried, because the disk's contents are unknown (fsyncgate, google/leveldb #1180). */
  #fail(error: unknown): void {
    this.#isStopped = true;
    this.#context.events.failed(error);
  }
}
