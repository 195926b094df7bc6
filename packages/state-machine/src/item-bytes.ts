/**
 * The memory of one item of the state, apart from the bytes of its names and values. `npm run amplify` compares these
 * numbers with measurements. They never affect the result of an entry, so a release can change them.
 */
export const itemBytes = {
  key: 128,
  version: 128,
  /** Includes the leader's timer. A session takes twice as much. */
  lease: 768,
  /** A lock and one claim on it. */
  claim: 1_024,
  /** One element of a request's `heldLocks`, and the link back from that hold. */
  heldLock: 64,
  responseSlot: 8,
  /** A cached response of a session, or an idempotency key. */
  response: 512,
  /** Any decoded object, list or field of the access rules. */
  ruleValue: 64,
  /** An encoded record or deletion that waits for a checkpoint. */
  change: 256,
} as const;
