import { revokeLease, type WriteOptions } from '@conclave/client';
import { inspectLease, type LeaseDetails, listLeaseKeys } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { useQuery, useScan } from '../../cluster/polling.ts';
import { aboutSessions, formatLabels, sanitizeLabel } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { ActionButton, BackLink } from '../../design/controls.tsx';
import { Cut, Empty, notify } from '../../design/feedback.tsx';
import { formatCount, formatCountOf, formatDuration } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { Panel } from '../../panel.tsx';
import { hrefWith } from '../../router.ts';
import { KeyLink } from '../keys/key-link.tsx';
import { formatKey } from '../keys/key-name.ts';
import { LockLink } from './labels.tsx';
import { listLocksAfter } from './queries.ts';

const maxListedKeys = 100;

/** Shows a session or lease with its locks and attached keys. */
export function SessionDetail({ id }: { readonly id: number }): JSX.Element {
  const query = useQuery('session', (signal) => fetchSession(id, signal));
  const { value: data } = query;
  const info = data?.info ?? null;
  const locks = useScan(
    info?.holds ? 'locks' : null,
    (signal) => listLocksAfter(null, { signal }),
    ({ holder }) => holder?.session === id && holder.delayMs === null,
  );
  const { found: held, isDone } = locks;
  const [isRevoking, setRevoking] = useState(false);
  const title = `${info?.isSession === false ? 'Lease' : 'Session'} ${id}`;
  const header = (
    <>
      <BackLink href={hrefWith({ session: null })} />
      <h2>{title}</h2>
      <div class="toolbar side">
        {may.value.revokeSessions && info !== null ? (
          <ActionButton onClick={() => setRevoking(true)}>Revoke session</ActionButton>
        ) : null}
        <a class="button quiet icon-only wide-only" href={hrefWith({ session: null })} aria-label="Close">
          <Icon name="close" />
        </a>
      </div>
    </>
  );
  return (
    <Panel title={title} header={header} data={[query, locks]}>
      {data === undefined ? (
        <Loading />
      ) : info === null ? (
        <Empty title="No such session">It has ended or never existed, so it holds no locks or keys.</Empty>
      ) : (
        <div class="body stack long-name">
          {info.isSession ? <p class="muted">{aboutSessions}</p> : null}
          <dl class="facts">
            {info.owner === null ? null : (
              <>
                <dt>Principal</dt>
                <dd>
                  {info.owner} <span class="badge good">verified</span>
                </dd>
              </>
            )}
            <dt>Time left</dt>
            <dd>
              <TimeLeft leftMs={info.remainingMs} ttlMs={info.ttlMs} />
            </dd>
          </dl>
          <h3>{Object.keys(info.metadata).length === 0 ? 'No labels' : 'Labels from the client (not verified)'}</h3>
          <dl class="facts">
            {Object.entries(info.metadata).map(([name, value]) => [
              <dt key={name}>{sanitizeLabel(name)}</dt>,
              <dd key={`${name}=`}>{sanitizeLabel(value)}</dd>,
            ])}
          </dl>
          <h3>{info.holds === 0 ? 'No locks' : 'Locks'}</h3>
          <ul class="rows">
            {held.map(({ kind, name }) => (
              <li key={`${kind} ${name}`}>
                <LockLink kind={kind} name={name} />
              </li>
            ))}
            {info.holds > held.length ? (
              <li class="muted">
                {isDone ? `${formatCount(info.holds - held.length)} more (shared, queued or not listed)` : 'Searching…'}
              </li>
            ) : null}
          </ul>
          <h3>{info.keys === 0 ? 'No attached keys' : `Attached keys (${formatCount(info.keys)})`}</h3>
          <ul class="rows">
            {data.keys.map((key) => (
              <li key={key}>
                <KeyLink name={key} />
              </li>
            ))}
          </ul>
          <Cut shown={data.keys.length} total={info.keys} />
        </div>
      )}
      {isRevoking ? <RevokeSession id={id} info={info} onClose={() => setRevoking(false)} /> : null}
    </Panel>
  );
}

async function fetchSession(id: number, signal: AbortSignal): Promise<{ info: LeaseDetails | null; keys: string[] }> {
  const info = await inspectLease(client, id, { signal });
  const keys: string[] = [];
  if (info !== null && info.keys > 0) {
    for await (const key of listLeaseKeys(client, id, { signal }))
      if (keys.push(formatKey(key)) === maxListedKeys) break;
  }
  return { info, keys };
}

interface RevokeSessionProps {
  readonly id: number;
  readonly info: LeaseDetails | null;
  readonly onClose: () => void;
}

/** The basis omits the locks and keys, because a busy client would otherwise be impossible to revoke. */
function RevokeSession({ id, info, onClose }: RevokeSessionProps): JSX.Element {
  const revoke = async (options: WriteOptions): Promise<void> => {
    if (!(await revokeLease(client, id, options))) throw new Error('This session has ended. Nothing was revoked.');
    notify(`Revoked session ${id}.`);
  };
  return (
    <ChangeDialog
      target={null}
      title={`Revoke session ${id}?`}
      basis={info && `Session ${id} ${info.owner ?? ''} ${formatLabels(info.metadata)}`}
      disabled={info === null}
      action="Revoke session"
      danger
      reason="required"
      onClose={onClose}
      change={revoke}
    >
      <p>
        The client is notified and loses all that it holds, which is now {formatCountOf(info?.holds ?? 0, 'lock')} and{' '}
        {formatCountOf(info?.keys ?? 0, 'key')}. Its locks become available after one TTL.
      </p>
    </ChangeDialog>
  );
}

interface TimeLeftProps {
  /** `undefined` while loading. */
  readonly leftMs: number | null | undefined;
  readonly ttlMs: number;
}

/** Shows the remaining TTL as a meter. A healthy session stays above half. */
export function TimeLeft({ leftMs, ttlMs }: TimeLeftProps): JSX.Element | null {
  if (leftMs === undefined) return null;
  if (leftMs === null) return <span class="muted">expiring</span>;
  return (
    <span class="time-left">
      <meter
        min={0}
        max={ttlMs}
        low={ttlMs / 4}
        high={ttlMs / 2}
        optimum={ttlMs}
        value={leftMs}
        aria-label="Time left"
      />
      {formatDuration(leftMs)} <span class="muted">of {formatDuration(ttlMs)}</span>
    </span>
  );
}
