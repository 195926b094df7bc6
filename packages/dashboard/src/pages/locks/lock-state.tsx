import type { WriteOptions } from '@conclave/client';
import { type LockHolderInfo, type LockInfo, revokeLock } from '@conclave/client/admin';
import type { LostLock } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { sanitizeLabel } from '../../cluster/sessions.tsx';
import { ActionButton } from '../../design/controls.tsx';
import { Cut, notify } from '../../design/feedback.tsx';
import { formatCount, formatCountOf, formatDuration } from '../../design/format.ts';
import { Since } from '../../design/time.tsx';
import { parseKey } from '../keys/key-name.ts';
import { detectView, formatValue } from '../keys/value.ts';
import { firstRows } from './first-rows.tsx';
import { isStandby, LockLink, Requester, SessionId } from './labels.tsx';

const firstRequests = 5;

interface LockStateProps {
  readonly name: string;
  readonly lock: LockInfo & { readonly leader: { readonly value: Uint8Array } | null };
  /** A lost hold no longer has a session, so only these name its process while its release is delayed. */
  readonly losses: readonly LostLock[];
}

/** Shows the current holders and waiters of a lock. */
export function LockState({ lock, losses, name }: LockStateProps): JSX.Element {
  const { holding, kind, leader, permits, waiting } = lock;
  const [revoking, setRevoking] = useState<LockHolderInfo | null>(null);
  const [holders, moreHolders] = firstRows('holders', lock.holders, firstRequests);
  const [queue, moreWaiters] = firstRows('queue', lock.queue, firstRequests);
  const [holdersTitle, queueTitle, noQueue] =
    kind === 'election' ? ['Leader', 'Candidates', 'No other candidates'] : ['Holders', 'Queue', 'No waiters'];
  return (
    <div class="body stack">
      <h3>{permits === null ? holdersTitle : `${formatCount(holding)} holders (${formatCount(permits)} permits)`}</h3>
      {leader?.value.length ? (
        <dl class="facts">
          <dt>Value</dt>
          <dd>
            <pre>{formatValue(leader.value, detectView(leader.value))}</pre>
          </dd>
        </dl>
      ) : null}
      <ul class="rows holders">
        {holders.length === 0 ? <li class="muted">None</li> : null}
        {holders.map((holder) => (
          <li key={`${holder.session} ${holder.sequence}`}>
            <Holder holder={holder} losses={losses} />
            {holder.delayMs === null && may.value.revokeLock(kind, name) ? (
              <ActionButton onClick={() => setRevoking(holder)}>Revoke hold</ActionButton>
            ) : null}
          </li>
        ))}
      </ul>
      {moreHolders}
      <Cut shown={lock.holders.length} total={holding} />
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
      <Cut shown={lock.queue.length} total={waiting} />
      {revoking === null ? null : (
        <RevokeHold lock={lock} name={name} holder={revoking} onClose={() => setRevoking(null)} />
      )}
    </div>
  );
}

function Holder({ holder, losses }: Pick<LockStateProps, 'losses'> & { holder: LockHolderInfo }): JSX.Element {
  const loss = losses.find(({ fence, session }) => fence === holder.fence && session === holder.session);
  const awaited = holder.waitsFor.filter((lock) => !isStandby(lock));
  return (
    <>
      <strong class="elapsed">
        <Since timeMs={holder.since.getTime()} />
      </strong>
      <div>
        <Requester of={loss ?? holder} />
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

function formatMode({ count, mode }: Pick<LockHolderInfo, 'count' | 'mode'>): string {
  if (mode === 'permits') return `${formatCountOf(count, 'permit')} · `;
  return mode === 'shared' ? 'shared · ' : '';
}

interface RevokeHoldProps extends Pick<LockStateProps, 'lock' | 'name'> {
  readonly holder: LockHolderInfo;
  readonly onClose: () => void;
}

function RevokeHold({ holder, lock: { holders, kind }, name, onClose }: RevokeHoldProps): JSX.Element {
  const [isNow, setNow] = useState(false);
  const { fence, owner, process, sequence, session } = holder;
  const who = sanitizeLabel(process ?? owner ?? `session ${session}`);
  const isHeld = holders.some((each) => each.fence === fence && each.session === session && each.delayMs === null);
  const revoke = async (options: WriteOptions): Promise<void> => {
    const request = { ...options, kind, fence, holder: { session, sequence }, now: isNow };
    const { revoked, delayMs } = await revokeLock(client, parseKey(name), request);
    if (!revoked) throw new Error('This holder no longer has the lock. Nothing was revoked.');
    notify(delayMs === 0 ? `Revoked ${name}.` : `Revoked ${name}. It becomes available in ${formatDuration(delayMs)}.`);
  };
  return (
    <ChangeDialog
      target={name}
      title={`Revoke the hold of ${who} on ${name}?`}
      basis={isHeld ? `Held by ${who}, with fence ${fence}` : null}
      disabled={!isHeld}
      action="Revoke hold"
      danger
      reason="required"
      onClose={onClose}
      change={revoke}
    >
      <p>
        {isHeld ? 'Held' : 'No longer held'} by <Requester of={holder} />
      </p>
      <p>The holder is notified. The next grant waits for one TTL, so even a disconnected holder has time to stop.</p>
      <label class="check">
        <input type="checkbox" checked={isNow} onChange={({ currentTarget }) => setNow(currentTarget.checked)} />
        <span>Skip the delay. This is safe only if the protected resource rejects stale fences.</span>
      </label>
    </ChangeDialog>
  );
}
