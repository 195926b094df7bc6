import type { TimelineEntry } from '@conclave/operator';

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

function subjectOf({ detail, kind, target, title }: TimelineEntry): unknown {
  if (kind === 'alarm') return withoutNumbers(title);
  if (kind === 'contention') return title;
  // The losses of an outage must not hide those of a stalled process.
  if (target?.type === 'lock')
    return [target.kind, prefixOf(target.name), withoutNumbers(detail.split(' It also lost ')[0]!)];
  return target?.type === 'job' && target.kind === 'once' ? prefixOf(target.name) : target;
}

function withoutNumbers(text: string): string {
  return text.replaceAll(/\d/g, '');
}

/** Applications name locks and one-time jobs after an order or a user, as in `orders/42`. */
function prefixOf(name: string): string {
  return name.slice(0, name.lastIndexOf('/') + 1);
}
