import { ConclaveError, type Selector } from '@conclave/client';
import { useEffect, useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { hidesJobKeys } from '../../job-internals.tsx';
import { jobFolderOf } from '../keys/job-keys.ts';
import { type Change, mergeChanges, toChanges, withRecords } from './feed.ts';

export const maxChanges = 10_000;

/** Revisions that were compacted before the feed could read them. */
export interface Gap {
  readonly first: number;
  readonly last: number;
}

export interface Feed {
  /** Differs after each restart. */
  readonly id: symbol;
  /** Newest first. */
  readonly changes: readonly Change[];
  readonly gaps: readonly Gap[];
  /** The number of changes so far, including those that no longer fit. */
  readonly received: number;
  /** The first revision that the feed covers. */
  readonly start: number;
  /** The latest revision received, or 0 until a member has sent events or progress. */
  readonly revision: number;
  readonly error: unknown;
}

const emptyFeed: Feed = { id: Symbol(), changes: [], gaps: [], received: 0, start: 1, revision: 0, error: null };
/** The feed starts this far back, so that it opens with recent changes. */
const backfillRevisions = 2_000;
const renderIntervalMs = 200;
const rangesPerWatch = 64;

/** Streams the readable changes under a prefix. Incrementing `generation` restarts it at the current revision. */
export function useFeed(prefix: string, generation: number): Feed {
  const [shown, setShown] = useState(emptyFeed);
  const [restores, setRestores] = useState(0);
  const hidesJobs = hidesJobKeys(prefix);
  // Hidden changes never enter the buffer, where a frequent job would push out all others.
  const isShown = ({ key }: Change): boolean => !hidesJobs || jobFolderOf(key) === null;
  useEffect(() => {
    const feed = { ...emptyFeed, id: Symbol() };
    const arrived: Change[] = [];
    let timer: ReturnType<typeof setTimeout> | undefined;
    const abort = new AbortController();
    const { signal } = abort;
    const show = (): void => {
      timer = undefined;
      feed.received += arrived.length;
      feed.changes = mergeChanges(feed.changes, arrived.splice(0)).slice(0, maxChanges);
      if (!signal.aborted) setShown({ ...feed });
    };
    const follow = async (ranges: readonly Selector[], backfill: number): Promise<void> => {
      const call = { timeoutMs: Infinity, signal };
      const now = await client.list(ranges[0]!, { ...call, countOnly: true, consistency: 'local' });
      let [from, hasStarted] = [Math.max(1, now.revision + 1 - backfill), false];
      for (;;) {
        if (!hasStarted) feed.start = Math.max(feed.start, from);
        try {
          const watcher = await client.watch(ranges, { ...call, from, keysOnly: true, progressMs: 1_000 });
          // A quiet cluster would send nothing.
          watcher.requestProgress();
          for await (const batch of watcher) {
            [feed.revision, from, hasStarted] = [batch.revision, batch.revision + 1, true];
            if (batch.type === 'events')
              for (const change of toChanges(batch)) if (isShown(change)) arrived.push(change);
            timer ??= setTimeout(show, renderIntervalMs);
          }
          return;
        } catch (error) {
          if (!ConclaveError.is(error, 'COMPACTED')) throw error;
          // After a restore, the revisions so far are no longer part of the history.
          if ('incarnation' in error.details) return setRestores((count) => count + 1);
          const oldest = Number(error.details['oldest']);
          if (hasStarted) feed.gaps = [...feed.gaps, { first: from, last: oldest - 1 }];
          from = oldest;
        }
      }
    };
    const fail = (error: unknown): void => {
      feed.error = error;
      show();
    };
    show();
    const ranges = withRecords(prefix).flatMap(may.value.readableRanges);
    while (ranges.length > 0)
      void follow(ranges.splice(0, rangesPerWatch), generation === 0 ? backfillRevisions : 0).catch(fail);
    return () => abort.abort();
  }, [prefix, generation, hidesJobs, restores]);
  return shown;
}
