import type { AccessInfo } from '@conclave/client/admin';
import { computed, effect, type ReadonlySignal, signal } from '@preact/signals';
import { user } from '../../auth/user.ts';
import { poll, type Reading } from '../../cluster/polling.ts';
import { namespaces } from '../../namespaces/coverage.ts';
import { chosenNamespace } from '../../router.ts';
import { jobScanner } from './jobs.ts';
import { releaseScanner } from './releases.ts';
import type { Findings, Item, Scanner } from './scan.ts';

export type Inbox = Findings & Reading;

const loading: Inbox = { items: [], isPartial: false, readMs: null, error: null };

/** Leaves out the expiry, so that a refreshed token does not restart the scans. */
const access = computed(() => JSON.stringify([user.value?.principal, user.value?.roles, user.value?.grants]));

function keepScanning(createScanner: (user: AccessInfo, signal: AbortSignal) => Scanner): ReadonlySignal<Inbox> {
  const result = signal(loading);
  effect(() => {
    void [access.value, chosenNamespace.value];
    const identity = user.peek();
    result.value = loading;
    // A scan without the namespaces could report that nothing is waiting.
    if (identity === null || namespaces.value === null) return undefined;
    let scan: Scanner | undefined;
    return poll(async (stopped) => {
      scan ??= createScanner(identity, stopped);
      const next = await scan().then(
        (findings) => ({ ...findings, readMs: Date.now(), error: null }),
        (error: unknown) => ({ ...result.peek(), error }),
      );
      if (!stopped.aborted) result.value = next;
    });
  });
  return result;
}

const releases = keepScanning(releaseScanner);
const jobs = keepScanning((_, aborted) => jobScanner(aborted));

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

/** The releases and jobs that concern the user. */
export const inbox: ReadonlySignal<Inbox> = computed(() => {
  const sources = [releases.value, jobs.value];
  const hidden = new Set(dismissed.value);
  return {
    items: sources.flatMap(({ items }) => items).filter((item) => !hidden.has(idOf(item))),
    isPartial: sources.some(({ isPartial }) => isPartial),
    readMs: Math.min(...sources.map(({ readMs }) => readMs ?? 0)) || null,
    error: releases.value.error ?? jobs.value.error,
  };
});
