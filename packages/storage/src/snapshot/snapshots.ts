// Exports snapshots, receives them and switches to them. Shared by the LevelDB and memory stores.
import type { LogPosition, SnapshotMeta } from '@conclave/core';
import { maxSnapshotExports } from '../bounds.ts';
import type { StateSwitch } from '../log/changes.ts';
import { SerialQueue } from '../serial-queue.ts';
import type {
  Checkpoint,
  RewriteRecord,
  SnapshotExport,
  SnapshotStaging,
  SnapshotStore,
  StateStore,
} from '../storage.ts';
import { assertUse } from '../storage-error.ts';
import { assertSnapshotId, type Crc32, sameSnapshot } from './chunk.ts';
import { ChunkDecoder } from './chunk-decoder.ts';
import { ChunkedExport, type RecordSource } from './chunked-export.ts';
import { type RecordSink, Staging } from './staging.ts';

/** One generation of the state. Each switch to a snapshot starts the next generation. */
export interface StateGeneration extends StateStore {
  readonly generation: number;
  /** Returns the last checkpoint and a view of its records. Rejects with `misuse` before the first checkpoint. */
  view(): Promise<CheckpointView>;
  /** Fails later calls with `closed`, and waits for a checkpoint in flight. */
  close(): Promise<void>;
}

export interface CheckpointView {
  readonly checkpoint: Checkpoint;
  readonly source: RecordSource;
  /** Estimated size of the records. */
  readonly bytes: number;
}

/** The operations in which the LevelDB and memory stores differ. */
export interface SnapshotBackend<State> {
  readonly clusterId: string;
  readonly crc32: Crc32;
  /** Returns a unique ID and the wall-clock time for a new export. */
  stamp(): { readonly id: string; readonly savedAtMs: number };
  /** Creates an empty generation. Rejects with `no-space` and leaves nothing behind if disk space is low. */
  create(generation: number, meta: SnapshotMeta): Promise<RecordSink<State>>;
  /** Deletes a closed generation. */
  remove(generation: number): Promise<void>;
}

/** Owns the current state, its exports, and the incoming snapshot that will replace it. */
export class Snapshots<State extends StateGeneration> implements SnapshotStore, StateSwitch<State> {
  readonly #backend: SnapshotBackend<State>;
  readonly #exports = new Set<SnapshotExport>();
  #pendingExports = 0;
  #state: State;
  #staging: Staging<State> | null = null;
  readonly #stagingQueue = new SerialQueue();
  /** The snapshot that the log is switching to. */
  #claimed: State | null = null;
  /** Deletion of the previous generation. If it fails, the next open cleans up. */
  #retiring: Promise<void> = Promise.resolve();

  constructor(backend: SnapshotBackend<State>, state: State) {
    this.#backend = backend;
    this.#state = state;
  }

  get state(): State {
    return this.#state;
  }

  get checkpointed(): LogPosition | null {
    return this.#state.checkpointed?.position ?? null;
  }

  get exports(): readonly SnapshotExport[] {
    return [...this.#exports];
  }

  get staging(): SnapshotStaging | null {
    return this.#staging?.aborted === false ? this.#staging : null;
  }

  async export(rewrite?: RewriteRecord): Promise<SnapshotExport> {
    assertUse(
      this.#exports.size + this.#pendingExports < maxSnapshotExports,
      `cannot export more than ${maxSnapshotExports} snapshots at a time`,
    );
    this.#pendingExports++;
    try {
      const { checkpoint, source, bytes } = await this.#state.view();
      const { position, configuration, digest } = checkpoint;
      const { clusterId, crc32 } = this.#backend;
      const { id, savedAtMs } = this.#backend.stamp();
      const head = { clusterId, meta: { id, position, configuration }, digest, bytes, savedAtMs };
      const exported: SnapshotExport = new ChunkedExport(
        head,
        source,
        crc32,
        () => this.#exports.delete(exported),
        rewrite,
      );
      this.#exports.add(exported);
      return exported;
    } finally {
      this.#pendingExports--;
    }
  }

  async stage(meta: SnapshotMeta): Promise<SnapshotStaging> {
    assertSnapshotId(meta.id);
    return this.#stagingQueue.run(async () => {
      await this.#staging?.abort();
      assertUse(this.#claimed === null, 'cannot stage a snapshot while the log switches to another');
      this.#staging = null;
      await this.#retiring;
      const { clusterId, crc32 } = this.#backend;
      const sink = await this.#backend.create(this.#state.generation + 1, meta);
      this.#staging = new Staging(meta, new ChunkDecoder({ clusterId, meta }, crc32), sink);
      return this.#staging;
    });
  }

  claim(snapshot: SnapshotMeta): State {
    const staging = this.#staging;
    assertUse(
      staging?.finished === true && sameSnapshot(staging.meta, snapshot),
      `cannot switch to snapshot ${snapshot.id}, no finished staging matches it`,
    );
    this.#claimed = staging.claim();
    return this.#claimed;
  }

  adopt(): void {
    assertUse(this.#claimed !== null, 'no snapshot was claimed');
    const old = this.#state;
    this.#state = this.#claimed;
    this.#claimed = null;
    this.#staging = null;
    this.#retiring = this.#retire(old).catch(() => undefined);
  }

  async close(): Promise<void> {
    for (const exported of this.#exports) await exported.release();
    try {
      await this.#stagingQueue.run(async () => this.#staging?.abort());
      // A leftover claim means that the log write failed. Keep both generations: the next open picks the current one.
      await this.#claimed?.close();
    } finally {
      await this.#retiring;
      await this.#state.close();
    }
  }

  async #retire(state: State): Promise<void> {
    await Promise.all([state.close(), ...this.exports.map(async (exported) => exported.release())]);
    await this.#backend.remove(state.generation);
  }
}
