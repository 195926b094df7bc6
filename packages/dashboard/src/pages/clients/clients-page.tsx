import { inspectMember } from '@conclave/client/internal';
import type { ClientDetails, MemberDetails } from '@conclave/protocol';
import type { JSX } from 'preact';
import { client } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { formatLabels, sessionText, WholeClusterNote } from '../../cluster/sessions.tsx';
import { status } from '../../cluster/status.ts';
import { Loading } from '../../connection-status.tsx';
import { SearchBox, Segments } from '../../design/controls.tsx';
import { Callout, Cut, Empty } from '../../design/feedback.tsx';
import { formatBytes, formatCount, formatCountOf } from '../../design/format.ts';
import { SortHeader, useSort } from '../../design/sortable.tsx';
import { Since } from '../../design/time.tsx';
import { MemberLabel } from '../../member-label.tsx';
import { PageHead, Panel } from '../../panel.tsx';
import { choiceOf, matchesSearch, searchText } from '../../router.ts';

interface ConnectedClient extends ClientDetails {
  readonly member: number;
  /** The labels that identify the client's process, or an empty string. */
  readonly process: string;
}

const filters = { all: 'All', slow: 'Slow' } as const;

export function ClientsPage(): JSX.Element {
  const all = status.value?.members ?? [];
  const members = all.filter(({ role }) => role !== 'unreachable').map(({ id }) => id);
  const query = useQuery(members.join(' ') || null, (signal) => inspectAll(members, signal), { isDirect: true });
  const { value: details } = query;
  const [mode, setMode] = choiceOf('filter', filters);
  const unresponsive =
    details === undefined ? [] : all.filter(({ id }) => !details.some(({ member }) => member === id));
  const connected = (details ?? []).flatMap(({ clients, member }) =>
    clients.map((connection) => ({ ...connection, member, process: describeProcess(connection) })),
  );
  const shown = connected
    .filter((connection) => mode === 'all' || isSlow(connection))
    .filter(({ address, author, process }) => matchesSearch(searchText.value, author, process, address))
    .toSorted(
      (a, b) => b.revisionsBehind - a.revisionsBehind || b.bufferedBytes - a.bufferedBytes || a.sinceMs - b.sinceMs,
    );
  const total = (details ?? []).reduce((sum, { connections }) => sum + connections, 0);
  const header = <SearchBox label="Search clients" placeholder="Search by name, process or address" />;
  return (
    <>
      <PageHead page="clients">
        <Segments label="Filter" options={filters} value={mode} onChange={setMode} />
      </PageHead>
      <Panel title="Connections" header={header} data={[query]} isDirect>
        <WholeClusterNote noun="Connections" />
        {unresponsive.length === 0 ? null : (
          <Callout tone="warn">
            No response from {unresponsive.map(({ id }) => `member ${id}`).join(' and ')}. This list may be incomplete.
          </Callout>
        )}
        {details === undefined ? (
          <Loading />
        ) : shown.length === 0 ? (
          <Empty title={mode === 'slow' ? 'No slow clients' : 'No matching clients'} />
        ) : (
          <ClientTable clients={shown} />
        )}
        {total === 0 ? null : <footer class="list-footer muted">{formatCountOf(total, 'connection')}</footer>}
        <Cut shown={connected.length} total={total}>
          The list and its search cover only the slowest and busiest.
        </Cut>
      </Panel>
    </>
  );
}

/** Omits members that do not respond, and fails if none does. */
async function inspectAll(members: readonly number[], signal: AbortSignal): Promise<readonly MemberDetails[]> {
  const calls = members.map(async (member) => inspectMember(client, { member, signal }));
  const results = await Promise.allSettled(calls);
  if (results.every(({ status: outcome }) => outcome === 'rejected')) await calls[0];
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
}

/** Browsers cannot label a connection, but can label their sessions. */
function describeProcess({ labels, session }: ClientDetails): string {
  if (labels !== '') return formatLabels(Object.fromEntries(new URLSearchParams(labels)));
  return session === null ? '' : sessionText(session);
}

function isSlow({ bufferedBytes, watchesBehind }: ClientDetails): boolean {
  return watchesBehind > 0 || bufferedBytes > 0;
}

function ClientTable({ clients }: { readonly clients: readonly ConnectedClient[] }): JSX.Element {
  const sort = useSort(clients, {
    Client: ({ author, process }) => `${author ?? ''} ${process}`.trim(),
    Address: ({ address }) => address,
    Member: ({ member }) => `${member}`,
    'Connected for': ({ sinceMs }) => -sinceMs,
    Sessions: ({ sessions }) => sessions,
    Watches: ({ watches }) => watches,
    'Watch lag': ({ revisionsBehind }) => revisionsBehind,
    'Send buffer': ({ bufferedBytes }) => bufferedBytes,
    'In flight': ({ pending }) => pending,
  });
  return (
    <div class="scroll-x">
      <table class="table">
        <thead>
          <tr>
            <SortHeader sort={sort} by="Client" />
            <SortHeader sort={sort} by="Address" class="wide-only" />
            <SortHeader sort={sort} by="Member" class="wide-only" />
            <SortHeader sort={sort} by="Connected for" class="number wide-only" />
            <SortHeader sort={sort} by="Sessions" class="number wide-only" />
            <SortHeader sort={sort} by="Watches" class="number wide-only" />
            <SortHeader sort={sort} by="Watch lag" class="number" />
            <SortHeader sort={sort} by="Send buffer" class="number" />
            <SortHeader sort={sort} by="In flight" class="number wide-only" />
          </tr>
        </thead>
        <tbody>
          {sort.rows.map((connection) => (
            <tr key={`${connection.member} ${connection.address ?? ''} ${connection.sinceMs}`}>
              <td class="long-name">
                <strong>{connection.author}</strong>
                <p class="muted">
                  <bdi>{connection.process || (connection.author === null ? 'unnamed' : null)}</bdi>
                </p>
              </td>
              <td class="mono muted wide-only">{connection.address ?? '–'}</td>
              <td class="wide-only">
                <MemberLabel id={connection.member} />
              </td>
              <td class="number wide-only">
                <Since timeMs={connection.sinceMs} />
              </td>
              <td class="number wide-only">{formatCount(connection.sessions)}</td>
              <td class="number wide-only">{formatCount(connection.watches)}</td>
              <td class="number">
                {connection.watchesBehind === 0 ? (
                  <span class="muted">–</span>
                ) : (
                  <span class="badge warn">{formatCountOf(connection.revisionsBehind, 'revision')}</span>
                )}
              </td>
              <td class="number">
                {connection.bufferedBytes === 0 ? <span class="muted">–</span> : formatBytes(connection.bufferedBytes)}
              </td>
              <td class="number wide-only">{formatCount(connection.pending)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
