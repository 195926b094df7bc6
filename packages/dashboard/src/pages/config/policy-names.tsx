import type { Policy } from '@conclave/config';
import { checkApprovers, checkLabels, keyOf, type NameProblem } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { may, user } from '../../auth/user.ts';
import { client, clientIn } from '../../cluster/connection.ts';
import { useScan } from '../../cluster/polling.ts';
import { Callout } from '../../design/feedback.tsx';
import type { Document } from './document.ts';

interface PolicyNamesProps {
  readonly document: Document;
  readonly policy: Policy;
  /** Also says which names the user may not check. */
  readonly isVerbose: boolean;
}

/** Warns about the names in a policy that match nothing. */
export function PolicyNames({ document, isVerbose, policy }: PolicyNamesProps): JSX.Element {
  const { allowedAuthors, approval, people, rollout } = policy;
  const key = keyOf(clientIn(document.namespace), document.name);
  const steps = may.value.readPrefix(document.instances) ? (rollout?.steps ?? []) : [];
  const findApprovers = (signal: AbortSignal): Promise<readonly NameProblem[]> =>
    checkApprovers(client, key, policy, { signal });
  const findLabels = (signal: AbortSignal): Promise<readonly string[]> =>
    checkLabels(clientIn(document.namespace), document.name, steps, { signal });
  // The rules can be large, so they are fetched again only after they have changed.
  const rulesKey = JSON.stringify([key, approval, people, allowedAuthors, user.value?.rulesIndex]);
  const approvers = useScan(rulesKey, findApprovers, () => true, { idleMs: Infinity }).found;
  const labels = useScan(JSON.stringify(steps), findLabels, () => true).found;
  const unchecked = approvers.find(({ setting }) => setting === null);
  const warnings = [...approvers.flatMap(({ setting, text }) => (setting === null ? [] : text)), ...labels];
  return (
    <>
      {[...new Set(warnings)].map((text) => (
        <Callout key={text} tone="warn">
          {toSentence(text)}
        </Callout>
      ))}
      {unchecked === undefined || !isVerbose ? null : <p class="muted">{toSentence(unchecked.text)}</p>}
    </>
  );
}

function toSentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}${text.endsWith('?') ? '' : '.'}`;
}
