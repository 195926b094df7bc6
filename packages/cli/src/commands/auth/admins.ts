// Finds everything that has full control of the cluster: members, and credentials with the admin permission.

import { listMembers } from '@conclave/client/admin';
import type { AccessRules } from '@conclave/client/internal';
import { type Connection } from '../../client.ts';
import { formatRule } from './claim-rules.ts';
import { formatTime, labeledRows } from './tables.ts';

/** A custom role can have the admin permission too. */
export function includesAdmin(rules: AccessRules, roles: readonly string[]): boolean {
  return rules.roles.some(({ grants, name }) => roles.includes(name) && grants.includes('admin'));
}

export function adminPrincipals(rules: AccessRules): string[] {
  return rules.principals.filter(({ roles }) => includesAdmin(rules, roles)).map(({ name }) => name);
}

/** Includes the tokens of blocked principals, because a block can be lifted. */
export function describeAdminCredentials(rules: AccessRules): string[] {
  const principals = adminPrincipals(rules);
  const tokens = rules.tokens
    .filter(({ principal }) => principals.includes(principal))
    .map(({ expiresAt, id, principal }) => `token ${id} of ${principal}, expires ${formatTime(expiresAt)}`);
  const jwts = rules.issuers.flatMap((issuer) =>
    issuer.rules
      .filter(({ roles }) => includesAdmin(rules, roles))
      .map((rule) => `JWTs of ${issuer.name} (${issuer.issuer}): ${formatRule(rule)}`),
  );
  const certificates = principals.filter((name) => name.startsWith('cert:'));
  return [...tokens, ...certificates.map((name) => `client certificates of ${name}`), ...jwts];
}

export async function memberRows({ call, client }: Connection): Promise<string[][]> {
  const members = (await listMembers(client, call)).filter(({ role }) => role !== 'removed');
  return labeledRows(
    'members',
    members.map(({ clientUrl, id, peerUrl, role }) => `${id}: ${role} at ${clientUrl} and ${peerUrl}`),
  );
}
