// Finds the names in a policy that match nothing. A typo in one would make every release wait in vain.
import type { CallOptions, Client } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import { compileGrants, getAccessRules, unwrap } from '@conclave/client/internal';
import { suggestName } from '@conclave/formats';
import { whyNotApprovalRole } from './approval.ts';
import { listInstances } from './fleet.ts';
import { livePrefix, type Policy, percentOf } from './records.ts';
import { keyOf } from './stored-document.ts';

type Approvers = { readonly [Setting in 'approval' | 'people' | 'allowedAuthors']?: Policy[Setting] | undefined };

interface Reference {
  readonly setting: keyof Approvers;
  readonly kind: 'role' | 'issuer' | 'principal';
  readonly name: string;
}

export interface NameProblem {
  /** The setting with the problem, or `null` if the user may not look the names up. */
  readonly setting: keyof Approvers | null;
  readonly text: string;
}

/** Looks up the role, issuers and principals of a policy in the access rules. `key` is the document's whole key. */
export async function checkApprovers(
  client: Client,
  key: string,
  policy: Approvers,
  call: CallOptions,
): Promise<NameProblem[]> {
  const references = referencesOf(policy);
  if (references.length === 0) return [];
  if (!(await whoami(client, call)).allows('admin')) {
    // Members check the role and the issuer when the policy is written.
    const authors = policy.allowedAuthors?.join(', ');
    return authors ? [{ setting: null, text: `only an admin can check the spelling of ${authors}` }] : [];
  }
  const rules = await getAccessRules(client, call);
  return references.flatMap(({ kind, name, setting }) => {
    const role = kind === 'role' ? rules.roles.find((item) => item.name === name) : undefined;
    if (role !== undefined) {
      const text = whyNotApprovalRole(key, name, { grants: role.grants, allows: compileGrants(role.grants) });
      return text === null ? [] : { setting, text };
    }
    const known = rules[`${kind}s`].map((item) => item.name);
    return known.includes(name) ? [] : { setting, text: `there is no ${kind} ${name}${suggestName(name, known)}` };
  });
}

function referencesOf({ allowedAuthors = [], approval, people }: Approvers): Reference[] {
  const references: Reference[] = [];
  if (approval !== undefined) references.push({ setting: 'approval', kind: 'role', name: approval });
  if (people !== undefined) references.push({ setting: 'people', kind: 'issuer', name: people });
  for (const author of allowedAuthors) {
    // The cluster keeps no list of the subjects of an issuer.
    const [name = '', subject] = author.split('/');
    references.push({ setting: 'allowedAuthors', kind: subject === undefined ? 'principal' : 'issuer', name });
  }
  return references;
}

/** Describes each label among the steps that no running instance of the document has. */
export async function checkLabels(
  client: Client,
  name: string,
  steps: readonly string[],
  call: CallOptions,
): Promise<string[]> {
  const labels = steps.filter((step) => percentOf(step) === null);
  if (labels.length === 0) return [];
  // A refused read would appear in the audit log.
  const { allows } = await whoami(unwrap(client).root, call);
  if (!allows('keys read', { prefix: livePrefix(keyOf(client, name)) }))
    return [`you may not read the instances of ${name}, so check the spelling of ${labels.join(', ')}`];
  const instances = await listInstances(client, name, call);
  const known = instances.flatMap((instance) => Object.entries(instance.labels).map((pair) => pair.join('=')));
  return labels
    .filter((label) => !known.includes(label))
    .map(
      (label) =>
        `no running instance of ${name} has the label ${label}, so a release will wait${suggestName(label, known)}`,
    );
}
