import { type LeaseInfo, listLeases } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useCallback, useState } from 'preact/hooks';
import { NoneFound } from '../../auth/no-permission.tsx';
import { client } from '../../cluster/connection.ts';
import { useScan } from '../../cluster/polling.ts';
import { formatLabels, SessionClient } from '../../cluster/sessions.tsx';
import { usePagedList } from '../../cluster/use-paged-list.ts';
import { SearchBox } from '../../design/controls.tsx';
import { formatCount } from '../../design/format.ts';
import { type Column, type OnViewportChange, VirtualTable } from '../../design/virtual-scroll.tsx';
import { ListView } from '../../list-view.tsx';
import { hrefTo, navigate, route, searchText as urlSearch } from '../../router.ts';
import { useTimesLeft } from './queries.ts';
import { SessionDetail, TimeLeft } from './session-detail.tsx';

/** Lists sessions and leases with their remaining TTL. */
export function SessionList(): JSX.Element {
  const { session = null } = route.value.query;
  const list = usePagedList<LeaseInfo>(
    (after) => listLeases(client, after === null ? {} : { after: after.id }),
    (a, b) => a.id - b.id,
  );
  const searchText = urlSearch.value;
  const needle = searchText.toLowerCase();
  const isSearch = searchText !== '';
  const search = useScan(
    isSearch ? needle : null,
    () => listLeases(client),
    ({ id, metadata, owner }) => `${id} ${owner ?? ''} ${formatLabels(metadata)}`.toLowerCase().includes(needle),
  );
  const selected = session === null ? null : Number(session);
  const empty = isSearch ? (
    <NoneFound title="No matching sessions" />
  ) : (
    <NoneFound title="No sessions">A client opens a session with its first lock or write.</NoneFound>
  );
  return (
    <div class={session === null ? 'stack' : 'split has-selection'}>
      <section class="panel choices" aria-label="Sessions">
        <header>
          <SearchBox label="Search sessions" placeholder="Search by ID, principal or label" />
        </header>
        <ListView list={list} search={isSearch ? search : null} empty={empty}>
          {(sessions, onViewportChange) => (
            <SessionTable sessions={sessions} selected={selected} onViewportChange={onViewportChange} />
          )}
        </ListView>
      </section>
      {selected === null ? null : <SessionDetail key={session} id={selected} />}
    </div>
  );
}

interface SessionTableProps {
  readonly sessions: readonly LeaseInfo[];
  readonly selected: number | null;
  readonly onViewportChange: OnViewportChange | undefined;
}

/** The columns that fit next to the detail panel. */
const narrowColumns: readonly Column[] = [
  { name: 'Session', width: '84px' },
  { name: 'Client' },
  { name: 'Time left', width: '178px', class: 'wide-only' },
];
const wideColumns: readonly Column[] = [
  ...narrowColumns,
  { name: 'Locks', width: '80px', class: 'number wide-only' },
  { name: 'Keys', width: '80px', class: 'number wide-only' },
];

function SessionTable({ selected, onViewportChange, sessions }: SessionTableProps): JSX.Element {
  const [viewport, setViewport] = useState({ first: 0, last: 0 });
  const times = useTimesLeft(sessions.slice(viewport.first, viewport.last + 1));
  const handleViewportChange = useCallback(
    (first: number, last: number) => {
      setViewport({ first, last });
      onViewportChange?.(first, last);
    },
    [onViewportChange],
  );
  const row = (item: LeaseInfo, index: number): JSX.Element => {
    const leftMs = times.get(item.id);
    const query = { show: 'sessions', session: `${item.id}` };
    return (
      <tr
        key={item.id}
        aria-rowindex={index + 2}
        class={item.id === selected ? 'selected' : ''}
        onClick={() => navigate('locks', query)}
      >
        <td>
          <a class="row-link mono" href={hrefTo('locks', query)}>
            {item.id}
          </a>
        </td>
        <td>{item.isSession ? <SessionClient {...item} /> : <span class="muted">standalone lease</span>}</td>
        <td class="wide-only">{leftMs === undefined ? null : <TimeLeft leftMs={leftMs} ttlMs={item.ttlMs} />}</td>
        {selected === null ? <td class="number wide-only">{formatCount(item.holds)}</td> : null}
        {selected === null ? <td class="number wide-only">{formatCount(item.keys)}</td> : null}
      </tr>
    );
  };
  return (
    <VirtualTable
      label="Sessions and leases"
      columns={selected === null ? wideColumns : narrowColumns}
      items={sessions}
      row={row}
      onViewportChange={handleViewportChange}
    />
  );
}
