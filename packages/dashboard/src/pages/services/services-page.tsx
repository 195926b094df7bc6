import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { NoneFound } from '../../auth/no-permission.tsx';
import { maxMatches, useScan } from '../../cluster/polling.ts';
import { SessionLink } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { SearchBox } from '../../design/controls.tsx';
import { Callout, Failure } from '../../design/feedback.tsx';
import { formatCount, formatCountOf } from '../../design/format.ts';
import { SortHeader, useSort } from '../../design/sortable.tsx';
import { searchText as urlSearch } from '../../router.ts';
import { KeyLink } from '../keys/key-link.tsx';
import { useTimesLeft } from '../locks/queries.ts';
import { TimeLeft } from '../locks/session-detail.tsx';
import { type Announced, listAnnounced } from './announcements.ts';

const collator = new Intl.Collator('en-US', { numeric: true });

/** Lists announced keys. The keys of one folder count as the instances of one service. */
export function ServicesPage(): JSX.Element {
  const searchText = urlSearch.value;
  const needle = searchText.toLowerCase();
  const { error, found, isDone } = useScan(needle, listAnnounced, ({ key, preview }) =>
    `${key} ${preview ?? ''}`.toLowerCase().includes(needle),
  );
  const timesLeft = useTimesLeft(found.map(({ session }) => session));
  const sorted = found.toSorted((a, b) => collator.compare(a.key, b.key));
  const services = Map.groupBy(sorted, ({ key }) => key.replace(/[^/]*\/?$/, ''));
  return (
    <>
      <div class="page-head">
        <h1>Services</h1>
        <SearchBox class="side service-search" label="Search services" placeholder="Search by key or value" />
      </div>
      <Failure error={error} />
      {found.length < maxMatches ? null : (
        <Callout tone="warn">Showing the first {formatCount(maxMatches)} instances. Search to find the others.</Callout>
      )}
      {[...services].map(([prefix, instances]) => (
        <Service key={prefix} prefix={prefix} instances={instances} timesLeft={timesLeft} />
      ))}
      {found.length > 0 ? null : (
        <section class="panel">
          {isDone ? (
            <NoneFound title={needle === '' ? 'No services announced' : 'No matching services'}>
              A process appears here after it calls <code>client.announce('services/api/host-1', address)</code>.
            </NoneFound>
          ) : (
            <Loading />
          )}
        </section>
      )}
    </>
  );
}

interface ServiceProps {
  readonly prefix: string;
  readonly instances: readonly Announced[];
  readonly timesLeft: ReadonlyMap<number, number | null>;
}

function Service({ instances, prefix, timesLeft }: ServiceProps): JSX.Element {
  const name = prefix === '' ? 'top level' : prefix;
  const sort = useSort(instances, {
    Instance: ({ key }) => key,
    Value: ({ preview }) => preview,
    Session: ({ session }) => session.id,
    'Time left': ({ session }) => timesLeft.get(session.id) ?? null,
  });
  return (
    <section class="panel" aria-label={name}>
      <header>
        <h2 class="mono truncate">{name}</h2>
        <span class="badge good">{formatCountOf(instances.length, 'instance')}</span>
      </header>
      <table class="table instances">
        <thead>
          <tr>
            <SortHeader sort={sort} by="Instance" />
            <SortHeader sort={sort} by="Value" />
            <SortHeader sort={sort} by="Session" class="wide-only" />
            <SortHeader sort={sort} by="Time left" class="wide-only" />
          </tr>
        </thead>
        <tbody>
          {sort.rows.map(({ key, preview, session }) => {
            const leftMs = timesLeft.get(session.id);
            return (
              <tr key={session.id}>
                <td class="long-name" title={key}>
                  <KeyLink name={key} text={key.slice(prefix.length)} />
                </td>
                <td class="truncate">
                  {preview === null ? <span class="muted">no access</span> : <code title={preview}>{preview}</code>}
                </td>
                <td class="wide-only">
                  <SessionLink id={session.id} />
                </td>
                <td class="wide-only">
                  {leftMs === undefined ? null : <TimeLeft leftMs={leftMs} ttlMs={session.ttlMs} />}
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </section>
  );
}
