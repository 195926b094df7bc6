import { listMembers } from '@conclave/client/admin';
import { inspectMember, snapshotDeliveries } from '@conclave/client/internal';
import { memberMay, type SnapshotDelivery } from '@conclave/protocol';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { connectedTo } from '../../cluster/freshness.ts';
import { useQuery } from '../../cluster/polling.ts';
import { latestSamples } from '../../cluster/stats.ts';
import { type ClusterStatus, type MemberStatus, problems } from '../../cluster/status.ts';
import { RowAction } from '../../design/controls.tsx';
import { formatBytes, formatCount, formatLatency } from '../../design/format.ts';
import { SortHeader, useSort } from '../../design/sortable.tsx';
import { Since } from '../../design/time.tsx';
import { MemberLabel } from '../../member-label.tsx';
import { Panel } from '../../panel.tsx';
import { route } from '../../router.ts';
import { assessHealth, computeLag, describeLag } from './health.ts';
import { type MemberAction, MemberDialog, type MemberDialogProps } from './member-dialogs.tsx';

const idleMs = 2_000;

export function Members({ cluster }: { readonly cluster: ClusterStatus }): JSX.Element {
  const { value: desired } = useQuery('members', (signal) => listMembers(client, { signal }));
  const { value: deliveries } = useQuery('snapshots', (signal) => snapshotDeliveries(client, { signal }), { idleMs });
  const [selected, setSelected] = useState<Pick<MemberDialogProps, 'action' | 'id' | 'name'> | null>(null);
  const sort = useSort(cluster.members, {
    Member: ({ name }) => name,
    State: formatRole,
    Applied: ({ applied }) => applied,
    Durable: ({ durable }) => durable,
    Disk: ({ id }) => latestSamples.value.get(id)?.syncs.p99Us ?? null,
    Process: ({ release }) => release,
  });
  return (
    <Panel title="Members" isDirect>
      <table class="table members">
        <thead>
          <tr>
            <SortHeader sort={sort} by="Member" />
            <SortHeader sort={sort} by="State" />
            <SortHeader sort={sort} by="Applied" class="number" />
            <SortHeader sort={sort} by="Durable" class="number" />
            <SortHeader sort={sort} by="Disk" class="number" />
            <SortHeader sort={sort} by="Process" />
            <th>
              <span class="visually-hidden">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {sort.rows.map((member) => (
            <MemberRow
              key={member.id}
              cluster={cluster}
              member={member}
              delivery={deliveries?.find((delivery) => delivery.member === member.id)}
              desiredRole={desired?.find(({ id }) => id === member.id)?.role}
              onAction={(action) => setSelected({ action, id: member.id, name: member.name })}
            />
          ))}
        </tbody>
      </table>
      {selected === null ? null : (
        <MemberDialog {...selected} members={desired ?? []} onClose={() => setSelected(null)} />
      )}
    </Panel>
  );
}

interface RowProps {
  readonly cluster: ClusterStatus;
  readonly member: MemberStatus;
  /** `undefined` while loading. */
  readonly desiredRole: string | undefined;
  /** The snapshot transfer to this member, if one is in progress. */
  readonly delivery: SnapshotDelivery | undefined;
  readonly onAction: (action: MemberAction) => void;
}

function MemberRow({ cluster, delivery, member, onAction, desiredRole }: RowProps): JSX.Element {
  const { applied, clientUrl, commit, durable, id, role } = member;
  const health = assessHealth(member, cluster, problems.value);
  const isReachable = role !== 'unreachable';
  const sample = isReachable ? latestSamples.value.get(id) : undefined;
  const syncP99Us = sample?.syncs.p99Us ?? null;
  const freeBytes = sample?.freeBytes ?? null;
  return (
    <tr data-member={id} class={route.value.query['member'] === `${id}` ? 'selected' : ''}>
      <th scope="row">
        <MemberLabel id={id} />
        <small>
          {clientUrl === '' ? (
            'address unknown'
          ) : (
            <a href={`${clientUrl.replace(/^ws/, 'http')}/`} title="Open the dashboard on this member">
              {new URL(clientUrl).host}
            </a>
          )}
          {connectedTo.value === id ? ' · connected' : ''}
        </small>
      </th>
      <td>
        <span class={role === 'leader' ? 'leader' : ''}>{formatRole(member)}</span>
        {delivery === undefined || !isReachable ? (
          <small class={health.tone}>{health.text}</small>
        ) : (
          <SnapshotProgress {...delivery} />
        )}
      </td>
      <td class="number" data-name="Applied">
        {formatIndex(applied)}
        <small class={health.text === 'Lagging' ? 'warn' : ''}>{describeLag(computeLag(member, cluster))}</small>
      </td>
      <td class="number" data-name="Durable">
        {formatIndex(durable)}
        <small>{commit === null ? '' : `${formatCount(commit)} committed`}</small>
      </td>
      <td class="number" data-name="Disk">
        {syncP99Us === null ? '–' : `${formatLatency(syncP99Us)} sync`}
        <small>{freeBytes === null ? '' : `${formatBytes(freeBytes)} free`}</small>
      </td>
      <td data-name="Process">{isReachable ? <Process {...member} /> : '–'}</td>
      <td class="actions">
        {desiredRole === undefined ? null : <Actions member={member} desiredRole={desiredRole} onAction={onAction} />}
      </td>
    </tr>
  );
}

function SnapshotProgress({ bytes, percent }: SnapshotDelivery): JSX.Element {
  const text = bytes === 0 ? 'Waiting for snapshot' : 'Receiving snapshot';
  return (
    <small class="accent">
      {text}
      {percent === null || bytes === 0 ? null : (
        <>
          <progress max={100} value={percent} aria-label={text} />
          {percent}%, {formatBytes(bytes)}
        </>
      )}
    </small>
  );
}

/** Shows the member's release and uptime. */
function Process({ id, release }: MemberStatus): JSX.Element {
  const { value } = useQuery(`process ${id}`, (signal) => inspectMember(client, { member: id, signal }), {
    idleMs: 5 * idleMs,
    isDirect: true,
  });
  if (value === undefined) return <>–</>;
  return (
    <span title={value.runtime}>
      {release}
      <small>
        up <Since timeMs={value.startedMs} />
      </small>
    </span>
  );
}

function Actions({ member, onAction, desiredRole }: Omit<RowProps, 'cluster' | 'delivery'>): JSX.Element {
  const { name, role, membership } = member;
  const { isAdmin, operateCluster } = may.value;
  const actions: readonly (readonly [MemberAction, string, boolean])[] = [
    [
      'lead',
      'Make leader',
      operateCluster && memberMay('lead', membership) && role !== 'leader' && role !== 'unreachable',
    ],
    ['promote', 'Promote', isAdmin && desiredRole === 'learner'],
    ['remove', 'Remove', isAdmin && desiredRole !== 'removed'],
  ];
  return (
    <>
      {actions.map(([action, text, isAvailable]) =>
        isAvailable ? <RowAction key={action} text={text} subject={name} onClick={() => onAction(action)} /> : null,
      )}
    </>
  );
}

function formatRole({ role, membership }: MemberStatus): string {
  if (role !== 'unreachable') return `${role.charAt(0).toUpperCase()}${role.slice(1)}`;
  return memberMay('vote', membership) ? 'Voter' : 'Learner';
}

function formatIndex(value: number | null): string {
  return value === null ? '–' : formatCount(value);
}
