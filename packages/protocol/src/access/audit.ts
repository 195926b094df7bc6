// Audit records. Each administrative action writes a reserved key, and the history of those keys is the audit trail.

import type { Key } from '../operations/keys.ts';
import type { Operation } from '../operations/operation.ts';
import type { ClusterLimit, PrefixLimit, PrincipalLimit } from '../operations/quotas.ts';
import type { RuleChange } from '../operations/rule-changes.ts';
import type { Issuer } from '../operations/rules.ts';
import { describeGrant, printable } from './permissions.ts';

/** The subjects of audit records. Each has one key, so the records take no space once they are compacted. */
export const auditSubjects = ['rules', 'members', 'settings', 'locks', 'sessions', 'approvals'] as const;

/** The kind of thing that an audited action changed. */
export type AuditSubject = (typeof auditSubjects)[number];

/** An administrative action. */
export interface AuditedAction {
  readonly subject: AuditSubject;
  /** The type of the operation, such as `lockRevoke`. */
  readonly action: string;
  /** One line per change, such as `revoke token 3f9a`. It contains no value, secret or hash. */
  readonly details: readonly string[];
}

/** The value of an audit key, as JSON. */
export interface AuditRecord extends AuditedAction {
  /** `null` if the client was not authenticated. */
  readonly principal: string | null;
  readonly reason: string | null;
  /** Unix time on the leader, in milliseconds. */
  readonly wallTimeMs: number;
}

/** Returns the reserved key that holds the latest record of a subject: 0x00, `a` and the subject. */
export function auditKey(subject: AuditSubject): Key {
  return Uint8Array.from(`\u0000a${subject}`, (character) => character.charCodeAt(0));
}

type Describers = {
  readonly [Type in Operation['type']]?: readonly [
    AuditSubject,
    (operation: Extract<Operation, { readonly type: Type }>) => readonly string[],
  ];
};

// The details are part of the replicated state, so rewording one requires a new level.
const describers: Describers = {
  rulesSet: ['rules', ({ changes }) => changes.map(describeChange)],
  memberAdd: ['members', ({ clientUrl, peerUrl, role }) => [`add a ${role} at ${clientUrl} and ${peerUrl}`]],
  memberUpdate: [
    'members',
    ({ clientUrl, member, name, peerUrl }) => assignments({ name, clientUrl, peerUrl }, ` of member ${member}`),
  ],
  memberRole: ['members', ({ member, role }) => assignments({ role }, ` of member ${member}`)],
  memberRepair: [
    'members',
    ({ member, problem, successor }) => [`replace the damaged member ${member} with member ${successor}: ${problem}`],
  ],
  leaderTransfer: ['members', ({ to }) => [`transfer leadership to member ${to}`]],
  clusterSet: ['settings', ({ leaseReads }) => assignments({ leaseReads })],
  clusterLevel: ['settings', ({ level }) => [`finalize the upgrade to level ${level}`]],
  retentionSet: [
    'settings',
    ({ ageMs, bytes, extendedAgeMs, extendedChanges, extendedPrefixes, revisions }) => [
      ...assignments({ ageMs, revisions, bytes, extendedAgeMs, extendedChanges }),
      ...assignments({ extendedPrefixes: extendedPrefixes?.map(printable) ?? null }),
    ],
  ],
  quotaSet: [
    'settings',
    ({ cluster, prefixes, principals }) => [
      ...prefixes.map((change) => describeLimit(`prefix "${printable(change.prefix)}"`, change)),
      ...principals.map((change) => describeLimit(change.principal, change)),
      ...cluster.map((change) => describeLimit('the cluster', change)),
    ],
  ],
  namespaceSet: [
    'settings',
    ({ prefix, rolePrefix }) => [`${rolePrefix === null ? 'delete' : 'create'} namespace "${printable(prefix)}"`],
  ],
  compact: ['settings', ({ revision }) => [`compact the history before revision ${revision}`]],
  lockRevoke: [
    'locks',
    ({ fence, name, now }) => [`revoke ${name.kind} "${printable(name.name)}" with fence ${fence}${now ? ' now' : ''}`],
  ],
  leaseRevoke: ['sessions', ({ lease }) => [`revoke lease or session ${lease}`]],
  sessionClose: ['sessions', ({ session }) => [`revoke session ${session}`]],
};

/** Describes an administrative operation. Returns `null` for all other operations. */
export function describeAction(operation: Operation): AuditedAction | null {
  const describer = describers[operation.type];
  if (describer === undefined) return null;
  return { subject: describer[0], action: operation.type, details: describer[1](operation as never) };
}

function assignments(fields: Readonly<Record<string, unknown>>, target = ''): string[] {
  return Object.entries(fields)
    .filter(([, value]) => value !== null)
    .map(([name, value]) => `set ${name}${target} to ${JSON.stringify(value)}`);
}

function describeChange(change: RuleChange): string {
  switch (change.type) {
    case 'modeSet':
      return `set the mode to ${change.mode}`;
    case 'roleSet':
      return `set role ${change.role.name} to [${change.role.grants.map(describeGrant).join(', ')}]`;
    case 'roleDelete':
      return `delete role ${change.name}`;
    case 'principalSet':
      return `set the roles of ${change.principal.name} to [${change.principal.roles.join(', ')}]`;
    case 'principalDelete':
      return `delete principal ${change.name}`;
    case 'blockSet':
      return `${change.blocked ? 'block' : 'unblock'} ${change.principal}`;
    case 'tokenAdd':
      return `create token ${change.id} for ${change.principal}`;
    case 'tokenRevoke':
      return `revoke token ${change.id}`;
    case 'issuerSet':
      return describeIssuer(change.issuer);
    case 'issuerDelete':
      return `delete issuer ${change.name}`;
  }
}

function describeLimit(name: string, { limit, resource }: PrefixLimit | PrincipalLimit | ClusterLimit): string {
  return limit === null ? `reset the ${resource} quota of ${name}` : `set the ${resource} quota of ${name} to ${limit}`;
}

function describeIssuer({ audience, issuer, keysUrl, name, rules, signInScope, subjectClaim }: Issuer): string {
  return `set issuer ${name} to ${JSON.stringify({ issuer, audience, keysUrl, subjectClaim, signInScope, rules })}`;
}
