import type { JSX } from 'preact';
import { NoneFound } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { useQuery } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { SearchBox, Segments } from '../../design/controls.tsx';
import { Cut } from '../../design/feedback.tsx';
import { Ago } from '../../design/time.tsx';
import { findName } from '../../find-name.ts';
import { PageHead, Panel } from '../../panel.tsx';
import { choiceOf, chosenNamespace, hrefWith, route, searchText } from '../../router.ts';
import { documentAt } from './document.ts';
import { DocumentDetail } from './document-detail.tsx';
import { documentLister, type LatestChange } from './listing.ts';
import { NewDocument } from './new-document.tsx';
import { StateBadge } from './state-badge.tsx';

const lists = { current: 'Current', deleted: 'Deleted' } as const;

export function ConfigPage(): JSX.Element {
  const document = documentAt(route.value.query['key'] ?? '');
  return (
    <>
      <PageHead page="config">
        <NewDocument />
      </PageHead>
      <div class={document === null ? 'stack' : 'split has-selection'}>
        <DocumentList selected={document?.key ?? null} />
        {document === null ? null : <DocumentDetail key={document.key} document={document} />}
      </div>
    </>
  );
}

function DocumentList({ selected }: { readonly selected: string | null }): JSX.Element {
  const [list, setList] = choiceOf('list', lists);
  const [search, isDeleted, namespace] = [searchText.value, list === 'deleted', chosenNamespace.value];
  const query = useQuery(`${list} ${search}`, documentLister(search, isDeleted), { idleMs: isDeleted ? 3_000 : 1_000 });
  const { isPartial = false, omitted = 0, rows } = query.value ?? {};
  const whole = documentAt(search)?.key ?? `${namespace}config/${search}`;
  const row = ({ author, document: { key }, reason, release, time }: LatestChange): JSX.Element => {
    const show = isDeleted ? 'history' : release === null || release.state === 'completed' ? null : 'release';
    return (
      <li key={key}>
        <a class="choice" href={hrefWith({ key, show, before: null })} aria-current={key === selected || undefined}>
          <strong class="mono">{key}</strong>
          <span>{release === null ? null : <StateBadge release={release} />}</span>
          <span class="truncate">
            {author ?? 'unknown'}
            <span class="muted">{reason === null ? null : `: ${reason}`}</span>
          </span>
          <span class="muted">{time === null ? null : <Ago timeMs={time.getTime()} />}</span>
        </a>
      </li>
    );
  };
  const open = async (text: string, signal: AbortSignal): Promise<void> => {
    const listed = (await documentLister(text, isDeleted)(signal)).rows.map(({ document }) => document.key);
    const named = listed.filter((key) => key === text || documentAt(key)?.name === text);
    const findExact = async () => (named.length === 1 ? named[0] : undefined);
    const [key, other] = await findName({ findExact, listAll: () => listed, isMatch: () => true });
    if (key !== undefined && other === undefined) location.assign(hrefWith({ key, before: null }));
  };
  const searchBox = <SearchBox class="grow" label="Search documents" onEnter={open} />;
  return (
    <Panel
      title="Documents"
      class="choices"
      data={[query]}
      header={searchBox}
      side={<Segments label="List" options={lists} value={list} onChange={setList} />}
    >
      {rows === undefined ? (
        <Loading />
      ) : rows.length > 0 ? (
        <ul class="documents">{rows.map(row)}</ul>
      ) : (
        <NoneFound title="No documents found" seesAll={may.value.readPrefix(namespace)}>
          {isDeleted ? undefined : 'Create one with “New document”.'}
        </NoneFound>
      )}
      <Cut shown={rows?.length ?? 0} total={(rows?.length ?? 0) + omitted} more={isPartial}>
        These changed last. Search to find the others.
      </Cut>
      {isDeleted ? (
        <footer class="list-footer muted">
          Only recent deletions are listed. For an older one,{' '}
          {search === '' ? (
            'search for its name'
          ) : (
            <a class="link" href={hrefWith({ key: whole, show: 'history' })}>
              open {whole}
            </a>
          )}
          .
        </footer>
      ) : null}
    </Panel>
  );
}
