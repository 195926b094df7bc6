import type { TimelineEntry } from '@conclave/admin-tasks';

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
  return JSON.stringify([entry.kind, entry.tone, entry.isOngoing, entry.namespace, subjectOf(entry), causeOf(entry)]);
}

function subjectOf({ kind, target, title }: TimelineEntry): unknown {
  if (kind === 'alarm') return withoutNumbers(title);
  if (kind === 'contention') return title;
  if (target?.type === 'lock') return [target.kind, withoutIds(target.name)];
  return target?.type === 'job' && target.kind === 'once' ? withoutIds(target.name) : target;
}

/** Returns the part of an entry's text that says why it happened. A fold must not hide another cause. */
function causeOf({ detail, kind, title, tone }: TimelineEntry): string {
  if (kind === 'action') return detail;
  if (kind === 'contention') return withoutNumbers(detail.split('The longest holder')[1] ?? '');
  // The title of an alarm names its cause, and the rest are routine.
  if (kind === 'alarm' || kind === 'setup' || (kind === 'release' && tone === '')) return withoutNumbers(title);
  // The error of a job or a leader follows the name of the instance that ran it.
  if (kind === 'job' || kind === 'leader') return withoutNumbers(/: (.*)/s.exec(detail)?.[1] ?? '');
  return withoutNumbers(detail.split(/ (?:It also lost|Proposed by) /)[0]!);
}

function withoutNumbers(text: string): string {
  return text.replaceAll(/\d/g, '');
}

/** Applications name locks and one-time jobs after an order or a user, as in `orders/42`. */
function withoutIds(name: string): string {
  return name.replaceAll(/\w+/g, (word) => (/\d/.test(word) ? '*' : word));
}
