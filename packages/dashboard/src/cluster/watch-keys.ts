import type { KeyEntry, Watcher } from '@conclave/client';
import { listEach } from '@conclave/client/internal';
import { wireLimits } from '@conclave/protocol';
import { may } from '../auth/user.ts';
import { client } from './connection.ts';

export interface Findings<T> {
  readonly items: readonly T[];
  /** Whether a limit cut the scan short. */
  readonly isPartial: boolean;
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
    const groups = inGroups(ranges, wireLimits.maxSelectorsPerWatch);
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

/** Splits items into groups of at most `size`, for requests that have such a limit. */
export function inGroups<T>(items: readonly T[], size: number): T[][] {
  return [...Map.groupBy(items, (_, index) => Math.floor(index / size)).values()];
}
