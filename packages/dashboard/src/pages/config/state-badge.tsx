import type { Release } from '@conclave/config';
import { endingOf, type ReleaseState } from '@conclave/config/internal';
import type { JSX } from 'preact';

export const stateBadges: Readonly<Record<ReleaseState, readonly [tone: string, label: string]>> = {
  proposed: ['warn', 'Proposed'],
  rolling: ['accent', 'Rolling out'],
  completed: ['good', 'Completed'],
  'rolled-back': ['bad', 'Rolled back'],
};

type Badged = Pick<Release, 'state' | 'outcome' | 'approver'>;

/** A proposal that a person has turned down reached no instance, so it does not look like a failure. */
export function badgeOf(release: Badged): { readonly tone: string; readonly text: string } {
  const ending = endingOf(release);
  if (ending === 'rejected') return { tone: '', text: 'Rejected' };
  if (ending === 'withdrawn') return { tone: '', text: 'Withdrawn' };
  // The state changes only when the leader acts on the approval.
  if (release.state === 'proposed' && release.approver !== undefined) return { tone: 'accent', text: 'Approved' };
  const [tone, text] = stateBadges[release.state];
  return { tone, text };
}

export function StateBadge({ release }: { readonly release: Badged }): JSX.Element {
  const { text, tone } = badgeOf(release);
  return <span class={`badge ${tone}`}>{text}</span>;
}
