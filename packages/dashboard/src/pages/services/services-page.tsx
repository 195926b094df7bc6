import type { JSX } from 'preact';
import { NoneFound } from '../../auth/no-permission.tsx';
import { maxMatches, useQuery } from '../../cluster/polling.ts';
import { SessionLink } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { SearchBox } from '../../design/controls.tsx';
import { Cut } from '../../design/feedback.tsx';
import { formatCountOf } from '../../design/format.ts';
import { SortHeader, useSort } from '../../design/sortable.tsx';
import { PageHead, Panel } from '../../panel.tsx';
import { matchesSearch, searchText } from '../../router.ts';
import { KeyLink } from '../keys/key-link.tsx';
import { readTimesLeft, type TimesLeft } from '../locks/queries.ts';
import { TimeLeft } from '../locks/session-detail.tsx';
import { type Announced, listAnnounced } from './announcements.ts';

/** Lists announced keys. The keys of one folder count as the instances of one service. */
export function ServicesPage(): JSX.Element {
  const query = useQuery('services', async (signal) => {
    const all = await listAnnounced(signal);
    const sessions = all.map(({ session }) => session);
    return { all, times: await readTimesLeft(sessions, signal) };
  });
  const needle = searchText.value;
  const found = query.value?.all.filter(({ key, preview }) => matchesSearch(needle, key, preview));
  const header = <SearchBox label="Search services" placeholder="Search by key or value" />;
  return (
    <>
      <PageHead page="services" />
      <Panel title="Instances" header={header} data={[query]}>
        {query.value === undefined ? (
          <Loading />
        ) : found?.length ? (
          <ServiceTable found={found} times={query.value.times} />
        ) : (
          <NoneFound title={needle === '' ? 'No services announced' : 'No matching services'}>
            A process appears here after it calls <code>client.announce('services/api/host-1', address)</code>.
          </NoneFound>
        )}
      </Panel>
    </>
  );
}

function ServiceTable({ found, times }: { found: readonly Announced[]; times: TimesLeft }): JSX.Element {
  const columns = {
    Instance: ({ key }: Announced) => key,
    Value: ({ preview }: Announced) => preview,
    Session: ({ session }: Announced) => session.id,
    'Time left': ({ session }: Announced) => times.get(session.id) ?? null,
  };
  const sort = useSort(found, columns, 'Instance');
  const serviceOf = ({ key }: Announced): string => key.replace(/[^/]*\/?$/, '');
  const [all, shown] = [Map.groupBy(found, serviceOf), sort.rows.slice(0, maxMatches)];
  return (
    <>
      <table class="table services">
        <thead>
          <tr>
            <SortHeader sort={sort} by="Instance" />
            <SortHeader sort={sort} by="Value" />
            <SortHeader sort={sort} by="Session" class="wide-only" />
            <SortHeader sort={sort} by="Time left" class="wide-only" width="260px" />
          </tr>
        </thead>
        {[...Map.groupBy(shown, serviceOf)].map(([prefix, instances]) => (
          <tbody key={prefix} aria-label={prefix || 'top level'}>
            <tr class="service">
              <td colSpan={2} class="long-name">
                <strong class="mono">{prefix || 'top level'}</strong>{' '}
                <span class="badge">{formatCountOf(all.get(prefix)?.length ?? 0, 'instance')}</span>
              </td>
              <td colSpan={2} class="wide-only" aria-hidden="true" />
            </tr>
            {instances.map(({ key, preview, session }) => (
              <tr key={session.id}>
                <td class="long-name" title={key}>
                  <KeyLink name={key} text={key.slice(prefix.length)} />
                </td>
                <td class="long-name">
                  {preview === null ? <span class="muted">no access</span> : <code>{preview}</code>}
                </td>
                <td class="wide-only">
                  <SessionLink id={session.id} info={session} />
                </td>
                <td class="wide-only">
                  <TimeLeft leftMs={times.get(session.id)} ttlMs={session.ttlMs} />
                </td>
              </tr>
            ))}
          </tbody>
        ))}
      </table>
      <Cut shown={shown.length} total={found.length}>
        Search to find the others.
      </Cut>
    </>
  );
}
