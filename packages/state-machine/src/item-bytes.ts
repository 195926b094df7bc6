/**
 * The memory of one item of the state, apart from its name and value: measured on Node.js 24, and rounded up. These
 * numbers never affect the result of an entry, so a release can change them.
 */
export const itemBytes = {
  key: 128,
  version: 128,
  /** Includes the leader's timer. A session takes twice as much. */
  lease: 768,
  metadataField: 128,
  responseSlot: 8,
  /** A cached response of a session, or an idempotency key. */
  response: 512,
} as const;
