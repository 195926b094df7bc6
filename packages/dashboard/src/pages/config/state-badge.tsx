import type { Release } from '@conclave/config';
import { endingOf, type ReleaseState } from '@conclave/config/internal';
import type { JSX } from 'preact';

export const stateBadges: Readonly<Record<ReleaseState, readonly [tone: string, label: string]>> = {
  proposed: ['warn', 'Proposed'],
  rolling: ['accent', 'Rolling out'],
  completed: ['good', 'Completed'],
  'rolled-back': ['bad', 'Rolled back'],
};

/** A proposal that a person has turned down reached no instance, so it does not look like a failure. */
export function StateBadge({ release }: { readonly release: Pick<Release, 'state' | 'outcome'> }): JSX.Element {
  const ending = endingOf(release);
  if (ending === 'rejected') return <span class="badge">Rejected</span>;
  if (ending === 'withdrawn') return <span class="badge">Withdrawn</span>;
  const [tone, label] = stateBadges[release.state];
  return <span class={`badge ${tone}`}>{label}</span>;
}
