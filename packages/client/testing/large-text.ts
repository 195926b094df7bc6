import { createHash } from 'node:crypto';

/** Returns text that compresses to about 40%. Texts with the same seed have the same start. */
export function largeText(seed: string, length = 50_000): string {
  const noise = createHash('shake128', { outputLength: length }).update(seed).digest();
  return Buffer.from(noise.map((byte) => 0x61 + (byte % 8))).toString();
}
