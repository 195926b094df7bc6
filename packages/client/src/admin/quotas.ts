import {
  check,
  checkArgumentCount,
  checkOptions,
  checkPart,
  checkSize,
  integer,
  invalidArgument,
  needsValue,
  object,
  orNull,
  type Rule,
  type Rules,
  shortText,
  unsupported,
} from '@conclave/formats';
import { limits, type QuotaSet } from '@conclave/protocol';
import { type CallOptions, callRules, type WriteOptions, writeRules } from '../call/call.ts';
import { failAfterWrite } from '../call/error.ts';
import type { Client } from '../client.ts';
import type { ClientCore } from '../client-core.ts';
import { getInternals } from '../client-handle.ts';

/** Limits on the keys under a prefix. `null` removes a limit. */
export interface PrefixQuota {
  /** Up to 256 bytes with the namespace. The empty prefix covers all keys in the namespace. */
  readonly prefix: string | Uint8Array;
  /** Number of keys. Default: unchanged. */
  readonly keys?: number | null;
  /** Total size of the keys and their current values. History does not count. Default: unchanged. */
  readonly bytes?: number | null;
}

/** Limits of a principal. `null` restores the limit of `*`, or else the initial one. */
export interface PrincipalQuota {
  /** A name, `ISSUER/SUBJECT`, or `*` for each principal that has no limits of its own. */
  readonly principal: string;
  /** Connections to one member, initially 2,000. Default: unchanged. */
  readonly connections?: number | null;
  /** Watches on one member, initially 20,000. Default: unchanged. */
  readonly watches?: number | null;
  /** Sessions and leases in the cluster, initially 10,000. Default: unchanged. */
  readonly sessions?: number | null;
  /** Waiting lock requests in the cluster, initially 10,000. Default: unchanged. */
  readonly waiters?: number | null;
}

/** Limits on the size of one request, for all clients. `null` restores the initial one. */
export interface ClusterQuota {
  readonly cluster: true;
  /** Keys that one request deletes, 1,024 to 200,000, initially 100,000. Default: unchanged. */
  readonly deleteKeys?: number | null;
  /** Operations in one branch of an etcd transaction, 128 to 10,000, initially 128. Default: unchanged. */
  readonly txnOps?: number | null;
  /** Size of a value that the etcd API writes, 1.5 to 10 MiB, initially 1.5 MiB. Default: unchanged. */
  readonly requestBytes?: number | null;
}

/** Limits for `setQuota`. */
export type Quota = PrefixQuota | PrincipalQuota | ClusterQuota;

/** Options for `listQuotas`. */
export interface ListQuotasOptions extends CallOptions {
  /** The only principal to report. Default: `*` and all principals that have limits of their own. */
  readonly principal?: string;
}

/** The usage of one resource. `limit` is `null` if there is none. */
interface Usage<Q extends Quota> {
  readonly resource: Exclude<keyof Q, 'prefix' | 'principal'>;
  readonly used: number;
  readonly limit: number | null;
}

/** The result of `listQuotas`, with one element per name and resource. */
export interface Quotas {
  /** `counting` is `true` while `used` is still incomplete. */
  readonly prefixes: readonly (Usage<PrefixQuota> & { readonly prefix: Uint8Array; readonly counting: boolean })[];
  /** Connections and watches are those on the member that this client is connected to. */
  readonly principals: readonly (Usage<PrincipalQuota> & { readonly principal: string })[];
  readonly cluster: readonly { readonly resource: Exclude<keyof ClusterQuota, 'cluster'>; readonly limit: number }[];
}

const limitRule = orNull(integer(0));
const nameRule = shortText(limits.maxPrincipalBytes, 1);
const prefixRules = { keys: limitRule, bytes: limitRule };
const principalRules = { connections: limitRule, watches: limitRule, sessions: limitRule, waiters: limitRule };
const clusterRules = { deleteKeys: limitRule, txnOps: limitRule, requestBytes: limitRule };
const listRules: Rules<ListQuotasOptions> = { ...callRules, principal: needsValue(nameRule) };
const noChanges: QuotaSet = { type: 'quotaSet', prefixes: [], principals: [], cluster: [] };

/**
 * Returns limits and their usage, with only the prefixes in the namespace. Requires `cluster read`. A prefix is left
 * out unless the client may read all its keys or locks, and other principals unless it may do so in the whole cluster.
 */
export async function listQuotas(client: Client, options: ListQuotasOptions = {}): Promise<Quotas> {
  checkArgumentCount('listQuotas', arguments, 2);
  checkOptions(options, listRules);
  const { principal = null, ...call } = options;
  const { core, space } = getInternals(client);
  const { result } = await core.query('listQuotas', { type: 'quotas', principal }, call);
  const prefixes = result.prefixes
    .filter(({ prefix }) => space.contains(prefix))
    .map((usage) => ({ ...usage, prefix: space.stripPrefix(usage.prefix) }));
  return { prefixes, principals: result.principals, cluster: result.cluster };
}

/**
 * Changes the given limits of a prefix, a principal or the cluster. Requires `admin`.
 *
 * For a prefix, it resolves once the existing keys are counted, which takes one request per 10,000 keys. `timeoutMs`
 * applies to each. If the count is interrupted, the quota stays set, and it is safe to call this again.
 * @throws `NOT_FOUND` if the principal or issuer does not exist.
 * @throws `LIMIT_EXCEEDED` if 64 prefixes besides namespaces, or 1,024 principals, already have quotas.
 */
export async function setQuota(client: Client, quota: Quota, options: WriteOptions = {}): Promise<void> {
  checkArgumentCount('setQuota', arguments, 3);
  await change(client, 'setQuota', quota, undefined, options);
}

/** Deletes the quota of a prefix, a principal or the cluster, which resets all its limits. Requires `admin`. */
export async function deleteQuota(
  client: Client,
  quota: Pick<PrefixQuota, 'prefix'> | Pick<PrincipalQuota, 'principal'> | Pick<ClusterQuota, 'cluster'>,
  options: WriteOptions = {},
): Promise<void> {
  checkArgumentCount('deleteQuota', arguments, 3);
  await change(client, 'deleteQuota', quota, null, options);
}

/** `omitted` stands for each limit that `quota` lacks: `null` resets it, and `undefined` keeps it. */
async function change(
  client: Client,
  label: string,
  quota: Quota,
  omitted: null | undefined,
  options: WriteOptions,
): Promise<void> {
  const { core, space } = getInternals(client);
  check('quota', quota, object);
  checkOptions(options, writeRules);
  const changesOf = <R extends string>(given: Partial<Record<NoInfer<R>, number | null>>, rules: Record<R, Rule>) => {
    checkPart('quota', given, rules);
    for (const [name, limit] of omitted === null ? Object.entries(given) : [])
      check(`quota.${name}`, limit, unsupported('to change one limit, use setQuota()'));
    return (Object.keys(rules) as R[]).flatMap((resource) => {
      const limit = given[resource] === undefined ? omitted : given[resource];
      return limit === undefined ? [] : [{ resource, limit }];
    });
  };
  if ('prefix' in quota) {
    const { prefix: name, ...given } = quota;
    const prefix = space.bound(name, 'quota.prefix');
    checkSize('quota.prefix', prefix, 0, limits.maxQuotaPrefixBytes);
    const prefixes = changesOf(given, prefixRules).map((limit) => ({ prefix, ...limit }));
    const { counting } = await core.mutate(label, { ...noChanges, prefixes }, options);
    if (counting) await finishCounting(core, label, options);
  } else if ('principal' in quota) {
    const { principal, ...given } = quota;
    check('quota.principal', principal, nameRule);
    const principals = changesOf(given, principalRules).map((limit) => ({ principal, ...limit }));
    await core.mutate(label, { ...noChanges, principals }, options);
  } else {
    const { cluster, ...given } = quota;
    if (!cluster) throw invalidArgument('quota', 'an object with prefix, principal or cluster: true', quota);
    await core.mutate(label, { ...noChanges, cluster: changesOf(given, clusterRules) }, options);
  }
}

/** Resolves once the cluster has counted the existing keys under every new prefix. */
export async function finishCounting(core: ClientCore, label: string, options: WriteOptions): Promise<void> {
  let counting = true;
  while (counting) ({ counting } = await core.mutate(label, noChanges, options).catch(failAfterWrite));
}
