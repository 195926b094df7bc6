// A 64-bit checksum made of two 32-bit halves, because BigInt is ten times slower. Each half uses the MurmurHash3 mixer
// with its own constants. It detects corruption and divergence but is not cryptographic.

/** Two signed 32-bit integers. */
export interface Hash64 {
  high: number;
  low: number;
}

/** Updates `hash` with `bytes[start, end)`, so that a record's key and value can be hashed without a copy. */
export function hashInto(hash: Hash64, bytes: Uint8Array, start: number, end: number): void {
  let high = hash.high;
  let low = hash.low;
  let offset = start;
  for (; offset + 4 <= end; offset += 4) {
    const word = bytes[offset]! | (bytes[offset + 1]! << 8) | (bytes[offset + 2]! << 16) | (bytes[offset + 3]! << 24);
    high = stepHigh(high, word);
    low = stepLow(low, word);
  }
  let tail = 0;
  for (let shift = 0; offset < end; offset++, shift += 8) tail |= bytes[offset]! << shift;
  // Hash the length too, so that trailing zeros and the boundary between key and value matter.
  high = stepHigh(stepHigh(high, tail), end - start);
  low = stepLow(stepLow(low, tail), end - start);
  const mixedHigh = finish(high + low);
  hash.low = finish(low ^ mixedHigh);
  hash.high = (mixedHigh + hash.low) | 0;
}

function stepHigh(half: number, word: number): number {
  let mixed = Math.imul(word, 0xcc9e2d51);
  mixed = (mixed << 15) | (mixed >>> 17);
  half ^= Math.imul(mixed, 0x1b873593);
  half = (half << 13) | (half >>> 19);
  return (Math.imul(half, 5) + 0xe6546b64) | 0;
}

function stepLow(half: number, word: number): number {
  let mixed = Math.imul(word, 0x239b961b);
  mixed = (mixed << 16) | (mixed >>> 16);
  half ^= Math.imul(mixed, 0xab0e9789);
  half = (half << 19) | (half >>> 13);
  return (Math.imul(half, 5) + 0x561ccd1b) | 0;
}

function finish(half: number): number {
  half ^= half >>> 16;
  half = Math.imul(half, 0x85ebca6b);
  half ^= half >>> 13;
  half = Math.imul(half, 0xc2b2ae35);
  return half ^ (half >>> 16);
}
