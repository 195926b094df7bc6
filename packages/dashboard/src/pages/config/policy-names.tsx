import { getAccessRules, suggestName } from '@conclave/client/internal';
import { listInstances, type Policy } from '@conclave/config';
import { percentOf } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { may, user } from '../../auth/user.ts';
import { client, clientIn } from '../../cluster/connection.ts';
import { useScan } from '../../cluster/polling.ts';
import { Callout } from '../../design/feedback.tsx';
import type { Document } from './document.ts';

interface PolicyNamesProps {
  readonly document: Document;
  readonly policy: Policy;
}

/** Warns about the names in a policy that match nothing. A typo in one would make every release wait in vain. */
export function PolicyNames({ document, policy }: PolicyNamesProps): JSX.Element {
  const { allowedAuthors = [], approval, people, rollout } = policy;
  async function* checkApprovers(signal: AbortSignal): AsyncGenerator<string, void, void> {
    if (approval === undefined || !may.peek().isAdmin) return;
    const { issuers, principals, roles } = await getAccessRules(client, { signal });
    const check = (kind: string, name: string, items: readonly { readonly name: string }[]): string[] =>
      describeUnknown(
        `There is no ${kind}`,
        name,
        items.map((item) => item.name),
      );
    yield* check('role', approval, roles);
    if (people !== undefined) yield* check('issuer', people, issuers);
    for (const author of allowedAuthors) {
      const [name = '', subject] = author.split('/');
      yield* subject === undefined ? check('principal', name, principals) : check('issuer', name, issuers);
    }
  }
  async function* checkLabels(signal: AbortSignal): AsyncGenerator<string, void, void> {
    const labels = rollout?.steps.filter((step) => percentOf(step) === null) ?? [];
    if (labels.length === 0 || !may.peek().readPrefix(document.instances)) return;
    const instances = await listInstances(clientIn(document.namespace), document.name, { signal });
    const known = instances.flatMap((instance) => Object.entries(instance.labels).map((pair) => pair.join('=')));
    for (const label of labels) yield* describeUnknown('No running instance has the label', label, known);
  }
  // The rules can be large, so they are fetched again only after they have changed.
  const rulesKey = JSON.stringify([approval, people, allowedAuthors, user.value?.rulesIndex]);
  const approvers = useScan(rulesKey, checkApprovers, () => true, { once: true });
  const labels = useScan(JSON.stringify(rollout?.steps ?? []), checkLabels, () => true);
  const isUnchecked = approval !== undefined && !may.value.isAdmin && user.value?.roles.includes(approval) !== true;
  return (
    <>
      {[...approvers.found, ...labels.found].map((text) => (
        <Callout key={text} tone="warn">
          {text}
        </Callout>
      ))}
      {isUnchecked ? <p class="muted">Only an admin can check that the role {approval} exists.</p> : null}
    </>
  );
}

function describeUnknown(start: string, name: string, known: readonly string[]): string[] {
  return known.includes(name) ? [] : [`${start} ${name}${suggestName(name, known) || '.'}`];
}
