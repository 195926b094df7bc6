import { ConclaveError, type Selector } from '@conclave/client';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { MissingGrant, NoneFound } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { status } from '../../cluster/status.ts';
import { Loading } from '../../connection-status.tsx';
import { SearchBox } from '../../design/controls.tsx';
import { Callout, Cut } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { Clock } from '../../design/time.tsx';
import { hidesJobKeys, JobInternalsToggle } from '../../job-internals.tsx';
import { coveredPart } from '../../namespaces/coverage.ts';
import { PageHead, Panel } from '../../panel.tsx';
import { chosenNamespace, route, searchText, setParameter } from '../../router.ts';
import { jobFolderOf } from '../keys/job-keys.ts';
import { KeyLink } from '../keys/key-link.tsx';
import { UnknownPrefix } from '../keys/unknown-prefix.tsx';
import { type Change, matches, mergeChanges, toChanges, withRecords } from './feed.ts';

/** Beyond this lag, the page offers to skip to the latest revision. */
const maxLagRevisions = 10_000;
const maxShown = 300;
const maxChanges = 10_000;

export function EventsPage(): JSX.Element {
  const { prefix: requested = '' } = route.value.query;
  const prefix = coveredPart(requested) ?? chosenNamespace.value;
  const [generation, setGeneration] = useState(0);
  const [paused, setPaused] = useState<Feed | null>(null);
  const live = useFeed(prefix, generation);
  const feed = paused ?? live;
  const missed = paused === null ? 0 : live.received - paused.received;
  const behind = (status.value?.revision ?? 0) - live.revision;
  const found = feed.changes.filter((change) => matches(change, searchText.value));
  const shown = found.slice(0, maxShown);
  const header = (
    <>
      <input
        class="input mono grow"
        placeholder="Key prefix"
        aria-label="Key prefix"
        key={requested}
        defaultValue={prefix}
        onChange={({ currentTarget }) => setParameter('prefix', currentTarget.value || null)}
      />
      <SearchBox class="grow" label="Filter changes" placeholder="Filter by key, author, reason or type" />
      <JobInternalsToggle noun="keys" />
    </>
  );
  return (
    <>
      <PageHead page="events">
        <button
          type="button"
          class="button side"
          aria-pressed={paused !== null}
          onClick={() => setPaused(paused === null ? live : null)}
        >
          <Icon name={paused === null ? 'pause' : 'play'} />
          {paused === null ? 'Pause' : `Resume${missed === 0 ? '' : `, ${formatCount(missed)} new`}`}
        </button>
      </PageHead>
      {live.changes.length === 0 ? <UnknownPrefix prefix={prefix} /> : null}
      {live.revision > 0 && behind > maxLagRevisions ? (
        <Callout tone="warn">
          The feed cannot keep up and is {formatCount(behind)} revisions behind.{' '}
          <button type="button" class="button" onClick={() => setGeneration(generation + 1)}>
            Skip to latest
          </button>
        </Callout>
      ) : null}
      <Panel title="Changes" header={header} data={[{ error: live.error, readMs: null }]}>
        {may.value.readableRanges(prefix).length === 0 ? (
          <MissingGrant needs={`keys read ${prefix}`} />
        ) : live.revision === 0 ? (
          <Loading />
        ) : shown.length === 0 ? (
          <NoneFound title={feed.received === 0 ? 'No recent changes' : 'No matching changes'}>
            New changes appear here as they happen.
          </NoneFound>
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
              {shown.map((change) => (
                <ChangeRow key={change.id} change={change} />
              ))}
            </tbody>
          </table>
        )}
        <Cut shown={shown.length} total={searchText.value === '' ? feed.received : found.length} />
        <footer class="list-footer muted">
          {feed.received > maxChanges
            ? `The list and its filter cover the latest ${formatCount(maxChanges)} changes.`
            : `The list starts at revision ${formatCount(feed.start)}.`}{' '}
          {may.value.readPrefix(prefix) ? null : 'Showing only the keys that you may read.'}
        </footer>
      </Panel>
    </>
  );
}

const tones: Readonly<Record<Change['kind'], string>> = {
  created: 'good',
  updated: '',
  deleted: 'bad',
  expired: 'warn',
  closed: '',
  revoked: 'warn',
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
      <td class="long-name">
        <KeyLink name={key} />
        <p class="muted">{by}</p>
      </td>
      <td class="long-name muted wide-only">{by}</td>
      <td class="muted number mono wide-only">{formatCount(revision)}</td>
    </tr>
  );
}

interface Feed {
  /** Newest first. */
  readonly changes: readonly Change[];
  /** The number of changes so far, including those that no longer fit. */
  readonly received: number;
  /** The first revision that the feed covers. */
  readonly start: number;
  /** The latest revision received, or 0 until a member has sent events or progress. */
  readonly revision: number;
  readonly error: unknown;
}

const emptyFeed: Feed = { changes: [], received: 0, start: 1, revision: 0, error: null };
/** The feed starts this far back, so that it opens with recent changes. */
const backfillRevisions = 2_000;
const renderIntervalMs = 200;
const rangesPerWatch = 64;

/** Streams the readable changes under a prefix. Incrementing `generation` restarts it at the current revision. */
function useFeed(prefix: string, generation: number): Feed {
  const [shown, setShown] = useState(emptyFeed);
  const hidesJobs = hidesJobKeys(prefix);
  // Hidden changes never enter the buffer, where a frequent job would push out all others.
  const isShown = ({ key }: Change): boolean => !hidesJobs || jobFolderOf(key) === null;
  useEffect(() => {
    const feed = { ...emptyFeed };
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
      try {
        const call = { timeoutMs: Infinity, signal };
        const now = await client.list(ranges[0]!, { ...call, countOnly: true, consistency: 'local' });
        const from = Math.max(1, now.revision + 1 - backfill);
        feed.start = Math.max(feed.start, from);
        for await (const batch of await client.watch(ranges, { ...call, from, keysOnly: true, progressMs: 1_000 })) {
          feed.revision = batch.revision;
          if (batch.type === 'events') for (const change of toChanges(batch)) if (isShown(change)) arrived.push(change);
          timer ??= setTimeout(show, renderIntervalMs);
        }
      } catch (error) {
        if (ConclaveError.is(error, 'COMPACTED')) return follow(ranges, 0);
        feed.error = error;
        show();
      }
    };
    show();
    const ranges = withRecords(prefix).flatMap(may.value.readableRanges);
    while (ranges.length > 0) void follow(ranges.splice(0, rangesPerWatch), generation === 0 ? backfillRevisions : 0);
    return () => abort.abort();
  }, [prefix, generation, hidesJobs]);
  return shown;
}
