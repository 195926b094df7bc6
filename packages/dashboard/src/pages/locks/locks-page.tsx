import type { JSX } from 'preact';
import { NoPermission } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { Segments } from '../../design/controls.tsx';
import { navigate, route } from '../../router.ts';
import { LockList } from './lock-list.tsx';
import { SessionList } from './session-list.tsx';
import { WaitView } from './wait-view.tsx';

const views = { locks: LockList, sessions: SessionList, waits: WaitView } as const;
type ViewName = keyof typeof views;

export function LocksPage(): JSX.Element {
  const { show = '' } = route.value.query;
  const { listedLockKinds, readSessions, readsAnyLocks } = may.value;
  const options: Readonly<Record<string, string>> = {
    ...(readsAnyLocks && { locks: 'In use' }),
    ...(readSessions && { sessions: 'Sessions' }),
    ...(listedLockKinds.length > 0 && { waits: 'Wait graph' }),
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
      </div>
      {offered.includes(name) ? (
        <View />
      ) : (
        <NoPermission needs={name === 'sessions' ? 'sessions read' : 'locks read'} />
      )}
    </>
  );
}
