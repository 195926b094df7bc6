// Every open tab scans for the inbox, whichever page it shows. So a scan watches keys without their values, and reads
// only those that have changed since the previous one.

import type { AccessInfo } from '@conclave/client/admin';
import { computed, effect, type ReadonlySignal, signal } from '@preact/signals';
import { user } from '../../auth/user.ts';
import { poll, type QueryResult } from '../../cluster/polling.ts';
import { chosenNamespace } from '../../router.ts';

/** One row of the inbox. */
export interface Item {
  readonly section: 'approvals' | 'releases' | 'jobs' | 'leaders' | 'open';
  /** The revision that caused the item. */
  readonly revision: number;
  readonly timeMs: number | null;
  readonly title: string;
  readonly href: string;
  readonly badge: { readonly tone: string; readonly text: string };
  readonly lines: readonly string[];
  /** The values of a release, if they are small. A scan never parses them, so that it cannot hold up a rollback. */
  readonly change?: { readonly before: Uint8Array; readonly after: Uint8Array };
}

/** Returns a function that scans once, and keeps what it has read between calls. */
type Scanner<T> = (signal: AbortSignal, user: AccessInfo) => () => Promise<T>;

/** The SDK's limit. Other writers can store a megabyte, which the browser would have to lay out. */
export const maxErrorLength = 1_024;

/** A failure that will not repeat leaves the inbox after a week. */
const maxAgeMs = 7 * 86_400_000;

export function isRecent({ timeMs }: Item): boolean {
  return timeMs !== null && Date.now() - timeMs < maxAgeMs;
}

/** Leaves out the expiry, so that a refreshed token does not restart the scans. */
const access = computed(() => JSON.stringify([user.value?.principal, user.value?.roles, user.value?.grants]));

export function keepScanning<T>(createScanner: Scanner<T>): ReadonlySignal<QueryResult<T>> {
  const loading = { value: undefined, error: null, readMs: null };
  const result = signal<QueryResult<T>>(loading);
  effect(() => {
    void [access.value, chosenNamespace.value];
    const identity = user.peek();
    result.value = loading;
    if (identity === null) return undefined;
    let scan: (() => Promise<T>) | undefined;
    return poll(async (stopped) => {
      scan ??= createScanner(stopped, identity);
      const next = await scan().then(
        (value) => ({ value, error: null, readMs: Date.now() }),
        (error: unknown) => ({ ...result.peek(), error }),
      );
      if (!stopped.aborted) result.value = next;
    });
  });
  return result;
}
