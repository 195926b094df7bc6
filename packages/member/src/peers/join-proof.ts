// How a joining member proves its secret in a hello (docs/decisions/member-keys.md).
import { compareBytes, isPlainSecret, type JoinCrypto, type JoinKeys } from '@conclave/protocol';

const signatureBytes = 64;

/** `message` names the joining member's own key, so the proof of a join key is useless to the peer that receives it. */
export function createJoinProof(joinKeys: JoinKeys, secret: Uint8Array, message: Uint8Array): Uint8Array {
  if (isPlainSecret(secret)) return secret;
  return Uint8Array.of(...joinKeys.sign(secret, message), ...joinKeys.publicKey(secret));
}

export function verifyJoinProof(
  { hash, joinKeys }: JoinCrypto,
  proof: Uint8Array,
  message: Uint8Array,
  joinSecretHash: Uint8Array,
): boolean {
  // A public key has another length, so it cannot pass as a plain secret.
  if (isPlainSecret(proof)) return compareBytes(hash(proof), joinSecretHash) === 0;
  const publicKey = proof.subarray(signatureBytes);
  const isRecorded = compareBytes(hash(publicKey), joinSecretHash) === 0;
  return isRecorded && joinKeys.verify(publicKey, message, proof.subarray(0, signatureBytes));
}
