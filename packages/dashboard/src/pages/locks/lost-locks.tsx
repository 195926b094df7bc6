import { type LostLock, listLostLocks } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { NoneFound } from '../../auth/no-permission.tsx';
import { client } from '../../cluster/connection.ts';
import { type QueryResult, useQuery } from '../../cluster/polling.ts';
import { sanitizeLabel } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { Cut } from '../../design/feedback.tsx';
import { formatCount, formatDuration } from '../../design/format.ts';
import { Ago, Clock } from '../../design/time.tsx';
import { isLockShown } from '../../job-internals.tsx';
import { Panel } from '../../panel.tsx';
import { chosenNamespace } from '../../router.ts';
import { formatKey, parseKey } from '../keys/key-name.ts';
import { firstRows } from './first-rows.tsx';
import { EndingBadge, type LockId, LockLink, Requester } from './labels.tsx';
import { listsAllLocks } from './queries.ts';

const maxLosses = 200;
const firstLosses = 3;

/** Reads the latest losses of one lock, or else of all covered locks. */
export function useLosses(id?: LockId): QueryResult<readonly LostLock[]> {
  const filter = id === undefined ? { prefix: chosenNamespace.peek() } : { lock: { ...id, name: parseKey(id.name) } };
  return useQuery('losses', (signal) =>
    listLostLocks(client, { ...filter, limit: maxLosses, consistency: 'local', signal }),
  );
}

export function RecentlyLost(): JSX.Element {
  const query = useLosses();
  return <LossPanel query={query} losses={query.value?.filter(({ locks }) => locks.some(isLockShown))} />;
}

interface LossPanelProps {
  readonly query: QueryResult<readonly LostLock[]>;
  /** The part of the result to show. Default: all of it. */
  readonly losses?: readonly LostLock[] | undefined;
}

export function LossPanel({ query, losses = query.value }: LossPanelProps): JSX.Element {
  const [shown, more] = firstRows('lost', losses ?? [], firstLosses);
  const count = losses?.length ?? 0;
  return (
    <Panel title="Recently lost" class="lock-panel" data={[query]}>
      {losses === undefined ? <Loading /> : null}
      {losses?.length === 0 ? <NoneFound title="No lost locks" seesAll={listsAllLocks()} /> : null}
      <ul class="losses">
        {shown.map((loss) => (
          <Loss key={`${loss.session} ${loss.fence} ${loss.locks[0]?.name}`} loss={loss} />
        ))}
      </ul>
      {more}
      <Cut shown={count} total={count} more={query.value?.length === maxLosses} />
    </Panel>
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
  if (cause === 'exited') return `with ${explanation}`;
  if (cause !== 'expired') return `by ${by ?? 'an unnamed client'}${reason === null ? '' : `: ${reason}`}`;
  if (reason !== null) return `The cluster had cut the client off: ${reason}`;
  if (explanation !== null) return `The client reports: ${explanation}`;
  return 'The client has not said why. It may have crashed, or may still be cut off.';
}
