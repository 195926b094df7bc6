import { checkOptions, needsValue, oneOf, type Rules, revisionNumber } from '@conclave/formats';
import { type Consistency, type Revision, rangeQuery } from '@conclave/protocol';
import { type CallOptions, callRules } from '../call/call.ts';
import type { ClientCore } from '../client-core.ts';
import { type Entry, toEntryOrNull } from '../entries/entry.ts';
import { formatKey, type Key, type KeySpace } from '../entries/key-space.ts';

/** Options that every read accepts. */
export interface ReadOptions extends CallOptions {
  /**
   * `linearizable`, the default, sees every acknowledged write. `local` reads the connected member's state, which works
   * without a quorum but may be stale. Neither returns state older than this client has already seen.
   */
  readonly consistency?: Consistency;
  /** Reads at a past revision. Fails with `COMPACTED` if it is no longer available. Default: the current revision. */
  readonly revision?: Revision;
}

/** Options for a conditional `Client.get`. */
export interface ReadSinceOptions extends CallOptions {
  /** The revision of the caller's copy: the entry's `modRevision`, or the `revision` of an earlier read. */
  readonly ifModifiedSince: Revision;
}

export const readRules: Rules<ReadOptions> = {
  ...callRules,
  consistency: oneOf('linearizable', 'local'),
  revision: needsValue(revisionNumber),
};
const getRules: Rules<ReadOptions & ReadSinceOptions> = { ...readRules, ifModifiedSince: needsValue(revisionNumber) };

export async function get(
  core: ClientCore,
  space: KeySpace,
  key: Key,
  options: ReadOptions & Partial<ReadSinceOptions>,
): Promise<Entry | null | 'unchanged'> {
  checkOptions(options, getRules);
  const since = options.ifModifiedSince ?? null;
  const range = { key: space.key(key), end: null };
  const operation = rangeQuery(range, { revision: options.revision ?? null, modifiedSince: since });
  const { result } = await core.query(`get ${formatKey(key)}`, operation, options);
  const [entry] = result.entries;
  return since !== null && entry?.value === null ? 'unchanged' : toEntryOrNull(entry, space);
}
