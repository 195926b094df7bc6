import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { user } from './auth/user.ts';
import { connection, lacksQuorum } from './cluster/connection.ts';
import { status } from './cluster/status.ts';
import { Callout, Empty } from './design/feedback.tsx';
import { Clock } from './design/time.tsx';

/** Failing over to another member is normally faster than this, and should not flash a warning. */
const graceMs = 700;

function useDisconnected(): boolean {
  const { sinceMs, state } = connection.value;
  const [isPastGrace, setPastGrace] = useState(false);
  useEffect(() => {
    setPastGrace(false);
    if (state === 'ready') return undefined;
    const timer = setTimeout(() => setPastGrace(true), graceMs);
    return () => clearTimeout(timer);
  }, [state, sinceMs]);
  return isPastGrace && state !== 'ready';
}

export function ConnectionStatus(): JSX.Element {
  const { member, state } = connection.value;
  const isDisconnected = useDisconnected();
  const [tone, text] = isDisconnected
    ? ['bad', 'Disconnected']
    : state === 'ready'
      ? ['', `Connected to member ${member}`]
      : ['warn', 'Connecting'];
  return (
    <output class="connection-status" id="link">
      <span class={`status-dot ${tone}`} />
      <span>{text}</span>
    </output>
  );
}

/** Returns why the page cannot get current data, or `null` if it can. */
export function useOutage(): 'disconnected' | 'no leader' | null {
  if (useDisconnected() && !lacksQuorum.value) return 'disconnected';
  return lacksQuorum.value || status.value?.hasQuorum === false ? 'no leader' : null;
}

/** Stands in for data that has not arrived. During an outage, it says why. */
export function Loading(): JSX.Element {
  return (
    <UnlessOutage>
      <Empty title="Loading…" />
    </UnlessOutage>
  );
}

/** Replaces a placeholder with the reason why the page cannot get data, if there is one. */
export function UnlessOutage({ children }: { readonly children: JSX.Element }): JSX.Element {
  const outage = useOutage();
  if (outage === 'disconnected') return <Empty title="Unknown until the page reconnects" />;
  if (outage === null) return children;
  return (
    <Empty title="Unknown while the cluster has no leader">This loads once a majority of the voters is back.</Empty>
  );
}

/** Warns that the page is disconnected or the cluster has no leader, so stale data is not mistaken for health. */
export function OutageBanner({ hasVerdict }: { readonly hasVerdict: boolean }): JSX.Element | null {
  const { sinceMs } = connection.value;
  const outage = useOutage();
  if (outage === 'disconnected') {
    return (
      <Callout tone="bad">
        <strong>
          Disconnected since <Clock timeMs={sinceMs} />.
        </strong>{' '}
        No member is reachable. Reconnecting automatically.{' '}
        {user.value === null ? '' : 'The data below may be out of date.'}
      </Callout>
    );
  }
  if (outage === 'no leader' && !hasVerdict) {
    return (
      <Callout tone="bad">
        <strong>No leader.</strong> Writes, locks and linearizable reads wait until a majority of the voters can reach
        each other.
      </Callout>
    );
  }
  return null;
}
