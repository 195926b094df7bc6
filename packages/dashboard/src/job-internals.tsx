// `cron` and `once` keep locks and keys of their own, which the Jobs page explains. Other pages hide them by default.
import { isJobLock } from '@conclave/client/internal';
import { type ReadonlySignal, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { jobFolderOf } from './pages/keys/job-keys.ts';

const isShown = signal(false);

export const showsJobInternals: ReadonlySignal<boolean> = isShown;

export function isLockShown({ kind, name }: { readonly kind: string; readonly name: string }): boolean {
  return isShown.value || kind !== 'lock' || !isJobLock(name);
}

/** Returns whether a list of `prefix` hides the keys of jobs. A prefix that names their folder shows them. */
export function hidesJobKeys(prefix: string): boolean {
  return !isShown.value && jobFolderOf(prefix) === null;
}

export function JobInternalsToggle({ noun }: { readonly noun: 'locks' | 'keys' }): JSX.Element {
  const toggle = (): void => {
    isShown.value = !isShown.value;
  };
  return (
    <label class="toolbar muted">
      <input type="checkbox" checked={isShown.value} onChange={toggle} />
      Show the {noun} of jobs
    </label>
  );
}
