// Quotas: limits that admins set for key prefixes, for principals and for the whole cluster.

import { principal } from '../fields.ts';
import { limits } from '../limits.ts';
import { list, nullable, struct, variant } from '../schema/composites.ts';
import { boolean, bytes, choice, integer } from '../schema/primitives.ts';
import type { Infer } from '../schema/schema.ts';

const prefix = bytes(0, limits.maxQuotaPrefixBytes);
const amount = integer(0);

/** The number of keys under a prefix, or the total size of those keys and their current values. */
export type PrefixResource = Infer<typeof PrefixResource>;
export const PrefixResource = choice({ keys: 0, bytes: 1 });

/** `connections` and `watches` count per member. `sessions` includes leases. `waiters` are waiting lock requests. */
export type PrincipalResource = Infer<typeof PrincipalResource>;
export const PrincipalResource = choice({ connections: 0, watches: 1, sessions: 2, waiters: 3 });

/** The size of one request: the keys that it deletes, the length of its transaction, or the bytes of its values. */
export type ClusterResource = Infer<typeof ClusterResource>;
export const ClusterResource = choice({ deleteKeys: 0, txnOps: 1, requestBytes: 2 });

/** A limit for all clients. `null` restores the initial one. */
export interface ClusterLimit extends Infer<typeof ClusterLimit> {}
export const ClusterLimit = struct({ resource: ClusterResource, limit: nullable(amount) });

/** A new limit for a prefix. `null` removes the limit. */
export interface PrefixLimit extends Infer<typeof PrefixLimit> {}
export const PrefixLimit = struct({ prefix, resource: PrefixResource, limit: nullable(amount) });

/** A new limit for a principal, or the default for all of them if the name is `*`. `null` restores the default. */
export interface PrincipalLimit extends Infer<typeof PrincipalLimit> {}
export const PrincipalLimit = struct({ principal, resource: PrincipalResource, limit: nullable(amount) });

/** Changes limits atomically, then counts a batch of the existing keys under new prefixes. The lists may be empty. */
export interface QuotaSet extends Infer<typeof QuotaSet> {}
export const QuotaSet = variant('quotaSet', 22, {
  prefixes: list<PrefixLimit>(PrefixLimit, limits.maxQuotaChanges),
  principals: list<PrincipalLimit>(PrincipalLimit, limits.maxQuotaChanges),
  cluster: list<ClusterLimit>(ClusterLimit, limits.maxQuotaChanges),
});

export interface QuotaSetResult extends Infer<typeof QuotaSetResult> {}
export const QuotaSetResult = variant('quotaSet', 22, {
  changed: boolean,
  /** Whether some existing keys have not been counted yet. */
  counting: boolean,
});

/** Reads limits and their usage. */
export interface QuotasQuery extends Infer<typeof QuotasQuery> {}
export const QuotasQuery = variant('quotas', 42, {
  /** The only principal to report, or `null` for `*` and all principals that have limits of their own. */
  principal: nullable(principal),
});

/** The usage of one resource under a prefix. */
export interface PrefixUsage extends Infer<typeof PrefixUsage> {}
export const PrefixUsage = struct({
  prefix,
  resource: PrefixResource,
  used: amount,
  limit: nullable(amount),
  /** Whether `used` is still incomplete. */
  counting: boolean,
});

/** The usage of one resource by a principal. Connections and watches are those on the responding member. */
export interface PrincipalUsage extends Infer<typeof PrincipalUsage> {}
export const PrincipalUsage = struct({
  principal,
  resource: PrincipalResource,
  used: amount,
  /** The limit in effect, or `null` for a host administrator. */
  limit: nullable(amount),
});

/** The limit in effect for all clients. */
export interface ClusterQuotaValue extends Infer<typeof ClusterQuotaValue> {}
export const ClusterQuotaValue = struct({ resource: ClusterResource, limit: amount });

/** `prefixes` and `principals` are sorted by name. */
export interface QuotasResult extends Infer<typeof QuotasResult> {}
export const QuotasResult = variant('quotas', 42, {
  prefixes: list<PrefixUsage>(PrefixUsage, 2 * (limits.maxPrefixQuotas + limits.maxNamespaces)),
  principals: list<PrincipalUsage>(PrincipalUsage, 4 * (limits.maxPrincipalQuotas + limits.reservedRules + 1)),
  cluster: list<ClusterQuotaValue>(ClusterQuotaValue, limits.maxQuotaChanges),
});
