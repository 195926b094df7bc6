import type { JSX } from 'preact';
import { Segments } from '../../design/controls.tsx';
import { navigate, route } from '../../router.ts';
import { LockList } from './lock-list.tsx';
import { SessionList } from './session-list.tsx';
import { WaitView } from './wait-view.tsx';

const views = { locks: LockList, sessions: SessionList, waits: WaitView } as const;
type ViewName = keyof typeof views;

export function LocksPage(): JSX.Element {
  const { show = '' } = route.value.query;
  const name = Object.hasOwn(views, show) ? (show as ViewName) : 'locks';
  const View = views[name];
  return (
    <>
      <div class="page-head">
        <h1>Locks, elections & sessions</h1>
        <Segments
          label="View"
          options={{ locks: 'In use', sessions: 'Sessions', waits: 'Wait graph' }}
          value={name}
          onChange={(next) => navigate('locks', { show: next })}
        />
      </div>
      <View />
    </>
  );
}
