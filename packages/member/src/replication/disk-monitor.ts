import type { StorageError } from '@conclave/storage';
import { asError, type MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import { bounds } from '../settings.ts';

/** Measures free disk space periodically, and refills the storage's reserve when there is room for it. */
export class DiskMonitor {
  /** Called after each attempt to measure. */
  onMeasured: (() => void) | null = null;
  /** Says what has been deleted from the data directory, or is `null`. */
  damage: string | null = null;
  /** Free space above the storage's watermark, or `null` before the first measurement. */
  roomBytes: number | null = null;
  readonly #context: MemberContext;
  #isLow = false;
  #freeBytes = 0;
  /** The last measurement failed. Only the first failure in a row is logged. */
  #hasFailed = false;
  #timer: Cancel | null = null;
  #checking: Promise<void> | null = null;
  #startedMs = 0;
  #isStopped = false;

  constructor(context: MemberContext) {
    this.#context = context;
  }

  /** Whether free space was below the storage's watermark at the last measurement. */
  get isLow(): boolean {
    return this.#isLow;
  }

  get freeBytes(): number {
    return this.#freeBytes;
  }

  /** Space available for retaining log entries during snapshot transfers. 0 if free space is low or unknown. */
  get spareBytes(): number {
    return this.#isLow ? 0 : this.#freeBytes;
  }

  /** Age of the measurement or refill in progress, or 0. */
  get pendingMs(): number {
    return this.#checking === null ? 0 : this.#context.clock.nowMs() - this.#startedMs;
  }

  start(): void {
    this.#startedMs = this.#context.clock.nowMs();
    this.#checking = this.#check().then(
      () => this.#scheduleNext(),
      (error: unknown) => this.#context.events.failed(error),
    );
  }

  /** Resolves when the measurement or refill in progress has finished. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.();
    await this.#checking;
  }

  #scheduleNext(): void {
    this.#checking = null;
    // Measurements never overlap, so calls cannot pile up on a hung disk.
    if (!this.#isStopped) this.#timer = this.#context.timers.after(bounds.housekeepingMs, () => this.start());
  }

  async #check(): Promise<void> {
    try {
      await this.#measure();
      this.#hasFailed = false;
      this.damage = null;
    } catch (error) {
      const { clock, log, meters } = this.#context;
      const { code, found, message } = asError(error) as StorageError;
      // The member keeps running. If all members have lost their directories, their open files are the last copy.
      if (code === 'corrupt') this.damage = found;
      else meters.failingTasks.record('measuring free space', message, clock.nowMs());
      // Keep the last measurement. If the disk has really failed, the next write will show it.
      if (!this.#hasFailed) log.warn({ error: message }, 'cannot measure free disk space');
      this.#hasFailed = true;
    }
    if (!this.#isStopped) this.onMeasured?.();
  }

  async #measure(): Promise<void> {
    const { freeBytes, lowBytes, reserveIntact } = await this.#context.store.space();
    const low = freeBytes < lowBytes;
    this.roomBytes = Math.max(0, freeBytes - lowBytes);
    if (low && !this.#isLow) this.#context.log.error({ freeBytes }, 'the disk is low: free up space');
    if (!low && this.#isLow) this.#context.log.info({ freeBytes }, 'the disk has room again');
    this.#isLow = low;
    this.#freeBytes = freeBytes;
    if (low || reserveIntact || this.#isStopped) return;
    if (await this.#context.store.restoreReserve()) this.#context.log.info({ freeBytes }, 'refilled the disk reserve');
  }
}
