import type { JSX } from 'preact';
import { NoPermission } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { outage } from '../../cluster/freshness.ts';
import { useQuery } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { Segments } from '../../design/controls.tsx';
import { JobInternalsToggle, showsJobInternals } from '../../job-internals.tsx';
import { PageHead } from '../../panel.tsx';
import { choiceOf, navigate, route, setParameter } from '../../router.ts';
import { parseKey } from '../keys/key-name.ts';
import { Contention } from './contention.tsx';
import { FailingLeaders } from './failing-leaders.tsx';
import { kinds, type LockId } from './labels.tsx';
import { LockDetail } from './lock-detail.tsx';
import { LockList } from './lock-list.tsx';
import { RecentlyLost } from './lost-locks.tsx';
import { findKind } from './queries.ts';
import { SessionList } from './session-list.tsx';

const views = { locks: 'Locks', sessions: 'Sessions' } as const;

export function LocksPage(): JSX.Element {
  const { kind = '', lock } = route.value.query;
  if (lock === undefined) return <Lists />;
  const possible = (Object.hasOwn(kinds, kind) ? [kind] : Object.keys(kinds)) as LockId['kind'][];
  return <NamedLock key={`${kind} ${lock}`} name={lock} possible={possible} />;
}

/** A lock, an election and a semaphore can share a name. A search does not say which one it means. */
function NamedLock({ name, possible }: { name: string; possible: readonly LockId['kind'][] }): JSX.Element {
  const readable = possible.filter((kind) => may.value.readLock(kind, name));
  const isAmbiguous = readable.length > 1;
  const [kind] = readable;
  const { error } = useQuery(isAmbiguous ? name : null, async (signal) =>
    setParameter('kind', (await findKind(readable, parseKey(name), signal)) ?? kind ?? null),
  );
  if (kind === undefined) return <NoPermission needs={`${possible[0]}s read ${name}`} />;
  if (isAmbiguous && error === null && outage.value === null) return <Loading />;
  return <LockDetail kind={kind} name={name} />;
}

function Lists(): JSX.Element {
  const { readSessions, readsAnyLocks } = may.value;
  const [view] = choiceOf('show', views, readsAnyLocks ? 'locks' : 'sessions');
  return (
    <>
      <PageHead page="locks">
        {readSessions && readsAnyLocks ? (
          <Segments label="View" options={views} value={view} onChange={(show) => navigate('locks', { show })} />
        ) : null}
        <div class="side">{view === 'locks' ? <JobInternalsToggle noun="locks" /> : null}</div>
      </PageHead>
      {!(view === 'locks' ? readsAnyLocks : readSessions) ? (
        <NoPermission needs={`${view} read`} />
      ) : view === 'sessions' ? (
        <SessionList />
      ) : (
        <>
          <FailingLeaders />
          <Contention />
          <RecentlyLost />
          <LockList key={showsJobInternals.value} />
        </>
      )}
    </>
  );
}
