import type { LockListing } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { NoneFound, NoPermission } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { SessionLink } from '../../cluster/sessions.tsx';
import { SearchBox } from '../../design/controls.tsx';
import { formatCount } from '../../design/format.ts';
import { Since } from '../../design/time.tsx';
import { type Column, type OnViewportChange, VirtualTable } from '../../design/virtual-scroll.tsx';
import { ListView } from '../../list-view.tsx';
import { hrefTo, navigate, route } from '../../router.ts';
import { LockDetail } from './lock-detail.tsx';
import { LockLookup } from './lock-lookup.tsx';
import { kinds, listsAllLocks, listsAnyLocks, useLocks, useLocksWhere } from './queries.ts';

/** Lists the locks, elections and semaphores in use, next to the details of the selected one. */
export function LockList(): JSX.Element {
  const { kind: kindName = '', lock = null } = route.value.query;
  const kind = Object.hasOwn(kinds, kindName) ? (kindName as keyof typeof kinds) : 'lock';
  const { unlistedLockKinds } = may.value;
  return (
    <div class={lock === null ? 'stack' : 'split has-selection'}>
      <div class="stack choices">
        {unlistedLockKinds.length === 0 ? null : <LockLookup />}
        {listsAnyLocks() ? <LocksInUse kind={kind} lock={lock} /> : null}
      </div>
      {lock === null ? null : may.value.readLock(kind, lock) ? (
        <LockDetail key={`${kind} ${lock}`} kind={kind} name={lock} />
      ) : (
        <NoPermission needs={`${kind}s read ${lock}`} />
      )}
    </div>
  );
}

function LocksInUse({ kind, lock }: { readonly kind: string; readonly lock: string | null }): JSX.Element {
  const list = useLocks();
  const [searchText, setSearchText] = useState('');
  const needle = searchText.toLowerCase();
  const isSearch = searchText !== '';
  const search = useLocksWhere(isSearch ? needle : null, ({ name }) => name.toLowerCase().includes(needle));
  const seesAll = listsAllLocks();
  const empty = isSearch ? (
    <NoneFound title="No matching locks" seesAll={seesAll}>
      Press Enter to see the past holders of a lock with this exact name.
    </NoneFound>
  ) : (
    <NoneFound title="No locks in use" seesAll={seesAll}>
      Locks, elections and semaphores appear here while they are in use.
    </NoneFound>
  );
  const open = (event: Event): void => {
    event.preventDefault();
    const [first] = search.found;
    if (isSearch) navigate('locks', { kind: first?.kind ?? 'lock', lock: first?.name ?? searchText });
  };
  return (
    <section class="panel lock-list" aria-label="Locks, elections and semaphores">
      <header>
        <form class="search" onSubmit={open}>
          <SearchBox label="Search locks" onSearch={setSearchText} />
        </form>
      </header>
      <ListView list={list} search={isSearch ? search : null} empty={empty}>
        {(locks, onViewportChange) => (
          <LockTable
            locks={locks}
            isSelected={(item) => item.name === lock && item.kind === kind}
            onViewportChange={onViewportChange}
          />
        )}
      </ListView>
    </section>
  );
}

interface LockTableProps {
  readonly locks: readonly LockListing[];
  readonly isSelected: (lock: LockListing) => boolean;
  readonly onViewportChange: OnViewportChange | undefined;
}

/** A narrow list drops columns, so that names stay readable. See locks.css. */
const columns: readonly Column[] = [
  { name: 'Name' },
  { name: 'Kind', width: '100px', class: 'wide-only' },
  { name: 'Holder', class: 'wide-only' },
  { name: 'Held for', width: '110px', class: 'widest-only' },
  { name: 'Fence', width: '110px', class: 'number widest-only' },
  { name: 'Waiting', width: '78px', class: 'number' },
];

function LockTable({ isSelected, locks, onViewportChange }: LockTableProps): JSX.Element {
  const row = (lock: LockListing, index: number): JSX.Element => {
    const { delayed, holder, holding, kind, name, waiting } = lock;
    return (
      <tr
        key={`${kind} ${name}`}
        aria-rowindex={index + 2}
        class={isSelected(lock) ? 'selected' : ''}
        onClick={() => navigate('locks', { kind, lock: name })}
      >
        <td class="mono">
          <a class="row-link" href={hrefTo('locks', { kind, lock: name })} title={name}>
            {name}
          </a>
        </td>
        <td class="muted wide-only">{kinds[kind]}</td>
        <td class="wide-only">
          {delayed ? <span class="badge warn">release delayed</span> : null}
          {holder === null ? (
            <span class="muted">none</span>
          ) : (
            <SessionLink id={holder.session} owner={holder.owner} process={holder.process} />
          )}
          {holding > 1 ? <span class="muted"> and {formatCount(holding - 1)} more</span> : null}
        </td>
        <td class="widest-only">{holder === null ? '–' : <Since timeMs={holder.since.getTime()} />}</td>
        <td class="number mono widest-only">{holder === null ? '–' : formatCount(holder.fence)}</td>
        <td class="number">{waiting === 0 ? <span class="muted">0</span> : formatCount(waiting)}</td>
      </tr>
    );
  };
  return <VirtualTable label="In use" columns={columns} items={locks} row={row} onViewportChange={onViewportChange} />;
}
