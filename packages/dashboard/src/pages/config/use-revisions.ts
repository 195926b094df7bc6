import { ConclaveError, type Selector, type WatchOptions } from '@conclave/client';
import { configKeys, wireLimits } from '@conclave/client/internal';
import { useEffect, useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import type { QueryResult } from '../../cluster/polling.ts';
import { formatKey } from '../keys/key-name.ts';
import { inGroups } from '../keys/queries.ts';

type Revisions = Map<string, number>;

const starts = { put: { initial: 'snapshot', onCompacted: 'resync' }, delete: { from: 1, events: 'delete' } } as const;
/** Collects a burst of changes into one update of the page. */
const delayMs = 250;

/**
 * Watches the readable keys under the prefixes. Returns the revision at which each existing key was last `put`, or
 * that of each `delete` that is still in the history.
 */
export function useRevisions(prefixes: readonly string[] | undefined, kind: 'put' | 'delete'): QueryResult<Revisions> {
  const [result, setResult] = useState<QueryResult<Revisions>>({ value: undefined, error: null, readMs: null });
  useEffect(() => {
    if (prefixes === undefined) return undefined;
    const abort = new AbortController();
    const groups = inGroups(prefixes.flatMap(may.value.readableRanges), wireLimits.maxSelectorsPerWatch);
    const loaded = new Set<Revisions>();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const publish = (): void => {
      timer = undefined;
      if (abort.signal.aborted || loaded.size < groups.length) return;
      setResult({ value: new Map([...loaded].flatMap((part) => [...part])), error: null, readMs: null });
    };
    const follow = async (ranges: readonly Selector[], start: WatchOptions, keys: Revisions): Promise<void> => {
      try {
        const watcher = await client.watch(ranges, {
          ...start,
          keysOnly: true,
          timeoutMs: Infinity,
          signal: abort.signal,
        });
        watcher.requestProgress();
        for await (const batch of watcher) {
          if (batch.type === 'progress' && loaded.has(keys)) continue;
          if (batch.type === 'snapshot' && batch.first) keys.clear();
          for (const entry of batch.type === 'snapshot' ? batch.entries : [])
            keys.set(formatKey(entry.keyBytes), entry.modRevision);
          for (const event of batch.type === 'events' ? batch.events : []) {
            const key = formatKey(event.type === 'put' ? event.entry.keyBytes : event.keyBytes);
            if (event.type === kind && event.key.includes(configKeys.document)) keys.set(key, batch.revision);
            else keys.delete(key);
          }
          if (batch.type === 'snapshot' ? batch.last : batch.type === 'progress') loaded.add(keys);
          timer ??= setTimeout(publish, delayMs);
        }
      } catch (error) {
        if (ConclaveError.is(error, 'COMPACTED'))
          return follow(ranges, { ...start, from: Number(error.details['oldest']) }, keys);
        if (!abort.signal.aborted) setResult((latest) => ({ ...latest, error }));
      }
    };
    for (const ranges of groups) void follow(ranges, starts[kind], new Map());
    publish();
    return () => abort.abort();
  }, [prefixes?.join('\n')]);
  return result;
}
