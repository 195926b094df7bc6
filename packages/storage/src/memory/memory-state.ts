import { scanBatchBytes, scanBatchRecords } from '../bounds.ts';
import { SerialQueue } from '../serial-queue.ts';
import { assertCheckpoint } from '../state/checkpoint-rules.ts';
import {
  type Checkpoint,
  type ScanRange,
  type ScrubOptions,
  type StateChange,
  type StateRecord,
  type StateStore,
} from '../storage.ts';
import { assertUse, Poison, StorageError } from '../storage-error.ts';
import { fromBinaryString, type MemoryDisk, type StateImage, toBinaryString } from './memory-disk.ts';

export interface StateView {
  readonly checkpoint: Checkpoint;
  readonly records: readonly StateRecord[];
}

export class MemoryState implements StateStore {
  readonly #disk: MemoryDisk;
  readonly #image: StateImage;
  readonly #alive: () => boolean;
  readonly #queue = new SerialQueue();
  readonly #poison = new Poison();
  #checkpointed: Checkpoint | null;
  #writing = false;
  #closed = false;

  constructor(disk: MemoryDisk, image: StateImage, alive: () => boolean) {
    this.#disk = disk;
    this.#image = image;
    this.#alive = alive;
    this.#checkpointed = image.checkpoint;
  }

  get checkpointed(): Checkpoint | null {
    return this.#checkpointed;
  }

  async checkpoint(next: Checkpoint & { readonly changes: readonly StateChange[] }): Promise<void> {
    this.assertOpen();
    assertUse(!this.#writing, 'another checkpoint is in flight');
    assertCheckpoint(this.#checkpointed, next);
    const { position, configuration, digest } = next;
    const checkpoint = { position, configuration, digest: digest.slice() };
    // Copy the bytes, as a real disk would.
    const changes = next.changes.map(({ key, value }) => [toBinaryString(key), value?.slice() ?? null] as const);
    const state = this.#image;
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
    this.assertOpen();
    return this.#image.records.get(toBinaryString(key)) ?? null;
  }

  async *scan(range: ScanRange = {}): AsyncGenerator<readonly StateRecord[], void, void> {
    this.assertOpen();
    let batch: StateRecord[] = [];
    let bytes = 0;
    for (const record of this.#snapshot(range)) {
      batch.push(record);
      bytes += record.key.length + record.value.length;
      if (batch.length < scanBatchRecords && bytes < scanBatchBytes) continue;
      yield batch;
      this.assertOpen();
      batch = [];
      bytes = 0;
    }
    if (batch.length > 0) yield batch;
  }

  async scrub({ signal, pace }: ScrubOptions): Promise<{ readonly records: number; readonly bytes: number }> {
    const totals = { records: 0, bytes: 0 };
    signal.throwIfAborted();
    for await (const batch of this.scan()) {
      for (const { key, value } of batch) {
        totals.records++;
        totals.bytes += key.length + value.length;
      }
      await pace?.(totals.records);
      signal.throwIfAborted();
    }
    return totals;
  }

  /** Returns the last checkpoint and its records, for a snapshot export. */
  async view(): Promise<StateView> {
    this.assertOpen();
    return this.#queue.run(async () => {
      this.assertOpen();
      const checkpoint = this.#checkpointed;
      assertUse(checkpoint !== null, 'cannot export a snapshot before the first checkpoint');
      return { checkpoint, records: this.#snapshot({}) };
    });
  }

  /** Called when a received snapshot replaces this state. */
  close(): void {
    this.#closed = true;
  }

  async idle(): Promise<void> {
    await this.#queue.idle();
  }

  /** Sorted on demand: a simulated state is small. */
  #snapshot({ from, to, reverse, limit }: ScanRange): StateRecord[] {
    const low = from === undefined ? '' : toBinaryString(from);
    const high = to === undefined ? null : toBinaryString(to);
    const inRange = [...this.#image.records]
      .filter(([key]) => key >= low && (high === null || key < high))
      .toSorted(([a], [b]) => (a < b ? -1 : 1));
    if (reverse === true) inRange.reverse();
    return inRange.slice(0, limit ?? inRange.length).map(([key, value]) => ({ key: fromBinaryString(key), value }));
  }

  /** Throws `closed`, or the error that poisoned this store. */
  assertOpen(): void {
    if (this.#closed || !this.#alive()) throw new StorageError('closed', 'The state is closed');
    this.#poison.check();
  }
}
