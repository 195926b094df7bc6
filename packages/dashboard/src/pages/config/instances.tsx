import type { Progress } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { Cut } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';

const maxListed = 10;

interface InstanceProgressProps {
  readonly progress: Progress;
  /** Once the release has ended, no instance is pending anymore. */
  readonly isOpen: boolean;
}

/** Shows how far the instances of one document are with its candidate. */
export function InstanceProgress({ isOpen, progress }: InstanceProgressProps): JSX.Element {
  const { departures, failed, live, maxDepartures, passed, pending, selected } = progress;
  const parts = [
    { tone: 'good', label: 'passed', count: passed },
    { tone: 'bad', label: 'failed', count: failed.length },
    { tone: isOpen ? 'warn' : 'muted', label: isOpen ? 'pending' : 'stopped early', count: pending.length },
    { tone: 'muted', label: 'not selected', count: Math.max(0, live - selected) },
  ].filter(({ count }) => count > 0);
  return (
    <>
      <div class="progress" aria-hidden="true">
        {parts.map(({ count, label, tone }) => (
          <i key={label} class={tone} style={{ flexGrow: count }} />
        ))}
      </div>
      <p>Instances: {parts.map(({ count, label }) => `${formatCount(count)} ${label}`).join(' · ') || 'none'}</p>
      {departures === 0 ? null : (
        <p class="muted">
          Clean exits during this release: {formatCount(departures)}. More than {formatCount(maxDepartures)} roll it
          back.
        </p>
      )}
      <InstanceList instances={[...failed, ...(isOpen ? pending : []).map((id) => ({ id, reason: null }))]} />
    </>
  );
}

interface InstanceListProps {
  /** An instance without a `reason` is pending. */
  readonly instances: readonly { readonly id: string; readonly reason: string | null }[];
}

export function InstanceList({ instances }: InstanceListProps): JSX.Element | null {
  if (instances.length === 0) return null;
  return (
    <>
      <ul class="instance-list">
        {instances.slice(0, maxListed).map(({ id, reason }) => (
          <li key={id}>
            <code>{id}</code> <span class={reason === null ? 'muted' : 'bad'}>{reason ?? 'pending'}</span>
          </li>
        ))}
      </ul>
      <Cut shown={maxListed} total={instances.length} />
    </>
  );
}
