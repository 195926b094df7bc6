import type { JSX } from 'preact';
import { useCallback, useState } from 'preact/hooks';
import { MissingGrant, NoneFound } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { TargetDialog } from '../../change-dialog.tsx';
import { maxMatches } from '../../cluster/polling.ts';
import { useRead } from '../../cluster/use-read.ts';
import { Loading } from '../../connection-status.tsx';
import { AddButton, SearchBox, TextField } from '../../design/controls.tsx';
import { Cut, Empty } from '../../design/feedback.tsx';
import { formatCount, formatCountOf } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { around, RowName } from '../../design/row-name.tsx';
import { VirtualList } from '../../design/virtual-scroll.tsx';
import { hidesJobKeys, JobInternalsToggle } from '../../job-internals.tsx';
import { coveredPart, isCovered } from '../../namespaces/coverage.ts';
import { PageHead, Panel } from '../../panel.tsx';
import { chosenNamespace, hrefTo, hrefWith, route, searchText } from '../../router.ts';
import type { Item } from './folder-listing.ts';
import { KeyDetail } from './key-detail.tsx';
import { formatKey, parseKey } from './key-name.ts';
import { countKeys, findKey, useFolderListing, useSearch } from './queries.ts';
import { UnknownPrefix } from './unknown-prefix.tsx';

const rowHeight = 30;

export function KeysPage(): JSX.Element {
  const { key = null, prefix: requested = '' } = route.value.query;
  const prefix = coveredPart(requested) ?? chosenNamespace.value;
  const [isAdding, setAdding] = useState(false);
  return (
    <>
      <PageHead page="keys">
        <div class="toolbar side">
          <JobInternalsToggle noun="keys" />
          <a class="button" href={hrefTo('events', { prefix })}>
            <Icon name="events" />
            Watch live
          </a>
          {may.value.writeUnder(prefix) ? <AddButton text="New key" onClick={() => setAdding(true)} /> : null}
        </div>
      </PageHead>
      <div class={`split ${key === null ? '' : 'has-selection'}`}>
        <KeyList key={`${hidesJobKeys(prefix)} ${prefix}`} prefix={prefix} selected={key} />
        {key === null ? (
          <section class="panel wide-only">
            <Empty title="Select a key">Its value and history appear here.</Empty>
          </section>
        ) : (
          <KeyDetail key={key} name={key} />
        )}
      </div>
      {isAdding ? <NewKey prefix={prefix} onClose={() => setAdding(false)} /> : null}
    </>
  );
}

function NewKey({ onClose, prefix }: { readonly prefix: string; readonly onClose: () => void }): JSX.Element {
  const [name, setName] = useState(prefix);
  // The name is text, but the folder in which it starts may be binary.
  const folder = name.startsWith(prefix) ? prefix : '';
  const key = formatKey(Uint8Array.of(...parseKey(folder), ...new TextEncoder().encode(name.slice(folder.length))));
  const open = async (): Promise<void> => {
    if (!may.value.writeKey(key)) throw new Error(`Your roles do not allow you to write ${key}.`);
    location.hash = hrefWith({ key, show: null, before: null });
  };
  return (
    <TargetDialog
      target={key}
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

function KeyList({ prefix, selected }: { readonly prefix: string; readonly selected: string | null }): JSX.Element {
  const listing = useFolderListing(prefix);
  const search = useSearch(prefix, searchText.value);
  const isSearch = searchText.value !== '';
  const items = isSearch ? search.found : (listing.rows ?? []);
  const [[first, last], setViewport] = useState([0, 0]);
  const onViewportChange = useCallback((from: number, to: number): void => {
    setViewport([from, to]);
    listing.onViewportChange(from, to);
  }, []);
  const folders = items
    .slice(first, last + 1)
    .flatMap(({ kind, start }) => (kind === 'folder' ? formatKey(start) : []));
  const sizes = useRead(folders.join('\n'), async (signal) => countKeys(folders, signal), folders.length > 0);
  const shorten = (key: Uint8Array): string => formatKey(key.subarray(parseKey(prefix).length));
  const row = ({ kind, start }: Item, index: number): JSX.Element => {
    const name = formatKey(start);
    const count = sizes.value?.counts.get(name);
    const href = hrefWith({ ...(kind === 'folder' ? { prefix: name, key: null } : { key: name }), before: null });
    return (
      <li key={name}>
        <a class="key-row choice" href={href} title={name} aria-current={name === selected ? 'true' : undefined}>
          <Icon name={kind} />
          <RowName name={shorten(start)} others={around(items, index).map((other) => shorten(other.start))} />
          {kind === 'folder' && count !== undefined ? <span class="muted side">{formatCount(count)}</span> : null}
        </a>
      </li>
    );
  };
  const open = async (text: string, signal: AbortSignal): Promise<void> => {
    const key = await findKey(prefix, text, signal);
    if (key !== null) location.assign(hrefWith({ key, before: null }));
  };
  const header = (
    <>
      <Breadcrumbs prefix={prefix} />
      <SearchBox
        label="Search keys"
        placeholder={prefix === '' ? 'Search all keys' : `Search in ${prefix}`}
        onEnter={open}
      />
    </>
  );
  return (
    <Panel title="Keys" class="choices" header={header} data={isSearch ? [search] : [listing, sizes]}>
      <UnknownPrefix prefix={prefix} mayBeNew />
      {items.length === 0 ? (
        <NoKeys prefix={prefix} isSearch={isSearch} isLoaded={isSearch ? search.isDone : listing.isComplete} />
      ) : (
        <VirtualList
          label={isSearch ? 'Keys found' : 'Keys and folders'}
          items={items}
          rowHeight={rowHeight}
          row={row}
          onViewportChange={isSearch ? undefined : onViewportChange}
        />
      )}
      {isSearch ? <Cut shown={items.length} total={items.length} more={items.length === maxMatches} /> : null}
      <footer class="list-footer muted" aria-live="polite" hidden={may.value.readableRanges(prefix).length === 0}>
        {isSearch
          ? `${formatCount(search.found.length)} found in ${formatCount(search.scanned)} keys${search.isDone ? '' : '…'}`
          : listing.keys === null
            ? 'Counting…'
            : `${formatCountOf(listing.keys, 'key')}${prefix === '' ? '' : ` under ${prefix}`}`}
        {may.value.readPrefix(prefix) ? null : ' · showing only the keys that you may read'}
        {hidesJobKeys(prefix) ? ' · counts include the keys of jobs' : null}
      </footer>
    </Panel>
  );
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
  const hint = may.value.writeUnder(prefix) ? 'Select “New key” to create one.' : undefined;
  return (
    <NoneFound title="No keys to show" seesAll={seesAll}>
      {hint}
    </NoneFound>
  );
}

function Breadcrumbs({ prefix }: { readonly prefix: string }): JSX.Element {
  const steps = prefix.split(/(?<=\/)/).filter((step) => step !== '');
  const folders = ['', ...steps.map((_, index) => steps.slice(0, index + 1).join(''))].filter(isCovered);
  return (
    <nav class="path mono" aria-label="Prefix">
      {folders.map((folder, index) => (
        <a key={folder} href={hrefWith({ prefix: folder || null, key: null })}>
          {folder.slice(folders[index - 1]?.length) || 'all/'}
        </a>
      ))}
    </nav>
  );
}
