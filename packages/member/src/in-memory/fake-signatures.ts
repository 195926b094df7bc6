import { compareBytes } from '@conclave/protocol';
import type { Environment } from '../environment.ts';
import { encodeUtf8 } from '../peers/wire.ts';
import { fingerprint } from './fingerprint.ts';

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
