// A command that does not find a name points to the namespaces that have it.
import { whoami } from '@conclave/client/admin';
import { listEach, listNamespaces, listNamespacesInUse, unwrap } from '@conclave/client/internal';
import { limits } from '@conclave/protocol';
import type { Connection } from './client.ts';
import type { NamespaceFlags } from './namespace.ts';
import { quoteForShell } from './output.ts';

const maxNamed = 5;

/** Returns a sentence such as ". It is in the namespace shop/: pass --namespace shop/", or `''` if there are none. */
export function pointToNamespaces(namespaces: readonly string[]): string {
  const [first] = namespaces;
  if (first === undefined) return '';
  if (namespaces.length === 1) {
    return first === ''
      ? '. It is outside the namespace: leave out --namespace and $CONCLAVE_NAMESPACE'
      : `. It is in the namespace ${first}: pass --namespace ${quoteForShell(first)}`;
  }
  const named = namespaces.slice(0, maxNamed).map((each) => each || 'the root');
  const rest = namespaces.length > maxNamed ? ` and ${namespaces.length - maxNamed} more` : '';
  return `. It is in ${named.join(', ')}${rest}: choose with --namespace`;
}

/** Like `pointToNamespaces`, for those that have one of the keys. Returns `''` if the chosen one has it too. */
export async function pointToKey(flags: NamespaceFlags, connection: Connection, ...keys: string[]): Promise<string> {
  const [{ root }, { call }] = [unwrap(connection.client), connection];
  const [{ allows }, created, ...inUse] = await Promise.all([
    whoami(root, call),
    listNamespaces(root, call),
    listNamespacesInUse(root, 'documents', call),
    listNamespacesInUse(root, 'jobs', call),
  ]);
  const all = new Set(['', ...created.map(({ prefix }) => prefix), ...inUse.flatMap((each) => each.namespaces)]);
  const places = [...all]
    .flatMap((namespace) => keys.map((key) => ({ namespace, select: namespace + key })))
    .filter(({ select }) => Buffer.byteLength(select) <= limits.maxKeyBytes && allows('keys read', select));
  const pages = await listEach(root, places, { ...call, keysOnly: true });
  const found = new Set(places.filter((_, i) => pages[i]!.entries.length > 0).map(({ namespace }) => namespace));
  return found.has(flags.namespace ?? '') ? '' : pointToNamespaces([...found]);
}
