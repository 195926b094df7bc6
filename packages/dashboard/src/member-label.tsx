import type { JSX } from 'preact';
import { status } from './cluster/status.ts';

const colorCount = 8;

/** Returns the CSS variable for a member's color. Uses its position rather than its ID, because IDs can have gaps. */
export function memberColor(member: number): string {
  const ids = (status.value?.members ?? []).map(({ id }) => id).toSorted((a, b) => a - b);
  const index = ids.indexOf(member);
  return `--member-${((index === -1 ? member - 1 : index) % colorCount) + 1}`;
}

/** A member's name with its color swatch. */
export function MemberLabel({ id }: { readonly id: number }): JSX.Element {
  const name = status.value?.members.find((member) => member.id === id)?.name ?? `member-${id}`;
  return (
    <span class="member" style={{ '--color': `var(${memberColor(id)})` }}>
      {name}
    </span>
  );
}
