// Hides the history of a deleted namespace from reads and watches within it, as if it had been compacted. A real
// compaction would also end the history of its neighbors. The versions expire by the usual rules of retention.

import { configKeys, electionKey, fromLatin1, toLatin1 } from '@conclave/formats';
import { limits, type Revision } from '@conclave/protocol';
import { prefixEnd, type Span } from '../encoding/key-bytes.ts';
import type { State } from '../state.ts';
import { otherDocuments } from './extended-prefixes.ts';
import { compactExtended } from './retention.ts';

/** Beyond this, the history of the oldest one is really compacted. */
const maxClearedPrefixes = limits.maxNamespaces;

/** A namespace's roles may read the keys that start with one of these, followed by the namespace. */
const areas = ['', configKeys.policy, configKeys.release, configKeys.instances, toLatin1(electionKey(fromLatin1('')))];

export function clearHistory(state: State, prefix: string): void {
  const { counters, retention, tracker } = state;
  const others = retention.cleared.filter((other) => !other.prefix.startsWith(prefix));
  if (others.length === maxClearedPrefixes) {
    const oldest = others.shift()!;
    const starts = areas.map((area) => area + oldest.prefix);
    const affected = retention.prefixes.filter(({ text }) => starts.some((start) => overlap(start, text)));
    const owners = new Set([otherDocuments, ...affected.map(({ owner }) => owner)]);
    counters.compacted = Math.max(counters.compacted, oldest.revision);
    compactExtended(state, (owner) => (owners.has(owner) ? oldest.revision : 0));
  }
  retention.cleared = [...others, { prefix, revision: counters.revision }];
  tracker.markDirty(retention);
}

export function overlapsClearedPrefix({ retention }: State, prefix: string): boolean {
  return retention.cleared.some((other) => overlap(prefix, other.prefix));
}

/** Returns the revision of the last hidden change in the span, or 0 if no change since `from` is hidden. */
export function clearedUpTo({ retention }: State, { high, low }: Span, from: Revision = 0): Revision {
  const contains = (start: string): boolean => low.startsWith(start) && high <= prefixEnd(start);
  const area = areas.findLast((start) => low.startsWith(start))!;
  return (
    retention.cleared.findLast(({ prefix, revision }) => revision >= from && contains(area + prefix))?.revision ?? 0
  );
}

function overlap(a: string, b: string): boolean {
  return a.startsWith(b) || b.startsWith(a);
}
