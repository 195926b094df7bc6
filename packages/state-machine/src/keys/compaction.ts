// Compaction has two phases. `compact` immediately hides history below a revision from reads and watches. Each member
// then removes the versions at its own pace (`sweeper.ts`), which clients must not be able to observe.

import { toLatin1 } from '@conclave/formats';
import type { Compact, CompactResult, HistoryTrim } from '@conclave/protocol';
import type { State } from '../state.ts';
import { checkReadable } from './range.ts';
import { activateRetention, compactExtended } from './retention.ts';

/** An already compacted revision is not an error. */
export function compact(state: State, operation: Compact): CompactResult {
  const { counters } = state;
  let changed = operation.revision > counters.compacted;
  if (changed) {
    checkReadable(state, operation.revision);
    // Until retention is active, no prefix is protected.
    if (operation.keepExtended) activateRetention(state);
    counters.compacted = operation.revision;
  }
  if (!operation.keepExtended && compactExtended(state, () => operation.revision)) changed = true;
  return { type: 'compact', revision: counters.revision, changed };
}

export function historyTrim(state: State, operation: HistoryTrim): void {
  const [trimmed, revision] = [toLatin1(operation.owner), Math.min(operation.revision, state.counters.compacted)];
  compactExtended(state, (owner) => (owner === trimmed ? revision : 0));
}
