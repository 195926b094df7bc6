import type { Configuration, Index, LogPosition } from '@conclave/core';
import { ProtocolError } from '@conclave/protocol';
import type { Checkpoint, CheckpointToken, Digest } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import { raiseDirectoryLevel } from './directory-level.ts';
import type { DiskMonitor } from './disk-monitor.ts';
import { HistorySweeper } from './history-sweeper.ts';
import type { RaftInbox } from './raft-driver.ts';

const digestBytes = 12;

/** Size charged against `checkpointBytes` for each deleted record. */
const removalBytes = 64;

/** The share of `maxDirtyBytes` at which a leader stops proposing. */
const proposedShare = 1 / 3;

export function encodeDigest({ count, high, low }: Digest): Uint8Array {
  const bytes = new Uint8Array(digestBytes);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, count);
  view.setUint32(4, high);
  view.setUint32(8, low);
  return bytes;
}

export function decodeDigest(bytes: Uint8Array): Digest {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return { count: view.getUint32(0), high: view.getUint32(4), low: view.getUint32(8) };
}

interface Waiter {
  readonly index: Index;
  /** Whether the checkpoint must also be free of compacted history. */
  readonly needsSweep: boolean;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/**
 * Writes applied changes to the state store in the background. The log has already made them durable, so writes wait
 * for a checkpoint only while `isBehind`.
 */
export class Checkpointer {
  /** Called when a checkpoint has become durable. */
  onDurable: (() => void) | null = null;
  readonly #context: MemberContext;
  readonly #driver: RaftInbox;
  readonly #disk: DiskMonitor;
  readonly #sweeper: HistorySweeper;
  #appliedBytes = 0;
  #dirtyEntries = 0;
  #timer: Cancel | null = null;
  #running: Promise<void> | null = null;
  #startedMs = 0;
  /** Index of the last durable checkpoint that was taken with all compacted history swept. */
  #sweptIndex = -1;
  #isSuspended = false;
  #isStopped = false;
  #waiting: Waiter[] = [];

  constructor(context: MemberContext, driver: RaftInbox, disk: DiskMonitor) {
    this.#context = context;
    this.#driver = driver;
    this.#disk = disk;
    this.#sweeper = new HistorySweeper(
      context,
      (versions) => {
        this.markDirty(versions * removalBytes);
        this.schedule();
      },
      () => this.#serveWaiters(),
    );
  }

  /** A small entry, such as a delete, can leave a checkpoint far more than its own size. */
  get #dirtyBytes(): number {
    return Math.max(this.#appliedBytes, this.#context.machine.encodedBytes);
  }

  /** True if too many unsaved changes are in memory. Applying must then wait for the checkpoint in progress. */
  get isBehind(): boolean {
    return this.#running !== null && this.#dirtyBytes >= this.#context.tuning.maxDirtyBytes;
  }

  /**
   * Bytes that a leader may have in flight. A leader that `isBehind` confirms no locks, so writes should wait before
   * they enter the log instead. The margin is for followers with slower checkpoints.
   */
  get roomBytes(): number {
    return this.#context.tuning.maxDirtyBytes * proposedShare - (this.#running === null ? 0 : this.#dirtyBytes);
  }

  /** Age of the checkpoint in progress, or 0. */
  get pendingMs(): number {
    return this.#running === null ? 0 : this.#context.clock.nowMs() - this.#startedMs;
  }

  markDirty(bytes: number): void {
    this.#appliedBytes += bytes;
    this.#dirtyEntries++;
  }

  /** Starts a checkpoint if enough has changed, or else sets a timer. Must be called between entries. */
  schedule(): void {
    if (this.#dirtyEntries === 0 || this.#running !== null || this.#isSuspended || this.#isStopped) return;
    if (this.#dirtyBytes >= this.#context.tuning.checkpointBytes) this.#begin();
    else
      this.#timer ??= this.#context.timers.after(this.#context.tuning.checkpointIntervalMs, () => {
        this.#timer = null;
        const canStart = this.#running === null && !this.#isSuspended && !this.#isStopped;
        if (canStart && this.#dirtyEntries > 0) this.#begin();
      });
  }

  /** Resolves when a durable checkpoint contains the applied entry `index`. Rejects on `suspend` or `stop`. */
  async flushUpTo(index: Index): Promise<void> {
    await this.#wait(index, false);
  }

  /** Like `flushUpTo`, but the checkpoint also has no version that was compacted up to `index`. */
  async flushSwept(index: Index): Promise<void> {
    // A member sweeps only after a checkpoint, and an idle one may have taken none since its start.
    if (!this.#context.machine.isSwept) this.#sweeper.schedule();
    await this.#wait(index, true);
  }

  async #wait(index: Index, needsSweep: boolean): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#waiting.push({ index, needsSweep, resolve, reject });
      if (this.#isStopped || this.#isSuspended) this.#rejectWaiters();
      else this.#serveWaiters();
    });
  }

  #serveWaiters(): void {
    const durableIndex = this.#context.store.state.checkpointed?.position.index ?? -1;
    const waiting = this.#waiting;
    const isServed = ({ index, needsSweep }: Waiter): boolean =>
      index <= (needsSweep ? this.#sweptIndex : durableIndex);
    this.#waiting = waiting.filter((waiter) => !isServed(waiter));
    for (const { resolve } of waiting.filter(isServed)) resolve();
    const canStart = this.#running === null && !this.#isSuspended && !this.#isStopped;
    if (canStart && this.#waiting.some(({ needsSweep }) => !needsSweep || this.#context.machine.isSwept)) this.#begin();
  }

  #rejectWaiters(): void {
    for (const { reject } of this.#waiting.splice(0)) {
      reject(new ProtocolError('UNAVAILABLE', 'this member is stopping or installing a snapshot'));
    }
  }

  /** Pauses checkpoints and sweeps until `resume`. Resolves when the one in progress has finished. */
  async suspend(): Promise<void> {
    this.#isSuspended = true;
    // A sweep reads history blocks, and the store that a snapshot brings numbers them differently.
    this.#sweeper.stop();
    this.#timer?.();
    this.#timer = null;
    this.#appliedBytes = 0;
    this.#dirtyEntries = 0;
    this.#rejectWaiters();
    await this.#running;
  }

  resume(): void {
    this.#isSuspended = false;
    this.#sweeper.resume();
  }

  /** Resolves when the checkpoint in progress has finished. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.suspend();
  }

  #begin(): void {
    this.#timer?.();
    this.#timer = null;
    this.#appliedBytes = 0;
    this.#dirtyEntries = 0;
    const configuration = this.#context.raft.configurationAt(this.#context.machine.applied.index as Index);
    if (configuration === null) return;
    const checkpoint = this.#context.machine.takeCheckpoint();
    const { isSwept } = this.#context.machine;
    this.#startedMs = this.#context.clock.nowMs();
    this.#running = this.#write(checkpoint, configuration).then(
      () => this.#onWritten(checkpoint.token, checkpoint.applied.index as Index, isSwept),
      (error: unknown) => this.#fail(error),
    );
  }

  #onWritten(token: CheckpointToken, index: Index, isSwept: boolean): void {
    this.#running = null;
    if (isSwept) this.#sweptIndex = index;
    this.#context.machine.checkpointDurable(token);
    this.#driver.push({ type: 'checkpointed', index, spareBytes: this.#disk.spareBytes });
    this.#sweeper.checkpointed();
    this.#serveWaiters();
    this.schedule();
    this.onDurable?.();
  }

  /** After a failed write the contents of the disk are unknown, so it is never retried. */
  #fail(error: unknown): void {
    this.#running = null;
    this.#isStopped = true;
    this.#rejectWaiters();
    this.#context.events.failed(error);
  }

  async #write({ applied, changes, digest }: Checkpoint, configuration: Configuration): Promise<void> {
    const { machine, store } = this.#context;
    if (machine.level > store.level) await raiseDirectoryLevel(this.#context, machine.level);
    await store.state.checkpoint({
      position: applied as LogPosition,
      configuration,
      digest: encodeDigest(digest),
      changes,
    });
  }
}
