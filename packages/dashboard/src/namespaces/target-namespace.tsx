import type { JSX } from 'preact';
import { sanitizeLabel } from '../cluster/sessions.tsx';
import { namespaces } from './coverage.ts';
import { ownerOf } from './ownership.ts';

export interface TargetProps {
  /** The key or lock that changes. `null` for what belongs to the whole cluster, such as a member or a role. */
  readonly target: string | null;
}

/** Names the namespace in which a form changes something. A link can lead to a target outside the chosen one. */
export function TargetNamespace({ target }: TargetProps): JSX.Element | null {
  const known = namespaces.value ?? [];
  const { isNamespace, prefix } = ownerOf(target ?? '', known);
  if (prefix !== '') {
    return (
      <p class="target-namespace">
        {isNamespace ? 'In the namespace' : 'Under the prefix'} <strong class="mono">{sanitizeLabel(prefix)}</strong>
      </p>
    );
  }
  if (known.length === 0) return null;
  return (
    <p class="target-namespace">
      {target === null ? 'Not limited to a namespace' : 'In the root, outside any namespace'}
    </p>
  );
}
