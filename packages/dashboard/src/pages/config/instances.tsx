import { type LiveInstance, listInstances } from '@conclave/config';
import type { Progress } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { clientIn } from '../../cluster/connection.ts';
import { useScan } from '../../cluster/polling.ts';
import { Callout } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import type { Document } from './document.ts';

const maxListed = 10;

/** Shows how far the instances of one document are with its candidate. */
export function InstanceProgress({ progress }: { readonly progress: Progress }): JSX.Element {
  const { departures, failed, live, maxDepartures, passed, pending, selected } = progress;
  const parts = [
    { tone: 'good', label: 'passed', count: passed },
    { tone: 'bad', label: 'failed', count: failed.length },
    { tone: 'warn', label: 'pending', count: pending.length },
    { tone: 'muted', label: 'not selected', count: Math.max(0, live - selected) },
  ].filter(({ count }) => count > 0);
  return (
    <>
      <div class="progress" aria-hidden="true">
        {parts.map(({ count, tone }) => (
          <i key={tone} class={tone} style={{ flexGrow: count }} />
        ))}
      </div>
      <p>Instances: {parts.map(({ count, label }) => `${formatCount(count)} ${label}`).join(' · ') || 'none'}</p>
      {departures === 0 ? null : (
        <p class="muted">
          Clean exits during this release: {formatCount(departures)}. More than {formatCount(maxDepartures)} roll it
          back.
        </p>
      )}
      <InstanceList instances={[...failed, ...pending.map((id) => ({ id, reason: null }))]} />
    </>
  );
}

/** Warns about instances that run an older value, because their application rejects the stable one. */
export function RejectingInstances({ document }: { readonly document: Document }): JSX.Element | null {
  const listAll = (signal: AbortSignal): Promise<readonly LiveInstance[]> =>
    listInstances(clientIn(document.namespace), document.name, { signal });
  const { found } = useScan(document.key, listAll, ({ error }) => error !== undefined);
  if (found.length === 0) return null;
  return (
    <Callout tone="warn">
      <strong>These instances reject the stable value:</strong>
      <InstanceList instances={found.map(({ error = null, id }) => ({ id, reason: error }))} />
    </Callout>
  );
}

interface InstanceListProps {
  /** An instance without a `reason` is pending. */
  readonly instances: readonly { readonly id: string; readonly reason: string | null }[];
}

function InstanceList({ instances }: InstanceListProps): JSX.Element | null {
  if (instances.length === 0) return null;
  return (
    <ul class="instance-list">
      {instances.slice(0, maxListed).map(({ id, reason }) => (
        <li key={id}>
          <code>{id}</code> <span class={reason === null ? 'muted' : 'bad'}>{reason ?? 'pending'}</span>
        </li>
      ))}
      {instances.length > maxListed ? (
        <li class="muted">and {formatCount(instances.length - maxListed)} more</li>
      ) : null}
    </ul>
  );
}
