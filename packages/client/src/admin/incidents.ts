// The replicated records of what went wrong. Names are whole names: these functions ignore the client's namespace.

import { toBytes } from '@conclave/formats';
import type { Incident, LockKind, LostHold } from '@conclave/protocol';
import type { CallOptions } from '../call/call.ts';
import type { Client } from '../client.ts';
import { type Key, KeySpace } from '../entries/key-space.ts';
import type { ReadOptions } from '../keys/read.ts';
import { type LockInfo, toNameFields } from './locks.ts';
import { perform } from './perform.ts';
import { queryStats } from './stats.ts';

/** A hold that has expired, was revoked, or ended with its process. */
export interface LostLock extends Omit<LostHold, 'locks' | 'sinceWallMs' | 'lostWallMs'> {
  /** The locks of the hold that the client may read. Never empty. */
  readonly locks: readonly Pick<LockInfo, 'kind' | 'name' | 'nameBytes'>[];
  readonly since: Date;
  /** When the cluster ended the hold. Without a quorum, its holder has given it up earlier. */
  readonly lostAt: Date;
}

interface ListLostLocksOptions extends CallOptions, Pick<ReadOptions, 'consistency'> {
  readonly prefix?: Key;
  readonly lock?: { readonly kind: LockKind; readonly name: Key };
  readonly since?: Date;
  /** At most 1,000. Namespaces and their principals get equal shares of it. Default: 100. */
  readonly limit?: number;
}

/** Returns the last week's losses of the locks that the client may read, newest first. */
export async function listLostLocks(client: Client, options: ListLostLocksOptions = {}): Promise<LostLock[]> {
  const { limit = 100, lock, prefix = '', since, ...read } = options;
  const name = lock === undefined ? null : { kind: lock.kind, name: toBytes(lock.name, 'name') };
  const filter = { prefix: toBytes(prefix, 'prefix'), name, sinceWallMs: Math.max(0, since?.getTime() ?? 0) };
  const { holds } = await perform(client, { type: 'lostHolds', ...filter, limit }, read);
  return holds.map(({ locks, lostWallMs, sinceWallMs, ...hold }) => ({
    locks: locks.map((each) => toNameFields(each, new KeySpace())),
    ...hold,
    since: new Date(sinceWallMs),
    lostAt: new Date(lostWallMs),
  }));
}

/** Returns the cluster's incidents that had not ended by `since`, newest first. Needs `cluster read`, but no quorum. */
export async function listIncidents(
  client: Client,
  { since, ...call }: CallOptions & { readonly since?: Date } = {},
): Promise<Incident[]> {
  const { incidents } = await queryStats(client, { about: 'incidents', sinceMs: since?.getTime() ?? 0 }, call);
  return incidents.toReversed().toSorted((a, b) => b.sinceMs - a.sinceMs);
}
