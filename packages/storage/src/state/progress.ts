import { maxDigestBytes, maxKeyBytes, maxValueBytes } from '../bounds.ts';
import { compareBytes } from '../compare-bytes.ts';
import { type Checkpoint, historyKeyBytes, historyPrefix, type StateChange } from '../storage.ts';
import { assertUse, throwMisuse } from '../storage-error.ts';

/** What holds of every checkpoint, whatever it is stored in. `appended`: the last key of `historyPrefix` so far. Returns the last one with it. */
export function assertCheckpoint(
  last: Checkpoint | null,
  appended: Uint8Array,
  next: Checkpoint & { readonly changes: readonly StateChange[] },
): Uint8Array {
  const { index, term } = next.position;
  const before = last?.position ?? { index: 0, term: 0 };
  assertUse(
    index >= before.index && term >= before.term,
    `a checkpoint at index ${index} of term ${term} after one at ${before.index} of term ${before.term}`,
  );
  assertUse(
    next.digest.length <= maxDigestBytes,
    `a digest of ${next.digest.length} bytes; the limit is ${maxDigestBytes}`,
  );
  let lastAppended = appended;
  for (const { key, value } of next.changes) {
    if (key.length > maxKeyBytes) throwMisuse(`a key of ${key.length} bytes; the limit is ${maxKeyBytes}`);
    if (value !== null && value.length > maxValueBytes)
      throwMisuse(`a value of ${value.length} bytes; the limit is ${maxValueBytes}`);
    if (key[0] !== historyPrefix) continue;
    if (key.length !== historyKeyBytes) throwMisuse(`a key of ${key.length} bytes in a history`);
    if (value === null) {
      if (lastAppended !== appended) throwMisuse('to remove from a history behind what the same checkpoint adds to it');
      continue;
    }
    if (compareBytes(key, lastAppended) <= 0) throwMisuse('to add a record of a history in front of others');
    lastAppended = key;
  }
  return lastAppended;
}
