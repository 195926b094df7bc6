import { setImmediate } from 'node:timers/promises';
import { checkpointSliceBytes, checkpointSliceRecords, stateGarbageBytes } from '../bounds.ts';
import { asBuffer } from '../encoding.ts';
import type { Database } from '../leveldb/database.ts';
import { SpaceReclaimer } from '../leveldb/space-reclaimer.ts';
import { SerialQueue } from '../serial-queue.ts';
import type { CheckpointView, StateGeneration } from '../snapshot/snapshots.ts';
import type { Checkpoint, Pace, StateChange, StateRecord } from '../storage.ts';
import { assertUse, Poison, StorageError } from '../storage-error.ts';
import { BlobFiles } from './blob-files.ts';
import { decodePointer, pointerBytes } from './blob-format.ts';
import { type CheckpointRecord, encodeCheckpoint } from './checkpoint-record.ts';
import { assertCheckpoint } from './checkpoint-rules.ts';
import { frameSeed, frameValue, throwReadError, verifyValue } from './frame.ts';
import { checkpointKey, dataKey } from './keys.ts';
import { StateView, type ViewOptions } from './state-view.ts';

/** Space in LevelDB that a change has freed. */
interface Garbage {
  readonly key: Uint8Array;
  readonly bytes: number;
}

/** The state machine's records in LevelDB and its blob files. */
export class DiskState implements StateGeneration {
  readonly #db: Database;
  readonly #seed: number;
  readonly #reclaimer: SpaceReclaimer;
  readonly #blobs: BlobFiles;
  readonly #queue = new SerialQueue();
  readonly #poison = new Poison();
  #record: CheckpointRecord;
  #writing = false;
  #isEmptying = false;
  #closed = false;

  /** Opens an existing state. Rejects with `corrupt`. */
  static async open(db: Database, record: CheckpointRecord): Promise<DiskState> {
    const state = new DiskState(db, record);
    await state.#blobs.load();
    return state;
  }

  /** Takes over a new database, which has no blob files. */
  constructor(db: Database, record: CheckpointRecord) {
    this.#db = db;
    this.#seed = frameSeed(record.storeUuid, record.generation);
    this.#reclaimer = new SpaceReclaimer(db, stateGarbageBytes);
    this.#blobs = new BlobFiles(db, this.#seed);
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
        const changes = withoutRepeatedBulk(next.changes);
        await this.#poison.guard('the state', async () => this.#write(encodedCheckpoint, changes));
        this.#record = record;
      });
      void this.#emptySparseFiles();
    } finally {
      this.#writing = false;
    }
  }

  get(key: Uint8Array): Uint8Array | null {
    this.#assertOpen();
    try {
      const stored = this.#db.getSync(dataKey(key));
      if (stored === undefined) return null;
      const pointer = decodePointer(stored);
      return pointer === null ? verifyValue(key, stored, this.#seed) : this.#blobs.get(key, pointer);
    } catch (error) {
      return throwReadError(error);
    }
  }

  async *scan(): AsyncGenerator<readonly StateRecord[], void, void> {
    this.#assertOpen();
    const view = this.#openView({ fillCache: true });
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
      const source = this.#openView({ fillCache: false, onRelease: () => void this.#emptySparseFiles() });
      return { checkpoint: this.checkpointed, source, bytes: await source.sizeFrom(new Uint8Array(0)) };
    });
  }

  /** Verifies the blob files, and returns the first damage or `null`. */
  async scrubBlobs(pace: Pace): Promise<string | null> {
    return this.#blobs.scrub(pace);
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#queue.idle();
    this.#blobs.close();
    await this.#reclaimer.stop();
    await this.#db.close();
  }

  /**
   * Builds one atomic batch in slices, so that a large checkpoint does not delay heartbeats. A chained batch allows
   * that, and takes 1.5 µs per record where an array of operations takes 15 µs.
   */
  async #write(encodedCheckpoint: Buffer, changes: readonly StateChange[]): Promise<void> {
    const pointers = await this.#blobs.write(changes);
    const garbage: Garbage[] = [];
    await using batch = this.#db.batch();
    // This goes first because it contains the store UUID, which `readBlockLog` looks for at the start of a batch.
    batch.put(checkpointKey, encodedCheckpoint);
    let slice = { records: 0, bytes: 0 };
    for (const change of changes) {
      if (slice.records >= checkpointSliceRecords || slice.bytes >= checkpointSliceBytes) {
        await setImmediate();
        slice = { records: 0, bytes: 0 };
      }
      const { isBulk = false, key, value } = change;
      const freedBytes = isBulk && this.#blobs.release(key) ? pointerBytes : change.freedBytes;
      if (freedBytes !== undefined) garbage.push({ key, bytes: freedBytes });
      const stored = value && (pointers.get(change) ?? frameValue(key, value, this.#seed));
      if (stored === null) batch.del(dataKey(key));
      else batch.put(dataKey(key), stored);
      slice.records += 1;
      slice.bytes += (stored?.length ?? 0) + (freedBytes ?? 0);
    }
    this.#blobs.addSummaries(batch);
    await batch.write({ sync: true });
    await this.#blobs.committed();
    this.#reportGarbage(garbage);
  }

  #reportGarbage(garbage: readonly Garbage[]): void {
    // A compaction that started in this loop would miss the later keys.
    const resume = this.#reclaimer.pause();
    for (const { bytes, key } of garbage) this.#reclaimer.addGarbage(bytes, dataKey(key));
    resume();
  }

  /**
   * Rewrites the values that remain in sparse blob files, taking turns with checkpoints. Each turn frees more than they
   * have added since the last one, so the files shrink under any load.
   */
  async #emptySparseFiles(): Promise<void> {
    if (this.#isEmptying) return;
    this.#isEmptying = true;
    const blobs = this.#blobs;
    const isDue = (): boolean => !this.#closed && blobs.isRelocationDue;
    let previousBytes = blobs.usage.totalBytes;
    const takeTurn = async (): Promise<void> => {
      while (isDue() && blobs.usage.totalBytes >= previousBytes) {
        const changes = (await blobs.readSparsest()).map(({ key, value }) => ({ key, value, isBulk: true }));
        await this.#write(encodeCheckpoint(this.#record), changes);
      }
      previousBytes = blobs.usage.totalBytes;
    };
    try {
      while (isDue()) await this.#queue.run(async () => this.#poison.guard('the state', takeTurn));
    } catch {
      // The failure has poisoned the state, so the next call reports it.
    }
    this.#isEmptying = false;
  }

  #openView(options: Pick<ViewOptions, 'fillCache' | 'onRelease'>): StateView {
    return new StateView(this.#db, { ...options, seed: this.#seed, reclaimer: this.#reclaimer, blobs: this.#blobs });
  }

  #assertOpen(): void {
    if (this.#closed) throw new StorageError('closed', 'The state is closed');
    this.#poison.check();
  }
}

/** Keeps only the last change to each bulk key, so that its stored value is released once. */
function withoutRepeatedBulk(changes: readonly StateChange[]): readonly StateChange[] {
  const bulk = new Map<string, StateChange>();
  for (const change of changes) if (change.isBulk === true) bulk.set(asBuffer(change.key).toString('latin1'), change);
  return [...changes.filter(({ isBulk }) => isBulk !== true), ...bulk.values()];
}
