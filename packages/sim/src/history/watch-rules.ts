// The rules for watches: every selected change arrives once and in order, with the right previous value, and progress
// never skips one. Each function returns `undefined` if its rules hold. Without a history, they cannot detect gaps.
import type { Change, KeyHistory } from './key-history.ts';
import { formatValue, type Problem } from './problem.ts';

/** How far one watcher has come, across reconnects. */
export interface WatchPosition {
  /** Returns whether the watch must deliver this change. `value` is null for a deletion. */
  readonly selects: (key: string, value: string | null) => boolean;
  /** All events before this revision have been delivered. */
  next: number;
  /** The keys of revision `next` that have been delivered. */
  readonly delivered: Set<string>;
  /** Whether it resyncs by diffing after a compaction, and so may miss a key that was created and deleted. */
  readonly resyncsByDiff: boolean;
}

/** Checks an event, and moves the watch past it. */
export function acceptEvent(
  history: KeyHistory | undefined,
  watch: WatchPosition,
  revision: number,
  event: Change,
): Problem | undefined {
  const problem = (rule: string, text: string): Problem => ({
    rule,
    message: `got ${event.key} = ${formatValue(event.value)} at revision ${revision}, ${text}`,
  });
  if (!watch.selects(event.key, event.value)) return problem('watch-filter', 'which its filter excludes');
  if (revision < watch.next) return problem('watch-order', `expected revision ${watch.next} or later`);
  const gap = acceptProgress(history, watch, revision - 1);
  if (gap !== undefined) return gap;
  if (watch.delivered.has(event.key)) return problem('watch-duplicate', 'for the second time');
  const position = watch.delivered.size;
  watch.delivered.add(event.key);
  if (history === undefined) return undefined;

  const changes = history.at(revision)?.changes.filter(({ key, value }) => watch.selects(key, value)) ?? [];
  const change = changes.find(({ key, value }) => key === event.key && value === event.value);
  if (change === undefined) return problem('watch-invented', 'which is not in the history');
  if (change !== changes[position]) return problem('watch-split', `expected ${changes[position]?.key} first`);
  if (event.previous === undefined || change.previous === undefined) return undefined;
  const isCompacted = event.previous === null && revision <= history.compacted;
  if (event.previous === change.previous || isCompacted) return undefined;
  return problem('watch-previous', `after ${formatValue(event.previous)}, expected ${formatValue(change.previous)}`);
}

/** Checks that the watch has delivered everything up to `revision`, and moves it past that. */
export function acceptProgress(
  history: KeyHistory | undefined,
  watch: WatchPosition,
  revision: number,
): Problem | undefined {
  if (revision < watch.next) return undefined;
  const missed = history && findMissed(history, watch, revision);
  if (missed !== undefined) {
    const message = `missed ${missed.key} at revision ${missed.revision}, between ${watch.next} and ${revision}`;
    return { rule: 'watch-gap', message };
  }
  watch.next = revision + 1;
  watch.delivered.clear();
  return undefined;
}

interface Missed {
  readonly key: string;
  readonly revision: number;
}

function findMissed(history: KeyHistory, watch: WatchPosition, upTo: number): Missed | undefined {
  const maySkip = watch.resyncsByDiff && watch.next <= history.compacted;
  const created = new Map<string, Missed>();
  for (const { changes, revision } of history.between(watch.next, upTo)) {
    for (const { key, previous, value } of changes) {
      if (!watch.selects(key, value) || (revision === watch.next && watch.delivered.has(key))) continue;
      if (value === null && created.has(key)) created.delete(key);
      else if (maySkip && (previous === null || created.has(key))) created.set(key, { key, revision });
      else return { key, revision };
    }
  }
  return created.values().next().value;
}
