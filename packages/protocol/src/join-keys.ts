// Web Crypto is not an option, because it is asynchronous, and browsers provide it only in secure contexts.

import { p256 } from '@noble/curves/nist.js';
import { bytesToNumberBE } from '@noble/curves/utils.js';
import type { JoinKeys } from './join-secret.ts';

/** P-256 with SHA-256. A public key is a compressed point (SEC 1), and a signature has 64 bytes. */
export const joinKeys: JoinKeys = {
  publicKey: (secret) => p256.getPublicKey(toPrivateKey(secret), true),
  sign: (secret, message) => p256.sign(message, toPrivateKey(secret)),
  verify: (publicKey, message, signature) => {
    try {
      return p256.verify(signature, message, publicKey);
    } catch {
      return false;
    }
  },
};

/** Maps any 32 bytes to a valid key. One random secret in 2^32 is not below the order of the curve. */
function toPrivateKey(secret: Uint8Array): Uint8Array {
  const { Fn } = p256.Point;
  return Fn.toBytes(Fn.create(bytesToNumberBE(secret)) || 1n);
}
