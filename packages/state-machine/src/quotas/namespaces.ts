// A namespace is a prefix with roles, whose usage is always counted and whose documents have their own history.

import { findNamespaceProblem, fromLatin1, toLatin1 } from '@conclave/formats';
import {
  limits,
  type NamespaceListResult,
  type NamespaceSet,
  type NamespaceSetResult,
  printable,
} from '@conclave/protocol';
import { addNamespaceRoles, deleteNamespaceRoles } from '../access/rules-set.ts';
import { invalid } from '../access/validation.ts';
import type { ApplyContext } from '../apply-context.ts';
import { keysCountedPerQuotaSet } from '../bounds.ts';
import { limitExceeded } from '../errors.ts';
import { deleteIncidents } from '../incidents.ts';
import { clearHistory, overlapsClearedPrefix } from '../keys/cleared-history.ts';
import { setNamespaceHistory } from '../keys/retention.ts';
import { deleteEpisodes } from '../locks/episodes.ts';
import { deleteLostHolds } from '../locks/lost-holds.ts';
import type { State } from '../state.ts';

export function namespaceSet(state: State, context: ApplyContext, operation: NamespaceSet): NamespaceSetResult {
  const { prefixQuotas, rules } = state;
  const { rolePrefix } = operation;
  const prefix = toLatin1(operation.prefix);
  const existing = rules.current.listing.namespaces.find((namespace) => namespace.prefix === prefix);
  const changed = rolePrefix !== (existing?.rolePrefix ?? null);
  if (changed && rolePrefix !== null) {
    checkNew(state, prefix, rolePrefix);
    addNamespaceRoles(state, context, { prefix, rolePrefix });
    prefixQuotas.addNamespace(prefix);
    setNamespaceHistory(state, prefix, true);
    // The previous application may have left more behind since its namespace was deleted.
    if (overlapsClearedPrefix(state, prefix)) clearPast(state, prefix);
  } else if (changed && existing !== undefined) {
    deleteNamespaceRoles(state, context, existing);
    prefixQuotas.removeNamespace(prefix);
    setNamespaceHistory(state, prefix, false);
    clearPast(state, prefix);
  }
  prefixQuotas.count(keysCountedPerQuotaSet);
  return { type: 'namespaceSet', changed, counting: prefixQuotas.isCounting };
}

/** Ends everything that the cluster remembers about a prefix, so that the next team to get it inherits nothing. */
function clearPast(state: State, prefix: string): void {
  clearHistory(state, prefix);
  deleteEpisodes(state, prefix);
  deleteLostHolds(state, prefix);
  deleteIncidents(state, prefix);
}

function checkNew({ rules }: State, prefix: string, rolePrefix: string): void {
  const { namespaces } = rules.current.listing;
  const problem = findNamespaceProblem(prefix);
  if (problem !== null) throw invalid(`${problem}, got ${quote(prefix)}`);
  if (!/^[\da-z][\w.-]*$/i.test(rolePrefix)) {
    const rule = 'a letter or digit followed by letters, digits and . _ -';
    throw invalid(`the role prefix must be ${rule}, got ${JSON.stringify(rolePrefix)}`);
  }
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

export function listNamespaces({ prefixQuotas, rules }: State): NamespaceListResult {
  const rolePrefixes = new Map(rules.current.listing.namespaces.map(({ prefix, rolePrefix }) => [prefix, rolePrefix]));
  const namespaces = prefixQuotas.namespaces.map(({ cursor, limits: max, prefix, used }) => ({
    prefix: fromLatin1(prefix),
    rolePrefix: rolePrefixes.get(prefix)!,
    usage: { ...used, maxKeys: max.keys, maxBytes: max.bytes, counting: cursor !== null },
  }));
  return { type: 'namespaces', namespaces };
}
