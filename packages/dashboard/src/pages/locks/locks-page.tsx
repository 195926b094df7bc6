import type { JSX } from 'preact';
import { NoPermission } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { Segments } from '../../design/controls.tsx';
import { JobInternalsToggle, showsJobInternals } from '../../job-internals.tsx';
import { navigate, route } from '../../router.ts';
import { Contention } from './contention.tsx';
import { kinds } from './labels.tsx';
import { LockDetail } from './lock-detail.tsx';
import { LockList } from './lock-list.tsx';
import { LockLookup } from './lock-lookup.tsx';
import { RecentlyLost } from './lost-locks.tsx';
import { listsAnyLocks } from './queries.ts';
import { SessionList } from './session-list.tsx';

const views = { locks: AllLocks, sessions: SessionList } as const;
type ViewName = keyof typeof views;

export function LocksPage(): JSX.Element {
  const { kind: kindName = '', lock } = route.value.query;
  if (lock === undefined) return <Lists />;
  const kind = Object.hasOwn(kinds, kindName) ? (kindName as keyof typeof kinds) : 'lock';
  if (!may.value.readLock(kind, lock)) return <NoPermission needs={`${kind}s read ${lock}`} />;
  return <LockDetail key={`${kind} ${lock}`} kind={kind} name={lock} />;
}

function Lists(): JSX.Element {
  const { show = '' } = route.value.query;
  const { readSessions, readsAnyLocks } = may.value;
  const options: Readonly<Record<string, string>> = {
    ...(readsAnyLocks && { locks: 'Locks' }),
    ...(readSessions && { sessions: 'Sessions' }),
  };
  const offered = Object.keys(options);
  const name = (Object.hasOwn(views, show) ? show : (offered[0] ?? 'locks')) as ViewName;
  const View = views[name];
  return (
    <>
      <div class="page-head">
        <h1>Locks, elections & sessions</h1>
        {offered.length < 2 ? null : (
          <Segments<string>
            label="View"
            options={options}
            value={name}
            onChange={(next) => navigate('locks', { show: next })}
          />
        )}
        {name === 'locks' ? (
          <div class="side">
            <JobInternalsToggle noun="locks" />
          </div>
        ) : null}
      </div>
      {offered.includes(name) ? (
        <View />
      ) : (
        <NoPermission needs={name === 'sessions' ? 'sessions read' : 'locks read'} />
      )}
    </>
  );
}

function AllLocks(): JSX.Element {
  return (
    <>
      <Contention />
      <RecentlyLost />
      {may.value.unlistedLockKinds.length === 0 ? null : <LockLookup />}
      {listsAnyLocks() ? <LockList key={showsJobInternals.value} /> : null}
    </>
  );
}
