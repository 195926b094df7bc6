import { type Client, ConclaveError, type WriteOptions } from '@conclave/client';
import { listNamespaces, pickCallOptions, setNamespace } from '@conclave/client/internal';
import { findNamespaceProblem } from '@conclave/formats';
import { type NamespaceRoles, namespaceRoles } from '@conclave/protocol';

export interface CreateNamespaceOptions extends WriteOptions {
  /** Starts the name of each role. Default: the words of the namespace, such as `prod-shop` for `prod/shop/`. */
  readonly rolePrefix?: string | undefined;
}

/**
 * Creates a namespace, which has roles such as `shop-app` and `shop-oncall` for `shop/`. The client must be an admin.
 * It is safe to call again.
 * @throws `INVALID_ARGUMENT` if the namespace overlaps another, or the name of one of its roles is taken.
 */
export async function createNamespace(
  client: Client,
  namespace: string,
  { rolePrefix: chosen, ...write }: CreateNamespaceOptions = {},
): Promise<{ readonly rolePrefix: string; readonly roles: NamespaceRoles; readonly changed: boolean }> {
  const problem = findNamespaceProblem(namespace);
  if (problem !== null) throw new ConclaveError('INVALID_ARGUMENT', `${problem}, got ${JSON.stringify(namespace)}`);
  const existing = (await listNamespaces(client, pickCallOptions(write))).find(({ prefix }) => prefix === namespace);
  const rolePrefix = chosen ?? existing?.rolePrefix ?? (namespace.match(/[\da-z]+/gi) ?? []).join('-');
  const changed = await setNamespace(client, namespace, rolePrefix, write);
  return { rolePrefix, roles: namespaceRoles(rolePrefix), changed };
}
