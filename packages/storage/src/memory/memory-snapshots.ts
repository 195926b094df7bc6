import type { SnapshotMeta } from '@conclave/core';
import type { SnapshotBackend } from '../snapshot/snapshots.ts';
import type { RecordSink } from '../snapshot/staging.ts';
import { StorageError } from '../storage-error.ts';
import { type MemoryDisk, type StateImage, toBinaryString } from './memory-disk.ts';
import { MemoryState } from './memory-state.ts';

/** Keeps an incoming snapshot outside the disk image until the log switches to it, so a crash discards it. */
export function memoryBackend(disk: MemoryDisk, alive: () => boolean): SnapshotBackend<MemoryState> {
  return {
    clusterId: disk.image.owner.clusterId,
    crc32,
    stamp: () => ({ id: disk.nextSnapshotId(), savedAtMs: 0 }),
    create: async (generation, meta) => createSink(disk, alive, generation, meta),
    remove: async () => undefined,
  };
}

function createSink(
  disk: MemoryDisk,
  alive: () => boolean,
  generation: number,
  { id }: SnapshotMeta,
): RecordSink<MemoryState> {
  const image: StateImage = { generation, checkpoint: null, records: new Map() };
  const assertWritable = (): void => {
    if (!alive()) throw new StorageError('closed', 'The state is closed');
    const { freeBytes, lowBytes } = disk.space;
    if (freeBytes < lowBytes)
      throw new StorageError('no-space', `Not enough space for snapshot ${id}: only ${freeBytes} bytes are free`);
  };
  assertWritable();
  return {
    expect: async () => undefined,
    async add(records) {
      assertWritable();
      const copies = records.map(({ key, value }) => [toBinaryString(key), value.slice()] as const);
      await disk.write('staging', () => {
        for (const [key, value] of copies) image.records.set(key, value);
      });
    },
    async finish(checkpoint) {
      assertWritable();
      await disk.write('staging', () => {
        image.checkpoint = checkpoint;
      });
      return new MemoryState(disk, image, alive);
    },
    discard: async () => undefined,
  };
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
