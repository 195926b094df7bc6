// The snapshot stream format. Each chunk is at most 256 KiB, with these big-endian fields by offset:
//
//     0  magic "CCLS"    4  format u8    5  kind u8    6  number u32
//    10  payload length u32    14  crc u32    18  payload
//
// The CRC-32 covers bytes 0 to 13 and the payload. It is seeded with the previous chunk's CRC (0 for the first), so it
// also verifies order. Chunk 0 is the head and the last chunk is the trailer. Both are JSON, so that a backup file can
// be identified without tools. The chunks in between hold records (see `ChunkedExport`).
import type { SnapshotMeta } from '@conclave/core';
import { maxDigestBytes, maxSnapshotChunkBytes, maxSnapshotIdBytes } from '../bounds.ts';
import { isClusterId, isMemberId } from '../identity.ts';
import type { Checkpoint } from '../storage.ts';
import { assertUse, checkFormat, StorageError } from '../storage-error.ts';

/** The lengths of a record's key and value. */
export const recordHeaderBytes = 8;
/** `zlib.crc32` or a portable equivalent. Injected so that this code also runs in browsers. */
export type Crc32 = (bytes: Uint8Array, seed: number) => number;

/** Written into files and onto the wire: never renumber. */
export const ChunkKind = { Head: 0, Records: 1, Trailer: 2 } as const;
export type ChunkKind = (typeof ChunkKind)[keyof typeof ChunkKind];

export interface Chunk {
  readonly kind: ChunkKind;
  readonly payload: Uint8Array;
  readonly crc: number;
}

export const chunkHeaderBytes = 18;

const magic = 0x43434c53;
const format = 1;
const crcOffset = 14;

/** Writes the header of a frame that already contains its payload. Returns the CRC. */
export function sealChunk(frame: Uint8Array, kind: ChunkKind, number: number, crcBefore: number, crc32: Crc32): number {
  const view = viewOf(frame);
  view.setUint32(0, magic);
  view.setUint8(4, format);
  view.setUint8(5, kind);
  view.setUint32(6, number);
  view.setUint32(10, frame.length - chunkHeaderBytes);
  const crc = crcOf(frame, crcBefore, crc32);
  view.setUint32(crcOffset, crc);
  return crc;
}

/** Throws `bad-chunk` unless the frame is intact, has the expected number and continues the CRC chain. */
export function readChunk(frame: Uint8Array, expected: number, crcBefore: number, crc32: Crc32): Chunk {
  const view = viewOf(frame);
  if (frame.length <= chunkHeaderBytes || frame.length > maxSnapshotChunkBytes || view.getUint32(0) !== magic) {
    throw badChunk(expected, `wrong magic number or size (${frame.length} bytes)`);
  }
  checkFormat('snapshot', view.getUint8(4), format);
  const number = view.getUint32(6);
  if (number !== expected) throw badChunk(expected, `got chunk ${number} instead`);
  if (view.getUint32(10) !== frame.length - chunkHeaderBytes)
    throw badChunk(expected, 'its length does not match its header');
  const crc = view.getUint32(crcOffset);
  if (crcOf(frame, crcBefore, crc32) !== crc) throw badChunk(expected, 'its checksum does not match');
  return { kind: view.getUint8(5) as ChunkKind, payload: frame.subarray(chunkHeaderBytes), crc };
}

export function badChunk(number: number, problem: string): StorageError {
  return new StorageError('bad-chunk', `Chunk ${number} of the snapshot is invalid: ${problem}`);
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

function crcOf(frame: Uint8Array, seed: number, crc32: Crc32): number {
  return crc32(frame.subarray(chunkHeaderBytes), crc32(frame.subarray(0, crcOffset), seed));
}

export interface SnapshotHead {
  readonly clusterId: string;
  readonly meta: SnapshotMeta;
  /** The state machine's digest at the checkpoint. */
  readonly digest: Uint8Array;
  /** Estimated size on the receiver's disk. */
  readonly bytes: number;
  /** Creation time in Unix milliseconds, or 0 if unknown. */
  readonly savedAtMs: number;
}

export interface SnapshotTrailer {
  readonly records: number;
  /** Total size of keys and values. */
  readonly bytes: number;
}

const idPattern = /^[\x21-\x7e]+$/;

export function assertSnapshotId(id: string): void {
  assertUse(
    id.length <= maxSnapshotIdBytes && idPattern.test(id),
    `snapshot ID must be 1 to ${maxSnapshotIdBytes} printable ASCII characters without spaces, got ${JSON.stringify(id)}`,
  );
}

export function sameSnapshot(a: SnapshotMeta, b: SnapshotMeta): boolean {
  return canonicalMeta(a) === canonicalMeta(b);
}

export function checkpointOf({ meta, digest }: SnapshotHead): Checkpoint {
  return { position: meta.position, configuration: meta.configuration, digest };
}

/** Returns a frame for `sealChunk`. */
export function encodeHead(head: SnapshotHead): Uint8Array {
  const { clusterId, meta, digest, bytes, savedAtMs } = head;
  const { id, position, configuration } = meta;
  return jsonFrame({ clusterId, id, position, configuration, digest: digest.toHex(), bytes, savedAtMs });
}

export interface ExpectedSnapshot {
  readonly clusterId: string;
  readonly meta: SnapshotMeta;
}

/** Throws `bad-chunk` unless the head is valid and matches `expected`. `null` accepts any snapshot. */
export function decodeHead(payload: Uint8Array, expected: ExpectedSnapshot | null): SnapshotHead {
  const fields = parseJson(payload, 0);
  const { clusterId, id, position, configuration } = fields as unknown as SnapshotMeta & { readonly clusterId: string };
  const meta = expected?.meta ?? validateMeta({ id, position, configuration });
  if (!isClusterId(clusterId)) throw badChunk(0, 'invalid cluster ID');
  if (expected !== null && clusterId !== expected.clusterId)
    throw badChunk(0, `it belongs to cluster ${JSON.stringify(clusterId)}`);
  if (canonicalMeta({ id, position, configuration }) !== canonicalMeta(meta)) {
    throw badChunk(0, `it belongs to snapshot ${JSON.stringify({ id, position, configuration })}`);
  }
  const { digest: digestHex, bytes, savedAtMs } = fields;
  if (typeof digestHex !== 'string' || !/^([0-9a-f]{2})*$/.test(digestHex) || digestHex.length > 2 * maxDigestBytes) {
    throw badChunk(0, 'invalid digest');
  }
  if (!isCount(bytes) || !isCount(savedAtMs)) throw badChunk(0, 'invalid size or timestamp');
  const digest = Uint8Array.fromHex(digestHex);
  return { clusterId, meta, digest, bytes, savedAtMs };
}

export function encodeTrailer({ records, bytes }: SnapshotTrailer): Uint8Array {
  return jsonFrame({ records, bytes });
}

export function decodeTrailer(payload: Uint8Array, number: number): SnapshotTrailer {
  const { records, bytes } = parseJson(payload, number);
  if (!isCount(records) || !isCount(bytes)) throw badChunk(number, 'invalid record or byte count');
  return { records, bytes };
}

function validateMeta({ id, position, configuration }: SnapshotMeta): SnapshotMeta {
  const { voters, votersOutgoing, learners, learnersNext } = configuration ?? {};
  const lists: readonly unknown[] = [voters, votersOutgoing, learners, learnersNext];
  const areLists = lists.every((list) => Array.isArray(list) && list.every(isMemberId));
  const isValid = typeof id === 'string' && isCount(position?.index) && isCount(position.term) && areLists;
  if (!isValid) throw badChunk(0, 'invalid ID, position or configuration');
  return { id, position, configuration };
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/** Returns a string for comparison that does not depend on property order. */
function canonicalMeta({ id, position, configuration }: SnapshotMeta): string {
  const { voters, votersOutgoing, learners, learnersNext, leaseReads } = configuration ?? {};
  const { index, term } = position ?? {};
  return JSON.stringify([id, index, term, voters, votersOutgoing, learners, learnersNext, leaseReads]);
}

function jsonFrame(value: object): Uint8Array {
  const text = new TextEncoder().encode(JSON.stringify(value));
  const frame = new Uint8Array(chunkHeaderBytes + text.length);
  frame.set(text, chunkHeaderBytes);
  return frame;
}

function parseJson(payload: Uint8Array, number: number): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(new TextDecoder().decode(payload));
    if (typeof value === 'object' && value !== null) return value as Readonly<Record<string, unknown>>;
  } catch {
    // Reported below.
  }
  throw badChunk(number, 'it is not a JSON object');
}
