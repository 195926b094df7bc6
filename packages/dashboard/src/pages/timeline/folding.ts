import type { TimelineEntry } from '@conclave/config/internal';

/** Similar entries, newest first. */
export type Fold = [newest: TimelineEntry, ...older: TimelineEntry[]];

/** Folds each entry into the next newer one that is similar, if that is at most `maxGapMs` away. */
export function foldSimilar(newestFirst: readonly TimelineEntry[], maxGapMs: number): Fold[] {
  const folds: Fold[] = [];
  const open = new Map<string, { readonly fold: Fold; readonly oldestMs: number }>();
  for (const entry of newestFirst) {
    const [topic, timeMs] = [topicOf(entry), entry.at.getTime()];
    const newer = open.get(topic);
    const isClose = newer !== undefined && newer.oldestMs - timeMs <= maxGapMs;
    const fold: Fold = isClose ? newer.fold : [entry];
    if (isClose) fold.push(entry);
    else folds.push(fold);
    open.set(topic, { fold, oldestMs: timeMs });
  }
  return folds;
}

/** Returns one fold for each thing that went wrong, those that still last first. */
export function foldIncidents(newestFirst: readonly TimelineEntry[]): Fold[] {
  const incidents = newestFirst.filter(({ tone }) => tone !== '');
  return foldSimilar(incidents, Infinity).toSorted(([a], [b]) => Number(b.isOngoing) - Number(a.isOngoing));
}

/** Returns a text that is equal for similar entries. */
export function topicOf(entry: TimelineEntry): string {
  return JSON.stringify([entry.kind, entry.tone, entry.isOngoing, entry.namespace, subjectOf(entry)]);
}

function subjectOf({ kind, target, title }: TimelineEntry): unknown {
  if (kind === 'alarm') return title;
  // Applications name these after an order or a user, as in `orders/42`.
  if (target?.type === 'lock' || (target?.type === 'job' && target.kind === 'once'))
    return [target.kind, target.name.slice(0, target.name.lastIndexOf('/') + 1)];
  return target;
}
