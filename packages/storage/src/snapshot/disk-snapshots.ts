import { randomUUID } from 'node:crypto';
import { mkdir, rm } from 'node:fs/promises';
import type { SnapshotMeta } from '@conclave/core';
import { syncDirectory } from '@conclave/files/output';
import { crc32 } from '@node-rs/crc32';
import { stagingBatchBytes, stagingSpaceCheckBytes } from '../bounds.ts';
import { directoryMode } from '../directory/file-system.ts';
import { type Layout, stateDatabase } from '../directory/layout.ts';
import { freeBytes } from '../directory/reserve.ts';
import { createDatabase, type Database, staggerWriteBuffer } from '../leveldb/database.ts';
import { encodeCheckpoint } from '../state/checkpoint-record.ts';
import { DiskState } from '../state/disk-state.ts';
import { frameSeed, frameValue } from '../state/frame.ts';
import { checkpointKey, dataKey } from '../state/keys.ts';
import type { Checkpoint, StateRecord, StoreIdentity } from '../storage.ts';
import { asStorageError, StorageError } from '../storage-error.ts';
import type { SnapshotBackend } from './snapshots.ts';
import type { RecordSink } from './staging.ts';

interface BackendOptions {
  readonly layout: Layout;
  readonly member: StoreIdentity;
  /** Free space that a snapshot must leave for the log. */
  readonly lowSpaceBytes: number;
}

interface SinkOptions extends BackendOptions {
  readonly meta: SnapshotMeta;
  readonly generation: number;
}

/** Keeps each generation of the state in its own LevelDB directory. */
export function diskBackend(options: BackendOptions): SnapshotBackend<DiskState> {
  return {
    clusterId: options.member.clusterId,
    crc32,
    stamp: () => ({ id: randomUUID(), savedAtMs: Date.now() }),
    create: async (generation, meta) => DiskSink.create({ ...options, generation, meta }),
    remove: async (generation) => removeGeneration(options.layout, generation),
  };
}

class DiskSink implements RecordSink<DiskState> {
  readonly #options: SinkOptions;
  readonly #db: Database;
  readonly #seed: number;
  #batch: ReturnType<Database['batch']> | null = null;
  #batchBytes = 0;
  #bytesSinceSpaceCheck = 0;

  private constructor(options: SinkOptions, db: Database) {
    this.#options = options;
    this.#db = db;
    this.#seed = frameSeed(options.member.storeUuid, options.generation);
  }

  static async create(options: SinkOptions): Promise<DiskSink> {
    const { generation, layout, member } = options;
    const state = stateDatabase(layout, generation);
    try {
      await assertEnoughSpace(options, 0);
      // An earlier abort may have failed to delete it.
      await removeGeneration(layout, generation);
      await mkdir(state.directory, { mode: directoryMode });
      return new DiskSink(options, await createDatabase(staggerWriteBuffer(state, member.memberId)));
    } catch (error) {
      await removeGeneration(layout, generation);
      throw asStorageError(error, `Preparing ${state.name}/ for a snapshot failed`);
    }
  }

  async expect(bytes: number): Promise<void> {
    await assertEnoughSpace(this.#options, bytes);
  }

  async add(records: readonly StateRecord[], chunkBytes: number): Promise<void> {
    for (const { key, value } of records) this.#put(dataKey(key), frameValue(key, value, this.#seed));
    if (this.#batchBytes >= stagingBatchBytes) await this.#flush();
    this.#bytesSinceSpaceCheck += chunkBytes;
    if (this.#bytesSinceSpaceCheck < stagingSpaceCheckBytes) return;
    this.#bytesSinceSpaceCheck = 0;
    await assertEnoughSpace(this.#options, 0);
  }

  async finish(checkpoint: Checkpoint): Promise<DiskState> {
    const { generation, layout, member } = this.#options;
    const record = { storeUuid: member.storeUuid, generation, checkpoint };
    // The checkpoint record goes in the last batch, so its presence proves that the state is complete.
    this.#put(checkpointKey, encodeCheckpoint(record));
    await this.#flush();
    await syncDirectory(this.#db.location);
    await syncDirectory(layout.directory);
    return new DiskState(this.#db, record);
  }

  async discard(): Promise<void> {
    await this.#db.close();
    await removeGeneration(this.#options.layout, this.#options.generation);
  }

  /** Adds to the current batch. */
  #put(key: Buffer, value: Buffer): void {
    this.#batch ??= this.#db.batch();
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
}

async function removeGeneration(layout: Layout, generation: number): Promise<void> {
  await rm(stateDatabase(layout, generation).directory, { recursive: true, force: true });
}

async function assertEnoughSpace({ layout, lowSpaceBytes, meta }: SinkOptions, bytes: number): Promise<void> {
  const free = await freeBytes(layout.directory);
  if (free - bytes >= lowSpaceBytes) return;
  throw new StorageError(
    'no-space',
    `Not enough space for snapshot ${meta.id}${bytes > 0 ? ` of about ${bytes} bytes` : ''}: ${free} bytes are free, and ` +
      `${lowSpaceBytes} are kept for the log`,
  );
}
