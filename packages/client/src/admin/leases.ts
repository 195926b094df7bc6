import { check, checkArgumentCount, checkOptions, integer, needsValue, type Rules } from '@conclave/formats';
import {
  decodeMetadata,
  type LeaseDescription,
  type LeaseKeysResult,
  type LeaseListResult,
  wireLimits,
} from '@conclave/protocol';
import { type CallOptions, callRules, type WriteOptions, writeRules } from '../call/call.ts';
import type { Client } from '../client.ts';
import { beginCall, getCore, getInternals } from '../client-handle.ts';
import { leaseId, revokeLease } from '../leases.ts';
import { perform } from './perform.ts';

/** A lease or a session. */
export interface LeaseInfo {
  readonly id: number;
  readonly ttlMs: number;
  readonly isSession: boolean;
  /** The principal that created it, or `null` if its client had no credentials. */
  readonly owner: string | null;
  /** The session's labels. Empty for a plain lease. */
  readonly metadata: Readonly<Record<string, string>>;
  /** Number of attached keys. */
  readonly keys: number;
  /** Number of granted lock requests. */
  readonly holds: number;
}

/** Options for `listLeases` and `listSessions`. */
export interface ListLeasesOptions extends CallOptions {
  /** Lists only leases with a larger ID. Default: 0. */
  readonly after?: number;
}

const listRules: Rules<ListLeasesOptions> = { ...callRules, after: needsValue(integer(0)) };

/**
 * Revokes a session, notifies its client and deletes its keys. Its locks become free after its TTL. Returns `false` if
 * no session has this ID.
 */
export async function revokeSession(client: Client, session: number, options: WriteOptions = {}): Promise<boolean> {
  checkArgumentCount('revokeSession', arguments, 3);
  const checked = beginCall(client, options, writeRules);
  const { reason: _reason, ...call } = checked;
  return (await inspectSession(client, session, call)) !== null && revokeLease(client, session, checked);
}

/** Returns a session, or `null` if no session has this ID. */
export async function inspectSession(
  client: Client,
  session: number,
  options: CallOptions = {},
): Promise<LeaseInfo | null> {
  checkArgumentCount('inspectSession', arguments, 3);
  check('session', session, leaseId);
  const info = await describeLease(client, session, options);
  return info?.isSession === true ? info : null;
}

/** The result of `inspectLease`. */
export interface LeaseDetails extends LeaseInfo {
  /** The minimum time until it expires. */
  readonly remainingMs: number;
}

/** Returns a lease or session with the minimum time that it has left, or `null` if it does not exist. */
export async function inspectLease(
  client: Client,
  lease: number,
  options: CallOptions = {},
): Promise<LeaseDetails | null> {
  checkArgumentCount('inspectLease', arguments, 3);
  const call = beginCall(client, options, callRules);
  const info = await describeLease(client, lease, call);
  if (info === null) return null;
  const [remainingMs = null] = await leaseTimesLeft(client, [lease], call);
  return remainingMs === null ? null : { ...info, remainingMs };
}

/** Like `inspectLease`, but saves the request for the time left. */
export async function describeLease(
  client: Client,
  lease: number,
  options: CallOptions = {},
): Promise<LeaseInfo | null> {
  checkOptions(options, callRules);
  check('lease', lease, leaseId);
  const result = await perform(client, { type: 'lease', lease }, options);
  return result.lease === null ? null : toLeaseInfo(result.lease);
}

/** Yields all leases and sessions in ID order, fetching 1,000 at a time. */
export async function* listLeases(
  client: Client,
  options: ListLeasesOptions = {},
): AsyncGenerator<LeaseInfo, void, void> {
  checkArgumentCount('listLeases', arguments, 2);
  checkOptions(options, listRules);
  const { after: start = 0, ...call } = options;
  for (let after = start; ;) {
    const page: LeaseListResult = await perform(client, { type: 'leases', after, limit: 0 }, call);
    for (const lease of page.leases) yield toLeaseInfo(lease);
    const last = page.leases.at(-1);
    if (!page.more || last === undefined) return;
    after = last.lease;
  }
}

/** Yields all sessions in ID order. */
export async function* listSessions(
  client: Client,
  options: ListLeasesOptions = {},
): AsyncGenerator<LeaseInfo, void, void> {
  checkArgumentCount('listSessions', arguments, 2);
  for await (const info of listLeases(client, options)) if (info.isSession) yield info;
}

/**
 * Returns the minimum remaining milliseconds of each lease or session, or `null` for one that does not exist. Does not
 * renew them.
 */
export async function leaseTimesLeft(
  client: Client,
  leases: readonly number[],
  options: CallOptions = {},
): Promise<(number | null)[]> {
  const core = getCore(client);
  const times: (number | null)[] = [];
  for (let from = 0; from < leases.length; from += wireLimits.maxLeasesPerKeepalive) {
    const batch = leases.slice(from, from + wireLimits.maxLeasesPerKeepalive);
    const result = await core.control('lease.times', 'leaseTimes', { leases: batch }, options);
    for (const { remainingMs } of result.leases) times.push(remainingMs);
  }
  return times;
}

/**
 * Yields the keys in the namespace that are attached to a lease, in key order, fetching 1,000 at a time. Without a
 * namespace, that includes election keys.
 */
export async function* listLeaseKeys(
  client: Client,
  lease: number,
  options: CallOptions = {},
): AsyncGenerator<Uint8Array, void, void> {
  checkArgumentCount('listLeaseKeys', arguments, 3);
  checkOptions(options, callRules);
  check('lease', lease, leaseId);
  const { space } = getInternals(client);
  let after: Uint8Array | null = null;
  for (;;) {
    const page: LeaseKeysResult = await perform(client, { type: 'leaseKeys', lease, after, limit: 0 }, options);
    for (const key of page.keys) if (space.contains(key)) yield space.stripPrefix(key);
    const last = page.keys.at(-1);
    if (!page.more || last === undefined) return;
    after = last.slice();
  }
}

function toLeaseInfo({ holds, isSession, keys, lease, metadata, owner, ttlMs }: LeaseDescription): LeaseInfo {
  return { id: lease, ttlMs, isSession, owner, metadata: decodeMetadata(metadata), keys, holds };
}
