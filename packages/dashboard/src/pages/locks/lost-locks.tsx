import { type LostLock, listLostLocks } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { NoneFound } from '../../auth/no-permission.tsx';
import { client } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { sanitizeLabel } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { Failure } from '../../design/feedback.tsx';
import { formatCount, formatDuration } from '../../design/format.ts';
import { Ago, Clock } from '../../design/time.tsx';
import { isLockShown } from '../../job-internals.tsx';
import { chosenNamespace } from '../../router.ts';
import { formatKey, parseKey } from '../keys/key-name.ts';
import { useFirstRows } from './first-rows.tsx';
import { EndingBadge, type LockId, LockLink, Requester } from './labels.tsx';
import { listsAllLocks } from './queries.ts';

const maxLosses = 200;
const firstRows = 3;

/** Lists the latest expiries and revocations of all covered locks. */
export function RecentlyLost(): JSX.Element {
  const { error, value } = useQuery('lost locks', (signal) =>
    listLostLocks(client, { prefix: chosenNamespace.peek(), limit: maxLosses, consistency: 'local', signal }),
  );
  const losses = value?.filter(({ locks }) => locks.some(isLockShown));
  return <LossPanel losses={losses} error={error} isCut={value?.length === maxLosses} />;
}

/** Lists the losses of one lock, if it has any. */
export function LossesOf({ kind, name }: LockId): JSX.Element | null {
  const { error, value = [] } = useQuery(`losses ${kind} ${name}`, (signal) =>
    listLostLocks(client, { lock: { kind, name: parseKey(name) }, limit: maxLosses, consistency: 'local', signal }),
  );
  if (value.length === 0 && error === null) return null;
  return <LossPanel losses={value} error={error} isCut={value.length === maxLosses} />;
}

interface LossPanelProps {
  readonly losses: readonly LostLock[] | undefined;
  readonly error: unknown;
  /** Whether the cluster may have older losses than these. */
  readonly isCut: boolean;
}

function LossPanel({ error, isCut, losses }: LossPanelProps): JSX.Element {
  const [shown, more] = useFirstRows(losses ?? [], firstRows);
  return (
    <section class="panel lock-panel" aria-labelledby="lost">
      <header>
        <h2 id="lost">Recently lost</h2>
        {isCut ? <span class="muted">Limited to {maxLosses}</span> : null}
      </header>
      <Failure error={error} />
      {losses === undefined ? (
        <Loading />
      ) : losses.length === 0 ? (
        <NoneFound title="No lost locks" seesAll={listsAllLocks()} />
      ) : (
        <ul class="losses">
          {shown.map((loss) => (
            <Loss key={`${loss.session} ${loss.fence} ${loss.locks[0]?.name}`} loss={loss} />
          ))}
        </ul>
      )}
      {more}
    </section>
  );
}

/** One hold can have hundreds of locks. */
const maxShownLocks = 5;

function Loss({ loss }: { readonly loss: LostLock }): JSX.Element {
  const lostMs = loss.lostAt.getTime();
  const hidden = loss.locks.length - maxShownLocks;
  return (
    <li>
      <div>
        {loss.locks.slice(0, maxShownLocks).map(({ kind, name, nameBytes }) => (
          <p key={`${kind} ${name}`}>
            <LockLink kind={kind} name={formatKey(nameBytes)} />
          </p>
        ))}
        {hidden > 0 ? <p class="muted">and {formatCount(hidden)} more</p> : null}
        <p class="muted">
          <Clock timeMs={lostMs} /> · <Ago timeMs={lostMs} />
        </p>
      </div>
      <div>
        <p>
          <EndingBadge end={loss.cause} /> <bdi>{sanitizeLabel(explain(loss))}</bdi>
        </p>
        <p class="muted">
          <Requester of={loss} /> · held for {formatDuration(lostMs - loss.since.getTime())} · fence{' '}
          {formatCount(loss.fence)}
        </p>
      </div>
    </li>
  );
}

function explain({ by, cause, explanation, reason }: LostLock): string {
  if (cause !== 'expired') return `by ${by ?? 'an unnamed client'}${reason === null ? '' : `: ${reason}`}`;
  if (reason !== null) return `The cluster had cut the client off: ${reason}`;
  if (explanation !== null) return `The client reports: ${explanation}`;
  return 'The client has not said why. It may have crashed, or may still be cut off.';
}
