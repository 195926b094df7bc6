import type { KeyRange } from '@conclave/protocol';

/** Returns the range of the keys that start with `prefix`. An empty end means that it is unbounded. */
export function prefixRange(prefix: Uint8Array): KeyRange {
  const end = Uint8Array.from(prefix.subarray(0, prefix.findLastIndex((byte) => byte < 0xff) + 1));
  const last = end.length - 1;
  if (last >= 0) end[last] = (end[last] ?? 0) + 1;
  return { key: prefix, end };
}
