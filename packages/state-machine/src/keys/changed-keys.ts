// Finds the keys that have changed since a revision. Comparing two lists would miss those that existed only in between.

import { fromLatin1, toLatin1 } from '@conclave/formats';
import type { Revision } from '@conclave/protocol';
import { prefixEnd } from '../encoding/key-bytes.ts';
import type { State } from '../state.ts';

/** A page ends when it has visited or found this many keys. */
const maxVisited = 1_024;
const maxFound = 32;

export interface ChangedKeysQuery {
  readonly prefix: Uint8Array;
  /** The key at which the page begins. */
  readonly start: Uint8Array;
  readonly since: Revision;
}

export interface ChangedKeys {
  /** The keys that were last written or deleted at or after `since`. */
  readonly keys: readonly Uint8Array[];
  /** The start of the next page, or `null` if this is the last. */
  readonly next: Uint8Array | null;
}

export function findChangedKeys({ keys: store }: State, { prefix, since, start }: ChangedKeysQuery): ChangedKeys {
  const keys: Uint8Array[] = [];
  let next: Uint8Array | null = null;
  let visited = 0;
  store.scan(
    { low: toLatin1(start), high: prefixEnd(toLatin1(prefix)) },
    (latest) => {
      if (visited++ === maxVisited || keys.length === maxFound) next = fromLatin1(store.key(latest));
      else if (store.revision(latest) >= since) keys.push(fromLatin1(store.key(latest)));
      return next === null;
    },
    { includeDeleted: true },
  );
  return { keys, next };
}
