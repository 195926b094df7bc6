import { compareBytes } from '@conclave/formats';
import type { Environment } from '../environment.ts';
import { encodeUtf8 } from '../peers/wire.ts';

/** Returns an insecure stand-in for ECDSA, which is neither deterministic nor portable. */
export function fakeSignatures(ownKey: string): Pick<Environment, 'joinKeys' | 'sign' | 'verify'> {
  return {
    sign: (message) => signAs(ownKey, message),
    verify: (key, message, signature) => compareBytes(signAs(key, message), signature) === 0,
    joinKeys: {
      publicKey: fingerprint,
      sign: (secret, message) => signJoin(fingerprint(secret), message),
      verify: (publicKey, message, signature) => compareBytes(signJoin(publicKey, message), signature) === 0,
    },
  };
}

/** Returns 64 bytes, like a real signature. */
function signJoin(publicKey: Uint8Array, message: Uint8Array): Uint8Array {
  return Uint8Array.of(...fingerprint(publicKey), ...fingerprint(message));
}

function signAs(key: string, message: Uint8Array): Uint8Array {
  return fingerprint(Uint8Array.of(...encodeUtf8(key), ...message));
}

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
