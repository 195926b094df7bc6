import type { LogPosition, SnapshotMeta } from '@conclave/core';
import { maxSnapshotExports } from '../bounds.ts';
import { SerialQueue } from '../serial-queue.ts';
import { assertSnapshotId, checkpointOf, sameSnapshot } from '../snapshot/chunk.ts';
import { ChunkDecoder } from '../snapshot/chunk-decoder.ts';
import { ChunkedExport } from '../snapshot/chunked-export.ts';
import type { SnapshotExport, SnapshotStaging, SnapshotStore, StateRecord } from '../storage.ts';
import { assertUse, Poison, StorageError } from '../storage-error.ts';
import { type MemoryDisk, type StateImage, toBinaryString } from './memory-disk.ts';
import type { MemoryStateSwitch } from './memory-log.ts';
import { MemoryState } from './memory-state.ts';

/** Records per read. Small, so that a chunk spans several reads as it does with LevelDB. */
const recordsPerRead = 64;

export class MemorySnapshots implements SnapshotStore, MemoryStateSwitch {
  readonly #disk: MemoryDisk;
  readonly #alive: () => boolean;
  readonly #exports = new Set<SnapshotExport>();
  readonly #stagingQueue = new SerialQueue();
  #pendingExports = 0;
  #state: MemoryState;
  #staging: MemoryStaging | null = null;
  #claimed: StateImage | null = null;

  constructor(disk: MemoryDisk, alive: () => boolean) {
    this.#disk = disk;
    this.#alive = alive;
    this.#state = new MemoryState(disk, disk.image.state, alive);
  }

  get state(): MemoryState {
    return this.#state;
  }

  get checkpointed(): LogPosition | null {
    return this.#state.checkpointed?.position ?? null;
  }

  get claimed(): StateImage | null {
    return this.#claimed;
  }

  get exports(): readonly SnapshotExport[] {
    return [...this.#exports];
  }

  get staging(): MemoryStaging | null {
    return this.#staging?.aborted === false ? this.#staging : null;
  }

  async export(): Promise<SnapshotExport> {
    assertUse(
      this.#exports.size + this.#pendingExports < maxSnapshotExports,
      `cannot export more than ${maxSnapshotExports} snapshots at a time`,
    );
    this.#pendingExports++;
    try {
      const state = this.#state;
      const { checkpoint, records } = await state.view();
      const { position, configuration, digest } = checkpoint;
      const meta: SnapshotMeta = { id: this.#disk.nextSnapshotId(), position, configuration };
      const bytes = sizeOf(records);
      const head = { clusterId: this.#disk.image.owner.clusterId, meta, digest, bytes, savedAtMs: 0 };
      const source = {
        read: async (from: Uint8Array) => {
          state.assertOpen();
          const start = indexOf(records, from);
          return records.slice(start, start + recordsPerRead);
        },
        sizeFrom: async (key: Uint8Array) => sizeOf(records.slice(indexOf(records, key))),
        release: async () => undefined,
      };
      const exported: SnapshotExport = new ChunkedExport(head, source, crc32, () => this.#exports.delete(exported));
      this.#exports.add(exported);
      return exported;
    } finally {
      this.#pendingExports--;
    }
  }

  async stage(meta: SnapshotMeta): Promise<MemoryStaging> {
    assertSnapshotId(meta.id);
    this.#state.assertOpen();
    return this.#stagingQueue.run(async () => {
      await this.#staging?.abort();
      assertUse(this.#claimed === null, 'cannot stage a snapshot while the log switches to another');
      this.#staging = null;
      const generation = this.#disk.image.state.generation + 1;
      this.#staging = new MemoryStaging(this.#disk, this.#alive, meta, generation);
      return this.#staging;
    });
  }

  claim(snapshot: SnapshotMeta): number {
    const staging = this.#staging;
    assertUse(
      staging?.finished === true && sameSnapshot(staging.meta, snapshot),
      `cannot switch to snapshot ${snapshot.id}, no finished staging matches it`,
    );
    this.#claimed = staging.claim();
    return this.#claimed.generation;
  }

  adopt(): void {
    assertUse(this.#claimed !== null, 'no snapshot was claimed');
    const old = this.#state;
    this.#state = new MemoryState(this.#disk, this.#claimed, this.#alive);
    this.#claimed = null;
    this.#staging = null;
    old.close();
    // Exports of the old state are no longer readable.
    for (const exported of this.#exports) exported.release().catch(() => undefined);
  }
}

function sizeOf(records: readonly StateRecord[]): number {
  return records.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
}

/** Returns the position of the first record at or after `from`. The records must be sorted. */
function indexOf(records: readonly StateRecord[], from: Uint8Array): number {
  const text = toBinaryString(from);
  let low = 0;
  let high = records.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (toBinaryString(records[middle]!.key) < text) low = middle + 1;
    else high = middle;
  }
  return low;
}

class MemoryStaging implements SnapshotStaging {
  readonly meta: SnapshotMeta;
  readonly #disk: MemoryDisk;
  readonly #alive: () => boolean;
  readonly #decoder: ChunkDecoder;
  readonly #image: StateImage;
  readonly #poison = new Poison();
  #busy = false;
  #finished = false;
  #status: 'receiving' | 'claimed' | 'aborted' = 'receiving';

  constructor(disk: MemoryDisk, alive: () => boolean, meta: SnapshotMeta, generation: number) {
    assertEnoughSpace(disk, meta);
    this.meta = meta;
    this.#disk = disk;
    this.#alive = alive;
    this.#decoder = new ChunkDecoder({ clusterId: disk.image.owner.clusterId, meta }, crc32);
    this.#image = { generation, checkpoint: null, records: new Map() };
  }

  get next(): number {
    return this.#decoder.next;
  }

  get finished(): boolean {
    return this.#finished;
  }

  get aborted(): boolean {
    return this.#status === 'aborted';
  }

  async write(chunk: Uint8Array): Promise<void> {
    assertUse(!this.#finished, 'cannot write to a finished snapshot');
    await this.#exclusively(async () => {
      const records = this.#decoder.take(chunk).map(({ key, value }) => [toBinaryString(key), value.slice()] as const);
      await this.#writeOrAbort(() => {
        for (const [key, value] of records) this.#image.records.set(key, value);
      });
    });
  }

  async finish(): Promise<void> {
    if (this.#finished) return;
    await this.#exclusively(async () => {
      const checkpoint = checkpointOf(this.#decoder.complete);
      await this.#writeOrAbort(() => {
        this.#image.checkpoint = checkpoint;
      });
      this.#finished = true;
    });
  }

  claim(): StateImage {
    assertUse(
      this.#finished && this.#status === 'receiving',
      `snapshot ${this.meta.id} is unfinished, aborted or already claimed`,
    );
    this.#status = 'claimed';
    return this.#image;
  }

  async abort(): Promise<void> {
    if (this.#status !== 'claimed') this.#status = 'aborted';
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

  async #writeOrAbort(apply: () => void): Promise<void> {
    try {
      await this.#poison.guard(`the snapshot ${this.meta.id}`, async () => {
        assertEnoughSpace(this.#disk, this.meta);
        await this.#disk.write('staging', apply);
      });
    } catch (error) {
      await this.abort();
      throw error;
    }
  }

  #assertReceiving(): void {
    if (this.#status === 'aborted' || !this.#alive()) {
      throw new StorageError('closed', `The staging of snapshot ${this.meta.id} was aborted`);
    }
    assertUse(this.#status === 'receiving', 'cannot write to a claimed snapshot');
  }
}

function assertEnoughSpace(disk: MemoryDisk, { id }: SnapshotMeta): void {
  const { freeBytes, low } = disk.space;
  if (low) throw new StorageError('no-space', `Not enough space for snapshot ${id}: only ${freeBytes} bytes are free`);
}

// Portable CRC-32 (ISO 3309), compatible with zlib. One byte per step is fast enough for simulated data.

const polynomial = 0xedb88320;

const table: Uint32Array = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ polynomial : crc >>> 1;
  return crc;
});

/** Continues a checksum. `seed` is the CRC of the preceding bytes, or 0. */
function crc32(bytes: Uint8Array, seed: number): number {
  let crc = ~seed;
  for (const byte of bytes) crc = (crc >>> 8) ^ table[(crc ^ byte) & 0xff]!;
  return ~crc >>> 0;
}
