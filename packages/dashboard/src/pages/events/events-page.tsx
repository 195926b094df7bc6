import { ConclaveError, type Selector, type WatchBatch } from '@conclave/client';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { MissingGrant, NoneFound } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { status } from '../../cluster/status.ts';
import { Loading } from '../../connection-status.tsx';
import { SearchBox } from '../../design/controls.tsx';
import { Callout, Failure } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { Clock } from '../../design/time.tsx';
import { hidesJobKeys, JobInternalsToggle } from '../../job-internals.tsx';
import { coveredPart } from '../../namespaces/coverage.ts';
import { chosenNamespace, hrefTo, navigate, route, searchText as urlSearch } from '../../router.ts';
import { jobFolderOf } from '../keys/job-keys.ts';
import { UnknownPrefix } from '../keys/unknown-prefix.tsx';
import { type Change, matches, mergeChanges, toChanges } from './feed.ts';

/** Beyond this lag, the page offers to skip to the latest revision. */
const maxLagRevisions = 10_000;
const maxShown = 300;

export function EventsPage(): JSX.Element {
  const { prefix: requested = '' } = route.value.query;
  const prefix = coveredPart(requested) ?? chosenNamespace.value;
  const searchText = urlSearch.value;
  const [generation, setGeneration] = useState(0);
  const [paused, setPaused] = useState<Feed | null>(null);
  const live = useFeed(prefix, generation);
  const feed = paused ?? live;
  const missed = paused === null ? 0 : countNewChanges(live, paused);
  const behind = (status.value?.revision ?? 0) - live.revision;
  const shown = feed.changes.filter((change) => matches(change, searchText));
  return (
    <>
      <div class="page-head">
        <h1>Events</h1>
        <button
          type="button"
          class="button side"
          aria-pressed={paused !== null}
          onClick={() => setPaused(paused === null ? live : null)}
        >
          <Icon name={paused === null ? 'pause' : 'play'} />
          {paused === null ? 'Pause' : `Resume${missed === 0 ? '' : `, ${formatCount(missed)} new`}`}
        </button>
      </div>
      <Failure error={live.error} />
      {live.changes.length === 0 ? <UnknownPrefix prefix={prefix} /> : null}
      {live.revision > 0 && behind > maxLagRevisions ? (
        <Callout tone="warn">
          The feed cannot keep up and is {formatCount(behind)} revisions behind.{' '}
          <button type="button" class="button" onClick={() => setGeneration(generation + 1)}>
            Skip to latest
          </button>
        </Callout>
      ) : null}
      <section class="panel" aria-label="Changes">
        <header class="toolbar">
          <input
            class="input mono grow"
            placeholder="Key prefix"
            aria-label="Key prefix"
            key={requested}
            defaultValue={prefix}
            onChange={({ currentTarget }) => navigate('events', { prefix: currentTarget.value })}
          />
          <SearchBox class="grow" label="Filter changes" placeholder="Filter by key, author, reason or type" />
          <JobInternalsToggle noun="keys" />
        </header>
        {may.value.readableRanges(prefix).length === 0 ? (
          <MissingGrant needs={`keys read ${prefix}`} />
        ) : !live.isLoaded ? (
          <Loading />
        ) : shown.length === 0 ? (
          <NoneFound title="No recent changes">New changes appear here as they happen.</NoneFound>
        ) : (
          <table class="table feed">
            <thead>
              <tr>
                <th>Time</th>
                <th>Change</th>
                <th>Key</th>
                <th class="wide-only">Author and reason</th>
                <th class="number wide-only">Revision</th>
              </tr>
            </thead>
            <tbody>
              {shown.slice(0, maxShown).map((change) => (
                <ChangeRow key={change.id} change={change} />
              ))}
            </tbody>
          </table>
        )}
        {may.value.readPrefix(prefix) ? null : (
          <footer class="list-footer muted">Showing only the keys that you may read.</footer>
        )}
      </section>
    </>
  );
}

const tones: Readonly<Record<Change['kind'], string>> = {
  created: 'good',
  updated: '',
  deleted: 'bad',
  expired: 'warn',
  released: '',
};

function ChangeRow({ change }: { readonly change: Change }): JSX.Element {
  const { atMs, author, key, reason, revision, kind } = change;
  const by = `${author ?? 'system'}${reason === null ? '' : `: ${reason}`}`;
  return (
    <tr>
      <td>
        <Clock timeMs={atMs} />
      </td>
      <td>
        <span class={`badge ${tones[kind]}`}>{kind}</span>
      </td>
      <td class="truncate">
        <a class="mono" href={hrefTo('keys', { key, prefix: key.replace(/[^/]*$/, '') })}>
          {key}
        </a>
        <p class="truncate muted">{by}</p>
      </td>
      <td class="truncate muted wide-only">{by}</td>
      <td class="muted number mono wide-only">{formatCount(revision)}</td>
    </tr>
  );
}

/** Counts the changes since the pause, up to the size of the feed's buffer. */
function countNewChanges(live: Feed, paused: Feed): number {
  const last = paused.changes[0]?.id;
  const index = live.changes.findIndex(({ id }) => id === last);
  return index === -1 ? live.changes.length : index;
}

export interface Feed {
  /** Newest first. */
  readonly changes: readonly Change[];
  /** The latest revision received. */
  readonly revision: number;
  /** False until a member has sent events or progress. */
  readonly isLoaded: boolean;
  readonly error: unknown;
}

const maxChanges = 1_000;
/** The feed starts this far back, so that it opens with recent changes. */
const backfillRevisions = 2_000;
const renderIntervalMs = 200;

/**
 * Streams the changes to the readable keys under a prefix. Incrementing `generation` restarts the feed at the current
 * revision.
 */
function useFeed(prefix: string, generation: number): Feed {
  const [feed, setFeed] = useState<Feed>({ changes: [], revision: 0, isLoaded: false, error: null });
  const hidesJobs = hidesJobKeys(prefix);
  // Hidden changes never enter the buffer, where a frequent job would push out all others.
  const isShown = ({ key }: Change): boolean => !hidesJobs || jobFolderOf(key) === null;
  useEffect(() => {
    let failure: unknown = null;
    let changes: readonly Change[] = [];
    let revision = 0;
    let isLoaded = false;
    let timer: ReturnType<typeof setTimeout> | null = null;
    const abort = new AbortController();
    const show = (): void => {
      timer = null;
      if (!abort.signal.aborted) setFeed({ changes, revision, isLoaded, error: failure });
    };
    const handleBatch = (batch: WatchBatch): void => {
      revision = batch.revision;
      isLoaded = true;
      if (batch.type === 'events')
        changes = mergeChanges(changes, toChanges(batch).filter(isShown)).slice(0, maxChanges);
      timer ??= setTimeout(show, renderIntervalMs);
    };
    const follow = async (range: Selector, backfill: boolean): Promise<void> => {
      try {
        const now = await client.list(range, { countOnly: true, consistency: 'local', signal: abort.signal });
        if (abort.signal.aborted) return;
        const from = backfill ? { from: Math.max(1, now.revision - backfillRevisions) } : {};
        const options = { keysOnly: true, progressMs: 1_000, timeoutMs: Infinity, signal: abort.signal, ...from };
        for await (const batch of await client.watch(range, options)) handleBatch(batch);
      } catch (error) {
        if (abort.signal.aborted) return;
        // The history we need was compacted, so continue from the current revision.
        if (ConclaveError.is(error, 'COMPACTED')) return follow(range, false);
        failure = error;
        show();
      }
    };
    show();
    for (const range of may.value.readableRanges(prefix)) void follow(range, generation === 0);
    return () => {
      abort.abort();
      if (timer !== null) clearTimeout(timer);
    };
  }, [prefix, generation, hidesJobs]);
  return feed;
}
