// A 64-bit checksum made of two 32-bit halves, because BigInt is ten times slower. It runs the four lanes of xxHash32
// and folds them in two ways. It detects corruption and divergence but is not cryptographic.

/** Two signed 32-bit integers. */
export interface Hash64 {
  high: number;
  low: number;
}

const { imul } = Math;

const prime1 = 0x9e37_79b1 | 0;
const prime2 = 0x85eb_ca77 | 0;
const prime3 = 0xc2b2_ae3d | 0;

/** Input for one round of all four lanes. */
const stripeBytes = 16;

/** Updates `hash` with `bytes[start, end)`, so that a record's key and value can be hashed without a copy. */
export function hashInto(hash: Hash64, bytes: Uint8Array, start: number, end: number): void {
  let a = hash.high ^ prime1;
  let b = hash.low ^ prime2;
  let c = prime3;
  // Hash the length too, so that trailing zeros and the boundary between key and value matter.
  let d = (end - start) | 0;
  let offset = start;
  if (end - start >= minStripedBytes) {
    const view = viewOf(bytes);
    // `round` is inlined by hand. V8 does not always inline it, and the calls would take most of the time.
    for (const last = end - stripeBytes; offset <= last; offset += stripeBytes) {
      a = imul(rotateLeft((a + imul(view.getInt32(offset, true), prime2)) | 0, 13), prime1);
      b = imul(rotateLeft((b + imul(view.getInt32(offset + 4, true), prime2)) | 0, 13), prime1);
      c = imul(rotateLeft((c + imul(view.getInt32(offset + 8, true), prime2)) | 0, 13), prime1);
      d = imul(rotateLeft((d + imul(view.getInt32(offset + 12, true), prime2)) | 0, 13), prime1);
    }
  }
  for (; offset < end; offset += 4) {
    c = round(c, readWord(bytes, offset, end));
    d = round(d, c);
  }
  hash.high = avalanche(round(round(round(round(prime1, a), b), c), d));
  hash.low = avalanche(round(round(round(round(prime2, d), c), b), a));
}

/** Updates `hash` with the checksum of one part of a record, and with a number that labels the part. */
export function combineInto(hash: Hash64, label: number, part: Hash64): void {
  hash.high = round(round(hash.high, label), part.high);
  hash.low = round(round(hash.low, part.low), label);
}

/** Reads a little-endian 32-bit word. Bytes from `end` on count as zero. */
export function readWord(bytes: Uint8Array, offset: number, end: number): number {
  if (offset + 4 <= end) {
    return bytes[offset]! | (bytes[offset + 1]! << 8) | (bytes[offset + 2]! << 16) | (bytes[offset + 3]! << 24);
  }
  let word = 0;
  for (let i = end - 1; i >= offset; i--) word = (word << 8) | bytes[i]!;
  return word;
}

export function rotateLeft(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}

/** V8 keeps arrays of up to 64 bytes on its heap, and a `DataView` would force it to move them. */
const minStripedBytes = 65;

let viewedBytes: Uint8Array = new Uint8Array(0);
let cachedView: DataView = new DataView(viewedBytes.buffer);

/** Consecutive calls usually hash parts of one buffer, and creating a view costs as much as hashing 200 bytes. */
function viewOf(bytes: Uint8Array): DataView {
  if (bytes !== viewedBytes) {
    viewedBytes = bytes;
    cachedView = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }
  return cachedView;
}

function round(lane: number, word: number): number {
  return imul(rotateLeft((lane + imul(word, prime2)) | 0, 13), prime1);
}

function avalanche(half: number): number {
  half = imul(half ^ (half >>> 15), prime2);
  half = imul(half ^ (half >>> 13), prime3);
  return half ^ (half >>> 16);
}
