// rc.3 stored the five roles of a namespace like any others, and an admin could change them. They are now derived.

import { endOfPrefix, fromLatin1, jobFolders } from '@conclave/formats';
import { deriveRoles, type Grant, type NamespaceRecord, type Role, type RulesResult } from '@conclave/protocol';
import { type AccessRules, createRules, type State } from '@conclave/state-machine/records';

export function withListing(rules: AccessRules, changes: Partial<RulesResult>): AccessRules {
  return createRules({ ...rules.listing, ...changes }, [...rules.tokens.keys()], rules.revokedAt);
}

/**
 * Deletes the stored roles that are as rc.3 created them. A changed role keeps its grants and its users under another
 * name, because the derived one could allow more. Returns the new names by the old ones.
 */
export function deriveNamespaceRoles(
  { rules, tracker }: State,
  namespaces: readonly NamespaceRecord[],
): ReadonlyMap<string, string> {
  const renamed = new Map<string, string>();
  if (namespaces.length === 0) return renamed;
  const { issuers, principals, roles } = rules.current.listing;
  const defaults = new Map(namespaces.flatMap(rc3Roles).map(({ grants, name }) => [name, fingerprint(grants)]));
  const kept = roles.filter(({ grants, name }) => defaults.get(name) !== fingerprint(grants));
  for (const { name } of kept.filter((role) => defaults.has(role.name))) {
    let free = `${name}-custom`;
    for (let n = 2; rules.current.findRole(free) !== undefined; n++) free = `${name}-custom${n}`;
    renamed.set(name, free);
  }
  const rename = (name: string): string => renamed.get(name) ?? name;
  const withNewRoles = <T extends { readonly roles: readonly string[] }>(user: T): T => ({
    ...user,
    roles: user.roles.map(rename),
  });
  rules.current = withListing(rules.current, {
    namespaces,
    roles: kept.map((role) => ({ ...role, name: rename(role.name) })),
    principals: principals.map(withNewRoles),
    issuers: issuers.map((issuer) => ({ ...issuer, rules: issuer.rules.map(withNewRoles) })),
  });
  tracker.markDirty(rules);
  return renamed;
}

/** Only on call differs from level 1. It could write requests to rerun a job, instead of the job's own keys. */
function rc3Roles(namespace: NamespaceRecord): Role[] {
  const write = (folder: string): Grant => {
    const key = fromLatin1(namespace.prefix + folder);
    return { permission: 'keys write', range: { key, end: endOfPrefix(key) } };
  };
  const added = new Set([jobFolders.cron, jobFolders.runs].map((folder) => fingerprint([write(folder)])));
  return deriveRoles(namespace, 1).map(({ grants, name }) => {
    const others = grants.filter((grant) => !added.has(fingerprint([grant])));
    return { name, grants: others.length === grants.length ? grants : [...others, write('jobs/reruns/')] };
  });
}

/** Returns a text that is the same for the same grants in any order. */
function fingerprint(grants: readonly Grant[]): string {
  const texts = grants.map(({ permission, range }) =>
    JSON.stringify([permission, range?.key.join(), range?.end?.join()]),
  );
  return [...new Set(texts)].toSorted().join();
}
