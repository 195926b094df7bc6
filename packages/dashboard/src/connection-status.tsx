import type { JSX } from 'preact';
import { connectedTo, outage } from './cluster/freshness.ts';
import { Callout, Empty } from './design/feedback.tsx';
import { Clock } from './design/time.tsx';

export function ConnectionStatus(): JSX.Element {
  const [kind, member] = [outage.value?.kind, connectedTo.value];
  const connected = member === null ? ['warn', 'Connecting'] : ['good', `Connected to member ${member}`];
  const [tone, text] = kind === undefined ? connected : ['bad', kind === 'no leader' ? 'No leader' : 'Disconnected'];
  return (
    <output class="connection-status" id="link">
      <span class={`status-dot ${tone}`} />
      <span>{text}</span>
    </output>
  );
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
  if (outage.value?.kind === 'disconnected') return <Empty title="Unknown until the page reconnects" />;
  if (outage.value === null) return children;
  return (
    <Empty title="Unknown while the cluster has no leader">This loads once a majority of the voters is back.</Empty>
  );
}

/** Warns that the page is disconnected or the cluster has no leader, so stale data is not mistaken for health. */
export function OutageBanner({ hasVerdict }: { readonly hasVerdict: boolean }): JSX.Element | null {
  if (outage.value === null) return null;
  const { kind, reason, sinceMs } = outage.value;
  if (kind === 'no leader' && hasVerdict) return null;
  return (
    <Callout tone="bad">
      <strong>
        {kind === 'no leader' ? 'No leader' : 'Disconnected'}
        {sinceMs === null ? null : [' since ', <Clock key="since" timeMs={sinceMs} />]}.
      </strong>{' '}
      {kind === 'no leader'
        ? 'Nothing can be confirmed or changed until a majority of the voters can reach each other.'
        : `The page keeps trying (${reason}).`}
    </Callout>
  );
}
