// The five roles of a namespace, which follow from its prefix. docs/guides/environments.md lists what each may do.
import { configKeys } from '../config-keys.ts';
import { jobFolders } from '../job-locks.ts';
import { endOfPrefix, fromLatin1 } from '../operations/keys.ts';
import type { Grant, NamespaceRecord, Permission, Role } from '../operations/rules.ts';

type Job = 'app' | 'editor' | 'reviewer' | 'owner' | 'oncall';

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
};

export function namespaceRoles(rolePrefix: string): NamespaceRoles {
  return Object.fromEntries(Object.keys(grantsByJob).map((job) => [job, `${rolePrefix}-${job}`])) as NamespaceRoles;
}

/** Returns the five roles of a namespace. */
export function deriveRoles({ prefix, rolePrefix }: NamespaceRecord): Role[] {
  return Object.entries(grantsByJob).map(([job, grants]) => ({ name: `${rolePrefix}-${job}`, grants: grants(prefix) }));
}

/** Returns the role of this name, or `undefined` if none of the namespaces has it. They are keyed by role prefix. */
export function findNamespaceRole(
  namespaces: ReadonlyMap<string, NamespaceRecord>,
  name: string,
): (Role & { readonly namespace: string }) | undefined {
  const [, rolePrefix = '', job = ''] = /^(.+)-(\w+)$/.exec(name) ?? [];
  const namespace = namespaces.get(rolePrefix)?.prefix;
  if (namespace === undefined || !Object.hasOwn(grantsByJob, job)) return undefined;
  return { name, namespace, grants: grantsByJob[job as Job](namespace) };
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

function editorGrants(namespace: string): Grant[] {
  const documents = namespace + configKeys.document;
  return [
    onPrefix('keys read', namespace),
    ...lockAreas.map((area) => onPrefix(`${area} read`, namespace)),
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
