import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { MissingGrant, NoneFound } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { status } from '../../cluster/status.ts';
import { Loading } from '../../connection-status.tsx';
import { SearchBox } from '../../design/controls.tsx';
import { Callout, Cut } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { Clock } from '../../design/time.tsx';
import { JobInternalsToggle } from '../../job-internals.tsx';
import { coveredPart } from '../../namespaces/coverage.ts';
import { PageHead, Panel } from '../../panel.tsx';
import { chosenNamespace, route, searchText, setParameter } from '../../router.ts';
import { KeyLink } from '../keys/key-link.tsx';
import { UnknownPrefix } from '../keys/unknown-prefix.tsx';
import { type Change, matches } from './feed.ts';
import { type Feed, type Gap, maxChanges, useFeed } from './use-feed.ts';

/** Beyond this lag, the page offers to skip to the latest revision. */
const maxLagRevisions = 10_000;
const rowsPerStep = 300;

export function EventsPage(): JSX.Element {
  const { prefix: requested = '' } = route.value.query;
  const prefix = coveredPart(requested) ?? chosenNamespace.value;
  const [generation, setGeneration] = useState(0);
  const [frozen, setPaused] = useState<Feed | null>(null);
  const [maxShown, setMaxShown] = useState(rowsPerStep);
  const live = useFeed(prefix, generation);
  const paused = frozen?.id === live.id ? frozen : null;
  const feed = paused ?? live;
  const missed = paused === null ? 0 : live.received - paused.received;
  const behind = (status.value?.revision ?? 0) - live.revision;
  const found = feed.changes.filter((change) => matches(change, searchText.value));
  const shown = found.slice(0, maxShown);
  const oldestShown = shown.length < found.length ? shown.at(-1)!.revision : 0;
  const rows = [
    ...shown.map((change) => [change.revision, <ChangeRow key={change.id} change={change} />] as const),
    ...feed.gaps
      .filter(({ last }) => last >= oldestShown)
      .map((gap, index) => [gap.last, <GapRow key={index} {...gap} />] as const),
  ].toSorted(([a], [b]) => b - a);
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
        ) : rows.length === 0 ? (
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
            <tbody>{rows.map(([, row]) => row)}</tbody>
          </table>
        )}
        <Cut shown={shown.length} total={searchText.value === '' ? feed.received : found.length}>
          {shown.length < found.length ? (
            <button type="button" class="button" onClick={() => setMaxShown(2 * maxShown)}>
              Show more
            </button>
          ) : null}
        </Cut>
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

function GapRow({ first, last }: Gap): JSX.Element {
  return (
    <tr>
      <td colSpan={3} class="long-name">
        <span class="badge warn">gap</span> Revisions {formatCount(first)} to {formatCount(last)} were compacted before
        this page could read them.
      </td>
      <td colSpan={2} class="wide-only" aria-hidden="true" />
    </tr>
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
