import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import type { LogPosition, SnapshotMeta } from '@conclave/core';
import { crc32 } from '@node-rs/crc32';
import { maxSnapshotExports } from '../bounds.ts';
import { type Layout, type StoreIdentity, stateDatabase } from '../directory/layout.ts';
import type { StateSwitch } from '../log/changes.ts';
import { SerialQueue } from '../serial-queue.ts';
import { LevelState } from '../state/level-state.ts';
import type { SnapshotExport, SnapshotStore } from '../storage.ts';
import { assertUse } from '../storage-error.ts';
import { assertSnapshotId, sameSnapshot } from './chunk.ts';
import { ChunkedExport } from './chunked-export.ts';
import { type ClaimedState, LevelStaging } from './level-staging.ts';

export interface LevelSnapshotsOptions {
  readonly layout: Layout;
  readonly member: StoreIdentity;
  readonly lowSpaceBytes: number;
}

/** Owns the current state, its exports, and the incoming snapshot that will replace it. */
export class LevelSnapshots implements SnapshotStore, StateSwitch {
  readonly #options: LevelSnapshotsOptions;
  readonly #exports = new Set<SnapshotExport>();
  #pendingExports = 0;
  #state: LevelState;
  #generation: number;
  #staging: LevelStaging | null = null;
  readonly #stagingQueue = new SerialQueue();
  /** The snapshot that the log is switching to. */
  #claimed: (ClaimedState & { readonly generation: number }) | null = null;
  /** Deletion of the previous generation. If it fails, the next open cleans up. */
  #retiring: Promise<void> = Promise.resolve();

  constructor(options: LevelSnapshotsOptions, state: LevelState, generation: number) {
    this.#options = options;
    this.#state = state;
    this.#generation = generation;
  }

  get state(): LevelState {
    return this.#state;
  }

  get checkpointed(): LogPosition | null {
    return this.#state.checkpointed?.position ?? null;
  }

  get exports(): readonly SnapshotExport[] {
    return [...this.#exports];
  }

  get staging(): LevelStaging | null {
    return this.#staging?.aborted === false ? this.#staging : null;
  }

  async export(): Promise<SnapshotExport> {
    assertUse(
      this.#exports.size + this.#pendingExports < maxSnapshotExports,
      `cannot export more than ${maxSnapshotExports} snapshots at a time`,
    );
    this.#pendingExports++;
    try {
      const { checkpoint, source, bytes } = await this.#state.view();
      const { position, configuration, digest } = checkpoint;
      const meta: SnapshotMeta = { id: randomUUID(), position, configuration };
      const head = { clusterId: this.#options.member.clusterId, meta, digest, bytes, savedAtMs: Date.now() };
      const exported: SnapshotExport = new ChunkedExport(head, source, crc32, () => this.#exports.delete(exported));
      this.#exports.add(exported);
      return exported;
    } finally {
      this.#pendingExports--;
    }
  }

  async stage(meta: SnapshotMeta): Promise<LevelStaging> {
    assertSnapshotId(meta.id);
    return this.#stagingQueue.run(async () => {
      await this.#staging?.abort();
      assertUse(this.#claimed === null, 'cannot stage a snapshot while the log switches to another');
      this.#staging = null;
      await this.#retiring;
      this.#staging = await LevelStaging.begin({ ...this.#options, meta, generation: this.#generation + 1 });
      return this.#staging;
    });
  }

  claim(snapshot: SnapshotMeta): number {
    const staging = this.#staging;
    assertUse(
      staging?.finished === true && sameSnapshot(staging.meta, snapshot),
      `cannot switch to snapshot ${snapshot.id}, no finished staging matches it`,
    );
    this.#claimed = { generation: staging.generation, ...staging.claim() };
    return staging.generation;
  }

  adopt(): void {
    assertUse(this.#claimed !== null, 'no snapshot was claimed');
    const { generation, level, record } = this.#claimed;
    const old = { state: this.#state, directory: stateDatabase(this.#options.layout, this.#generation).directory };
    this.#claimed = null;
    this.#staging = null;
    this.#generation = generation;
    this.#state = new LevelState(level, record);
    this.#retiring = this.#retire(old.state, old.directory).catch(() => undefined);
  }

  async close(): Promise<void> {
    for (const exported of this.#exports) await exported.release();
    try {
      await this.#stagingQueue.run(async () => this.#staging?.abort());
      // A leftover claim means that the log write failed. Keep both generations: the next open picks the current one.
      await this.#claimed?.level.close();
    } finally {
      await this.#retiring;
      await this.#state.close();
    }
  }

  async #retire(state: LevelState, directory: string): Promise<void> {
    const closed = state.close();
    for (const exported of this.#exports) await exported.release();
    await closed;
    await rm(directory, { recursive: true, force: true });
  }
}
