import type { LockListing } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { NoneFound } from '../../auth/no-permission.tsx';
import { SearchBox } from '../../design/controls.tsx';
import { formatCount } from '../../design/format.ts';
import { type SortColumns, useSortOrder } from '../../design/sortable.tsx';
import { Since } from '../../design/time.tsx';
import { type Column, VirtualTable } from '../../design/virtual-scroll.tsx';
import { ListView } from '../../list-view.tsx';
import { navigate, searchText as urlSearch } from '../../router.ts';
import { isStandby, LockLink, Requester } from './labels.tsx';
import { listsAllLocks, useLockSearch, useLocks } from './queries.ts';

/** A narrow list drops columns, so that names stay readable. See locks.css. */
const columns: readonly Column[] = [
  { name: 'Name' },
  { name: 'Waiting', width: '100px', class: 'number' },
  { name: 'Held for', width: '120px', class: 'number wide-only' },
  { name: 'Holder', class: 'wide-only' },
  { name: 'Fence', width: '110px', class: 'number widest-only' },
];

const sortValues: SortColumns<LockListing, string> = {
  Name: ({ name }) => name,
  Waiting: (lock) => (isStandby(lock) ? 0 : lock.waiting),
  'Held for': ({ holder }) => (holder === null ? null : -holder.since.getTime()),
  Holder: ({ holder }) => holder?.process ?? holder?.owner ?? null,
  Fence: ({ holder }) => holder?.fence ?? null,
};

/** Lists the locks, elections and semaphores in use. */
export function LockList(): JSX.Element {
  const list = useLocks();
  const searchText = urlSearch.value;
  const sort = useSortOrder(Object.keys(sortValues), (by) => by === 'Name' || by === 'Holder');
  const search = useLockSearch(searchText, sortValues, sort);
  const isSearch = searchText !== '';
  const seesAll = listsAllLocks();
  const empty = isSearch ? (
    <NoneFound title="No matching locks" seesAll={seesAll}>
      Press Enter to see the history of a lock with this exact name.
    </NoneFound>
  ) : (
    <NoneFound title="No locks in use" seesAll={seesAll}>
      Locks, elections and semaphores appear here while they are in use.
    </NoneFound>
  );
  const open = (event: Event): void => {
    event.preventDefault();
    const first = search?.found[0];
    if (isSearch) navigate('locks', { kind: first?.kind ?? 'lock', lock: first?.name ?? searchText });
  };
  return (
    <section class={`panel lock-panel ${search === null ? '' : 'searching'}`} aria-labelledby="in-use">
      <header>
        <h2 id="in-use">In use</h2>
        <form class="side lock-search" onSubmit={open}>
          <SearchBox label="Search locks" />
        </form>
      </header>
      <ListView list={list} search={search} empty={empty}>
        {(locks, onViewportChange) => (
          <VirtualTable
            label="In use"
            columns={columns}
            sort={sort}
            items={locks}
            row={lockRow}
            onViewportChange={onViewportChange}
          />
        )}
      </ListView>
    </section>
  );
}

function lockRow(lock: LockListing, index: number): JSX.Element {
  const { delayed, holder, holding, kind, name, waiting } = lock;
  return (
    <tr key={`${kind} ${name}`} aria-rowindex={index + 2} onClick={() => navigate('locks', { kind, lock: name })}>
      <td>
        <LockLink kind={kind} name={name} />
      </td>
      <td class="number">
        {waiting === 0 ? (
          <span class="muted">0</span>
        ) : isStandby(lock) ? (
          <span class="muted">{formatCount(waiting)} standby</span>
        ) : (
          <strong>{formatCount(waiting)}</strong>
        )}
      </td>
      <td class="number wide-only">{holder === null ? '–' : <Since timeMs={holder.since.getTime()} />}</td>
      <td class="muted wide-only">
        {delayed ? <span class="badge warn">release delayed</span> : null}{' '}
        {holder === null ? 'none' : <Requester of={holder} />}
        {holding > 1 ? ` and ${formatCount(holding - 1)} more` : null}
      </td>
      <td class="muted number mono widest-only">{holder === null ? '–' : formatCount(holder.fence)}</td>
    </tr>
  );
}
