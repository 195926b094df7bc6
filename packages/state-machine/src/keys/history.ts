// Reads past changes: by revision for watches, and by key for the `history` query.
import {
  compareBytes,
  type HistoryQuery,
  type HistoryResult,
  type KeyChange,
  type KeyEvent,
  limits,
  type Retention,
  type Revision,
  type RevisionEvents,
} from '@conclave/protocol';
import { overheadBytes } from '../bounds.ts';
import { allUserKeys, spanOf } from '../encoding/key-bytes.ts';
import type { Version } from '../mvcc/version.ts';
import type { State } from '../state.ts';
import { runToCompletion, type Steps } from '../steps.ts';
import { keyEvent } from './events.ts';
import { checkReadable } from './range.ts';
import { describeRetention, oldestReadable } from './retention.ts';
import { eventBytes } from './write.ts';

/** Versions that one step reads, possibly from disk. */
const versionsPerStep = 16;

/** A page of history for a watch that is catching up. */
export interface HistoryPage {
  /** The events that were emitted when these revisions were applied, in order and without gaps. */
  readonly revisions: readonly RevisionEvents[];
  /** Where the next page begins. */
  readonly next: Revision;
  /** Whether the page reaches the current revision. */
  readonly done: boolean;
}

/**
 * Reads up to `maxBytes` of history starting at `from`, but at least one revision. Throws COMPACTED below the compacted
 * revision. Events at exactly that revision have no previous entries.
 */
export function historyPage(state: State, from: Revision, maxBytes: number): HistoryPage {
  return runToCompletion(historyPageInSteps(state, from, maxBytes));
}

/** Incremental `historyPage`. Entries may be applied between steps, as long as `from` is not compacted. */
export function* historyPageInSteps(state: State, from: Revision, maxBytes: number): Steps<HistoryPage> {
  const { counters, keys } = state;
  const { timeline } = keys;
  const first = Math.max(from, 1);
  if (first > counters.revision) return { revisions: [], next: first, done: true };
  checkReadable(state, first);
  const revisions: RevisionEvents[] = [];
  let bytes = 0;
  for (let position = timeline.find(first); position < timeline.end; ) {
    const revision = keys.revision(timeline.at(position));
    const versions = timeline.versionsOf(revision, position);
    for (const version of versions) bytes += eventBytesOf(state, version);
    if (bytes > maxBytes && revisions.length > 0) return { revisions, next: revision, done: false };
    revisions.push(yield* readEvents(state, versions));
    position += versions.length;
  }
  return { revisions, next: counters.revision + 1, done: true };
}

function eventBytesOf(state: State, version: Version): number {
  const { keys } = state;
  const previous = previousOf(state, version);
  const previousBytes = previous === null ? 0 : keys.valueBytes(previous);
  return eventBytes(keys.key(version).length, keys.valueBytes(version), previousBytes);
}

/** Returns `null` for a compacted version even if it has not been swept, so that all members agree. */
function previousOf({ counters, keys }: State, version: Version): Version | null {
  return keys.revision(version) <= counters.compacted ? null : keys.replaced(version);
}

/** Reads the versions of one revision. */
function* readEvents(state: State, versions: readonly Version[]): Steps<RevisionEvents> {
  const { keys } = state;
  const { author, reason, revision, wallTimeMs } = keys.origin(versions[0]!);
  const events: KeyEvent[] = [];
  for (const version of versions) {
    const value = keys.isPut(version) ? keys.value(version, true) : null;
    events.push(keyEvent(keys, version, value, previousOf(state, version)));
    if (events.length % versionsPerStep === 0) yield;
  }
  return { revision, events, author, reason, wallTimeMs };
}

/** Changes that one step reads. Each takes a value and an origin. */
const changesPerStep = 8;

/** Returns the changes of one key. The cost does not depend on changes to other keys. */
export function* queryHistoryInSteps(state: State, { before, key, limit }: HistoryQuery): Steps<HistoryResult> {
  const { keys } = state;
  const { revision } = state.counters;
  const oldest = oldestReadable(state, key === null ? allUserKeys : spanOf({ key, end: null }));
  const maxChanges = limit === 0 ? limits.maxListEntries : limit;
  const changes: KeyChange[] = [];
  let bytes = 0;
  let more = false;
  for (const version of key === null ? [] : readableVersions(state, key, oldest, before ?? revision + 1)) {
    bytes += overheadBytes + keys.key(version).length + keys.valueBytes(version);
    more = changes.length === maxChanges || (changes.length > 0 && bytes > limits.maxRangeBytes);
    if (more) break;
    changes.push(readChange(state, version, oldest));
    if (changes.length % changesPerStep === 0) yield;
  }
  return { type: 'history', revision, retention: retentionFor(state, key), oldest, changes, more };
}

/** The permission to read one key does not extend to the names of other prefixes. */
function retentionFor(state: State, key: Uint8Array | null): Retention {
  const retention = describeRetention(state);
  if (key === null) return retention;
  const covers = (prefix: Uint8Array): boolean => compareBytes(prefix, key.subarray(0, prefix.length)) === 0;
  return { ...retention, extendedPrefixes: retention.extendedPrefixes.filter(covers) };
}

/** Yields, newest first, the changes since `oldest` and the value that was current at `oldest`. */
function* readableVersions({ keys }: State, key: Uint8Array, oldest: Revision, before: Revision): Generator<Version> {
  let version = keys.versionAt(keys.latest(key), Math.max(before - 1, oldest));
  for (; version !== null && keys.revision(version) > oldest; version = keys.previous(version)) yield version;
  if (version === null || keys.revision(version) >= before) return;
  if (keys.isPut(version) || keys.revision(version) === oldest) yield version;
}

/** A value from before `oldest` is reported without its origin, which belongs to the compacted history. */
function readChange({ keys }: State, version: Version, oldest: Revision): KeyChange {
  const revision = keys.revision(version);
  const entry = keys.isPut(version) ? keys.entry(version) : null;
  if (revision < oldest) return { revision, entry, author: null, reason: null, wallTimeMs: null };
  const { author, reason, wallTimeMs } = keys.origin(version);
  return { revision, entry, author, reason, wallTimeMs };
}
