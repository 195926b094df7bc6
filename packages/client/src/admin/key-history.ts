import { checkArgumentCount, checkOptions, integer, needsValue, type Rules, revisionNumber } from '@conclave/formats';
import { type Emergency, type KeyChange, limits, type Revision } from '@conclave/protocol';
import { type CallOptions, callRules, toCallOptions, toDeadline } from '../call/call.ts';
import type { Client } from '../client.ts';
import { getInternals } from '../client-handle.ts';
import { type Entry, toEntryOrNull } from '../entries/entry.ts';
import { formatKey, type Key, type KeySpace } from '../entries/key-space.ts';

/** One write or deletion of a key. */
export interface KeyRevision {
  readonly revision: Revision;
  /** The written entry, or `null` for a deletion. */
  readonly entry: Entry | null;
  /** The writer's `author` and `reason`, and the leader's wall-clock time. `null` if not set or already compacted. */
  readonly author: string | null;
  readonly reason: string | null;
  readonly time: Date | null;
  /** How a configuration document was changed in an emergency. `null` for any other write, or if compacted. */
  readonly emergency: Emergency | null;
}

/** One page of a key's history. */
export interface KeyHistory {
  /** Newest first. */
  readonly revisions: readonly KeyRevision[];
  /** Pass this as `before` to get the next page. `null` on the last page. */
  readonly next: Revision | null;
  /** On the last page, the revision before which history was compacted, if any. Otherwise `null`. */
  readonly compacted: Revision | null;
}

/** Options for `listKeyHistory`. */
export interface HistoryOptions extends CallOptions {
  /** Maximum number of revisions, 1 to 1,000. Default: 20. */
  readonly limit?: number;
  /** Returns only revisions before this one. Default: starts at the newest. */
  readonly before?: Revision;
}

const defaultLimit = 20;

const historyRules: Rules<HistoryOptions> = {
  ...callRules,
  limit: integer(1, limits.maxListEntries),
  before: needsValue(revisionNumber),
};

/** Returns the writes and deletions of one key that have not been compacted, newest first. */
export async function listKeyHistory(client: Client, key: Key, options: HistoryOptions = {}): Promise<KeyHistory> {
  checkArgumentCount('listKeyHistory', arguments, 3);
  const { core, space } = getInternals(client);
  checkOptions(options, historyRules);
  const { before, limit = defaultLimit } = options;
  const deadline = toDeadline(core.environment, options);
  const revisions: KeyRevision[] = [];
  let next = before ?? null;
  for (;;) {
    const query = { type: 'history', key: space.key(key), before: next, limit: limit - revisions.length } as const;
    const call = toCallOptions(core.environment, deadline);
    const { result } = await core.query(`history of ${formatKey(key)}`, query, call);
    for (const change of result.changes) revisions.push(toKeyRevision(change, space));
    next = result.more ? (result.changes.at(-1)?.revision ?? null) : null;
    if (next !== null && revisions.length < limit) continue;
    return { revisions, next, compacted: next === null && result.oldest > 0 ? result.oldest : null };
  }
}

function toKeyRevision(
  { author, emergency, entry, reason, revision, wallTimeMs }: KeyChange,
  space: KeySpace,
): KeyRevision {
  const time = wallTimeMs === null ? null : new Date(wallTimeMs);
  return { revision, entry: toEntryOrNull(entry, space), author, reason, time, emergency };
}
