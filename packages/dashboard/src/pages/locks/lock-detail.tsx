import type { WriteOptions } from '@conclave/client';
import { inspectLock, type LockHolderInfo, type LockInfo, revokeLock } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { SessionLink } from '../../cluster/sessions.tsx';
import { BackLink } from '../../design/controls.tsx';
import { Empty, Failure, notify } from '../../design/feedback.tsx';
import { formatCount, formatDuration } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { Ago, Since } from '../../design/time.tsx';
import { hrefTo } from '../../router.ts';
import { parseKey } from '../keys/key-name.ts';
import { kinds } from './queries.ts';

interface LockDetailProps {
  readonly kind: keyof typeof kinds;
  readonly name: string;
}

/** Shows the holders, waiters and past holders of a lock. */
export function LockDetail({ kind, name }: LockDetailProps): JSX.Element {
  const { error, value: lock } = useQuery(`${kind} ${name}`, (signal) =>
    inspectLock(client, parseKey(name), { kind, signal }),
  );
  const [revoking, setRevoking] = useState<LockHolderInfo | null>(null);
  return (
    <section class="panel" aria-labelledby="lock">
      <header>
        <BackLink href={hrefTo('locks')} />
        <h2 id="lock" class="mono key-title">
          {name}
        </h2>
        <span class="badge">{kinds[kind]}</span>
        <a class="button quiet icon-only side wide-only" href={hrefTo('locks')} aria-label="Close">
          <Icon name="close" />
        </a>
      </header>
      <Failure error={error} />
      {lock === undefined ? (
        <Empty title="Loading…" />
      ) : (
        <LockState lock={lock} onRelease={may.value.revokeLock(kind, name) ? setRevoking : null} />
      )}
      {revoking === null ? null : (
        <RevokeHold kind={kind} name={name} holder={revoking} onClose={() => setRevoking(null)} />
      )}
    </section>
  );
}

interface LockStateProps {
  readonly lock: LockInfo;
  /** `null` if the user may not force a release. */
  readonly onRelease: ((holder: LockHolderInfo) => void) | null;
}

function LockState({ lock, onRelease }: LockStateProps): JSX.Element {
  const { holders, holding, past, permits, queue, waiting } = lock;
  return (
    <div class="body stack">
      <h3>{permits === null ? 'Holders' : `${formatCount(holding)} holders (${formatCount(permits)} permits)`}</h3>
      {holders.length === 0 ? <p class="muted">None</p> : null}
      <ul class="rows">
        {holders.map((holder) => (
          <li key={`${holder.session} ${holder.sequence}`}>
            <div>
              <SessionLink id={holder.session} owner={holder.owner} process={holder.process} />
              <p class="muted">
                {holder.delayMs === null ? null : 'release delayed · '}
                {formatMode(holder)}
                fence {formatCount(holder.fence)} · <Since timeMs={holder.since.getTime()} />
              </p>
            </div>
            {holder.delayMs === null && onRelease !== null ? (
              <button type="button" class="button" onClick={() => onRelease(holder)}>
                Revoke hold
              </button>
            ) : null}
          </li>
        ))}
      </ul>
      <h3>{waiting === 0 ? 'No waiters' : `Queue (${formatCount(waiting)})`}</h3>
      {queue.length === 0 ? null : (
        <ol class="rows">
          {queue.map((waiter, index) => (
            <li key={`${waiter.session} ${waiter.sequence}`}>
              <span class="muted mono">{index + 1}</span>
              <div>
                <SessionLink id={waiter.session} owner={waiter.owner} process={waiter.process} />
                <p class="muted">
                  {formatMode(waiter)}
                  <Since timeMs={waiter.since.getTime()} />
                </p>
              </div>
            </li>
          ))}
        </ol>
      )}
      {past.length === 0 ? null : (
        <>
          <h3>Past holders</h3>
          <ul class="rows">
            {past.map((hold) => (
              <li key={`${hold.session} ${hold.sequence}`}>
                <div>
                  <SessionLink id={hold.session} />
                  <p class="muted">
                    fence {formatCount(hold.fence)} · for {formatDuration(hold.until.getTime() - hold.since.getTime())}{' '}
                    · {hold.end === 'sessionRevoked' ? 'session revoked' : hold.end}{' '}
                    <Ago timeMs={hold.until.getTime()} />
                  </p>
                </div>
              </li>
            ))}
          </ul>
        </>
      )}
    </div>
  );
}

function formatMode({ count, mode }: Pick<LockHolderInfo, 'count' | 'mode'>): string {
  if (mode === 'permits') return `${formatCount(count)} ${count === 1 ? 'permit' : 'permits'} · `;
  return mode === 'shared' ? 'shared · ' : '';
}

interface RevokeHoldProps extends LockDetailProps {
  readonly holder: LockHolderInfo;
  readonly onClose: () => void;
}

function RevokeHold({ holder, kind, name, onClose }: RevokeHoldProps): JSX.Element {
  const [isNow, setNow] = useState(false);
  const { fence, sequence, session } = holder;
  const revoke = async (options: WriteOptions): Promise<void> => {
    const request = { ...options, kind, fence, holder: { session, sequence }, now: isNow };
    const { revoked, delayMs } = await revokeLock(client, parseKey(name), request);
    if (!revoked) throw new Error('This holder has already released the lock.');
    notify(delayMs === 0 ? `Revoked ${name}.` : `Revoked ${name}. It becomes available in ${formatDuration(delayMs)}.`);
  };
  return (
    <ChangeDialog
      target={name}
      title={`Revoke the hold of session ${session} on ${name}?`}
      action="Revoke hold"
      danger
      needsReason
      onClose={onClose}
      change={revoke}
    >
      <p>
        Held by <SessionLink id={session} owner={holder.owner} process={holder.process} />
      </p>
      <p>The holder is notified. The next grant waits for one TTL, so even a disconnected holder has time to stop.</p>
      <label class="check">
        <input type="checkbox" checked={isNow} onChange={({ currentTarget }) => setNow(currentTarget.checked)} />
        <span>Skip the delay. This is safe only if the protected resource rejects stale fences.</span>
      </label>
    </ChangeDialog>
  );
}
