import type { Revision } from '@conclave/client';

/**
 * Returns a short name for the record that `revision` wrote at `key`. The leader keeps these instead of keys, whose
 * copies can take several times the memory of the state.
 *
 * The hash is FNV-1a with two multipliers. It need not resist attacks, because it only tells apart the few records of
 * one transaction.
 */
export function recordId(revision: Revision, key: string): string {
  let [first, second] = [0x811c_9dc5, 0x811c_9dc5];
  for (let i = 0; i < key.length; i++) {
    first = Math.imul(first ^ key.charCodeAt(i), 0x0100_0193);
    second = Math.imul(second ^ key.charCodeAt(i), 0x5bd1_e995);
  }
  return [revision, first, second].join();
}
