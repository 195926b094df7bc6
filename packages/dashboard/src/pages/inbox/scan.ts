// Every open tab scans for the inbox, whichever page it shows. So a scan watches keys without their values, and reads
// only those that have changed since the previous one.

import type { KeyEntry, Watcher } from '@conclave/client';
import type { AccessInfo } from '@conclave/client/admin';
import { listEach, wireLimits } from '@conclave/client/internal';
import { computed, effect, type ReadonlySignal, signal } from '@preact/signals';
import { may, user } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { poll, type QueryResult } from '../../cluster/polling.ts';
import { chosenNamespace } from '../../router.ts';

/** One row of the inbox. */
export interface Item {
  readonly section: 'approvals' | 'releases' | 'jobs' | 'open';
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

export interface Findings<T> {
  readonly items: readonly T[];
  /** Whether a limit cut the scan short. */
  readonly isPartial: boolean;
}

/** Returns a function that scans once, and keeps what it has read between calls. */
type Scanner<T> = (signal: AbortSignal, user: AccessInfo) => () => Promise<T>;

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

const maxKeysPerRange = 10_000;
/** Both kinds of jobs in every namespace, and in some prefixes that are no namespace. */
const maxRanges = 2_200;

/** Returns a function that lists the readable keys under some prefixes, and leaves out those that `parse` rejects. */
export function watchKeys<T>(
  stopped: AbortSignal,
  parse: (entry: KeyEntry) => T | null,
): (prefixes: readonly string[]) => Promise<Findings<T>> {
  let current: { readonly id: string; readonly keys: Map<string, T | null>; readonly isPartial: boolean } | undefined;
  let watching = new AbortController();
  stopped.addEventListener('abort', () => watching.abort());
  const start = async (prefixes: readonly string[]): Promise<NonNullable<typeof current>> => {
    const own = (watching = new AbortController());
    const options = { keysOnly: true, signal: own.signal } as const;
    const all = prefixes.flatMap((prefix) => may.peek().readableRanges(prefix));
    const ranges = all.slice(0, maxRanges);
    const groups = [...Map.groupBy(ranges, (_, index) => Math.floor(index / wireLimits.maxSelectorsPerWatch)).values()];
    // The watches start first and hold back their events, so that no change is missed.
    const watchers = await Promise.all(groups.map(async (group) => client.watch(group, options)));
    const requests = ranges.map((select) => ({ select, limit: maxKeysPerRange }));
    const pages = await listEach(client, requests, { keysOnly: true, signal: stopped });
    const keys = new Map(pages.flatMap(({ entries }) => entries.map((entry) => [entry.key, parse(entry)] as const)));
    const follow = async (watcher: Watcher<KeyEntry>): Promise<void> => {
      for await (const batch of watcher) {
        for (const event of batch.type === 'events' ? batch.events : [])
          if (event.type === 'put') keys.set(event.key, parse(event.entry));
          else keys.delete(event.key);
      }
    };
    // After a failure, the next call starts over, and reports the error if it lasts.
    for (const watcher of watchers) follow(watcher).catch(() => own.abort());
    return { id: prefixes.join('\0'), keys, isPartial: all.length > maxRanges || pages.some(({ more }) => more) };
  };
  return async (prefixes) => {
    if (current?.id !== prefixes.join('\0') || watching.signal.aborted) {
      stopped.throwIfAborted();
      watching.abort();
      current = undefined;
      current = await start(prefixes);
    }
    return { items: [...current.keys.values()].filter((item) => item !== null), isPartial: current.isPartial };
  };
}
