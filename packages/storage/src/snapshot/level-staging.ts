import { mkdir, rm } from 'node:fs/promises';
import type { SnapshotMeta } from '@conclave/core';
import { crc32 } from '@node-rs/crc32';
import { stagingBatchBytes, stagingSpaceCheckBytes } from '../bounds.ts';
import { syncDirectory } from '../directory/file-system.ts';
import { type Layout, type StoreIdentity, stateDatabase } from '../directory/layout.ts';
import { freeBytes } from '../directory/reserve.ts';
import { createLevel, type Level, staggerWriteBuffer } from '../leveldb/open-level.ts';
import { type CheckpointRecord, encodeCheckpoint } from '../state/checkpoint-record.ts';
import { frameSeed, frameValue } from '../state/frame.ts';
import { checkpointKey, dataKey } from '../state/keys.ts';
import type { SnapshotStaging } from '../storage.ts';
import { asStorageError, assertUse, Poison, StorageError } from '../storage-error.ts';
import { checkpointOf } from './chunk.ts';
import { ChunkDecoder } from './chunk-decoder.ts';

export interface LevelStagingOptions {
  readonly layout: Layout;
  readonly member: StoreIdentity;
  readonly meta: SnapshotMeta;
  readonly generation: number;
  /** Free space that the snapshot must leave for the log. */
  readonly lowSpaceBytes: number;
}

type Batch = ReturnType<Level['batch']>;

/** The parts of a finished snapshot from which the new `LevelState` is built. */
export interface ClaimedState {
  readonly level: Level;
  readonly record: CheckpointRecord;
}

/** Writes an incoming snapshot to the next generation's directory, which is unused until the log switches to it. */
export class LevelStaging implements SnapshotStaging {
  readonly meta: SnapshotMeta;
  readonly generation: number;
  readonly #options: LevelStagingOptions;
  readonly #level: Level;
  readonly #seed: number;
  readonly #decoder: ChunkDecoder;
  readonly #poison = new Poison();
  #batch: Batch | null = null;
  #batchBytes = 0;
  #bytesSinceSpaceCheck = 0;
  #busy = false;
  #finished: CheckpointRecord | null = null;
  #status: 'receiving' | 'claimed' | 'aborted' = 'receiving';
  #aborting: Promise<void> | null = null;

  private constructor(options: LevelStagingOptions, level: Level) {
    this.meta = options.meta;
    this.generation = options.generation;
    this.#options = options;
    this.#level = level;
    this.#seed = frameSeed(options.member.storeUuid, options.generation);
    this.#decoder = new ChunkDecoder({ clusterId: options.member.clusterId, meta: options.meta }, crc32);
  }

  /** Creates the directory. Rejects with `no-space` and leaves nothing behind if disk space is already low. */
  static async begin(options: LevelStagingOptions): Promise<LevelStaging> {
    const state = stateDatabase(options.layout, options.generation);
    try {
      await assertEnoughSpace(options, 0);
      // An earlier abort may have failed to delete it.
      await rm(state.directory, { recursive: true, force: true });
      await mkdir(state.directory, { mode: 0o700 });
      return new LevelStaging(options, await createLevel(staggerWriteBuffer(state, options.member.memberId)));
    } catch (error) {
      await rm(state.directory, { recursive: true, force: true });
      throw asStorageError(error, `Preparing ${state.name}/ for a snapshot failed`);
    }
  }

  get next(): number {
    return this.#decoder.next;
  }

  get finished(): boolean {
    return this.#finished !== null;
  }

  async write(chunk: Uint8Array): Promise<void> {
    assertUse(!this.finished, 'cannot write to a finished snapshot');
    await this.#exclusively(async () => {
      const records = this.#decoder.take(chunk);
      await this.#writeOrAbort(async () => {
        if (this.next === 1) await assertEnoughSpace(this.#options, this.#decoder.head?.bytes ?? 0);
        for (const { key, value } of records) this.#put(dataKey(key), frameValue(key, value, this.#seed));
        if (this.#batchBytes >= stagingBatchBytes) await this.#flush();
        this.#bytesSinceSpaceCheck += chunk.length;
        if (this.#bytesSinceSpaceCheck < stagingSpaceCheckBytes) return;
        this.#bytesSinceSpaceCheck = 0;
        await assertEnoughSpace(this.#options, 0);
      });
    });
  }

  async finish(): Promise<void> {
    if (this.finished) return;
    await this.#exclusively(async () => {
      const checkpoint = checkpointOf(this.#decoder.complete);
      const { layout, member } = this.#options;
      const record = { storeUuid: member.storeUuid, generation: this.generation, checkpoint };
      await this.#writeOrAbort(async () => {
        // The checkpoint record goes in the last batch, so its presence proves that the state is complete.
        this.#put(checkpointKey, encodeCheckpoint(record));
        await this.#flush();
        await syncDirectory(this.#level.location);
        await syncDirectory(layout.directory);
      });
      this.#finished = record;
    });
  }

  get aborted(): boolean {
    return this.#status === 'aborted';
  }

  get claimed(): boolean {
    return this.#status === 'claimed';
  }

  /** Transfers ownership of the database. After this, `abort` no longer deletes it, even if the switch fails. */
  claim(): ClaimedState {
    const record = this.#finished;
    assertUse(
      record !== null && this.#status === 'receiving',
      `snapshot ${this.meta.id} is unfinished, aborted or already claimed`,
    );
    this.#status = 'claimed';
    return { level: this.#level, record };
  }

  async abort(): Promise<void> {
    if (this.#status === 'claimed') return;
    this.#status = 'aborted';
    this.#aborting ??= this.#remove();
    await this.#aborting;
  }

  async #remove(): Promise<void> {
    await this.#level.close();
    await rm(this.#level.location, { recursive: true, force: true });
  }

  async #exclusively(task: () => Promise<void>): Promise<void> {
    this.#assertReceiving();
    assertUse(!this.#busy, 'another snapshot write is in flight');
    this.#busy = true;
    try {
      await task();
    } finally {
      this.#busy = false;
    }
    this.#assertReceiving();
  }

  /** A failed write aborts the staging, but poisons neither the log nor the current state. */
  async #writeOrAbort(write: () => Promise<void>): Promise<void> {
    try {
      await this.#poison.guard(`the snapshot ${this.meta.id}`, write);
    } catch (error) {
      this.#assertReceiving();
      await this.abort();
      throw error;
    }
  }

  /** Adds to the current batch. */
  #put(key: Buffer, value: Buffer): void {
    this.#batch ??= this.#level.batch();
    this.#batch.put(key, value);
    this.#batchBytes += key.length + value.length;
  }

  async #flush(): Promise<void> {
    const batch = this.#batch;
    if (batch === null) return;
    this.#batch = null;
    this.#batchBytes = 0;
    // `write` also closes the batch.
    await batch.write({ sync: true });
  }

  #assertReceiving(): void {
    if (this.#status === 'aborted')
      throw new StorageError('closed', `The staging of snapshot ${this.meta.id} was aborted`);
    assertUse(this.#status === 'receiving', 'cannot write to a claimed snapshot');
  }
}

async function assertEnoughSpace({ layout, lowSpaceBytes, meta }: LevelStagingOptions, bytes: number): Promise<void> {
  const free = await freeBytes(layout.directory);
  if (free - bytes >= lowSpaceBytes) return;
  throw new StorageError(
    'no-space',
    `Not enough space for snapshot ${meta.id}${bytes > 0 ? ` of about ${bytes} bytes` : ''}: ${free} bytes are free, and ` +
      `${lowSpaceBytes} are kept for the log`,
  );
}
