import { type LeaseInfo, listLeases } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useCallback, useRef, useState } from 'preact/hooks';
import { NoneFound } from '../../auth/no-permission.tsx';
import { client } from '../../cluster/connection.ts';
import { useQuery, useScan } from '../../cluster/polling.ts';
import { formatLabels, SessionClient, WholeClusterNote } from '../../cluster/sessions.tsx';
import { usePagedList } from '../../cluster/use-paged-list.ts';
import { SearchBox } from '../../design/controls.tsx';
import { formatCount } from '../../design/format.ts';
import { type Column, type OnViewportChange, VirtualTable } from '../../design/virtual-scroll.tsx';
import { ListView } from '../../list-view.tsx';
import { Panel } from '../../panel.tsx';
import { hrefWith, matchesSearch, route, searchText } from '../../router.ts';
import { readTimesLeft } from './queries.ts';
import { SessionDetail, TimeLeft } from './session-detail.tsx';

/** Lists sessions and leases with their remaining TTL. */
export function SessionList(): JSX.Element {
  const { session = '' } = route.value.query;
  const selected = /^[1-9]\d{0,14}$/.test(session) ? Number(session) : null;
  const list = usePagedList<LeaseInfo>(
    (after, call) => listLeases(client, { ...call, after: after?.id ?? 0 }),
    (a, b) => a.id - b.id,
  );
  const needle = searchText.value;
  const search = useScan(
    needle || null,
    (signal) => listLeases(client, { signal }),
    ({ id, metadata, owner }) => matchesSearch(needle, id, owner, formatLabels(metadata)),
  );
  const empty = (
    <NoneFound title={needle ? 'No matching sessions' : 'No sessions'}>
      A client opens a session with its first lock or write.
    </NoneFound>
  );
  const header = <SearchBox label="Search sessions" placeholder="Search by ID, principal or label" />;
  return (
    <div class={selected === null ? 'stack' : 'split has-selection'}>
      <Panel title="Sessions" class="choices" header={header} data={[needle ? search : list]}>
        <WholeClusterNote noun="Sessions" />
        <ListView list={list} search={needle ? search : null} empty={empty}>
          {(sessions, onViewportChange) => (
            <SessionTable sessions={sessions} selected={selected} onViewportChange={onViewportChange} />
          )}
        </ListView>
      </Panel>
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
  { name: 'Time left', width: '230px', class: 'wide-only' },
];
const wideColumns: readonly Column[] = [
  ...narrowColumns,
  { name: 'Locks', width: '80px', class: 'number wide-only' },
  { name: 'Keys', width: '80px', class: 'number wide-only' },
];

function SessionTable({ selected, onViewportChange, sessions }: SessionTableProps): JSX.Element {
  const [viewport, setViewport] = useState({ first: 0, last: 0 });
  // The query keeps its key, so that scrolling neither makes requests nor blanks the rows.
  const visible = useRef(sessions);
  visible.current = sessions.slice(viewport.first, viewport.last + 1);
  const { value: times } = useQuery('times', (signal) => readTimesLeft(visible.current, signal));
  const handleViewportChange = useCallback(
    (first: number, last: number) => {
      setViewport({ first, last });
      onViewportChange?.(first, last);
    },
    [onViewportChange],
  );
  const row = (item: LeaseInfo, index: number): JSX.Element => {
    const href = hrefWith({ session: `${item.id}` });
    return (
      <tr
        key={item.id}
        aria-rowindex={index + 2}
        class={item.id === selected ? 'selected' : ''}
        onClick={() => location.assign(href)}
      >
        <td>
          <a class="row-link mono" href={href}>
            {item.id}
          </a>
        </td>
        <td>{item.isSession ? <SessionClient {...item} /> : <span class="muted">standalone lease</span>}</td>
        <td class="wide-only">
          <TimeLeft leftMs={times?.get(item.id)} ttlMs={item.ttlMs} />
        </td>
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
