import { hash } from 'node:crypto';

const maxLength = 65_536;
const maxOffset = 1_024;

const noise = hash('shake128', 'filler', { outputEncoding: 'buffer', outputLength: maxLength + maxOffset });
/** The SDK compresses a put of the first text, and sends the second as it is. */
const texts = [8, 64].map((letters) => Buffer.from(noise.map((byte) => 0x30 + (byte % letters))).toString());

/** Returns the body of a value. Bodies overlap at varying offsets, so a difference makes sense with only one base. */
export function fillerOf(length: number): string {
  const offset = length % maxOffset;
  return texts[length % texts.length]!.slice(offset, offset + length);
}
