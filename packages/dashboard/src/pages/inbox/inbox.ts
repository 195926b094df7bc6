import { type FailedElection, groupFailures } from '@conclave/admin-tasks';
import { findFailure } from '@conclave/formats';
import { computed, type ReadonlySignal, signal } from '@preact/signals';
import type { Reading } from '../../cluster/polling.ts';
import type { Findings } from '../../cluster/watch-keys.ts';
import { hrefTo } from '../../router.ts';
import { jobList, type ListedJob, maxDetailsPerKind } from '../jobs/job-list.ts';
import { failingElections } from '../locks/failing-leaders.tsx';
import { releases } from './releases.ts';
import { type Item, isRecent, maxErrorLength } from './scan.ts';

const storageKey = 'conclave.dismissed';
const maxDismissed = 2_000;
const loadDismissed = (): readonly string[] => localStorage.getItem(storageKey)?.split(' ') ?? [];
const dismissed = signal(loadDismissed());
addEventListener('storage', () => (dismissed.value = loadDismissed()));

/** Returns an ID that is safe to store in a shared browser. The time distinguishes clusters at the same address. */
const idOf = ({ revision, timeMs }: Item): string => `${revision}@${timeMs}`;

/** Hides failures in this browser. A job that fails again returns. */
export function dismiss(items: readonly Item[]): void {
  dismissed.value = [...dismissed.value, ...items.map(idOf)].slice(-maxDismissed);
  localStorage.setItem(storageKey, dismissed.value.join(' '));
}

/** The releases, jobs and leaders that concern the user. */
export const inbox: ReadonlySignal<Findings<Item> & Reading> = computed(() => {
  const [released, listed, failing] = [releases.value, jobList.value, failingElections.value];
  const jobs = listed.value?.items ?? [];
  const hidden = new Set(dismissed.value);
  const items = [
    ...(released.value?.items ?? []),
    ...jobs.flatMap((job) => toItem(job) ?? []),
    ...toLeaderItems(failing.value?.items ?? []),
  ];
  return {
    items: items.filter((item) => !hidden.has(idOf(item))),
    isPartial:
      [released, listed, failing].some(({ value }) => value?.isPartial) ||
      jobs.slice(maxDetailsPerKind).some(({ details }) => !details),
    readMs: Math.min(released.readMs ?? 0, listed.readMs ?? 0, failing.readMs ?? 0) || null,
    error: released.error ?? listed.error ?? failing.error,
  };
});

/** Returns an item if the job's latest run has failed, or if the job hangs or is overdue. */
export function toItem({ details, id }: ListedJob): Item | null {
  if (details === undefined) return null;
  const { job, revision, status } = details;
  // A job stays failing while it runs again.
  const failure = job && findFailure(job);
  const line = failure?.error.slice(0, maxErrorLength) ?? status.advice;
  if (line === undefined) return null;
  const { kind, name, namespace } = id;
  const causes = [job?.running?.startedAt, job?.cron?.requestedAt, job?.cron?.next, job?.runs[0]?.endedAt];
  const item: Item = {
    section: 'jobs',
    revision,
    timeMs: (failure?.endedAt ?? causes.find((time) => time && time.getTime() <= Date.now()))?.getTime() ?? null,
    title: namespace + name,
    href: hrefTo('jobs', { show: kind, prefix: namespace, job: name }),
    badge: failure === null ? status : { tone: 'bad', text: 'Failed' },
    lines: [line],
  };
  return kind === 'cron' || failure === null || isRecent(item) ? item : null;
}

/** Shards that have the same error share an item. */
export function toLeaderItems(failing: readonly FailedElection[]): Item[] {
  return groupFailures(failing).map(({ elections: [first, ...others] }) => ({
    section: 'leaders',
    // The record changes with each failure, so a dismissal lasts for the whole series.
    revision: 0,
    timeMs: first.since.getTime(),
    title: others.length === 0 ? first.name : `${first.name} and ${others.length} more`,
    href: hrefTo('locks', { kind: 'election', lock: first.name }),
    badge: { tone: 'bad', text: 'Failing' },
    lines: [first.error.slice(0, maxErrorLength)],
  }));
}
