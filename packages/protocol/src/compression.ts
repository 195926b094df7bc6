// Compresses large values and their watch events with Zstandard (docs/decisions/compression.md). If both sides have a
// `base`, the result holds only the difference from it.

import { asPlainBytes } from './schema/reader.ts';
import { isSingleFrame } from './zstd-frame.ts';

/** The part of `node:zlib` that is used here. This package is compiled without the types of Node.js. */
interface Zlib {
  readonly constants: Readonly<Record<`ZSTD_${string}`, number>>;
  zstdCompressSync(this: void, bytes: Uint8Array, options: object): Uint8Array;
  zstdDecompressSync(this: void, frame: Uint8Array, options: object): Uint8Array;
}

/** An import would keep this package out of browsers, whose clients never call `compress` or `decompress`. */
function loadZlib(): Zlib {
  return (globalThis as unknown as { process: { getBuiltinModule(name: string): Zlib } }).process.getBuiltinModule(
    'node:zlib',
  );
}

/** A Zstandard frame, and the size of its contents. */
export interface Compressed {
  readonly frame: Uint8Array;
  readonly length: number;
}

/** Below this size, compressing a value takes more time than it saves. */
export const minCompressedBytes = 16_384;

/** A result must have at most this share of the size, or unpacking it is not worth the time. */
const maxShare = 0.5;

/** This many random bytes have about 220 different values. Text has about 100 at most. */
const samples = { count: 512, maxValues: 192 } as const;

/** Zstandard would parse a base that starts with these bytes as a trained dictionary. */
const dictionaryMagic = [0x37, 0xa4, 0x30, 0xec];

/** Returns false for a value that is small, or looks encrypted or compressed. It takes a few microseconds. */
export function isWorthCompressing(value: Uint8Array): boolean {
  if (value.length < minCompressedBytes) return false;
  const [seen, stride] = [new Set<number>(), Math.floor(value.length / samples.count)];
  for (let i = 0; i < samples.count; i++) seen.add(value[i * stride]!);
  return seen.size <= samples.maxValues;
}

/** Returns whether the sizes are those of a large value that `compress` has shrunk. */
export function isFrameOf({ frame, length }: Compressed): boolean {
  return length >= minCompressedBytes && frame.length <= Math.ceil(length * maxShare);
}

/** Returns one frame with a checksum, or `null` if the bytes are better sent as they are. */
export function compress(bytes: Uint8Array, base?: Uint8Array): Uint8Array | null {
  if (base !== undefined && dictionaryMagic.every((byte, i) => base[i] === byte)) return null;
  const { constants, zstdCompressSync } = loadZlib();
  const params = { [constants['ZSTD_c_compressionLevel']!]: 1, [constants['ZSTD_c_checksumFlag']!]: 1 };
  if (base !== undefined) {
    // At this level, the defaults would overlook most of a base of 500 KB.
    const windowLog = windowLogFor(bytes.length, base);
    params[constants['ZSTD_c_windowLog']!] = windowLog;
    params[constants['ZSTD_c_hashLog']!] = windowLog - 4;
  }
  try {
    const bounds = boundedBy(Math.ceil(bytes.length * maxShare));
    return asPlainBytes(zstdCompressSync(bytes, { params, dictionary: base, ...bounds }));
  } catch (error) {
    if ((error as { code?: string }).code === 'ERR_BUFFER_TOO_LARGE') return null;
    throw error;
  }
}

/**
 * Returns exactly `length` bytes, and never produces more. The caller must have checked that number against its limit.
 * Throws if the frame is malformed, has another length, or was made with another base. That is no `ProtocolError`,
 * because a state machine that turned it into a response could diverge.
 */
export function decompress({ frame, length }: Compressed, base?: Uint8Array): Uint8Array {
  if (!isSingleFrame(frame)) throw new Error('it is not one Zstandard frame with a checksum');
  const { constants, zstdDecompressSync } = loadZlib();
  const params = { [constants['ZSTD_d_windowLogMax']!]: windowLogFor(length, base) };
  const bytes = zstdDecompressSync(frame, { params, dictionary: base, ...boundedBy(length) });
  if (bytes.length !== length) throw new Error(`the result has ${bytes.length} bytes`);
  return asPlainBytes(bytes);
}

/** The window covers the contents and their base, and bounds the decoder's memory. Zstandard's smallest is 1 KiB. */
function windowLogFor(length: number, base: Uint8Array | undefined): number {
  return Math.max(10, Math.ceil(Math.log2(length + (base?.length ?? 0))));
}

/** With a byte to spare, Node.js needs one buffer and no copy. It accepts no chunk below 64 bytes. */
function boundedBy(maxOutputLength: number): object {
  return { maxOutputLength, chunkSize: Math.max(maxOutputLength + 1, 64) };
}
