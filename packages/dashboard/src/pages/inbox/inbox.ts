import { computed, type ReadonlySignal, signal } from '@preact/signals';
import type { Reading } from '../../cluster/polling.ts';
import type { Findings } from '../../cluster/watch-keys.ts';
import { jobList, maxDetailsPerKind } from '../jobs/job-list.ts';
import { failingElections } from '../locks/failing-leaders.tsx';
import { toItem } from './jobs.ts';
import { toLeaderItems } from './leaders.ts';
import { releases } from './releases.ts';
import type { Item } from './scan.ts';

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
