import { maxDigestBytes, maxKeyBytes, maxValueBytes } from '../bounds.ts';
import { type Checkpoint, compareBytes, historyKeyBytes, historyPrefix, type StateChange } from '../storage.ts';
import { assertUse, throwMisuse } from '../storage-error.ts';

/**
 * Throws `misuse` unless `next` may follow `last`. `appended` is the highest history key so far. Returns the highest
 * history key after `next`.
 */
export function assertCheckpoint(
  last: Checkpoint | null,
  appended: Uint8Array,
  next: Checkpoint & { readonly changes: readonly StateChange[] },
): Uint8Array {
  const { index, term } = next.position;
  const before = last?.position ?? { index: 0, term: 0 };
  assertUse(
    index >= before.index && term >= before.term,
    `checkpoint at index ${index}, term ${term} cannot follow index ${before.index}, term ${before.term}`,
  );
  assertUse(next.digest.length <= maxDigestBytes, `digest has ${next.digest.length} bytes, limit is ${maxDigestBytes}`);
  let lastAppended = appended;
  for (const { key, value } of next.changes) {
    if (key.length > maxKeyBytes) throwMisuse(`key has ${key.length} bytes, limit is ${maxKeyBytes}`);
    if (value !== null && value.length > maxValueBytes)
      throwMisuse(`value has ${value.length} bytes, limit is ${maxValueBytes}`);
    if (key[0] !== historyPrefix) continue;
    if (key.length !== historyKeyBytes)
      throwMisuse(`history key must have ${historyKeyBytes} bytes, got ${key.length}`);
    if (value === null) {
      if (lastAppended !== appended) throwMisuse('history removals must precede additions in a checkpoint');
      continue;
    }
    if (compareBytes(key, lastAppended) <= 0) throwMisuse('history keys must be added in increasing order');
    lastAppended = key;
  }
  return lastAppended;
}
