// Releases of Node.js disagree on what may follow a Zstandard frame, and on a frame that is cut off in its checksum.
// All members must be able to unpack a value that one has accepted, so only the plainest input may reach the decoder.

const magic = [0x28, 0xb5, 0x2f, 0xfd];
const checksumBytes = 4;
const blockHeaderBytes = 3;
/** The type of a block that has one byte, however often it repeats it. */
const repeatedByte = 1;

/** Returns whether the bytes are exactly one frame, with a checksum and no dictionary ID (RFC 8878, section 3.1.1). */
export function isSingleFrame(bytes: Uint8Array): boolean {
  const descriptor = bytes[magic.length] ?? 0;
  if (magic.some((byte, i) => bytes[i] !== byte) || (descriptor & 0b1_1111) !== 0b100) return false;
  const isSingleSegment = (descriptor & 0b10_0000) !== 0;
  const sizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >> 6]!;
  let offset = magic.length + 1 + (isSingleSegment ? 0 : 1) + sizeBytes;
  while (offset + blockHeaderBytes <= bytes.length) {
    const header = bytes[offset]! | (bytes[offset + 1]! << 8) | (bytes[offset + 2]! << 16);
    offset += blockHeaderBytes + (((header >> 1) & 0b11) === repeatedByte ? 1 : header >> 3);
    const isLast = (header & 1) === 1;
    if (isLast) return offset + checksumBytes === bytes.length;
  }
  return false;
}
