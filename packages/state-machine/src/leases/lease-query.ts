import {
  type LeaseDescription,
  type LeaseKeysQuery,
  type LeaseKeysResult,
  type LeaseList,
  type LeaseListResult,
  type LeaseQuery,
  type LeaseQueryResult,
  limits,
} from '@conclave/protocol';
import { overheadBytes } from '../bounds.ts';
import { bytesOf, latin1Of } from '../keys/key-bytes.ts';
import { type Steps, visitsPerStep } from '../keys/steps.ts';
import { publishedKey } from '../locks/lock.ts';
import type { State } from '../state.ts';
import type { Lease } from './lease.ts';

export function queryLease(state: State, { lease: id }: LeaseQuery): LeaseQueryResult {
  const lease = state.leases.get(id);
  return { type: 'lease', lease: lease === undefined ? null : describeLease(lease) };
}

/** Returns a page of the lease's keys, including the keys of elections that it leads. */
export function queryLeaseKeys(state: State, { after, lease: id, limit }: LeaseKeysQuery): LeaseKeysResult {
  const max = limit === 0 ? limits.maxListEntries : Math.min(limit, limits.maxListEntries);
  const behind = after === null ? '' : latin1Of(after);
  const keys: Uint8Array[] = [];
  let bytes = 0;
  for (const key of keysOf(state.leases.get(id)).toSorted()) {
    if (after !== null && key <= behind) continue;
    bytes += key.length + overheadBytes;
    if (keys.length === max || bytes > limits.maxRangeBytes) return { type: 'leaseKeys', keys, more: true };
    keys.push(bytesOf(key));
  }
  return { type: 'leaseKeys', keys, more: false };
}

/** Returns at most `limits.maxChangesPerEntry` keys. */
function keysOf(lease: Lease | undefined): string[] {
  const keys = [...(lease?.keys ?? [])].map(({ key }) => key);
  for (const request of lease?.session?.requests.values() ?? []) {
    const [claim] = request.claims;
    if (!request.isWaiting && request.value !== null && claim !== undefined) keys.push(publishedKey(claim.lock.name));
  }
  return keys;
}

/** Lists leases by ID. Yields only while seeking to the start, so the page itself is consistent. */
export function* listLeasesInSteps(state: State, { after, limit }: LeaseList): Steps<LeaseListResult> {
  const max = limit === 0 ? limits.maxListEntries : Math.min(limit, limits.maxListEntries);
  const leases: LeaseDescription[] = [];
  let passed = 0;
  for (const lease of state.leases.values()) {
    if (lease.id <= after) {
      if (++passed % visitsPerStep === 0) yield;
      continue;
    }
    if (leases.length === max) return { type: 'leases', leases, more: true };
    leases.push(describeLease(lease));
  }
  return { type: 'leases', leases, more: false };
}

function describeLease({ id, ttlMs, session, keys }: Lease): LeaseDescription {
  let holds = 0;
  let published = 0;
  for (const request of session?.requests.values() ?? []) {
    if (request.isWaiting) continue;
    holds += 1;
    if (request.value !== null) published += 1;
  }
  return {
    lease: id,
    ttlMs,
    isSession: session !== null,
    metadata: session === null ? {} : session.metadata,
    keys: keys.size + published,
    holds,
  };
}
