/** The entry was written by a later version of Conclave. The member must stop: skipping it would fork the state. */
export class UnknownCommandError extends Error {
  override readonly name = 'UnknownCommandError';
}

/**
 * Stored records are missing, corrupt or inconsistent. The member must stop serving from this state, quarantine it, and
 * fetch a snapshot from a peer.
 */
export class DamagedStateError extends Error {
  override readonly name = 'DamagedStateError';
}

/** Throws on a bug in this package or its caller. Stays enabled in production. */
export function invariant(condition: boolean, message: string): asserts condition {
  if (!condition) broken(message);
}

/** Replaces `invariant` on hot paths, where the message should be built only on failure. */
export function broken(message: string): never {
  throw new Error(`state machine: ${message}`);
}
