// Finds the names in a policy that match nothing. A typo in one would make every release wait in vain.
import type { CallOptions, Client } from '@conclave/client';
import { type AccessInfo, whoami } from '@conclave/client/admin';
import { getAccessRules, suggestName, unwrap } from '@conclave/client/internal';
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
  /** The setting with the unknown name, or `null` if the user may not look the names up. */
  readonly setting: keyof Approvers | null;
  readonly text: string;
}

/** Looks up the role, issuers and principals of a policy in the access rules. */
export async function checkApprovers(client: Client, policy: Approvers, call: CallOptions): Promise<NameProblem[]> {
  const references = referencesOf(policy);
  if (references.length === 0) return [];
  const user = await whoami(client, call);
  if (!user.allows('admin')) return describeUnchecked(references, user);
  const rules = await getAccessRules(client, call);
  return references.flatMap(({ kind, name, setting }) => {
    const known = rules[`${kind}s`].map((item) => item.name);
    if (known.includes(name)) return [];
    const problem = {
      approval: `there is no role ${name}, so approvals will fail`,
      people: `the people of a policy must name an issuer that exists, got ${name}`,
      allowedAuthors: `there is no ${kind} ${name}`,
    }[setting];
    const others = kind === 'principal' || known.length === 0 ? '' : `. Existing ${kind}s: ${known.join(', ')}`;
    return { setting, text: problem + (suggestName(name, known) || others) };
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

/** A user who is no admin knows only their own roles, and their own issuer or principal. */
function describeUnchecked(references: readonly Reference[], { principal, roles }: AccessInfo): NameProblem[] {
  const [own = '', subject] = (principal ?? '').split('/');
  const known = {
    role: roles,
    issuer: subject === undefined ? [] : [own],
    principal: subject === undefined ? [own] : [],
  };
  const unchecked = references.filter(({ kind, name }) => !known[kind].includes(name));
  if (unchecked.length === 0) return [];
  const names = [...new Set(unchecked.map(({ kind, name }) => `the ${kind} ${name}`))].join(', ');
  const suggestion = unchecked.map(({ kind, name }) => suggestName(name, known[kind])).find(Boolean) ?? '';
  return [{ setting: null, text: `only an admin can check the spelling of ${names}${suggestion}` }];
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
