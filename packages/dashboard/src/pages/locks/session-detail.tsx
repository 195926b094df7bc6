import { revokeLease, type WriteOptions } from '@conclave/client';
import { type LeaseInfo, listLeaseKeys } from '@conclave/client/admin';
import { describeLease, leaseTimesLeft } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { aboutSessions, sanitizeLabel } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { BackLink } from '../../design/controls.tsx';
import { Empty, Failure, notify } from '../../design/feedback.tsx';
import { formatCount, formatCountOf, formatDuration } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { hrefTo } from '../../router.ts';
import { KeyLink } from '../keys/key-link.tsx';
import { formatKey } from '../keys/key-name.ts';
import { useLocksWhere } from './queries.ts';

const maxListedKeys = 100;

interface SessionData {
  readonly info: LeaseInfo | null;
  readonly leftMs: number | null;
  readonly keys: readonly string[];
}

/** Shows a session or lease with its locks and attached keys. */
export function SessionDetail({ id }: { readonly id: number }): JSX.Element {
  const { error, value: data } = useQuery(`session ${id}`, (signal) => fetchSession(id, signal));
  const { found: held, isDone } = useLocksWhere(
    `held by ${id}`,
    ({ holder }) => holder?.session === id && holder.delayMs === null,
  );
  const [isRevoking, setRevoking] = useState(false);
  const info = data?.info ?? null;
  return (
    <section class="panel" aria-labelledby="session">
      <header>
        <BackLink href={hrefTo('locks', { show: 'sessions' })} />
        <h2 id="session">
          {info?.isSession === false ? 'Lease' : 'Session'} {id}
        </h2>
        <div class="toolbar side">
          {may.value.revokeSessions ? (
            <button type="button" class="button" disabled={info === null} onClick={() => setRevoking(true)}>
              Revoke session
            </button>
          ) : null}
          <a class="button quiet icon-only wide-only" href={hrefTo('locks', { show: 'sessions' })} aria-label="Close">
            <Icon name="close" />
          </a>
        </div>
      </header>
      <Failure error={error} />
      {data === undefined ? (
        <Loading />
      ) : info === null ? (
        <Empty title="No such session">It has ended or never existed, so it holds no locks or keys.</Empty>
      ) : (
        <div class="body stack">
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
              <TimeLeft leftMs={data.leftMs} ttlMs={info.ttlMs} />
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
                <a class="mono" href={hrefTo('locks', { kind, lock: name })}>
                  {name}
                </a>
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
        </div>
      )}
      {isRevoking && info !== null ? <RevokeSession info={info} onClose={() => setRevoking(false)} /> : null}
    </section>
  );
}

async function fetchSession(id: number, signal: AbortSignal): Promise<SessionData> {
  const [info, timesLeft] = await Promise.all([
    describeLease(client, id, { signal }),
    leaseTimesLeft(client, [id], { signal }),
  ]);
  const keys: string[] = [];
  if (info !== null && info.keys > 0) {
    for await (const key of listLeaseKeys(client, id, { signal }))
      if (keys.push(formatKey(key)) === maxListedKeys) break;
  }
  return { info, leftMs: timesLeft[0] ?? null, keys };
}

function RevokeSession({ info, onClose }: { readonly info: LeaseInfo; readonly onClose: () => void }): JSX.Element {
  const { holds, id, keys } = info;
  const revoke = async (options: WriteOptions): Promise<void> => {
    await revokeLease(client, id, options);
    notify(`Revoked session ${id}.`);
  };
  return (
    <ChangeDialog
      target={null}
      title={`Revoke session ${id}?`}
      action="Revoke session"
      danger
      reason="required"
      onClose={onClose}
      change={revoke}
    >
      <p>
        The client is notified and loses {formatCountOf(holds, 'lock')} and {formatCountOf(keys, 'key')}. Its locks
        become available after one TTL.
      </p>
    </ChangeDialog>
  );
}

export interface TimeLeftProps {
  readonly leftMs: number | null;
  readonly ttlMs: number;
}

/** Shows the remaining TTL as a meter. A healthy session stays above half. */
export function TimeLeft({ leftMs, ttlMs }: TimeLeftProps): JSX.Element {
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
