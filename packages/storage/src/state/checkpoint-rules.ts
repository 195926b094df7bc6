import { maxDigestBytes, maxKeyBytes, maxValueBytes } from '../bounds.ts';
import type { Checkpoint, StateChange } from '../storage.ts';
import { assertUse, throwMisuse } from '../storage-error.ts';

/** Throws `misuse` unless `next` may follow `last`. */
export function assertCheckpoint(
  last: Checkpoint | null,
  next: Checkpoint & { readonly changes: readonly StateChange[] },
): void {
  const { index, term } = next.position;
  const before = last?.position ?? { index: 0, term: 0 };
  assertUse(
    index >= before.index && term >= before.term,
    `checkpoint at index ${index}, term ${term} cannot follow index ${before.index}, term ${before.term}`,
  );
  assertUse(next.digest.length <= maxDigestBytes, `digest has ${next.digest.length} bytes, limit is ${maxDigestBytes}`);
  for (const { key, value } of next.changes) {
    if (key.length > maxKeyBytes) throwMisuse(`key has ${key.length} bytes, limit is ${maxKeyBytes}`);
    if (value !== null && value.length > maxValueBytes)
      throwMisuse(`value has ${value.length} bytes, limit is ${maxValueBytes}`);
  }
}
