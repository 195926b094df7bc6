import type { Client, ReadOptions } from '@conclave/client';
import { isFailing } from '@conclave/client/internal';
import { type FailureGroup, groupFailures, readFailedElections } from '../failed-elections.ts';
import { isPlausible, sentences, type Timeline, type TimelineEntry } from './entry.ts';

/** Returns an entry for the latest series of failures of each election. */
export async function readLeaderProblems(
  root: Client,
  namespaces: readonly string[],
  since: Date,
  read: ReadOptions,
): Promise<Timeline> {
  const { elections, more } = await readFailedElections(root, namespaces, read);
  const recent = elections.filter((each) => each.endedAt >= since || isFailing(each, Date.now()));
  return { entries: groupFailures(recent).map(describeFailures).filter(isPlausible), more };
}

export function describeFailures({ elections, subject }: FailureGroup): TimelineEntry {
  const [first] = elections;
  const last = elections.reduce((a, b) => (b.endedAt > a.endedAt ? b : a));
  const isRepeated = last.attempt > 1;
  const isOngoing = isFailing(first, Date.now());
  return {
    kind: 'leader',
    tone: 'bad',
    at: first.since,
    until: isOngoing || !isRepeated ? null : (last.recoveredAt ?? last.endedAt),
    isOngoing,
    namespace: first.namespace,
    title: `T${subject.slice(1)} failed${isRepeated ? ' repeatedly' : ''}`,
    detail: sentences(`${isRepeated ? 'last on' : 'on'} ${last.by}: ${last.error}`),
    target: { type: 'lock', kind: 'election', name: first.name },
  };
}
