// Setting and reading quotas. See docs/decisions/quotas.md.

import { isReservedKey, toLatin1 } from '@conclave/formats';
import {
  type ClusterResource,
  clusterQuotas,
  limits,
  printable,
  type QuotaSet,
  type QuotaSetResult,
  type QuotasQuery,
  type QuotasResult,
} from '@conclave/protocol';
import { checkGrowth } from '../access/host-admin.ts';
import { requirePrincipal } from '../access/rules-set.ts';
import { checkSubject, invalid } from '../access/validation.ts';
import type { ApplyContext } from '../apply-context.ts';
import { keysCountedPerQuotaSet } from '../bounds.ts';
import { limitExceeded } from '../errors.ts';
import type { State } from '../state.ts';
import { everyPrincipal, principalResources } from './principal-quotas.ts';

export function quotaSet(state: State, context: ApplyContext, operation: QuotaSet): QuotaSetResult {
  validate(state, context, operation);
  const { prefixQuotas, principalQuotas, tracker } = state;
  let changed = prefixQuotas.set(operation.prefixes);
  for (const change of operation.principals) {
    if (!principalQuotas.set(change)) continue;
    changed = true;
    tracker.markDirty(principalQuotas);
  }
  for (const change of operation.cluster) {
    if (!state.clusterQuotas.set(change)) continue;
    changed = true;
    tracker.markDirty(state.clusterQuotas);
  }
  prefixQuotas.count(keysCountedPerQuotaSet);
  return { type: 'quotaSet', changed, counting: prefixQuotas.isCounting };
}

/** Removing a limit is always allowed, even for a principal that no longer exists. */
function validate({ prefixQuotas, principalQuotas, rules }: State, context: ApplyContext, operation: QuotaSet): void {
  for (const { limit, resource } of operation.cluster) {
    const { max, min } = clusterQuotas[resource];
    if (limit !== null && (limit < min || limit > max))
      throw invalid(`${resource} must be ${min} to ${max}, got ${limit}`);
  }
  const prefixes = operation.prefixes.filter(({ limit }) => limit !== null).map(({ prefix }) => prefix);
  const reserved = prefixes.find(isReservedKey);
  if (reserved !== undefined) throw invalid(`a prefix must not begin with 0x00, got "${printable(reserved)}"`);
  const size = prefixQuotas.countWith(prefixes.map(toLatin1));
  if (size > limits.maxPrefixQuotas) throw limitExceeded(`${size} prefixes would have quotas`, limits.maxPrefixQuotas);

  const principals = operation.principals.filter(({ limit }) => limit !== null).map(({ principal }) => principal);
  for (const principal of principals) {
    checkSubject(principal);
    // A typo would silently leave the intended principal at its old limit.
    if (principal !== everyPrincipal) requirePrincipal(rules.current, principal);
  }
  checkGrowth(context.principal, 'principals with quotas', {
    before: principalQuotas.size,
    after: principalQuotas.size + new Set(principals.filter((principal) => !principalQuotas.has(principal))).size,
    limit: limits.maxPrincipalQuotas,
  });
}

/** Reports 0 for connections and watches, which only the member knows. */
export function queryQuotas(state: State, query: QuotasQuery): QuotasResult {
  const { owned, prefixQuotas, principalQuotas } = state;
  const names = query.principal === null ? [...new Set([everyPrincipal, ...principalQuotas.names])] : [query.principal];
  const principals = names.flatMap((principal) =>
    principalResources.map((resource) => ({
      principal,
      resource,
      used: resource === 'sessions' || resource === 'waiters' ? owned[resource].usedBy(principal) : 0,
      limit: principalQuotas.limitOf(principal, resource),
    })),
  );
  const resources = Object.keys(clusterQuotas) as ClusterResource[];
  const cluster = resources.map((resource) => ({ resource, limit: state.clusterQuotas[resource] }));
  return { type: 'quotas', prefixes: prefixQuotas.describe(), principals, cluster };
}
