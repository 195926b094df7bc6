/** The member's own bookkeeping is wrong. It stops, because a lost or repeated write could follow. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

/** Use it as `if (...) broken(...)`, so that the message costs nothing. No input from a client may lead here. */
export function broken(message: string): never {
  throw new InvariantError(message);
}
