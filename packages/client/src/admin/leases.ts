import { type LeaseDescription, type LeaseKeysQuery, type LeaseKeysResult, wireLimits } from '@conclave/protocol';
import { array, check, checkOptions, integer, type Rules } from '../argument.ts';
import { type CallOptions, callRules, type WriteOptions, waitingFor, writeRules } from '../call.ts';
import { type Client, checkClient, coreOfClient } from '../client.ts';
import { ConclaveError } from '../error.ts';
import { ttlRule } from '../session/session.ts';

/** A lease, or a session, which is a lease with an identity. */
export interface LeaseInfo {
  readonly id: number;
  readonly ttlMs: number;
  readonly isSession: boolean;
  /** Of a session: who it is. */
  readonly metadata: Readonly<Record<string, string>>;
  /** Keys that end with it. */
  readonly keys: number;
  readonly holds: number;
}

export interface ListLeasesOptions extends CallOptions {
  /** Only those with larger ids: what was granted later. */
  readonly after?: number;
}

const leaseId = integer(1);
const grantRules: Rules<{ readonly ttlMs: number } & WriteOptions> = { ...writeRules, ttlMs: ttlRule };
const listRules: Rules<ListLeasesOptions> = { ...callRules, after: integer(0) };

/** Keys can be put under it (`lease`), and are deleted when it ends: revoked, or not kept alive for `ttlMs`. */
export async function grantLease(client: Client, options: { readonly ttlMs: number } & WriteOptions): Promise<number> {
  checkClient(client);
  checkOptions(options, grantRules);
  const { ttlMs, ...call } = options;
  check('ttlMs', ttlMs, ttlRule);
  const { lease } = await client.perform({ type: 'leaseGrant', ttlMs }, call);
  return lease;
}

/**
 * It lives for so many milliseconds from when this was asked. Null: there is no such lease, or none any more. Rejects with FENCED for a session:
 * nobody but its own client renews that.
 */
export async function renewLease(client: Client, lease: number, options: CallOptions = {}): Promise<number | null> {
  check('lease', lease, leaseId);
  checkOptions(options, callRules);
  const core = coreOfClient(client);
  const { message } = await core.exchange.ask(
    {
      what: 'lease.renew',
      lane: core.exchange.common,
      changes: false,
      repeatable: true,
      bytes: 0,
      message: (id) => ({ type: 'keepalive', id, leases: [lease], holds: [] }),
    },
    waitingFor(core, options),
  );
  if (message.type !== 'keepaliveResponse') throw new ConclaveError('PROTOCOL', `answered by ${message.type}`);
  const [standing] = message.leases;
  if (standing === undefined) throw new ConclaveError('FENCED', `lease ${lease} is a session of another client`);
  return standing.ttlMs;
}

/** Of a session, too: what it holds is free after its ttl. False: there was none. */
export async function revokeLease(client: Client, lease: number, options: WriteOptions = {}): Promise<boolean> {
  checkClient(client);
  check('lease', lease, leaseId);
  const { existed } = await client.perform({ type: 'leaseRevoke', lease }, options);
  return existed;
}

/** Null: there is none, or none any more. */
export async function inspectLease(
  client: Client,
  lease: number,
  options: CallOptions = {},
): Promise<LeaseInfo | null> {
  checkClient(client);
  check('lease', lease, leaseId);
  const found = await client.perform({ type: 'lease', lease }, options);
  return found.lease === null ? null : infoOf(found.lease);
}

/** Leases and sessions, in the order of their ids; fetched a thousand at a time. */
export async function* listLeases(
  client: Client,
  options: ListLeasesOptions = {},
): AsyncGenerator<LeaseInfo, void, void> {
  checkClient(client);
  checkOptions(options, listRules);
  const { after: behind = 0, ...call } = options;
  let after = behind;
  for (;;) {
    const operation = { type: 'leases', after, limit: 0 } as const;
    const page: { readonly leases: readonly LeaseDescription[]; readonly more: boolean } = await client.perform(
      operation,
      call,
    );
    for (const lease of page.leases) yield infoOf(lease);
    const last = page.leases.at(-1);
    if (!page.more || last === undefined) return;
    after = last.lease;
  }
}

/** What each has left, at least; sessions and leases of others too. Renews nothing. Null: there is none, or none any more. */
export async function leaseTimesLeft(
  client: Client,
  leases: readonly number[],
  options: CallOptions = {},
): Promise<(number | null)[]> {
  check('leases', leases, array);
  for (const [at, lease] of leases.entries()) check(`leases[${at}]`, lease, leaseId);
  checkOptions(options, callRules);
  const core = coreOfClient(client);
  const left: (number | null)[] = [];
  for (let from = 0; from < leases.length; from += wireLimits.maxLeasesPerKeepalive) {
    const asked = leases.slice(from, from + wireLimits.maxLeasesPerKeepalive);
    const { message } = await core.exchange.ask(
      {
        what: 'lease.times',
        lane: core.exchange.common,
        changes: false,
        repeatable: true,
        bytes: 0,
        message: (id) => ({ type: 'leaseTimes', id, leases: asked }),
      },
      waitingFor(core, options),
    );
    if (message.type !== 'leaseTimesResponse') throw new ConclaveError('PROTOCOL', `answered by ${message.type}`);
    for (const { remainingMs } of message.leases) left.push(remainingMs);
  }
  return left;
}

/** Keys that end with it, in their order, what it publishes as a leader among them; fetched a thousand at a time. */
export async function* listLeaseKeys(
  client: Client,
  lease: number,
  options: CallOptions = {},
): AsyncGenerator<Uint8Array, void, void> {
  checkClient(client);
  check('lease', lease, leaseId);
  let after: Uint8Array | null = null;
  for (;;) {
    const operation: LeaseKeysQuery = { type: 'leaseKeys', lease, after, limit: 0 };
    const page: LeaseKeysResult = await client.perform<LeaseKeysQuery>(operation, options);
    for (const key of page.keys) yield key.slice();
    const last = page.keys.at(-1);
    if (!page.more || last === undefined) return;
    after = last.slice();
  }
}

function infoOf({ holds, isSession, keys, lease, metadata, ttlMs }: LeaseDescription): LeaseInfo {
  return { id: lease, ttlMs, isSession, metadata, keys, holds };
}
