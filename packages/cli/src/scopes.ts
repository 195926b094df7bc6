// Lists and checks cover every namespace that the caller may see, unless `--namespace` chooses one.
import { type AccessInfo, whoami } from '@conclave/client/admin';
import { listNamespaces } from '@conclave/client/internal';
import type { Connection } from './client.ts';
import type { NamespaceFlags } from './namespace.ts';
import { type Cell, warnOnce } from './output.ts';

/** A connection whose client is in `namespace`, which is empty for the root. */
export interface Scope extends Connection {
  readonly namespace: string;
}

/**
 * Returns the scopes in which the caller has `permission` for all `folders`, in key order. Without folders, the command
 * lists whole namespaces, and the root includes them all.
 */
export async function listScopes(
  flags: NamespaceFlags,
  { call, client }: Connection,
  permission: Parameters<AccessInfo['allows']>[0],
  folders?: readonly string[],
): Promise<Scope[]> {
  const own = { call, client, namespace: flags.namespace ?? '' };
  if (flags.namespace !== undefined) return [own];
  // Asking first keeps refusals out of the audit log.
  const { allows } = await whoami(client, call);
  if (folders === undefined && allows(permission)) return [own];
  const scopes = folders?.every((prefix) => allows(permission, { prefix })) ? [own] : [];
  for (const { prefix: namespace } of await listNamespaces(client, call)) {
    const needed = folders?.map((folder) => namespace + folder) ?? [namespace];
    const lacking = needed.find((prefix) => !allows(permission, { prefix }));
    if (lacking === undefined) scopes.push({ call, client: client.namespace(namespace), namespace });
    else warnOnce(`the namespace ${namespace} is left out, because you lack ${permission} on ${lacking}`);
  }
  // A caller who may see nothing gets the cluster's refusal instead of an empty list.
  return scopes.length > 0 ? scopes : [own];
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
