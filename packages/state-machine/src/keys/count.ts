import type { Revision } from '@conclave/protocol';
import type { State } from '../state.ts';
import type { Span } from './key-bytes.ts';
import { countUpTo, type KeyNode, VersionKind, versionAt } from './key-version.ts';
import { type Steps, visitsPerStep } from './steps.ts';

/**
 * Returns how many keys of `span` existed at revision `at`.
 *
 * The index knows how many exist now. For an older revision, the changes since then are subtracted, or all keys are
 * visited if there are fewer of them.
 */
export function* countAt(state: State, span: Span, at: Revision): Steps<number> {
  const { counters, keys, timeline } = state;
  const changes = timeline.length - timeline.find(at + 1);
  if (changes === 0) return keys.count(span);
  // Below the compacted revision, only keys with a longer retention can be read, and the timeline has gaps.
  if (at < counters.compacted || changes > keys.size) return yield* countByVisit(state, span, at);
  return yield* countBack(state, span, at);
}

/** Entries may be applied between the steps, so this counts back from the last revision at its start. */
function* countBack({ keys, timeline }: State, span: Span, at: Revision): Steps<number> {
  const last = timeline.revision(timeline.length - 1);
  let count = keys.count(span);
  for (let from = at + 1; ; ) {
    // Compaction between the steps moves the positions.
    const first = timeline.find(from);
    let position = first;
    // A step must end on a revision boundary, because the next step resumes by revision.
    while (position < timeline.length && (position - first < visitsPerStep || timeline.revision(position) === from)) {
      from = timeline.revision(position);
      if (from > last) return count;
      count -= growth(timeline.node(position++), span, at, from, last);
    }
    if (position === timeline.length) return count;
    from = timeline.revision(position);
    yield;
  }
}

/**
 * Returns 1 if `node` was created between `at` and `last`, -1 if it was deleted, and 0 otherwise. `changed` is the
 * revision of one of its changes: only the first one after `at` counts.
 */
function growth(node: KeyNode, { high, low }: Span, at: Revision, changed: Revision, last: Revision): number {
  if (node.key < low || node.key >= high) return 0;
  const firstChange = node.older?.[countUpTo(node, at)] ?? node.latest;
  if (firstChange.revision !== changed) return 0;
  return existence(node, last) - existence(node, at);
}

/** Returns 1 if the key existed at revision `at`, and 0 if not. */
export function existence(node: KeyNode | undefined, at: Revision): 0 | 1 {
  const version = node === undefined ? null : versionAt(node, at);
  return version !== null && version.kind === VersionKind.Put ? 1 : 0;
}

function* countByVisit({ keys }: State, { high, low }: Span, at: Revision): Steps<number> {
  let count = 0;
  for (let from = low; ; ) {
    let visits = 0;
    let last = from;
    const isComplete = keys.forEach({ low: from, high }, (node) => {
      count += existence(node, at);
      last = node.key;
      return ++visits < visitsPerStep;
    });
    if (isComplete) return count;
    from = `${last}\u0000`;
    yield;
  }
}
