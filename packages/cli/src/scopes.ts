// Lists and checks cover every namespace that the caller may see, unless `--namespace` chooses one.
import { type AccessInfo, whoami } from '@conclave/client/admin';
import { listNamespaces, listNamespacesInUse } from '@conclave/client/internal';
import { configKeys, jobFolders } from '@conclave/formats';
import type { NamespaceContent } from '@conclave/protocol';
import type { Connection } from './client.ts';
import type { NamespaceFlags } from './namespace.ts';
import { type Cell, warnOnce } from './output.ts';

/** A connection whose client is in `namespace`, which is empty for the root. */
export interface Scope extends Connection {
  readonly namespace: string;
}

const foldersOf: Readonly<Record<NamespaceContent, readonly string[]>> = {
  documents: [configKeys.document],
  jobs: [jobFolders.cron, jobFolders.once],
};

/**
 * Returns the scopes in which the caller has `permission` for the `content`, in key order. Without `content`, the
 * command lists whole namespaces, and the root includes them all.
 */
export async function listScopes(
  flags: NamespaceFlags,
  { call, client }: Connection,
  permission: Parameters<AccessInfo['allows']>[0],
  content?: NamespaceContent,
): Promise<Scope[]> {
  const own = { call, client, namespace: flags.namespace ?? '' };
  if (flags.namespace !== undefined) return [own];
  // Asking first keeps refusals out of the audit log.
  const { allows } = await whoami(client, call);
  if (content === undefined && allows(permission)) return [own];
  const findLacking = (namespace: string): string | undefined =>
    (content === undefined ? [''] : foldersOf[content])
      .map((folder) => namespace + folder)
      .find((prefix) => !allows(permission, { prefix }));
  const created = (await listNamespaces(client, call)).map(({ prefix }) => prefix);
  for (const namespace of created) {
    const lacking = findLacking(namespace);
    if (lacking !== undefined)
      warnOnce(`the namespace ${namespace} is left out, because you lack ${permission} on ${lacking}`);
  }
  const used = content === undefined ? created : (await listNamespacesInUse(client, content, call)).namespaces;
  const scopes = used
    .filter((namespace) => findLacking(namespace) === undefined)
    .map((namespace) => (namespace === '' ? own : { call, client: client.namespace(namespace), namespace }));
  if (scopes.length > 0 || created.some((namespace) => findLacking(namespace) === undefined)) return scopes;
  // A caller who may see nothing gets the cluster's refusal instead of an empty list.
  return [own];
}

/** Returns a table of the items. It starts with their namespaces, unless one was chosen or all are in the root. */
export function tabulate<Item extends Pick<Scope, 'namespace'>>(
  flags: NamespaceFlags,
  items: readonly Item[],
  toRow: (item: Item) => Cell[],
  header?: readonly string[],
): Cell[][] {
  const rows = items.map((item) => [item.namespace || null, ...toRow(item)]);
  const table = header === undefined ? rows : [['NAMESPACE', ...header], ...rows];
  const hasOthers = items.some(({ namespace }) => namespace !== (flags.namespace ?? ''));
  return hasOthers ? table : table.map((row) => row.slice(1));
}
