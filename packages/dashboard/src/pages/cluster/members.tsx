import {
  inspectMember,
  listMembers,
  type MemberDetails,
  type SnapshotDelivery,
  snapshotDeliveries,
} from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useAnswer } from '../../cluster/answer.ts';
import { client, connection } from '../../cluster/connection.ts';
import { latestSamples } from '../../cluster/stats.ts';
import type { ClusterStatus, MemberStatus } from '../../cluster/status.ts';
import { shownBytes, shownCount, shownLatency } from '../../design/number.ts';
import { Since } from '../../design/time.tsx';
import { MemberMark } from '../../member-mark.tsx';
import { healthOf, lagOf } from './health.ts';
import { type MemberAction, MemberDialog } from './member-dialog.tsx';

interface Chosen {
  readonly action: MemberAction;
  readonly member: MemberStatus;
}

export function Members({ cluster }: { readonly cluster: ClusterStatus }): JSX.Element {
  const { value: record } = useAnswer('members', (signal) => listMembers(client, { signal }));
  const { value: deliveries } = useAnswer('snapshots', (signal) => snapshotDeliveries(client, { signal }));
  const [chosen, choose] = useState<Chosen | null>(null);
  return (
    <section class="panel" aria-labelledby="members">
      <header>
        <h2 id="members">Members</h2>
      </header>
      <table class="table members">
        <thead>
          <tr>
            <th>Member</th>
            <th>State</th>
            <th class="number">Applied</th>
            <th class="number">Durable</th>
            <th class="number">Disk</th>
            <th>Process</th>
            <th>
              <span class="unseen">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {cluster.members.map((member) => (
            <MemberRow
              key={member.id}
              cluster={cluster}
              member={member}
              delivery={deliveries?.find((one) => one.member === member.id)}
              wanted={record?.members.find(({ id }) => id === member.id)?.role}
              onAction={(action) => choose({ action, member })}
            />
          ))}
        </tbody>
      </table>
      {chosen === null ? null : <MemberDialog {...chosen} onClose={() => choose(null)} />}
    </section>
  );
}

interface RowProps {
  readonly cluster: ClusterStatus;
  readonly member: MemberStatus;
  /** What it is to be. Undefined: not known yet. */
  readonly wanted: string | undefined;
  /** The state that the leader is sending to it. */
  readonly delivery: SnapshotDelivery | undefined;
  readonly onAction: (action: MemberAction) => void;
}

function MemberRow({ cluster, delivery, member, onAction, wanted }: RowProps): JSX.Element {
  const { applied, clientUrl, commit, durable, id, role } = member;
  const health = healthOf(member, cluster, wanted);
  const lag = lagOf(member, cluster) ?? 0;
  const sample = latestSamples.value.get(id);
  const sync = sample?.syncs.p99Us ?? null;
  const free = sample?.freeBytes ?? null;
  return (
    <tr data-member={id}>
      <th scope="row">
        <MemberMark id={id} />
        <small>
          {clientUrl === '' ? (
            'address unknown'
          ) : (
            <a href={`${clientUrl.replace(/^ws/, 'http')}/`} title="The dashboard as this member serves it">
              {new URL(clientUrl).host}
            </a>
          )}
          {connection.value.member === id ? ' serves you' : ''}
        </small>
      </th>
      <td>
        <span class={role === 'leader' ? 'leads' : ''}>{roleText(member)}</span>
        {delivery === undefined || role === 'unreachable' ? (
          <small class={health.tone}>{health.text}</small>
        ) : (
          <Delivery {...delivery} />
        )}
      </td>
      <td class="number" data-name="Applied">
        {shownOrNot(applied)}
        <small class={health.text === 'Behind' ? 'warn' : ''}>
          {applied === null ? '' : lag === 0 ? 'up to date' : `${shownCount(lag)} behind`}
        </small>
      </td>
      <td class="number" data-name="Durable">
        {shownOrNot(durable)}
        <small>{commit === null ? '' : `${shownCount(commit)} committed`}</small>
      </td>
      <td class="number" data-name="Disk">
        {sync === null ? '–' : `${shownLatency(sync)} a sync`}
        <small>{free === null ? '' : `${shownBytes(free)} free`}</small>
      </td>
      <td data-name="Process">
        <Process id={id} isThere={role !== 'unreachable'} />
      </td>
      <td class="actions">
        <Actions member={member} wanted={wanted} onAction={onAction} />
      </td>
    </tr>
  );
}

/** How far it is with the state that the leader sends it. */
function Delivery({ bytes, percent }: SnapshotDelivery): JSX.Element {
  const text = bytes === 0 ? 'Waits for a snapshot' : 'Takes a snapshot';
  return (
    <small class="accent">
      {text}
      {percent === null || bytes === 0 ? null : (
        <>
          <progress max={100} value={percent} aria-label={text} />
          {percent} %, {shownBytes(bytes)}
        </>
      )}
    </small>
  );
}

/** What only the member itself knows. */
function Process({ id, isThere }: { readonly id: number; readonly isThere: boolean }): JSX.Element {
  const { value } = useAnswer<MemberDetails>(`process ${id}`, (signal) =>
    inspectMember(client, { member: id, signal }),
  );
  if (value === undefined || !isThere) return <>–</>;
  return (
    <span title={value.runtime}>
      {value.version}
      <small>
        up <Since at={value.startedMs} />
      </small>
    </span>
  );
}

function Actions({ member, onAction, wanted }: Omit<RowProps, 'cluster' | 'delivery'>): JSX.Element {
  const { name, role, standing } = member;
  const may: readonly (readonly [MemberAction, string, boolean])[] = [
    ['lead', 'Make leader', standing === 'voter' && role !== 'leader' && role !== 'unreachable'],
    ['promote', 'Promote', standing === 'learner' && wanted === 'learner'],
    ['remove', 'Remove', standing !== 'leaving'],
  ];
  return (
    <>
      {may.map(([action, text, isPossible]) =>
        isPossible ? (
          <button
            key={action}
            type="button"
            class="button quiet"
            aria-label={`${text}: ${name}`}
            onClick={() => onAction(action)}
          >
            {text}
          </button>
        ) : null,
      )}
    </>
  );
}

function roleText({ role, standing }: MemberStatus): string {
  if (role !== 'unreachable') return `${role.charAt(0).toUpperCase()}${role.slice(1)}`;
  return standing === 'learner' || standing === 'joining' ? 'Learner' : 'Voter';
}

function shownOrNot(value: number | null): string {
  return value === null ? '–' : shownCount(value);
}
