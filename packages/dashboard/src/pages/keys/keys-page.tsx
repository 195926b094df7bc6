import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { MissingGrant, NoneFound, NoPermission } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { TargetDialog } from '../../change-dialog.tsx';
import { useQuery } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { SearchBox, TextField } from '../../design/controls.tsx';
import { Empty, Failure } from '../../design/feedback.tsx';
import { formatCount, formatCountOf } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { VirtualList } from '../../design/virtual-scroll.tsx';
import { hidesJobKeys, JobInternalsToggle } from '../../job-internals.tsx';
import { coveredPart, isCovered } from '../../namespaces/coverage.ts';
import { chosenNamespace, hrefTo, navigate, route, searchText as urlSearch } from '../../router.ts';
import type { Item } from './folder-listing.ts';
import { KeyDetail } from './key-detail.tsx';
import { formatKey, parseKey } from './key-name.ts';
import { countKeys, useFolderListing, useSearch } from './queries.ts';
import { UnknownPrefix } from './unknown-prefix.tsx';

const rowHeight = 30;

export function KeysPage(): JSX.Element {
  const { key = null, prefix: requested = '' } = route.value.query;
  const prefix = coveredPart(requested) ?? chosenNamespace.value;
  const [isAdding, setAdding] = useState(false);
  return (
    <>
      <div class="page-head">
        <h1>Keys</h1>
        <div class="toolbar side">
          <JobInternalsToggle noun="keys" />
          <a class="button" href={hrefTo('events', { prefix })}>
            <Icon name="events" />
            Watch live
          </a>
          {may.value.writeUnder(prefix) ? (
            <button type="button" class="button" onClick={() => setAdding(true)}>
              <Icon name="add" />
              New key
            </button>
          ) : null}
        </div>
      </div>
      <UnknownPrefix prefix={prefix} mayBeNew />
      <div class={`split ${key === null ? '' : 'has-selection'}`}>
        <KeyList key={`${hidesJobKeys(prefix)} ${prefix}`} prefix={prefix} selected={key} />
        {key === null ? (
          <section class="panel wide-only">
            <Empty title="Select a key">Its value and history appear here.</Empty>
          </section>
        ) : may.value.readKey(key) ? (
          <KeyDetail key={key} name={key} back={hrefTo('keys', { prefix })} />
        ) : (
          <NoPermission needs={`keys read ${key}`} />
        )}
      </div>
      {isAdding ? <NewKey prefix={prefix} onClose={() => setAdding(false)} /> : null}
    </>
  );
}

function NewKey({ onClose, prefix }: { readonly prefix: string; readonly onClose: () => void }): JSX.Element {
  const [name, setName] = useState(prefix);
  const open = async (): Promise<void> => {
    if (!may.value.writeKey(name)) throw new Error(`Your roles do not allow you to write ${name}.`);
    navigate('keys', { prefix, key: name });
  };
  return (
    <TargetDialog
      target={name}
      title="New key"
      action="Continue"
      disabled={name === ''}
      onClose={onClose}
      onSubmit={open}
    >
      <TextField
        label="Key"
        hint="Use the config/ prefix for configuration documents."
        value={name}
        onInput={setName}
      />
    </TargetDialog>
  );
}

interface KeyListProps {
  readonly prefix: string;
  readonly selected: string | null;
}

function KeyList({ selected, prefix }: KeyListProps): JSX.Element {
  const searchText = urlSearch.value;
  const listing = useFolderListing(prefix);
  const search = useSearch(prefix, searchText);
  const isSearch = searchText !== '';
  const items = isSearch ? search.found : (listing.rows ?? []);
  const isSearchOver = search.isDone || search.error !== null;
  const prefixLength = parseKey(prefix).length;
  const row = ({ kind, start }: Item): JSX.Element => {
    const name = formatKey(start);
    const isFolder = kind === 'folder';
    const query = isFolder ? { prefix: name } : { prefix, key: name };
    return (
      <li key={name}>
        <a class="key-row" href={hrefTo('keys', query)} aria-current={name === selected ? 'true' : undefined}>
          <Icon name={kind} />
          <span class="mono truncate">{formatKey(start.subarray(prefixLength))}</span>
          {isFolder ? <FolderCount name={name} /> : null}
        </a>
      </li>
    );
  };
  return (
    <section class="panel choices" aria-label="Keys">
      <header>
        <Breadcrumbs prefix={prefix} />
        <SearchBox label="Search keys" placeholder={prefix === '' ? 'Search all keys' : `Search in ${prefix}`} />
      </header>
      <Failure error={isSearch ? search.error : listing.error} />
      {items.length === 0 ? (
        <NoKeys prefix={prefix} isSearch={isSearch} isLoaded={isSearch ? search.isDone : listing.isComplete} />
      ) : (
        <VirtualList
          label={isSearch ? 'Keys found' : 'Keys and folders'}
          items={items}
          rowHeight={rowHeight}
          row={row}
          onViewportChange={isSearch ? undefined : listing.onViewportChange}
        />
      )}
      <footer class="list-footer muted" aria-live="polite" hidden={may.value.readableRanges(prefix).length === 0}>
        {isSearch
          ? `${formatCount(search.found.length)} found in ${formatCount(search.scanned)} keys${isSearchOver ? '' : '…'}`
          : listing.keys === null
            ? 'Counting…'
            : `${formatCountOf(listing.keys, 'key')}${prefix === '' ? '' : ` under ${prefix}`}`}
        {may.value.readPrefix(prefix) ? null : ' · showing only the keys that you may read'}
        {hidesJobKeys(prefix) ? ' · counts include the keys of jobs' : null}
      </footer>
    </section>
  );
}

function FolderCount({ name }: { readonly name: string }): JSX.Element {
  const { value } = useQuery(`count ${name}`, (signal) => countKeys(name, signal));
  return <span class="muted side">{value === undefined ? '' : formatCount(value.count)}</span>;
}

interface NoKeysProps {
  readonly prefix: string;
  readonly isLoaded: boolean;
  readonly isSearch: boolean;
}

function NoKeys({ isLoaded, isSearch, prefix }: NoKeysProps): JSX.Element {
  if (may.value.readableRanges(prefix).length === 0) return <MissingGrant needs={`keys read ${prefix}`} />;
  if (!isLoaded) return <Loading />;
  const seesAll = may.value.readPrefix(prefix);
  if (isSearch) return <NoneFound title="No matching keys" seesAll={seesAll} />;
  if (!may.value.writeUnder(prefix)) return <NoneFound title="No keys to show" seesAll={seesAll} />;
  return <NoneFound title="No keys yet">Select “New key” to create one.</NoneFound>;
}

function Breadcrumbs({ prefix }: { readonly prefix: string }): JSX.Element {
  const steps = prefix.split(/(?<=\/)/).filter((step) => step !== '');
  const folders = ['', ...steps.map((_, index) => steps.slice(0, index + 1).join(''))].filter(isCovered);
  return (
    <nav class="path mono" aria-label="Prefix">
      {folders.map((folder, index) => (
        <a key={folder} href={hrefTo('keys', { prefix: folder || null })}>
          {folder.slice(folders[index - 1]?.length) || 'all/'}
        </a>
      ))}
    </nav>
  );
}
