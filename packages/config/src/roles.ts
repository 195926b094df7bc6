import { type Client, ConclaveError, type WriteOptions } from '@conclave/client';
import { listRoles, setRole } from '@conclave/client/admin';
import { escapeScope } from '@conclave/client/internal';
import { configKeys, isNamespace } from '@conclave/protocol';

/** The names of the roles of a namespace. */
export interface NamespaceRoles {
  /** `null` without a namespace, where its grants would cover the whole cluster. */
  readonly app: string | null;
  readonly editor: string;
  readonly reviewer: string;
}

export interface NamespaceRolesOptions extends WriteOptions {
  /** Starts the name of each role. Default: the words of the namespace, such as `prod-shop` for `prod/shop/`. */
  readonly name?: string | undefined;
}

const lockAreas = ['locks', 'semaphores', 'elections'];

/**
 * Creates the roles of the application, the editors and the reviewers of a namespace, such as `shop-app`, `shop-editor`
 * and `shop-reviewer` for `shop/`. The client must be an admin. It is safe to call again.
 * @throws `INVALID_ARGUMENT` if the roles would reach beyond the namespace, or one exists with other grants.
 */
export async function setNamespaceRoles(
  client: Client,
  namespace: string,
  options: NamespaceRolesOptions = {},
): Promise<NamespaceRoles> {
  const { name = (namespace.match(/[\da-z]+/gi) ?? []).join('-'), ...write } = options;
  const { reason: _, ...read } = write;
  if (namespace !== '') checkNamespace(namespace);
  const roleOf = (party: string): string => (name === '' ? party : `${name}-${party}`);
  const names = {
    app: namespace === '' ? null : roleOf('app'),
    editor: roleOf('editor'),
    reviewer: roleOf('reviewer'),
  };
  const editing = editorGrants(namespace);
  const roles = new Map([names.editor, names.reviewer].map((role) => [role, editing]));
  if (names.app !== null) roles.set(names.app, appGrants(namespace));
  const taken = (await listRoles(client, read)).find(
    (role) => roles.has(role.name) && role.grants.join() !== roles.get(role.name)?.join(),
  );
  if (taken !== undefined)
    throw new ConclaveError(
      'INVALID_ARGUMENT',
      `role ${taken.name} exists with other grants: choose another role prefix`,
    );
  for (const [role, grants] of roles) await setRole(client, role, grants, write);
  return names;
}

function checkNamespace(namespace: string): void {
  const refuse = (rule: string): never => {
    throw new ConclaveError('INVALID_ARGUMENT', `the namespace must ${rule}, got ${JSON.stringify(namespace)}`);
  };
  // Otherwise its roles could cover longer names, and its documents would lose their history after a day.
  if (!namespace.endsWith('/')) refuse('end with /');
  if (!isNamespace(namespace)) refuse(`be outside conclave/ and not contain ${configKeys.document}`);
}

/** Grants cannot exclude a prefix, so the application writes the keys before and after the documents. */
function appGrants(namespace: string): string[] {
  const [scope, documents] = [scopeOf(namespace), scopeOf(namespace + configKeys.document)];
  const after = (prefix: string): string => prefix.replace(/\/$/, '0');
  const writable = [`${scope} .. ${documents}`, `${after(documents)} .. ${after(scope)}`, configKeys.instances + scope];
  return [
    `keys read ${scope}`,
    ...writable.map((range) => `keys write ${range}`),
    ...lockAreas.map((area) => `${area} hold ${scope}`),
  ];
}

function editorGrants(namespace: string): string[] {
  const documents = scopeOf(namespace + configKeys.document);
  const changing = [documents, configKeys.release + documents];
  if (namespace === '') {
    const records = [configKeys.policy, configKeys.instances].map((prefix) => `keys read ${prefix}${documents}`);
    return [...changing.map((scope) => `keys read,write ${scope}`), ...records];
  }
  const seeing = ['keys', ...lockAreas].map((area) => `${area} read ${scopeOf(namespace)}`);
  return [...seeing, ...changing.map((scope) => `keys write ${scope}`)];
}

/** Returns the scope in the form that `listRoles` returns. */
function scopeOf(prefix: string): string {
  return escapeScope(new TextEncoder().encode(prefix));
}
