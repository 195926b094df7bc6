// An operation whose large values are compressed. It stays that way in the log, and the values do in the state.

import { limits } from '../limits.ts';
import { list, variant } from '../schema/composites.ts';
import { bytes, integer } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';

/**
 * Stands for a `put` or `txn`, and has its result. All limits count the unpacked size. Needs protocol version 4 and
 * cluster level 3. Write the array's header and the tag as one byte each.
 */
export interface PackedOperation extends Infer<typeof PackedOperation> {}
export const PackedOperation = variant('packed', 25, {
  /**
   * The size of the value of each put, first in `then` and then in `else`, or 0 if it is not compressed. A compressed
   * value has at least 16,384 bytes.
   */
  lengths: list(integer(0, limits.maxValueBytes), limits.maxRaisedTxnItems),
  /** The operation, with a Zstandard frame of at most half the size in place of each such value. */
  operation: bytes(1, limits.maxOperationBytes),
});
