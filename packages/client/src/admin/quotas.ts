// Administration of quotas. Every function ignores the client's namespace.

import { limits, type PrefixUsage, type PrincipalUsage, type QuotaSet } from '@conclave/protocol';
import { check, checkOptions, checkPart, checkSize, integer, orNull, type Rules, shortText } from '../argument.ts';
import { type CallOptions, callRules, type WriteOptions, writeRules } from '../call.ts';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import { toBytes } from '../text.ts';

/** Limits for `setPrefixQuota`. `null` removes a limit. */
export interface PrefixQuota {
  /** Number of keys. Default: unchanged. */
  readonly keys?: number | null;
  /** Total size of the keys and their current values. History does not count. Default: unchanged. */
  readonly bytes?: number | null;
}

/** Limits for `setPrincipalQuota`. `null` restores the limit of `*`, or else the initial one. */
export interface PrincipalQuota {
  /** Connections to one member, initially 2,000. Default: unchanged. */
  readonly connections?: number | null;
  /** Watches on one member, initially 20,000. Default: unchanged. */
  readonly watches?: number | null;
  /** Sessions and leases in the cluster, initially 10,000. Default: unchanged. */
  readonly sessions?: number | null;
  /** Waiting lock requests in the cluster, initially 10,000. Default: unchanged. */
  readonly waiters?: number | null;
}

/** Limits for `setClusterQuota`. `null` restores the initial one. */
export interface ClusterQuota {
  /** Keys that one request deletes, 1,024 to 200,000, initially 100,000. Default: unchanged. */
  readonly deleteKeys?: number | null;
  /** Operations in one branch of an etcd transaction, 128 to 10,000, initially 128. Default: unchanged. */
  readonly txnOps?: number | null;
  /** Size of a value that the etcd API writes, 1.5 to 10 MiB, initially 1.5 MiB. Default: unchanged. */
  readonly requestBytes?: number | null;
}

/** Options for `getQuotas`. */
export interface GetQuotasOptions extends CallOptions {
  /** The only principal to report. Default: `*` and all principals that have limits of their own. */
  readonly principal?: string;
}

/** The result of `getQuotas`, with one element per name and resource. */
export interface Quotas {
  readonly prefixes: readonly PrefixUsage[];
  /** Connections and watches are those on the member that this client is connected to. */
  readonly principals: readonly PrincipalUsage[];
  readonly cluster: readonly { readonly resource: keyof ClusterQuota; readonly limit: number }[];
}

const limitRule = orNull(integer(0));
const nameRule = shortText(limits.maxPrincipalBytes, 1);
const prefixRules: Rules<PrefixQuota> = { keys: limitRule, bytes: limitRule };
const principalRules: Rules<PrincipalQuota> = {
  connections: limitRule,
  watches: limitRule,
  sessions: limitRule,
  waiters: limitRule,
};
const clusterRules: Rules<ClusterQuota> = { deleteKeys: limitRule, txnOps: limitRule, requestBytes: limitRule };
const getRules: Rules<GetQuotasOptions> = { ...callRules, principal: nameRule };
const noChanges: QuotaSet = { type: 'quotaSet', prefixes: [], principals: [], cluster: [] };

/** Returns limits and their usage. Requires `cluster read`. */
export async function getQuotas(client: Client, options: GetQuotasOptions = {}): Promise<Quotas> {
  checkOptions(options, getRules);
  const { principal = null, ...call } = options;
  const { result } = await getCore(client).query('getQuotas', { type: 'quotas', principal }, call);
  return { prefixes: result.prefixes, principals: result.principals, cluster: result.cluster };
}

/**
 * Limits the keys under a prefix of up to 256 bytes. The empty prefix covers all keys. Requires `admin`.
 *
 * Resolves once the existing keys are counted, which takes one request per 10,000 keys. `timeoutMs` applies to each. If
 * the count is interrupted, the quota stays set, and it is safe to call this again.
 * @throws `LIMIT_EXCEEDED` if 64 other prefixes have quotas.
 */
export async function setPrefixQuota(
  client: Client,
  prefix: string | Uint8Array,
  quota: PrefixQuota,
  options: WriteOptions = {},
): Promise<void> {
  const core = getCore(client);
  const bytes = toBytes(prefix, 'prefix');
  checkSize('prefix', bytes, 0, limits.maxQuotaPrefixBytes);
  checkPart('quota', quota, prefixRules);
  checkOptions(options, writeRules);
  const prefixes = changesOf(quota).map((change) => ({ prefix: bytes, ...change }));
  let { counting } = await core.mutate('setPrefixQuota', { ...noChanges, prefixes }, options);
  while (counting) ({ counting } = await core.mutate('setPrefixQuota', noChanges, options));
}

/**
 * Changes the limits of a principal, which may be `ISSUER/SUBJECT`. The name `*` changes the limits of each principal
 * that has none of its own. Requires `admin`.
 * @throws `NOT_FOUND` if the principal or issuer does not exist.
 * @throws `LIMIT_EXCEEDED` if 1,024 other principals have quotas.
 */
export async function setPrincipalQuota(
  client: Client,
  principal: string,
  quota: PrincipalQuota,
  options: WriteOptions = {},
): Promise<void> {
  check('principal', principal, nameRule);
  checkPart('quota', quota, principalRules);
  checkOptions(options, writeRules);
  const principals = changesOf(quota).map((change) => ({ principal, ...change }));
  await getCore(client).mutate('setPrincipalQuota', { ...noChanges, principals }, options);
}

/** Changes the limits on the size of one request, for all clients. Requires `admin`. */
export async function setClusterQuota(client: Client, quota: ClusterQuota, options: WriteOptions = {}): Promise<void> {
  checkPart('quota', quota, clusterRules);
  checkOptions(options, writeRules);
  await getCore(client).mutate('setClusterQuota', { ...noChanges, cluster: changesOf(quota) }, options);
}

function changesOf<Resource extends string>(
  quota: Partial<Record<Resource, number | null>>,
): { resource: Resource; limit: number | null }[] {
  return (Object.keys(quota) as Resource[]).flatMap((resource) => {
    const limit = quota[resource];
    return limit === undefined ? [] : [{ resource, limit }];
  });
}
