// Compaction has two phases. `compact` immediately hides history below a revision from reads and watches. Each member
// then deletes the records at its own pace with `sweep`, which clients must not be able to observe.
import type { Compact, CompactResult, Revision } from '@conclave/protocol';
import { historyKey } from '../encoding/tables.ts';
import { countUpTo, type KeyNode, VersionKind, versionAt } from '../mvcc/key-version.ts';
import type { SweepCursor, Timeline } from '../mvcc/timeline.ts';
import type { State } from '../state.ts';
import { checkReadable } from './range.ts';
import { hasExtendedRetention } from './retention.ts';

/** Compacts all keys, including extended-retention keys. An already compacted revision is not an error. */
export function compact(state: State, operation: Compact): CompactResult {
  const { counters, tracker, retention } = state;
  if (operation.revision > counters.compacted) {
    checkReadable(state, operation.revision);
    counters.compacted = operation.revision;
  }
  if (retention.isActive && operation.revision > retention.extendedFrom) {
    retention.extendedFrom = operation.revision;
    tracker.markDirty(retention);
  }
  return { type: 'compact', revision: counters.revision };
}

export interface Sweep {
  /** Number of records that the next checkpoint deletes. */
  readonly removed: number;
  /** Whether sweeping is finished until the next compaction or durable checkpoint. */
  readonly done: boolean;
}

/**
 * Removes versions that were replaced at or before the compacted revision, and deletions before it. A deletion exactly
 * at that revision stays, because a watch that resumes there must see it (etcd#18089).
 *
 * `maxRecords` bounds the work per call. Changes that are not durable yet are left alone. Changes to extended-retention
 * keys move to a second timeline, which is swept up to its own floor.
 */
export function sweep(state: State, maxRecords: number): Sweep {
  const { counters, extendedCursor, extendedTimeline, retention, sweepCursor, timeline } = state;
  const { compacted } = counters;
  const extendedFloor = Math.min(compacted, retention.extendedFrom);
  // Extended-retention changes at the compacted revision were skipped. Revisit them when their floor moves.
  if (extendedCursor.revision !== extendedFloor) sweepCursor.revision = -1;
  sweepCursor.moveTo(compacted);
  extendedCursor.moveTo(extendedFloor);
  const standardSweep = sweepChanges(state, timeline, sweepCursor, maxRecords);
  if (!standardSweep.done) return standardSweep;
  const extendedSweep = sweepChanges(state, extendedTimeline, extendedCursor, maxRecords - standardSweep.removed);
  return { removed: standardSweep.removed + extendedSweep.removed, done: extendedSweep.done };
}

/** Sweeps `timeline` up to the cursor's revision. */
function sweepChanges(state: State, timeline: Timeline, cursor: SweepCursor, maxRecords: number): Sweep {
  const { extendedTimeline, retention } = state;
  const floor = cursor.revision;
  const limit = Math.min(floor, state.pinned.durableBefore(state.counters.revision));
  let removed = 0;
  let finished = 0;
  let done = false;
  for (let visited = 0; visited < maxRecords && removed < maxRecords; visited++) {
    const position = finished + cursor.handled;
    if (position >= timeline.length || timeline.revision(position) > limit) {
      done = true;
      break;
    }
    const node = timeline.node(position);
    const changedAt = timeline.revision(position);
    if (timeline !== extendedTimeline && hasExtendedRetention(retention, node.key)) {
      if (changedAt < floor) {
        extendedTimeline.append(changedAt, node);
        finished += 1;
        continue;
      }
      if (retention.extendedFrom < floor) {
        cursor.handled += 1;
        continue;
      }
    }
    // Remove a key's old versions in one splice. Removing them one by one would take quadratic time.
    const obsoleteCount = countUpTo(node, versionAt(node, limit)!.revision - 1);
    const count = Math.min(obsoleteCount, maxRecords - removed);
    removed += dropOldest(state, node, count);
    if (count < obsoleteCount) break;
    if (changedAt === floor) {
      cursor.handled += 1;
      continue;
    }
    removed += dropDeletion(state, node, changedAt);
    finished += 1;
  }
  timeline.drop(finished);
  return { removed, done };
}

function dropOldest(state: State, node: KeyNode, count: number): number {
  if (count === 0 || node.older === null) return 0;
  for (const version of node.older.splice(0, count)) {
    state.values.evict(version);
    state.tracker.deleteHistory(historyKey(version.revision, version.sub));
  }
  if (node.older.length === 0) node.older = null;
  return count;
}

/** Removes a tombstone that is the key's oldest version, and the key itself if no version remains. */
function dropDeletion(state: State, node: KeyNode, revision: Revision): number {
  const oldest = node.older === null ? node.latest : node.older[0]!;
  if (oldest.revision !== revision || oldest.kind === VersionKind.Put) return 0;
  if (node.older !== null) return dropOldest(state, node, 1);
  state.keys.remove(node.key);
  state.tracker.deleteHistory(historyKey(oldest.revision, oldest.sub));
  return 1;
}
