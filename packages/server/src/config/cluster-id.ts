// A cluster ID is `NAME-FFFFUUUUUUUU`. The first four hex digits depend only on the name and the founders' IDs. The
// other eight distinguish clusters that have those in common. A restore appends a suffix.
import { createHash, createHmac } from 'node:crypto';
import { originalClusterId } from '@conclave/protocol';

const founderDigits = 4;
const uniqueDigits = 8;

/** Derives the ID that all founders agree on. It is unique only if `seed` is. It does not depend on addresses. */
export function deriveClusterId(name: string, founders: readonly number[], seed: Uint8Array | null): string {
  const description = JSON.stringify([name, founders.toSorted((a, b) => a - b)]);
  const common = createHash('sha256').update(description).digest('hex');
  const unique =
    seed === null ? common.slice(founderDigits) : createHmac('sha256', seed).update(description).digest('hex');
  return `${name}-${common.slice(0, founderDigits)}${unique.slice(0, uniqueDigits)}`;
}

/** Returns whether two clusters have the same name and the same founder IDs. */
export function haveSameFounders(a: string, b: string): boolean {
  return originalClusterId(a).slice(0, -uniqueDigits) === originalClusterId(b).slice(0, -uniqueDigits);
}
