import type { SnapshotMeta } from '@conclave/core';
import type { Checkpoint, SnapshotStaging, StateRecord } from '../storage.ts';
import { assertUse, Poison, StorageError } from '../storage-error.ts';
import { checkpointOf } from './chunk.ts';
import type { ChunkDecoder } from './chunk-decoder.ts';

/** Stores the records of an incoming snapshot as the next generation of the state. */
export interface RecordSink<State> {
  /** Receives the estimated size from the snapshot's head, before any record. Rejects with `no-space`. */
  expect(bytes: number): Promise<void>;
  /** Adds the records of one chunk, which had `chunkBytes` bytes. Rejects with `no-space` if disk space is low. */
  add(records: readonly StateRecord[], chunkBytes: number): Promise<void>;
  /** Makes the records and the checkpoint durable, and returns them as a state. */
  finish(checkpoint: Checkpoint): Promise<State>;
  /** Deletes everything that was written. */
  discard(): Promise<void>;
}

/** Decodes an incoming snapshot into a sink. The resulting state is unused until the log switches to it. */
export class Staging<State> implements SnapshotStaging {
  readonly meta: SnapshotMeta;
  readonly #decoder: ChunkDecoder;
  readonly #sink: RecordSink<State>;
  readonly #poison = new Poison();
  #busy = false;
  #finished: State | null = null;
  #status: 'receiving' | 'claimed' | 'aborted' = 'receiving';
  #aborting: Promise<void> | null = null;

  constructor(meta: SnapshotMeta, decoder: ChunkDecoder, sink: RecordSink<State>) {
    this.meta = meta;
    this.#decoder = decoder;
    this.#sink = sink;
  }

  get next(): number {
    return this.#decoder.next;
  }

  get finished(): boolean {
    return this.#finished !== null;
  }

  get aborted(): boolean {
    return this.#status === 'aborted';
  }

  async write(chunk: Uint8Array): Promise<void> {
    assertUse(!this.finished, 'cannot write to a finished snapshot');
    this.#assertReady();
    const records = this.#decoder.take(chunk);
    await this.#writeOrAbort(async () => {
      if (this.next === 1) await this.#sink.expect(this.#decoder.head?.bytes ?? 0);
      await this.#sink.add(records, chunk.length);
    });
  }

  async finish(): Promise<void> {
    if (this.finished) return;
    this.#assertReady();
    const checkpoint = checkpointOf(this.#decoder.complete);
    this.#finished = await this.#writeOrAbort(async () => this.#sink.finish(checkpoint));
  }

  /** Transfers ownership of the state. After this, `abort` no longer deletes it, even if the switch fails. */
  claim(): State {
    assertUse(
      this.#finished !== null && this.#status === 'receiving',
      `snapshot ${this.meta.id} is unfinished, aborted or already claimed`,
    );
    this.#status = 'claimed';
    return this.#finished;
  }

  async abort(): Promise<void> {
    if (this.#status === 'claimed') return;
    this.#status = 'aborted';
    this.#aborting ??= this.#sink.discard();
    await this.#aborting;
  }

  /** A failed write aborts the staging, but poisons neither the log nor the current state. */
  async #writeOrAbort<T>(write: () => Promise<T>): Promise<T> {
    this.#busy = true;
    try {
      const result = await this.#poison.guard(`the snapshot ${this.meta.id}`, write);
      this.#assertNotAborted();
      return result;
    } catch (error) {
      this.#assertNotAborted();
      await this.abort();
      throw error;
    } finally {
      this.#busy = false;
    }
  }

  #assertReady(): void {
    this.#assertNotAborted();
    assertUse(!this.#busy, 'another snapshot write is in flight');
  }

  #assertNotAborted(): void {
    if (this.aborted) throw new StorageError('closed', `The staging of snapshot ${this.meta.id} was aborted`);
  }
}
