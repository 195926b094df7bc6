import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { NoneFound, NoPermission } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { maxMatches, useScan } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { SearchBox } from '../../design/controls.tsx';
import { Failure } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Ago } from '../../design/time.tsx';
import { chosenNamespace, hrefTo, route, searchText as urlSearch } from '../../router.ts';
import { documentAt } from './document.ts';
import { DocumentDetail } from './document-detail.tsx';
import { documentLister, type LatestChange } from './listing.ts';
import { NewDocument } from './new-document.tsx';
import { StateBadge } from './state-badge.tsx';

export function ConfigPage(): JSX.Element {
  const document = documentAt(route.value.query['key'] ?? '');
  return (
    <>
      <div class="page-head">
        <h1>Configuration</h1>
        <NewDocument />
      </div>
      <div class={document === null ? 'stack' : 'split has-selection'}>
        <DocumentList selected={document?.key ?? null} />
        {document === null ? null : may.value.readKey(document.key) ? (
          <DocumentDetail key={document.key} document={document} />
        ) : (
          <NoPermission needs={`keys read ${document.key}`} />
        )}
      </div>
    </>
  );
}

function DocumentList({ selected }: { readonly selected: string | null }): JSX.Element {
  const [listDocuments] = useState(documentLister);
  const searchText = urlSearch.value;
  const { error, found, isDone } = useScan('documents', listDocuments, () => true);
  const shown = found
    .filter(({ document }) => document.key.toLowerCase().includes(searchText.toLowerCase()))
    .toSorted((a, b) => a.document.key.localeCompare(b.document.key));
  return (
    <section class="panel choices" aria-label="Documents">
      <header>
        <SearchBox label="Search documents" />
      </header>
      <Failure error={error} />
      {shown.length > 0 ? (
        <ul class="documents">
          {shown.map((change) => (
            <DocumentRow key={change.document.key} change={change} isSelected={change.document.key === selected} />
          ))}
        </ul>
      ) : isDone ? (
        <NoneFound title="No documents found" seesAll={may.value.readPrefix(chosenNamespace.value)}>
          Create one with “New document” or <code>conclave config set</code>.
        </NoneFound>
      ) : (
        <Loading />
      )}
      {found.length < maxMatches ? null : (
        <footer class="list-footer muted">
          Only the {formatCount(maxMatches)} documents that changed last are listed.
        </footer>
      )}
    </section>
  );
}

function DocumentRow({
  change,
  isSelected,
}: {
  readonly change: LatestChange;
  readonly isSelected: boolean;
}): JSX.Element {
  const { author, document, reason, release, time } = change;
  const show = release === null || release.state === 'completed' ? null : 'release';
  return (
    <li>
      <a href={hrefTo('config', { key: document.key, show })} aria-current={isSelected ? 'true' : undefined}>
        <strong class="mono">{document.key}</strong>
        <span>{release === null ? null : <StateBadge release={release} />}</span>
        <span class="truncate">
          {author ?? 'unknown'}
          <span class="muted">{reason === null ? null : `: ${reason}`}</span>
        </span>
        <span class="muted">{time === null ? null : <Ago timeMs={time.getTime()} />}</span>
      </a>
    </li>
  );
}
