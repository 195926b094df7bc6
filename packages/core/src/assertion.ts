/** A Raft invariant was violated. The member must stop, because continuing could lose acknowledged writes. */
export class RaftAssertionError extends Error {
  override readonly name = 'RaftAssertionError';
}

/** The leader lacks entries that this member has committed. Its log may be their only copy, and is left unchanged. */
export class LostWritesError extends RaftAssertionError {}

/** Throws a RaftAssertionError unless `condition` holds. Assertions stay on in production. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new RaftAssertionError(message);
}

/**
 * Throws a RaftAssertionError. Hot paths use `if (...) fail(...)` instead of `assert`, because formatting the message
 * up front costs 0.2 to 0.5 µs, more than the check itself.
 */
export function fail(message: string): never {
  throw new RaftAssertionError(message);
}
