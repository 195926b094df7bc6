import type { LockListing } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { NoneFound } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { SearchBox } from '../../design/controls.tsx';
import { formatCount } from '../../design/format.ts';
import { around } from '../../design/row-name.tsx';
import { type SortColumns, useSortOrder } from '../../design/sortable.tsx';
import { Since } from '../../design/time.tsx';
import { type Column, VirtualTable } from '../../design/virtual-scroll.tsx';
import { ListView } from '../../list-view.tsx';
import { namespaces } from '../../namespaces/coverage.ts';
import { Panel } from '../../panel.tsx';
import { chosenNamespace, searchText } from '../../router.ts';
import { hrefToLock, isStandby, LockLink, Requester } from './labels.tsx';
import { findLocks, listsAllLocks, useLockSearch, useLocks } from './queries.ts';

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
  const sort = useSortOrder(Object.keys(sortValues), (by) => by === 'Name' || by === 'Holder');
  const search = useLockSearch(searchText.value, sortValues, sort);
  const empty = (
    <NoneFound title={searchText.value === '' ? 'No locks in use' : 'No matching locks'} seesAll={listsAllLocks()}>
      To open a lock, election or semaphore that is not listed, search for its full name and press Enter.
    </NoneFound>
  );
  const side = <SearchBox class="side lock-search" label="Search locks" onEnter={openByName} />;
  return (
    <Panel
      title="In use"
      class={`lock-panel ${search === null ? '' : 'searching'}`}
      side={side}
      data={[search ?? list]}
    >
      <ListView list={list} search={search} empty={empty}>
        {(locks, onViewportChange) => (
          <VirtualTable
            label="In use"
            columns={columns}
            sort={sort}
            items={locks}
            row={(lock, index) => lockRow(lock, index, around(locks, index))}
            onViewportChange={onViewportChange}
          />
        )}
      </ListView>
      {may.value.unlistedLockKinds.length === 0 ? null : (
        <footer class="list-footer muted">
          Your roles name single locks, which cannot be listed. Search for a full name and press Enter.
        </footer>
      )}
    </Panel>
  );
}

/** A user who may read only one namespace need not choose it. Without any match, the page says that it is unknown. */
async function openByName(text: string, signal: AbortSignal): Promise<void> {
  const only = namespaces.value?.length === 1 && !may.value.readLock('lock', text) ? namespaces.value[0] : undefined;
  const prefix = chosenNamespace.value || (only ?? '');
  const name = text.startsWith(prefix) ? text : prefix + text;
  const [first, other] = await findLocks(name, text, signal);
  if (other === undefined) location.assign(hrefToLock(first?.kind ?? null, first?.name ?? name));
}

function lockRow(lock: LockListing, index: number, others: readonly LockListing[]): JSX.Element {
  const { delayed, holder, holding, kind, name, waiting } = lock;
  return (
    <tr key={`${kind} ${name}`} aria-rowindex={index + 2} onClick={() => location.assign(hrefToLock(kind, name))}>
      <td>
        <LockLink kind={kind} name={name} others={others.map((other) => other.name)} />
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
