// The roles of a namespace, which follow from its prefix. docs/guides/environments.md lists what each may do.

import { configKeys, endOfPrefix, fromLatin1, jobFolders } from '@conclave/formats';
import { supportedLevels } from '../level.ts';
import type { Grant, NamespaceRecord, Permission, Role } from '../operations/rules.ts';

type Job = 'app' | 'editor' | 'reviewer' | 'owner' | 'oncall' | 'reader';

/** The name of the role for each job. */
export type NamespaceRoles = Readonly<Record<Job, string>>;

const lockAreas = ['locks', 'semaphores', 'elections'] as const;

/** A reviewer differs from an editor only in that policies name the role. */
const grantsByJob: Readonly<Record<Job, (namespace: string) => Grant[]>> = {
  app: appGrants,
  editor: editorGrants,
  reviewer: editorGrants,
  owner: ownerGrants,
  oncall: onCallGrants,
  reader: readerGrants,
};

export function namespaceRoles(rolePrefix: string): NamespaceRoles {
  return Object.fromEntries(Object.keys(grantsByJob).map((job) => [job, `${rolePrefix}-${job}`])) as NamespaceRoles;
}

/** Returns the roles that a namespace has in a cluster at this level. */
export function deriveRoles({ prefix, rolePrefix }: NamespaceRecord, level: number): Role[] {
  return jobsAt(level).map((job) => ({ name: `${rolePrefix}-${job}`, grants: grantsByJob[job](prefix) }));
}

/** Returns the names of the roles of `deriveRoles`. */
export function deriveRoleNames({ rolePrefix }: NamespaceRecord, level: number): string[] {
  return jobsAt(level).map((job) => `${rolePrefix}-${job}`);
}

/**
 * Returns the role of this name, or `undefined` if none of the namespaces has it. They are keyed by role prefix.
 * Look among the stored roles first: level 1 let an admin define `shop-reader`, and that role keeps its grants.
 */
export function findNamespaceRole(
  namespaces: ReadonlyMap<string, NamespaceRecord>,
  name: string,
  level: number = supportedLevels.maxLevel,
): (Role & { readonly namespace: string }) | undefined {
  const [, rolePrefix = '', job] = /^(.+)-(\w+)$/.exec(name) ?? [];
  const namespace = namespaces.get(rolePrefix)?.prefix;
  if (namespace === undefined || !jobsAt(level).includes(job as Job)) return undefined;
  return { name, namespace, grants: grantsByJob[job as Job](namespace) };
}

function jobsAt(level: number): Job[] {
  return (Object.keys(grantsByJob) as Job[]).filter((job) => job !== 'reader' || level >= 2);
}

function onPrefix(permission: Permission, prefix: string): Grant {
  const key = fromLatin1(prefix);
  return { permission, range: { key, end: endOfPrefix(key) } };
}

/** Grants cannot exclude a prefix, so the application writes the keys before and after the documents. */
function appGrants(namespace: string): Grant[] {
  const [all, documents] = [fromLatin1(namespace), fromLatin1(namespace + configKeys.document)];
  return [
    onPrefix('keys read', namespace),
    { permission: 'keys write', range: { key: all, end: documents } },
    { permission: 'keys write', range: { key: endOfPrefix(documents), end: endOfPrefix(all) } },
    onPrefix('keys write', configKeys.instances + namespace),
    ...lockAreas.map((area) => onPrefix(`${area} hold`, namespace)),
  ];
}

function readerGrants(namespace: string): Grant[] {
  return [onPrefix('keys read', namespace), ...lockAreas.map((area) => onPrefix(`${area} read`, namespace))];
}

function editorGrants(namespace: string): Grant[] {
  const documents = namespace + configKeys.document;
  return [
    ...readerGrants(namespace),
    onPrefix('keys write', documents),
    onPrefix('keys write', configKeys.release + documents),
  ];
}

function ownerGrants(namespace: string): Grant[] {
  return [...editorGrants(namespace), onPrefix('keys write', configKeys.policy + namespace + configKeys.document)];
}

/** A rollback writes the same keys as a proposal, so on call includes the grants of an editor. */
function onCallGrants(namespace: string): Grant[] {
  return [
    ...editorGrants(namespace),
    ...lockAreas.map((area) => onPrefix(`${area} revoke`, namespace)),
    ...[jobFolders.cron, jobFolders.runs].map((folder) => onPrefix('keys write', namespace + folder)),
    { permission: 'cluster read', range: null },
  ];
}
