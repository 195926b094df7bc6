// Reads past changes: by revision for watches, and by key for the `history` query.
import {
  type HistoryQuery,
  type HistoryResult,
  type KeyChange,
  type KeyEvent,
  limits,
  type Revision,
  type RevisionEvents,
} from '@conclave/protocol';
import { overheadBytes } from '../bounds.ts';
import type { RevisionOrigin } from '../checkpoint/history-record.ts';
import { allUserKeys, fromLatin1, spanOf } from '../encoding/key-bytes.ts';
import { DamagedStateError } from '../errors.ts';
import {
  countUpTo,
  type KeyNode,
  type KeyVersion,
  liveVersionBefore,
  VersionKind,
  versionAt,
} from '../mvcc/key-version.ts';
import { entryOf } from '../mvcc/value-cache.ts';
import type { State } from '../state.ts';
import { runToCompletion, type Steps } from '../steps.ts';
import { keyEvent, pinnedEvents } from './events.ts';
import { checkReadable } from './range.ts';
import { describeRetention, hasExtendedRetention, oldestReadable } from './retention.ts';
import { eventBytes } from './write.ts';

/** Records that one step reads from the store. */
const recordsPerStep = 16;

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
  const { timeline, counters } = state;
  const first = Math.max(from, 1);
  if (first > counters.revision) return { revisions: [], next: first, done: true };
  checkReadable(state, first);
  const revisions: RevisionEvents[] = [];
  let bytes = 0;
  for (let next = first; ; ) {
    // Look up the position again, because a sweep between steps shifts the timeline.
    const position = timeline.find(next);
    if (position === timeline.length) return { revisions, next: counters.revision + 1, done: true };
    const revision = timeline.revision(position);
    const versions = versionsOf(state, position);
    bytes += sumEventBytes(state, position, versions);
    if (bytes > maxBytes && revisions.length > 0) return { revisions, next: revision, done: false };
    const nodes = versions.map((_, i) => timeline.node(position + i));
    revisions.push(yield* readEvents(state, revision, nodes, versions));
    next = revision + 1;
  }
}

/** Returns the changes of the revision that starts at `position` in the timeline. */
function versionsOf({ timeline }: State, position: number): KeyVersion[] {
  const revision = timeline.revision(position);
  const versions: KeyVersion[] = [];
  for (let next = position; next < timeline.length && timeline.revision(next) === revision; next++) {
    const version = versionAt(timeline.node(next), revision);
    if (version === null || version.revision !== revision || version.sub !== versions.length) {
      throw new DamagedStateError(`history ${revision}.${versions.length} is not in the index`);
    }
    versions.push(version);
  }
  if (versions.length > limits.maxChangesPerEntry)
    throw new DamagedStateError(`revision ${revision} has too many changes`);
  return versions;
}

function sumEventBytes(state: State, position: number, versions: readonly KeyVersion[]): number {
  return versions.reduce((bytes, version, i) => {
    const node = state.timeline.node(position + i);
    const previous = previousOf(state, node, version);
    return bytes + eventBytes(node.key.length, version.valueBytes, previous === null ? 0 : previous.valueBytes);
  }, 0);
}

/** Returns `null` for a compacted version even if it has not been swept, so that all members agree. */
function previousOf({ counters }: State, node: KeyNode, version: KeyVersion): KeyVersion | null {
  return version.revision <= counters.compacted ? null : liveVersionBefore(node, version.revision);
}

function* readEvents(
  state: State,
  revision: Revision,
  nodes: readonly KeyNode[],
  versions: readonly KeyVersion[],
): Steps<RevisionEvents> {
  const { values } = state;
  const pinned = state.pinned.find(revision);
  if (pinned !== undefined) return pinnedEvents(values, pinned, state.counters.compacted);
  let origin: RevisionOrigin | null = null;
  const events: KeyEvent[] = [];
  for (const [i, version] of versions.entries()) {
    const node = nodes[i]!;
    const record = values.record(node, version);
    origin ??= record.origin;
    events.push(keyEvent(values, node, fromLatin1(node.key), version, record.value, previousOf(state, node, version)));
    if (events.length % recordsPerStep === 0) yield;
  }
  const { author, reason, wallTimeMs } = checkOrigin(origin, revision, versions.length);
  return { revision, events, author, reason, wallTimeMs };
}

function checkOrigin(origin: RevisionOrigin | null, revision: Revision, changes: number): RevisionOrigin {
  if (origin === null || origin.changes !== changes) {
    throw new DamagedStateError(`stored revision ${revision} does not match the ${changes} changes in the index`);
  }
  return origin;
}

/** Changes that one step reads: each takes up to two records from the store. */
const changesPerStep = 8;

/** Returns the changes of one key. The cost does not depend on changes to other keys. */
export function* queryHistoryInSteps(state: State, { before, key, limit }: HistoryQuery): Steps<HistoryResult> {
  const { revision } = state.counters;
  const span = key === null ? allUserKeys : spanOf({ key, end: null });
  const oldest = oldestReadable(state, span);
  const node = key === null ? undefined : state.keys.get(span.low);
  const { more, versions } = collectPage(
    node,
    oldest,
    before ?? revision + 1,
    limit === 0 ? limits.maxListEntries : limit,
  );
  const changes: KeyChange[] = [];
  for (const version of versions) {
    changes.push(readChange(state, node as KeyNode, version, version.revision >= oldest));
    if (changes.length % changesPerStep === 0) yield;
  }
  return { type: 'history', revision, retention: describeRetention(state), oldest, changes, more };
}

/**
 * Collects the versions of one page before any of them is read: sweeps between the steps move the positions in the
 * index.
 */
function collectPage(
  node: KeyNode | undefined,
  oldest: number,
  before: number,
  limit: number,
): { readonly versions: readonly KeyVersion[]; readonly more: boolean } {
  const versions: KeyVersion[] = [];
  let bytes = 0;
  for (const version of node === undefined ? [] : retainedVersions(node, oldest, before)) {
    bytes += overheadBytes + (node?.key.length ?? 0) + version.valueBytes;
    const isFull = versions.length > 0 && bytes > limits.maxRangeBytes;
    if (isFull || versions.length === limit) return { versions, more: true };
    versions.push(version);
  }
  return { versions, more: false };
}

/** Yields, newest first, the changes since `oldest` and the value that was current at `oldest`. */
function* retainedVersions(node: KeyNode, oldest: number, before: number): Generator<KeyVersion> {
  const older = node.older ?? [];
  const first = node.latest.revision < before ? older.length : countUpTo(node, before - 1) - 1;
  for (let i = first; i >= 0; i--) {
    const version = older[i] ?? node.latest;
    if (version.revision > oldest) {
      yield version;
      continue;
    }
    const next = i === older.length ? null : (older[i + 1] ?? node.latest);
    const wasCurrent = next === null || next.revision > oldest;
    if (wasCurrent && (version.revision === oldest || version.kind === VersionKind.Put)) yield version;
    return;
  }
}

function readChange(state: State, node: KeyNode, version: KeyVersion, withOrigin: boolean): KeyChange {
  const isPut = version.kind === VersionKind.Put;
  const entry = isPut ? entryOf(node, version, state.values.get(node, version)) : null;
  const origin = withOrigin ? readOrigin(state, version) : null;
  const { author = null, reason = null, wallTimeMs = null } = origin ?? {};
  return { revision: version.revision, entry, author, reason, wallTimeMs };
}

/** The origin is stored in the revision's first record, which may belong to a key with shorter retention. */
function readOrigin({ counters, pinned, retention, values }: State, { revision }: KeyVersion): RevisionOrigin | null {
  const pinnedRevision = pinned.find(revision);
  if (pinnedRevision !== undefined) return pinnedRevision.origin;
  const record = values.readRecord(revision, 0);
  if (record === null) return null;
  const { key, origin } = record;
  // The result must not depend on whether this member has swept the record.
  return revision >= counters.compacted || hasExtendedRetention(retention, key) ? origin : null;
}
