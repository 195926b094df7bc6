// Reads the records of leaders that have failed, for `check`, `locks inspect`, the timeline and the dashboard.
import type { CallOptions, Client, Entry, ReadOptions } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import { listEach, listNamespacesInUse } from '@conclave/client/internal';
import { type FailedTerms, isFailing, jobFolders, parseFailedTerms, parseJobName } from '@conclave/formats';
import { isPlausible, sentences, type Timeline, type TimelineEntry } from './timeline/entry.ts';

export interface FailedElection extends FailedTerms {
  readonly namespace: string;
  /** Includes the namespace. */
  readonly name: string;
}

/** The failures of one election, or of shards that have the same error. The earliest comes first. */
export interface FailureGroup {
  /** Such as `the leader of outbox`, or `the leaders of outbox/0 and 11 other shards`. */
  readonly subject: string;
  readonly elections: readonly [FailedElection, ...FailedElection[]];
}

const maxRecordsPerNamespace = 10_000;

/** Returns `null` for another key or an invalid record. */
export function parseFailedElection(entry: Entry): FailedElection | null {
  const start = entry.key.lastIndexOf(jobFolders.terms);
  const name = start === -1 ? null : parseJobName(entry.key.slice(start + jobFolders.terms.length));
  const terms = name === null ? null : parseFailedTerms(entry);
  const namespace = entry.key.slice(0, start);
  return terms && { ...terms, namespace, name: namespace + name };
}

/** Includes the elections that have recovered. The client must have no namespace. */
export async function readFailedElections(
  root: Client,
  namespaces: readonly string[],
  read: ReadOptions,
): Promise<{ readonly elections: FailedElection[]; readonly more: boolean }> {
  const ranges = namespaces.map((each) => ({
    select: { prefix: each + jobFolders.terms },
    limit: maxRecordsPerNamespace,
  }));
  const pages = await listEach(root, ranges, read);
  const elections = pages.flatMap(({ entries }) => entries.flatMap((entry) => parseFailedElection(entry) ?? []));
  return { elections, more: pages.some(({ more }) => more) };
}

/** Returns the elections that fail now, as far as the client may read. With `name`, it skips unrelated namespaces. */
export async function listFailingElections(root: Client, call: CallOptions, name?: string): Promise<FailedElection[]> {
  const [{ allows }, { namespaces }] = await Promise.all([whoami(root, call), listNamespacesInUse(root, 'jobs', call)]);
  const readable = namespaces.filter(
    (each) => name?.startsWith(each) !== false && allows('keys read', { prefix: each + jobFolders.terms }),
  );
  return (await readFailedElections(root, readable, call)).elections.filter((each) => isFailing(each, Date.now()));
}

export function groupFailures(elections: readonly FailedElection[]): FailureGroup[] {
  const groups = Map.groupBy(
    elections.toSorted((a, b) => a.since.getTime() - b.since.getTime()),
    (each) => JSON.stringify([each.name.replace(/\/\d+$/, '/'), each.error, isFailing(each, Date.now())]),
  );
  return Array.from(groups.values(), (group) => {
    const [first, ...others] = group as [FailedElection, ...FailedElection[]];
    const rest = others.length === 1 ? 'another shard' : `${others.length} other shards`;
    const subject = others.length === 0 ? `the leader of ${first.name}` : `the leaders of ${first.name} and ${rest}`;
    return { subject, elections: [first, ...others] };
  });
}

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
