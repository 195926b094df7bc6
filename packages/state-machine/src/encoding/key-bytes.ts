// Keys are byte arrays in the API and Latin-1 strings internally. The strings sort like the bytes and compare five
// times faster (25 ns versus 121 ns for `Buffer.compare`).

import { toLatin1 } from '@conclave/formats';
import type { KeyRange } from '@conclave/protocol';

/** Sorts after every key. */
export const afterLastKey = '\u0100';

/** The first key that is not reserved. */
const firstUserKey = '\u0001';

export function isReserved(key: string): boolean {
  return key.length > 0 && key.charCodeAt(0) === 0;
}

/** The half-open key interval [low, high). */
export interface Span {
  readonly low: string;
  readonly high: string;
}

/** All keys except the reserved ones. */
export const allUserKeys: Span = { low: firstUserKey, high: afterLastKey };

/** Returns the exclusive upper bound of the keys that start with `prefix`. */
export function prefixEnd(prefix: string): string {
  // Without the lookbehind, a long run of these bytes would take quadratic time.
  const end = prefix.replace(/(?<!\u00ff)\u00ff+$/, '');
  if (end === '') return afterLastKey;
  return end.slice(0, -1) + String.fromCharCode(end.charCodeAt(end.length - 1) + 1);
}

/** Converts a range to a span. A range that starts at the empty key excludes the reserved keys. */
export function spanOf(range: KeyRange): Span {
  const key = toLatin1(range.key);
  if (range.end === null) return { low: key, high: `${key}\u0000` };
  return { low: key === '' ? firstUserKey : key, high: range.end.length === 0 ? afterLastKey : toLatin1(range.end) };
}
