// `cron`, `once` and leaders keep locks and keys of their own, which other pages explain. Lists hide them by default.
import { isJobLock } from '@conclave/formats';
import { computed, type ReadonlySignal } from '@preact/signals';
import type { JSX } from 'preact';
import { jobFolderOf } from './pages/keys/job-keys.ts';
import { route, setParameter } from './router.ts';

export const showsJobInternals: ReadonlySignal<boolean> = computed(() => route.value.query['jobs'] === 'shown');

export function isLockShown({ kind, name }: { readonly kind: string; readonly name: string }): boolean {
  return showsJobInternals.value || kind === 'election' || !isJobLock(name);
}

/** Returns whether a list of `prefix` hides the keys of jobs. A prefix that names their folder shows them. */
export function hidesJobKeys(prefix: string): boolean {
  return !showsJobInternals.value && jobFolderOf(prefix) === null;
}

export function JobInternalsToggle({ noun }: { readonly noun: 'locks' | 'keys' }): JSX.Element {
  const toggle = (): void => setParameter('jobs', showsJobInternals.value ? null : 'shown');
  return (
    <label class="toolbar muted">
      <input type="checkbox" checked={showsJobInternals.value} onChange={toggle} />
      Show the {noun} of jobs
    </label>
  );
}
