// Creates namespaces with a role for each job. docs/guides/environments.md lists what each role may do.
import { type Client, ConclaveError, type WriteOptions } from '@conclave/client';
import { listRoles, setRole } from '@conclave/client/admin';
import { jobFolders, listNamespaces, pickCallOptions, setNamespace } from '@conclave/client/internal';
import { configKeys, findNamespaceProblem, limits } from '@conclave/protocol';

type Job = 'app' | 'editor' | 'reviewer' | 'owner' | 'oncall';

/** The name of the role for each job. */
export type NamespaceRoles = Readonly<Record<Job, string>>;

export interface CreateNamespaceOptions extends WriteOptions {
  /** Starts the name of each role. Default: the words of the namespace, such as `prod-shop` for `prod/shop/`. */
  readonly rolePrefix?: string | undefined;
}

const lockAreas = ['locks', 'semaphores', 'elections'];

/** A reviewer differs from an editor only in that policies name the role. */
const grantsByJob: Readonly<Record<Job, (namespace: string) => string[]>> = {
  app: appGrants,
  editor: editorGrants,
  reviewer: editorGrants,
  owner: ownerGrants,
  oncall: onCallGrants,
};

export function namespaceRoles(rolePrefix: string): NamespaceRoles {
  return Object.fromEntries(Object.keys(grantsByJob).map((job) => [job, `${rolePrefix}-${job}`])) as NamespaceRoles;
}

/**
 * Creates a namespace and its roles, such as `shop-app` and `shop-oncall` for `shop/`. The client must be an admin. It
 * is safe to call again, which completes an interrupted call.
 * @throws `INVALID_ARGUMENT` if the namespace overlaps another, or one of the roles exists with other grants.
 */
export async function createNamespace(
  client: Client,
  namespace: string,
  { rolePrefix: chosen, ...write }: CreateNamespaceOptions = {},
): Promise<{ readonly roles: NamespaceRoles; readonly changed: boolean }> {
  const problem = findNamespaceProblem(namespace);
  if (problem !== null) throw new ConclaveError('INVALID_ARGUMENT', `${problem}, got ${JSON.stringify(namespace)}`);
  const call = pickCallOptions(write);
  const [namespaces, roles] = await Promise.all([listNamespaces(client, call), listRoles(client, call)]);
  const existing = namespaces.find(({ prefix }) => prefix === namespace);
  const rolePrefix = chosen ?? existing?.rolePrefix ?? (namespace.match(/[\da-z]+/gi) ?? []).join('-');
  checkRolePrefix(rolePrefix);

  const missing = new Map(
    Object.entries(grantsByJob).map(([job, grants]) => [`${rolePrefix}-${job}`, grants(namespace)]),
  );
  for (const { grants, name } of roles) {
    // An admin may have adjusted the roles of an existing namespace.
    if (existing === undefined && missing.has(name) && grants.join() !== missing.get(name)?.join())
      throw new ConclaveError('INVALID_ARGUMENT', `role ${name} exists with other grants: choose another role prefix`);
    missing.delete(name);
  }
  const isNew = await setNamespace(client, namespace, rolePrefix, write);
  for (const [role, grants] of missing) await setRole(client, role, grants, write);
  return { roles: namespaceRoles(rolePrefix), changed: isNew || missing.size > 0 };
}

function checkRolePrefix(rolePrefix: string): void {
  if (/^[\da-z][\w.-]*$/i.test(rolePrefix) && rolePrefix.length <= limits.maxRolePrefixBytes) return;
  const rule = `a letter or digit followed by letters, digits and . _ -, at most ${limits.maxRolePrefixBytes} in all`;
  throw new ConclaveError('INVALID_ARGUMENT', `the role prefix must be ${rule}, got ${JSON.stringify(rolePrefix)}`);
}

/** Grants cannot exclude a prefix, so the application writes the keys before and after the documents. */
function appGrants(namespace: string): string[] {
  const documents = namespace + configKeys.document;
  const after = (prefix: string): string => prefix.replace(/\/$/, '0');
  const writable = [
    `${namespace} .. ${documents}`,
    `${after(documents)} .. ${after(namespace)}`,
    configKeys.instances + namespace,
  ];
  return [
    `keys read ${namespace}`,
    ...writable.map((range) => `keys write ${range}`),
    ...lockAreas.map((area) => `${area} hold ${namespace}`),
  ];
}

function editorGrants(namespace: string, lockActions = 'read'): string[] {
  const documents = namespace + configKeys.document;
  return [
    `keys read ${namespace}`,
    ...lockAreas.map((area) => `${area} ${lockActions} ${namespace}`),
    ...[documents, configKeys.release + documents].map((scope) => `keys write ${scope}`),
  ];
}

function ownerGrants(namespace: string): string[] {
  return [...editorGrants(namespace), `keys write ${configKeys.policy}${namespace}${configKeys.document}`];
}

/** A rollback writes the same keys as a proposal, so on call includes the grants of an editor. */
function onCallGrants(namespace: string): string[] {
  const scheduledJobs = [jobFolders.cron, jobFolders.runs].map((folder) => `keys write ${namespace}${folder}`);
  return [...editorGrants(namespace, 'read,revoke'), ...scheduledJobs, 'cluster read'];
}
