// A namespace is a prefix whose usage is always counted, and whose documents have their own budget of history.
import {
  findNamespaceProblem,
  limits,
  type NamespaceListResult,
  type NamespaceSet,
  type NamespaceSetResult,
  printable,
} from '@conclave/protocol';
import { invalid } from '../access/validation.ts';
import { keysCountedPerQuotaSet } from '../bounds.ts';
import { fromLatin1, toLatin1 } from '../encoding/key-bytes.ts';
import { limitExceeded } from '../errors.ts';
import { assignHistory } from '../keys/retention.ts';
import { deleteEpisodes } from '../locks/episodes.ts';
import type { State } from '../state.ts';

export function namespaceSet(state: State, operation: NamespaceSet): NamespaceSetResult {
  const { prefixQuotas } = state;
  const { rolePrefix } = operation;
  const prefix = toLatin1(operation.prefix);
  const existing = prefixQuotas.namespaces.find((namespace) => namespace.prefix === prefix);
  const changed = rolePrefix !== (existing?.rolePrefix ?? null);
  if (changed) {
    if (rolePrefix === null) {
      prefixQuotas.removeNamespace(prefix);
      deleteEpisodes(state, prefix);
    } else {
      checkNew(state, prefix, rolePrefix);
      prefixQuotas.addNamespace(prefix, rolePrefix);
    }
    assignHistory(state);
  }
  prefixQuotas.count(keysCountedPerQuotaSet);
  return { type: 'namespaceSet', changed, counting: prefixQuotas.isCounting };
}

function checkNew({ prefixQuotas: { namespaces } }: State, prefix: string, rolePrefix: string): void {
  const problem = findNamespaceProblem(prefix);
  if (problem !== null) throw invalid(`${problem}, got ${quote(prefix)}`);
  for (const other of namespaces) {
    if (other.prefix === prefix || other.rolePrefix === rolePrefix)
      throw invalid(
        `the namespace ${quote(other.prefix)} already has the role prefix ${JSON.stringify(other.rolePrefix)}`,
      );
    if (other.prefix.startsWith(prefix) || prefix.startsWith(other.prefix))
      throw invalid(`namespaces cannot nest, but ${quote(prefix)} overlaps ${quote(other.prefix)}`);
  }
  if (namespaces.length >= limits.maxNamespaces)
    throw limitExceeded(`there would be ${namespaces.length + 1} namespaces`, limits.maxNamespaces);
}

function quote(prefix: string): string {
  return `"${printable(fromLatin1(prefix))}"`;
}

export function listNamespaces({ prefixQuotas }: State): NamespaceListResult {
  const namespaces = prefixQuotas.namespaces.map(({ cursor, limits: max, prefix, rolePrefix, used }) => ({
    prefix: fromLatin1(prefix),
    rolePrefix,
    usage: { ...used, maxKeys: max.keys, maxBytes: max.bytes, counting: cursor !== null },
  }));
  return { type: 'namespaces', namespaces };
}
