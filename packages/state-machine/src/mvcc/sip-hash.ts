import { readWord, rotateLeft } from '../encoding/hash.ts';

const finalRounds = 3;

/**
 * HalfSipHash-1-3 (Aumasson and Bernstein), the keyed hash for hash tables in 32-bit Linux. A client that does not know
 * the two words of `secret` cannot choose inputs that collide.
 */
export function halfSipHash(secret: Int32Array, bytes: Uint8Array): number {
  let v0 = secret[0]!;
  let v1 = secret[1]!;
  let v2 = v0 ^ 0x6c79_6765;
  let v3 = v1 ^ 0x7465_6462;
  const { length } = bytes;
  const lastWord = length >>> 2;
  for (let i = 0; i <= lastWord + finalRounds; i++) {
    // The final rounds read past the end, so their word is zero.
    let word = readWord(bytes, i * 4, length);
    if (i === lastWord) word |= length << 24;
    if (i === lastWord + 1) v2 ^= 0xff;
    v3 ^= word;
    v0 = (v0 + v1) | 0;
    v1 = rotateLeft(v1, 5) ^ v0;
    v0 = rotateLeft(v0, 16);
    v2 = (v2 + v3) | 0;
    v3 = rotateLeft(v3, 8) ^ v2;
    v0 = (v0 + v3) | 0;
    v3 = rotateLeft(v3, 7) ^ v0;
    v2 = (v2 + v1) | 0;
    v1 = rotateLeft(v1, 13) ^ v2;
    v2 = rotateLeft(v2, 16);
    v0 ^= word;
  }
  return v1 ^ v3;
}
