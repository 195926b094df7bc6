import { compareBytes, partitionPoint } from '@conclave/formats';
import { scanBatchBytes, scanBatchRecords } from '../bounds.ts';
import { SerialQueue } from '../serial-queue.ts';
import type { CheckpointView, StateGeneration } from '../snapshot/snapshots.ts';
import { assertCheckpoint } from '../state/checkpoint-rules.ts';
import type { Checkpoint, StateChange, StateRecord } from '../storage.ts';
import { assertUse, Poison, StorageError } from '../storage-error.ts';
import { fromBinaryString, type MemoryDisk, type StateImage, toBinaryString } from './memory-disk.ts';

/** Records per read of an export. Small, so that a chunk spans several reads as it does with LevelDB. */
const recordsPerRead = 64;

export class MemoryState implements StateGeneration {
  /** @internal */
  readonly image: StateImage;
  readonly #disk: MemoryDisk;
  readonly #alive: () => boolean;
  readonly #queue = new SerialQueue();
  readonly #poison = new Poison();
  #checkpointed: Checkpoint | null;
  #writing = false;
  #closed = false;

  constructor(disk: MemoryDisk, image: StateImage, alive: () => boolean) {
    this.#disk = disk;
    this.image = image;
    this.#alive = alive;
    this.#checkpointed = image.checkpoint;
  }

  get generation(): number {
    return this.image.generation;
  }

  get checkpointed(): Checkpoint | null {
    return this.#checkpointed;
  }

  async checkpoint(next: Checkpoint & { readonly changes: readonly StateChange[] }): Promise<void> {
    this.#assertOpen();
    assertUse(!this.#writing, 'another checkpoint is in flight');
    assertCheckpoint(this.#checkpointed, next);
    const { position, configuration, digest } = next;
    const checkpoint = { position, configuration, digest: digest.slice() };
    // Copy the bytes, as a real disk would.
    const changes = next.changes.map(({ key, value }) => [toBinaryString(key), value?.slice() ?? null] as const);
    const state = this.image;
    const apply = (): void => {
      for (const [key, value] of changes) {
        if (value === null) state.records.delete(key);
        else state.records.set(key, value);
      }
      state.checkpoint = checkpoint;
    };
    this.#writing = true;
    try {
      await this.#queue.run(async () => {
        await this.#poison.guard('the state', async () => this.#disk.write('state', apply));
        this.#checkpointed = checkpoint;
      });
    } finally {
      this.#writing = false;
    }
  }

  get(key: Uint8Array): Uint8Array | null {
    this.#assertOpen();
    return this.image.records.get(toBinaryString(key)) ?? null;
  }

  async *scan(): AsyncGenerator<readonly StateRecord[], void, void> {
    this.#assertOpen();
    let batch: StateRecord[] = [];
    let bytes = 0;
    for (const record of this.#sortedRecords()) {
      batch.push(record);
      bytes += record.key.length + record.value.length;
      if (batch.length < scanBatchRecords && bytes < scanBatchBytes) continue;
      yield batch;
      this.#assertOpen();
      batch = [];
      bytes = 0;
    }
    if (batch.length > 0) yield batch;
  }

  async view(): Promise<CheckpointView> {
    this.#assertOpen();
    return this.#queue.run(async () => {
      this.#assertOpen();
      const checkpoint = this.#checkpointed;
      assertUse(checkpoint !== null, 'cannot export a snapshot before the first checkpoint');
      const records = this.#sortedRecords();
      const source = {
        read: async (from: Uint8Array) => {
          this.#assertOpen();
          const start = indexOf(records, from);
          return records.slice(start, start + recordsPerRead);
        },
        sizeFrom: async (key: Uint8Array) => sizeOf(records.slice(indexOf(records, key))),
        release: async () => undefined,
      };
      return { checkpoint, source, bytes: sizeOf(records) };
    });
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#queue.idle();
  }

  /** Sorted on demand: a simulated state is small. */
  #sortedRecords(): StateRecord[] {
    return [...this.image.records]
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, value]) => ({ key: fromBinaryString(key), value }));
  }

  #assertOpen(): void {
    if (this.#closed || !this.#alive()) throw new StorageError('closed', 'The state is closed');
    this.#poison.check();
  }
}

/** Returns the position of the first record at or after `from`. The records must be sorted. */
function indexOf(records: readonly StateRecord[], from: Uint8Array): number {
  return partitionPoint(0, records.length, (index) => compareBytes(records[index]!.key, from) < 0);
}

function sizeOf(records: readonly StateRecord[]): number {
  return records.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
}
