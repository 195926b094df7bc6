// The secret with which a new or repaired member enrolls (docs/decisions/member-keys.md). Its length tells its kind.

/** ECDSA with join keys. It is passed in, so that only the code that needs it bundles an elliptic curve. */
export interface JoinKeys {
  publicKey(secret: Uint8Array): Uint8Array;
  sign(secret: Uint8Array, message: Uint8Array): Uint8Array;
  /** Returns false if the key or the signature is malformed. */
  verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean;
}

export interface JoinCrypto {
  /** SHA-256. */
  readonly hash: (bytes: Uint8Array) => Uint8Array;
  readonly joinKeys: JoinKeys;
}

/** Returns the length of a new secret. It is a plain one at level 1, whose members may not know join keys. */
export function joinSecretBytes(level: number): number {
  return level < 2 ? 16 : 32;
}

/** A plain secret is its own proof. Any other is a join key: a private key that never leaves the joining member. */
export function isPlainSecret(secret: Uint8Array): boolean {
  return secret.length === joinSecretBytes(1);
}

/** Returns the `joinSecretHash` for the member table. */
export function hashJoinSecret({ hash, joinKeys }: JoinCrypto, secret: Uint8Array): Uint8Array {
  return hash(isPlainSecret(secret) ? secret : joinKeys.publicKey(secret));
}
