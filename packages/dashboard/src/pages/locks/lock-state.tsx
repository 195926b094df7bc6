import type { WriteOptions } from '@conclave/client';
import { type LockHolderInfo, type LockInfo, revokeLock } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { Failure, notify } from '../../design/feedback.tsx';
import { formatCount, formatCountOf, formatDuration } from '../../design/format.ts';
import { Since } from '../../design/time.tsx';
import { parseKey } from '../keys/key-name.ts';
import { detectView, formatValue } from '../keys/value.ts';
import { useFirstRows } from './first-rows.tsx';
import { isStandby, type LockId, LockLink, Requester, SessionId } from './labels.tsx';

const firstRows = 5;

/** Shows the current holders and waiters of a lock. */
export function LockState({ kind, lock, name }: LockId & { readonly lock: LockInfo }): JSX.Element {
  const { holding, permits, waiting } = lock;
  const [revoking, setRevoking] = useState<LockHolderInfo | null>(null);
  const [holders, moreHolders] = useFirstRows(lock.holders, firstRows);
  const [queue, moreWaiters] = useFirstRows(lock.queue, firstRows);
  const [holdersTitle, queueTitle, noQueue] =
    kind === 'election' ? ['Leader', 'Candidates', 'No other candidates'] : ['Holders', 'Queue', 'No waiters'];
  return (
    <div class="body stack">
      <h3>{permits === null ? holdersTitle : `${formatCount(holding)} holders (${formatCount(permits)} permits)`}</h3>
      {kind === 'election' ? <LeaderValue name={name} /> : null}
      <ul class="rows holders">
        {holders.length === 0 ? <li class="muted">None</li> : null}
        {holders.map((holder) => (
          <li key={`${holder.session} ${holder.sequence}`}>
            <Holder holder={holder} />
            {holder.delayMs === null && may.value.revokeLock(kind, name) ? (
              <button type="button" class="button" onClick={() => setRevoking(holder)}>
                Revoke hold
              </button>
            ) : null}
          </li>
        ))}
      </ul>
      {moreHolders}
      <h3>{waiting === 0 ? noQueue : `${queueTitle} (${formatCount(waiting)})`}</h3>
      {queue.length === 0 ? null : (
        <ol class="rows">
          {queue.map((waiter) => (
            <li key={`${waiter.session} ${waiter.sequence}`}>
              <strong class="elapsed">
                <Since timeMs={waiter.since.getTime()} />
              </strong>
              <div class="muted">
                <Requester of={waiter} /> · {formatMode(waiter)}
                <SessionId id={waiter.session} />
              </div>
            </li>
          ))}
        </ol>
      )}
      {moreWaiters}
      {revoking === null ? null : (
        <RevokeHold kind={kind} name={name} holder={revoking} onClose={() => setRevoking(null)} />
      )}
    </div>
  );
}

function Holder({ holder }: { readonly holder: LockHolderInfo }): JSX.Element {
  const awaited = holder.waitsFor.filter((lock) => !isStandby(lock));
  return (
    <>
      <strong class="elapsed">
        <Since timeMs={holder.since.getTime()} />
      </strong>
      <div>
        <Requester of={holder} />
        <p class="muted">
          {holder.delayMs === null ? null : 'release delayed · '}
          {formatMode(holder)}
          fence {formatCount(holder.fence)} · <SessionId id={holder.session} />
        </p>
      </div>
      {awaited.length === 0 ? null : (
        <p class="waits-for">
          Its session is waiting for
          {awaited.map(({ kind, name }, index) => (
            <span key={`${kind} ${name}`}>
              {index === 0 ? ' ' : ', '}
              <LockLink kind={kind} name={name} />
            </span>
          ))}
        </p>
      )}
    </>
  );
}

function LeaderValue({ name }: Pick<LockId, 'name'>): JSX.Element {
  const { error, value: leader } = useQuery(`leader ${name}`, (signal) =>
    client.election(parseKey(name)).leader({ signal }),
  );
  if (!leader?.value.length) return <Failure error={error} />;
  return (
    <dl class="facts">
      <dt>Value</dt>
      <dd>
        <pre>{formatValue(leader.value, detectView(leader.value))}</pre>
      </dd>
    </dl>
  );
}

function formatMode({ count, mode }: Pick<LockHolderInfo, 'count' | 'mode'>): string {
  if (mode === 'permits') return `${formatCountOf(count, 'permit')} · `;
  return mode === 'shared' ? 'shared · ' : '';
}

interface RevokeHoldProps extends LockId {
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
      reason="required"
      onClose={onClose}
      change={revoke}
    >
      <p>
        Held by <Requester of={holder} />
      </p>
      <p>The holder is notified. The next grant waits for one TTL, so even a disconnected holder has time to stop.</p>
      <label class="check">
        <input type="checkbox" checked={isNow} onChange={({ currentTarget }) => setNow(currentTarget.checked)} />
        <span>Skip the delay. This is safe only if the protected resource rejects stale fences.</span>
      </label>
    </ChangeDialog>
  );
}
