import { crc32c } from '@node-rs/crc32';

const maskDelta = 0xa282ead8;

/**
 * Returns the CRC-32C as LevelDB stores it (util/crc32c.h). Masking avoids the weakness of a CRC over data that
 * contains CRCs.
 */
export function maskedCrc32c(bytes: Uint8Array): number {
  const crc = crc32c(bytes);
  return (((crc >>> 15) | (crc << 17)) + maskDelta) >>> 0;
}
