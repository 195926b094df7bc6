import type { RevisionEvents } from '@conclave/protocol';
import type { PinnedChange, PinnedRevision } from '../checkpoint/pinned-history.ts';
import { pinnedEvents } from '../keys/revision-events.ts';
import { isKeptLonger } from '../retention/retention.ts';
import type { State } from '../state.ts';
import type { Draft } from './draft.ts';

/** Advances the revision if a key changed or a lock was granted, and pins the changes until they are checkpointed. */
export function commit(state: State, draft: Draft): RevisionEvents | null {
  const { counters } = state;
  if (!draft.advances) return null;
  counters.revision = draft.revision;
  const { changes } = draft;
  if (changes.length === 0) return null;
  const pinned: PinnedRevision = {
    revision: draft.revision,
    origin: {
      previousRevision: counters.lastChange,
      changes: changes.length,
      wallTimeMs: draft.wallTimeMs,
      author: draft.author,
      reason: draft.reason,
    },
    changes,
  };
  count(state, changes);
  counters.lastChange = draft.revision;
  state.pinned.push(pinned);
  return pinnedEvents(state.values, pinned, counters.compacted);
}

/** Counts changes to long-retention keys toward the `longerChanges` limit. */
function count({ ledger, retention }: State, changes: readonly PinnedChange[]): void {
  if (retention.prefixes.length === 0) return;
  const counted = changes.filter(({ node }) => isKeptLonger(retention, node.key)).length;
  if (counted === 0) return;
  retention.counted += counted;
  ledger.touch(retention);
}
