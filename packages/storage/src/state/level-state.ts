import { setImmediate } from 'node:timers/promises';
import { checkpointSliceBytes, checkpointSliceRecords, stateGarbageBytes } from '../bounds.ts';
import type { Level } from '../leveldb/open-level.ts';
import { SpaceReclaimer } from '../leveldb/space-reclaimer.ts';
import { SerialQueue } from '../serial-queue.ts';
import type { CheckpointView, StateGeneration } from '../snapshot/snapshots.ts';
import type { Checkpoint, StateChange, StateRecord } from '../storage.ts';
import { assertUse, Poison, StorageError } from '../storage-error.ts';
import { type CheckpointRecord, encodeCheckpoint } from './checkpoint-record.ts';
import { assertCheckpoint } from './checkpoint-rules.ts';
import { frameSeed, frameValue, throwReadError, verifyValue } from './frame.ts';
import { checkpointKey, dataKey } from './keys.ts';
import { StateView } from './state-view.ts';

/** The state machine's records in LevelDB. */
export class LevelState implements StateGeneration {
  readonly #level: Level;
  readonly #seed: number;
  readonly #reclaimer: SpaceReclaimer;
  readonly #queue = new SerialQueue();
  readonly #poison = new Poison();
  #record: CheckpointRecord;
  #writing = false;
  #closed = false;

  constructor(level: Level, record: CheckpointRecord) {
    this.#level = level;
    this.#seed = frameSeed(record.storeUuid, record.generation);
    this.#reclaimer = new SpaceReclaimer(level, stateGarbageBytes);
    this.#record = record;
  }

  get generation(): number {
    return this.#record.generation;
  }

  get checkpointed(): Checkpoint | null {
    return this.#record.checkpoint;
  }

  async checkpoint(next: Checkpoint & { readonly changes: readonly StateChange[] }): Promise<void> {
    this.#assertOpen();
    assertUse(!this.#writing, 'another checkpoint is in flight');
    assertCheckpoint(this.checkpointed, next);
    const { position, configuration, digest } = next;
    const record = { ...this.#record, checkpoint: { position, configuration, digest: digest.slice() } };
    const encodedCheckpoint = encodeCheckpoint(record);
    this.#writing = true;
    try {
      await this.#queue.run(async () => {
        await this.#poison.guard('the state', async () => this.#write(encodedCheckpoint, next.changes));
        this.#record = record;
        this.#reportGarbage(next.changes);
      });
    } finally {
      this.#writing = false;
    }
  }

  get(key: Uint8Array): Uint8Array | null {
    this.#assertOpen();
    try {
      const stored = this.#level.getSync(dataKey(key));
      return stored === undefined ? null : verifyValue(key, stored, this.#seed);
    } catch (error) {
      return throwReadError(error);
    }
  }

  async *scan(): AsyncGenerator<readonly StateRecord[], void, void> {
    this.#assertOpen();
    const view = this.#openView(true);
    try {
      for await (const batch of view.scan()) {
        yield batch;
        this.#assertOpen();
      }
    } finally {
      await view.release();
    }
  }

  async view(): Promise<CheckpointView> {
    this.#assertOpen();
    // Queued, so that the view is taken between two checkpoints.
    return this.#queue.run(async () => {
      this.#assertOpen();
      assertUse(this.checkpointed !== null, 'cannot export a snapshot before the first checkpoint');
      const source = this.#openView(false);
      return { checkpoint: this.checkpointed, source, bytes: await source.sizeFrom(new Uint8Array(0)) };
    });
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#queue.idle();
    await this.#reclaimer.stop();
    await this.#level.close();
  }

  /**
   * Builds one atomic batch in slices, so that a large checkpoint does not delay heartbeats. A chained batch allows
   * that, and takes 1.5 µs per record where an array of operations takes 15 µs.
   */
  async #write(encodedCheckpoint: Buffer, changes: readonly StateChange[]): Promise<void> {
    const batch = this.#level.batch();
    try {
      // This goes first because it contains the store UUID, which `readBlockLog` looks for at the start of a batch.
      batch.put(checkpointKey, encodedCheckpoint);
      let slice = { records: 0, bytes: 0 };
      for (const { key, value } of changes) {
        if (slice.records >= checkpointSliceRecords || slice.bytes >= checkpointSliceBytes) {
          await setImmediate();
          slice = { records: 0, bytes: 0 };
        }
        if (value === null) batch.del(dataKey(key));
        else batch.put(dataKey(key), frameValue(key, value, this.#seed));
        slice.records += 1;
        slice.bytes += value?.length ?? 0;
      }
      await batch.write({ sync: true });
    } finally {
      await batch.close();
    }
  }

  #reportGarbage(changes: readonly StateChange[]): void {
    // A compaction that started in this loop would miss the later keys.
    const resume = this.#reclaimer.pause();
    for (const { freedBytes, key } of changes) {
      if (freedBytes !== undefined) this.#reclaimer.addGarbage(freedBytes, dataKey(key));
    }
    resume();
  }

  #openView(fillCache: boolean): StateView {
    return new StateView(this.#level, { seed: this.#seed, fillCache, reclaimer: this.#reclaimer });
  }

  #assertOpen(): void {
    if (this.#closed) throw new StorageError('closed', 'The state is closed');
    this.#poison.check();
  }
}
