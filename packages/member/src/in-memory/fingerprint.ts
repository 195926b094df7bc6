const bytes = 32;
const words = bytes / 4;

/**
 * An insecure stand-in for SHA-256, which has no portable synchronous API. Each word is a differently seeded FNV-1a.
 */
export function fingerprint(value: Uint8Array): Uint8Array {
  const result = new Uint8Array(bytes);
  const view = new DataView(result.buffer);
  for (let word = 0; word < words; word++) {
    let hash = Math.imul(0x811c9dc5 ^ word, 0x01000193);
    for (const byte of value) hash = Math.imul(hash ^ byte, 0x01000193);
    view.setUint32(word * 4, hash ^ (hash >>> 15));
  }
  return result;
}
