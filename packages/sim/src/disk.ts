import type { Input } from '@conclave/core';
import type { Checkpoint } from '@conclave/core/testing/disk-image.ts';
import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import type { DiskSettings } from './swarm.ts';

/**
 * Decides when a driver's writes become durable. As in the real storage, one synced write is in flight at a time, and
 * queued jobs are merged into the next one.
 */
export class DiskScheduler {
  readonly counts = { writes: 0, stalls: 0, lostWrites: 0 };
  readonly #driver: Driver;
  readonly #scheduler: VirtualScheduler;
  readonly #random: Random;
  readonly #settings: DiskSettings;
  #jobsInFlight = 0;
  #checkpointInFlight: Checkpoint | null = null;
  /** Incremented by each crash, which cancels the completions scheduled before it. */
  #incarnation = 0;
  #stalledUntil = 0;
  #nextStall: number;

  constructor(driver: Driver, scheduler: VirtualScheduler, random: Random, settings: DiskSettings) {
    this.#driver = driver;
    this.#scheduler = scheduler;
    this.#random = random;
    this.#settings = settings;
    this.#nextStall = random.exponential(settings.meanStallEveryMs);
  }

  /** Starts draining the driver's write queue, unless that is in progress. Calls `onDurable` after each write. */
  drain(onDurable: (persisted: Input) => void): void {
    const { writes } = this.#driver;
    if (this.#jobsInFlight > 0 || writes.length === 0) return;
    this.#jobsInFlight = Math.min(writes.length, this.#settings.maxMergedJobs);
    this.counts.writes++;
    this.#afterLatency(() => {
      const persisted = this.#driver.flush(this.#jobsInFlight);
      this.#jobsInFlight = 0;
      this.drain(onDurable);
      if (persisted !== null) onDurable(persisted);
    });
  }

  /** Writes a checkpoint in parallel with the log. Does nothing while another checkpoint is in flight. */
  writeCheckpoint(checkpoint: Checkpoint, onDurable: () => void): void {
    if (this.#checkpointInFlight !== null) return;
    this.#checkpointInFlight = checkpoint;
    this.#afterLatency(() => {
      this.#checkpointInFlight = null;
      if (this.#driver.saveCheckpoint(checkpoint)) onDurable();
    });
  }

  #afterLatency(complete: () => void): void {
    const { maxStallMs, meanStallEveryMs, meanWriteMs, minWriteMs } = this.#settings;
    const now = this.#scheduler.now;
    if (now >= this.#nextStall) {
      this.counts.stalls++;
      this.#stalledUntil = now + this.#random.between(0, maxStallMs);
      this.#nextStall = this.#stalledUntil + this.#random.exponential(meanStallEveryMs);
    }
    const incarnation = this.#incarnation;
    this.#scheduler.at(Math.max(now, this.#stalledUntil) + minWriteMs + this.#random.exponential(meanWriteMs), () => {
      if (incarnation === this.#incarnation) complete();
    });
  }

  /** Cuts the power. Each write in flight either survives completely or is lost. */
  crash(): void {
    this.#incarnation++;
    if (this.#jobsInFlight > 0) {
      if (this.#random.chance(0.5)) this.#driver.flush(this.#jobsInFlight);
      else this.counts.lostWrites++;
    }
    if (this.#checkpointInFlight !== null && this.#random.chance(0.5))
      this.#driver.saveCheckpoint(this.#checkpointInFlight);
    this.#jobsInFlight = 0;
    this.#checkpointInFlight = null;
  }

  becomeReliable(): void {
    this.#nextStall = Number.POSITIVE_INFINITY;
  }
}
