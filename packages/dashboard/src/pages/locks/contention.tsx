import { topLocks } from '@conclave/client/internal';
import type { LockFigures, LockSpan } from '@conclave/protocol';
import type { ComponentChildren, JSX } from 'preact';
import { client } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { Segments } from '../../design/controls.tsx';
import { Cut, Empty } from '../../design/feedback.tsx';
import { formatCount, formatDuration } from '../../design/format.ts';
import { RowName } from '../../design/row-name.tsx';
import { SortHeader, useSort } from '../../design/sortable.tsx';
import { isLockShown } from '../../job-internals.tsx';
import { Panel } from '../../panel.tsx';
import { choiceOf, chosenNamespace, hrefTo } from '../../router.ts';
import { formatKey } from '../keys/key-name.ts';
import { firstRows } from './first-rows.tsx';
import { hrefToLock, KindBadge, type LockId, LockLink, Requester } from './labels.tsx';
import { CountedSince, chooseSpan } from './span.tsx';

const maxRanked = 50;
/** Leaves room for the lost locks on the first screen. */
const firstRanked = 6;
const groupings = { locks: 'By name', patterns: 'By pattern' } as const;

type Ranked = LockFigures & LockId;

/** Ranks locks, or their patterns, by the time that requests have waited for them. */
export function Contention(): JSX.Element {
  const [grouping, setGrouping] = choiceOf('group', groupings);
  const [span, spanPicker] = chooseSpan();
  return (
    <Ranking title="Most contended" span={span} grouping={grouping} limit={maxRanked}>
      <Segments label="Totals" options={groupings} value={grouping} onChange={setGrouping} />
      {spanPicker}
    </Ranking>
  );
}

/** A panel with the most contended locks of the last hour. */
export function TopContention({ limit }: { readonly limit: number }): JSX.Element {
  return (
    <Ranking title="Contention in the last hour" span="1h" grouping="locks" limit={limit}>
      <a href={hrefTo('locks')}>All locks</a>
    </Ranking>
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

interface RankingProps {
  readonly title: string;
  readonly span: LockSpan;
  readonly grouping: keyof typeof groupings;
  readonly limit: number;
  /** The controls in the header. */
  readonly children: ComponentChildren;
}

function Ranking({ children, grouping, limit, span, title }: RankingProps): JSX.Element {
  const query = useQuery(span, (signal) =>
    topLocks(client, { span, prefix: chosenNamespace.peek(), limit: maxRanked, signal }),
  );
  const all = query.value?.[grouping] ?? [];
  const rows = all.map((row) => ({ ...row, name: formatKey(row.nameBytes) })).filter(isLockShown);
  const sort = useSort(rows.slice(0, limit), columns, 'Time waited', 'rank');
  const [shown, more] = firstRows('ranked', sort.rows, firstRanked);
  const names = shown.map(({ name }) => name);
  const mostWaitMs = Math.max(1, ...rows.map(({ waitMs }) => waitMs));
  const side = (
    <>
      <CountedSince span={span} since={query.value?.since} />
      <div class="toolbar side">{children}</div>
    </>
  );
  return (
    <Panel title={title} class="lock-panel" side={side} data={[query]}>
      {query.value === undefined ? (
        <Loading />
      ) : rows.length === 0 ? (
        <Empty title="No contention">No request has waited for a lock that you may read.</Empty>
      ) : (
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
          <tbody>{shown.map((row) => rankingRow(row, names, grouping === 'locks', row.waitMs / mostWaitMs))}</tbody>
        </table>
      )}
      {more}
      <Cut shown={sort.rows.length} total={rows.length} more={all.length === maxRanked} />
    </Panel>
  );
}

/** `share` is the length of the bar, from 0 to 1. */
function rankingRow(row: Ranked, names: readonly string[], isLock: boolean, share: number): JSX.Element {
  const { holders, kind, name, timeouts } = row;
  return (
    <tr key={`${kind} ${name}`} onClick={isLock ? () => location.assign(hrefToLock(kind, name)) : undefined}>
      <td>
        {isLock ? (
          <LockLink kind={kind} name={name} others={names} />
        ) : (
          <span class="lock-link" title={name}>
            <RowName name={name} others={names} />
            <KindBadge kind={kind} />
          </span>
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
      <td class="number wide-only">{averageAndMax(row.waitMs, row.waits, row.maxWaitMs)}</td>
      <td class="number widest-only">{averageAndMax(row.holdMs, row.holds, row.maxHoldMs)}</td>
      <td class="muted truncate widest-only">{holders[0] === undefined ? '–' : <Requester of={holders[0]} />}</td>
    </tr>
  );
}

function averageAndMax(totalMs: number, count: number, maxMs: number): JSX.Element {
  return (
    <>
      <span>{formatAverage(totalMs, count)}</span>{' '}
      {count === 0 ? null : <span class="muted">/ {formatDuration(maxMs)}</span>}
    </>
  );
}

export function formatAverage(totalMs: number, count: number): string {
  return count === 0 ? '–' : formatDuration(totalMs / count);
}
