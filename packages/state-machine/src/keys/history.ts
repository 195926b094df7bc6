import { type KeyEvent, limits, type Revision, type RevisionEvents } from '@conclave/protocol';
import { DamagedStateError } from '../damage.ts';
import type { RevisionOrigin } from '../records/history-record.ts';
import type { State } from '../state.ts';
import { bytesOf } from './key-bytes.ts';
import { type KeyNode, type KeyVersion, livingBefore, versionAt } from './key-version.ts';
import { checkReadable } from './range.ts';
import { keyEvent, pinnedEvents } from './revision-events.ts';
import { complete, type Steps } from './steps.ts';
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
  return complete(historyPageInSteps(state, from, maxBytes));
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
    // Compaction between the steps moves the positions.
    const at = timeline.find(next);
    if (at === timeline.length) return { revisions, next: counters.revision + 1, done: true };
    const revision = timeline.revision(at);
    const versions = versionsOf(state, at);
    bytes += weightOf(state, at, versions);
    if (bytes > maxBytes && revisions.length > 0) return { revisions, next: revision, done: false };
    const nodes = versions.map((_, i) => timeline.node(at + i));
    revisions.push(yield* eventsOf(state, revision, nodes, versions));
    next = revision + 1;
  }
}

/** Returns the changes of the revision that starts at timeline position `at`. */
function versionsOf({ timeline }: State, at: number): KeyVersion[] {
  const revision = timeline.revision(at);
  const versions: KeyVersion[] = [];
  for (let next = at; next < timeline.length && timeline.revision(next) === revision; next++) {
    const version = versionAt(timeline.node(next), revision);
    if (version === null || version.revision !== revision || version.sub !== versions.length) {
      throw new DamagedStateError(`history ${revision}.${versions.length} is not in the index`);
    }
    versions.push(version);
  }
  if (versions.length > limits.maxChangesPerEntry) throw new DamagedStateError(`revision ${revision} has too many changes`);
  return versions;
}

function weightOf(state: State, at: number, versions: readonly KeyVersion[]): number {
  return versions.reduce((bytes, version, i) => {
    const node = state.timeline.node(at + i);
    const previous = previousOf(state, node, version);
    return bytes + eventBytes(node.key.length, version.valueBytes, previous === null ? 0 : previous.valueBytes);
  }, 0);
}

/** Returns `null` for a compacted version even if it has not been swept, so that all members agree. */
function previousOf({ counters }: State, node: KeyNode, version: KeyVersion): KeyVersion | null {
  return version.revision <= counters.compacted ? null : livingBefore(node, version.revision);
}

function* eventsOf(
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
    events.push(keyEvent(values, node, bytesOf(node.key), version, record.value, previousOf(state, node, version)));
    if (events.length % recordsPerStep === 0) yield;
  }
  const { author, reason, wallTimeMs } = checkedOrigin(origin, revision, versions.length);
  return { revision, events, author, reason, wallTimeMs };
}

function checkedOrigin(origin: RevisionOrigin | null, revision: Revision, changes: number): RevisionOrigin {
  if (origin === null || origin.changes !== changes) {
    throw new DamagedStateError(`stored revision ${revision} does not match the ${changes} changes in the index`);
  }
  return origin;
}
