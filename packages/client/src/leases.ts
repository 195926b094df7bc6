// Plain leases, which give keys a lifetime that does not depend on a session.

import {
  ConclaveError,
  check,
  checkArgumentCount,
  checkOptions,
  integer,
  type Rule,
  type Rules,
} from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { type CallOptions, callRules, type WriteOptions, writeRules } from './call/call.ts';
import type { Client } from './client.ts';
import { getCore } from './client-handle.ts';

/** Options for `grantLease`. */
export interface GrantLeaseOptions extends WriteOptions {
  /** Milliseconds that the lease lasts without a renewal, from one second to 285 years. */
  readonly ttlMs: number;
}

export const leaseId: Rule = integer(1);
const ttlRule = integer(limits.minTtlMs, limits.maxLeaseTtlMs);
const grantRules: Rules<GrantLeaseOptions> = { ...writeRules, ttlMs: ttlRule };

/**
 * Creates a lease and returns its ID. Attach keys with the `lease` option of `put`. They are deleted when the lease is
 * revoked or is not renewed for `ttlMs`.
 */
export async function grantLease(client: Client, options: GrantLeaseOptions): Promise<number> {
  checkArgumentCount('grantLease', arguments, 2);
  checkOptions(options, grantRules);
  const { ttlMs, ...call } = options;
  check('ttlMs', ttlMs, ttlRule);
  const { lease } = await getCore(client).mutate('leaseGrant', { type: 'leaseGrant', ttlMs }, call);
  return lease;
}

/**
 * Renews a lease. Returns its TTL in milliseconds, counted from the call, or `null` if the lease does not exist.
 * @throws `FENCED` if the ID belongs to another client's session.
 */
export async function renewLease(client: Client, lease: number, options: CallOptions = {}): Promise<number | null> {
  checkArgumentCount('renewLease', arguments, 3);
  check('lease', lease, leaseId);
  checkOptions(options, callRules);
  const { leases } = await getCore(client).control('lease.renew', 'keepalive', { leases: [lease], holds: [] }, options);
  const [renewed] = leases;
  if (renewed === undefined) throw new ConclaveError('FENCED', `lease ${lease} is a session of another client`);
  return renewed.ttlMs;
}

/**
 * Revokes a lease or session and deletes its keys. A session's locks become free after its TTL. Returns `false` if the
 * lease does not exist.
 */
export async function revokeLease(client: Client, lease: number, options: WriteOptions = {}): Promise<boolean> {
  checkArgumentCount('revokeLease', arguments, 3);
  check('lease', lease, leaseId);
  checkOptions(options, writeRules);
  const { existed } = await getCore(client).mutate('leaseRevoke', { type: 'leaseRevoke', lease }, options);
  return existed;
}
