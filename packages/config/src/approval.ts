// The rules for proposing and approving a release. Members enforce them, and tools use them to explain a refusal early.
import type { AccessInfo } from '@conclave/client/admin';
import type { Permission } from '@conclave/protocol';
import { isOpen, type Policy, type Release, releaseKey } from './records.ts';

type User = Pick<AccessInfo, 'principal' | 'roles' | 'sub'>;

/** Returns the `sub` claim of a user who is one of the policy's `people`, and otherwise `undefined`. */
export function personOf(policy: Policy | null, { principal, sub }: User): string | undefined {
  const isPerson = policy?.people !== undefined && principal?.startsWith(`${policy.people}/`) === true;
  return isPerson ? (sub ?? undefined) : undefined;
}

/** Returns why the user may not propose a release, or `null` if the policy allows it. */
export function whyNotAuthor(policy: Policy, user: User): string | null {
  const { principal } = user;
  if (policy.approval === undefined) return null;
  if (principal === null) return 'its author must have credentials';
  if (policy.people === undefined || personOf(policy, user) !== undefined) return null;
  if (policy.allowedAuthors?.includes(principal) === true) return null;
  return `its author must sign in with ${policy.people}, which ${principal} has not done`;
}

/** Returns whether an open release lacks the approval that its policy requires. */
export function awaitsApproval(policy: Policy | null, release: Release | null): boolean {
  return isOpen(release) && policy?.approval !== undefined && release?.approver === undefined;
}

/** Returns why the user may not approve a proposed release, or `null` if the policy allows it. */
export function whyNotApprover(policy: Policy | null, release: Release, user: User): string | null {
  const { principal, roles } = user;
  if (policy?.approval === undefined) return 'its policy requires no approval';
  if (principal === null) return 'an approver must have credentials';
  if (principal === release.author)
    return `${principal} is its author, and ${describeApprover(policy)} must approve it`;
  if (policy.people !== undefined) {
    const person = personOf(policy, user);
    if (person === undefined) return `an approver must sign in with ${policy.people}, which ${principal} has not done`;
    if (person === release.authorSub) return `${principal} is the same person as its author, ${release.author}`;
  }
  return roles.includes(policy.approval) ? null : `${principal} lacks the role ${policy.approval}`;
}

/** The grants of a role. */
interface RoleGrants {
  readonly grants: readonly unknown[];
  readonly allows: (permission: Permission, key: string) => boolean;
}

/**
 * Returns why the holders of a role could not approve a release of the document `key`, or `null` if they could. A role
 * without grants only marks the approvers, who get their grants from other roles.
 */
export function whyNotApprovalRole(key: string, name: string, { allows, grants }: RoleGrants): string | null {
  const mayApprove = allows('keys read', key) && allows('keys write', key) && allows('keys write', releaseKey(key));
  if (mayApprove || grants.length === 0) return null;
  return `the role ${name} cannot approve, because it may not change ${key} and its release`;
}

/** Returns a phrase such as "a second principal with the role reviewer", for a policy that requires approval. */
export function describeApprover({ approval, people }: Policy): string {
  return `a second ${people === undefined ? 'principal' : `person from ${people}`} with the role ${approval}`;
}
