import { type LockFigures, type LockSpan, topLocks } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { Segments } from '../../design/controls.tsx';
import { Empty, Failure } from '../../design/feedback.tsx';
import { formatCount, formatDuration } from '../../design/format.ts';
import { SortHeader, useSort } from '../../design/sortable.tsx';
import { isLockShown } from '../../job-internals.tsx';
import { chosenNamespace, hrefTo, navigate } from '../../router.ts';
import { formatKey } from '../keys/key-name.ts';
import { useFirstRows } from './first-rows.tsx';
import { KindBadge, type LockId, LockLink, Requester } from './labels.tsx';
import { CountedSince, chosenSpan, SpanPicker } from './span.tsx';

const maxRanked = 50;
/** Leaves room for the lost locks on the first screen. */
const firstRows = 6;
const groupings = { locks: 'By name', patterns: 'By pattern' } as const;

type Grouping = keyof typeof groupings;
type Ranked = LockFigures & LockId;

interface Ranking {
  /** `undefined` while loading, like `since`. */
  readonly rows: readonly Ranked[] | undefined;
  readonly since: Date | undefined;
  readonly error: unknown;
}

function useRanking(span: LockSpan, grouping: Grouping): Ranking {
  const { error, value } = useQuery(`top locks ${span}`, (signal) =>
    topLocks(client, { span, prefix: chosenNamespace.peek(), limit: maxRanked, signal }),
  );
  const rows = value?.[grouping].map((row) => ({ ...row, name: formatKey(row.nameBytes) }));
  return { error, since: value?.since, rows: rows?.filter(isLockShown) };
}

/** Ranks locks, or their patterns, by the time that requests have waited for them. */
export function Contention(): JSX.Element {
  const [grouping, setGrouping] = useState<Grouping>('locks');
  const ranking = useRanking(chosenSpan.value, grouping);
  return (
    <section class="panel lock-panel" aria-labelledby="contention">
      <header>
        <h2 id="contention">Most contended</h2>
        <CountedSince span={chosenSpan.value} since={ranking.since} />
        <div class="toolbar side">
          <Segments label="Totals" options={groupings} value={grouping} onChange={setGrouping} />
          <SpanPicker />
        </div>
      </header>
      <Failure error={ranking.error} />
      <RankingTable rows={ranking.rows} grouping={grouping} />
    </section>
  );
}

/** A panel with the most contended locks of the last hour. */
export function TopContention({ limit }: { readonly limit: number }): JSX.Element {
  const { error, rows, since } = useRanking('1h', 'locks');
  return (
    <section class="panel lock-panel" aria-labelledby="contention">
      <header>
        <h2 id="contention">Contention in the last hour</h2>
        <CountedSince span="1h" since={since} />
        <a class="side" href={hrefTo('locks')}>
          All locks
        </a>
      </header>
      <Failure error={error} />
      <RankingTable rows={rows?.slice(0, limit)} grouping="locks" />
    </section>
  );
}

const columns = {
  Name: ({ name }: Ranked) => name,
  'Time waited': ({ waitMs }: Ranked) => waitMs,
  Waits: ({ waits }: Ranked) => waits,
  Timeouts: ({ timeouts }: Ranked) => timeouts,
  'Wait avg / max': ({ waitMs, waits }: Ranked) => waitMs / waits,
  'Hold avg / max': ({ holdMs, holds }: Ranked) => (holds === 0 ? null : holdMs / holds),
  'Held longest by': ({ holders: [first] }: Ranked) => first?.process ?? first?.owner ?? null,
};

function RankingTable({ grouping, rows }: Pick<Ranking, 'rows'> & { readonly grouping: Grouping }): JSX.Element {
  const sort = useSort(rows ?? [], columns, 'Time waited');
  const [shown, more] = useFirstRows(sort.rows, firstRows);
  if (rows === undefined) return <Loading />;
  if (rows.length === 0)
    return <Empty title="No contention">No request has waited for a lock that you may read.</Empty>;
  const mostWaitMs = Math.max(1, ...rows.map(({ waitMs }) => waitMs));
  return (
    <>
      <table class="table ranking" aria-label="Contention">
        <thead>
          <tr>
            <SortHeader sort={sort} by="Name" />
            <SortHeader sort={sort} by="Time waited" class="time-waited" />
            <SortHeader sort={sort} by="Waits" width="68px" class="number wide-only" />
            <SortHeader sort={sort} by="Timeouts" width="82px" class="number" />
            <SortHeader sort={sort} by="Wait avg / max" width="138px" class="number wide-only" />
            <SortHeader sort={sort} by="Hold avg / max" width="138px" class="number widest-only" />
            <SortHeader sort={sort} by="Held longest by" width="232px" class="widest-only" />
          </tr>
        </thead>
        <tbody>
          {shown.map((row) => (
            <RankingRow
              key={`${row.kind} ${row.name}`}
              row={row}
              isLock={grouping === 'locks'}
              share={row.waitMs / mostWaitMs}
            />
          ))}
        </tbody>
      </table>
      {more}
    </>
  );
}

interface RankingRowProps {
  readonly row: Ranked;
  readonly isLock: boolean;
  /** The length of the bar, from 0 to 1. */
  readonly share: number;
}

function RankingRow({ isLock, row, share }: RankingRowProps): JSX.Element {
  const {
    holders: [holder],
    kind,
    name,
    timeouts,
  } = row;
  return (
    <tr onClick={isLock ? () => navigate('locks', { kind, lock: name }) : undefined}>
      <td>
        {isLock ? (
          <LockLink kind={kind} name={name} />
        ) : (
          <>
            <bdi class="mono">{name}</bdi>
            <KindBadge kind={kind} />
          </>
        )}
      </td>
      <td>
        <strong class="waited" style={{ '--share': `${share}` }}>
          {formatDuration(row.waitMs)}
        </strong>
      </td>
      <td class="number wide-only">{formatCount(row.waits)}</td>
      <td class="number">
        <span class={timeouts === 0 ? 'muted' : 'badge warn'}>{formatCount(timeouts)}</span>
      </td>
      <td class="number wide-only">
        {formatAverage(row.waitMs, row.waits)} <span class="muted">/ {formatDuration(row.maxWaitMs)}</span>
      </td>
      <td class="number widest-only">
        {formatAverage(row.holdMs, row.holds)}{' '}
        {row.holds === 0 ? null : <span class="muted">/ {formatDuration(row.maxHoldMs)}</span>}
      </td>
      <td class="muted truncate widest-only">{holder === undefined ? '–' : <Requester of={holder} />}</td>
    </tr>
  );
}

export function formatAverage(totalMs: number, count: number): string {
  return count === 0 ? '–' : formatDuration(totalMs / count);
}
