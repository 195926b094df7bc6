// Most queries are allowed or refused as a whole. These results span several grants, so each caller gets its part.

import { configKeys, endOfPrefix, fromLatin1 } from '@conclave/formats';
import {
  type LockName,
  type LockWaiter,
  type LostHold,
  lockPermissions,
  type NamespaceDescription,
  type Permission,
  type Permissions,
  type Query,
  type StatsResult,
  type Txn,
} from '@conclave/protocol';
import type { Response, RestrictedLostHoldList, RestrictedNamespacesInUse } from '@conclave/state-machine';

export interface Viewer {
  readonly principal: string | null;
  readonly permissions: Permissions;
}

type Requester = Pick<LockWaiter, 'owner' | 'process'>;

const reading: readonly Permission[] = ['keys read', 'locks read', 'semaphores read', 'elections read'];

/** Makes a query skip what the viewer may not see, if removing that afterward would leave the page short. */
export function restrictQuery(
  viewer: Viewer,
  query: Query | Txn,
): Query | Txn | RestrictedLostHoldList | RestrictedNamespacesInUse {
  if (query.type === 'lostHolds') return { ...query, mayRead: (lock: LockName) => seesLock(viewer, lock) };
  if (query.type !== 'namespacesInUse') return query;
  const name = fromLatin1(query.content === 'jobs' ? 'jobs/' : configKeys.document);
  const mayRead = (namespace: Uint8Array): boolean => {
    const folder = Uint8Array.of(...namespace, ...name);
    return viewer.permissions.covers('keys read', folder, endOfPrefix(folder));
  };
  return { ...query, mayRead };
}

/** Removes from a response what the viewer may not see. */
export function visiblePart(viewer: Viewer, response: Response): Response {
  if (viewer.permissions.isAdmin) return response;
  if (response.type === 'namespaces')
    return { ...response, namespaces: response.namespaces.flatMap((namespace) => visibleNamespace(viewer, namespace)) };
  if (response.type === 'quotas') {
    const seesAll = seesUsage(viewer.permissions, null);
    return {
      ...response,
      prefixes: response.prefixes.filter(({ prefix }) => seesUsage(viewer.permissions, prefix)),
      principals: response.principals.filter(({ principal }) => seesAll || ['*', viewer.principal].includes(principal)),
    };
  }
  if (response.type === 'locks') {
    const locks = response.locks.map((lock) => ({
      ...lock,
      holder: lock.holder && visibleRequester(viewer, lock.name, lock.holder),
    }));
    return { ...response, locks };
  }
  if (response.type === 'lostHolds')
    return { ...response, holds: response.holds.map((hold) => visibleLoss(viewer, hold)) };
  if (response.type !== 'lock') return response;
  const { lock } = response;
  const holders = lock.holders.map((holder) => ({
    ...visibleRequester(viewer, lock.name, holder),
    waitsFor: holder.waitsFor.filter((name) => seesLock(viewer, name)),
  }));
  const queue = lock.queue.map((waiter) => visibleRequester(viewer, lock.name, waiter));
  return { ...response, lock: { ...lock, holders, queue } };
}

/** Removes other clients, and the incidents of documents, quotas and setup, unless the viewer may see them. */
export function visibleStats({ permissions }: Viewer, stats: StatsResult): StatsResult {
  if (stats.about === 'member' && !permissions.allows('sessions read'))
    return { ...stats, details: { ...stats.details, clients: [] } };
  if (stats.about !== 'incidents') return stats;
  const incidents = stats.incidents.filter(({ document, kind }) => {
    if (kind === 'quotas') return seesUsage(permissions, document);
    // These routine steps would tell on call for one team about every other.
    if (kind === 'grants' || kind === 'namespaces') return permissions.allows('admin');
    return document === null || permissions.covers('keys read', document, null);
  });
  return { ...stats, incidents };
}

function visibleNamespace({ permissions }: Viewer, namespace: NamespaceDescription): NamespaceDescription[] {
  const range = { key: namespace.prefix, end: endOfPrefix(namespace.prefix) };
  if (!reading.some((permission) => permissions.overlaps(permission, range.key, range.end))) return [];
  return [seesUsage(permissions, namespace.prefix) ? namespace : { ...namespace, usage: null }];
}

/**
 * Returns whether the permissions reveal the size and the quota of a prefix. `null` stands for the whole cluster, which
 * includes the quotas of other principals. Monitoring qualifies through its locks, so it needs no access to values.
 */
export function seesUsage(permissions: Permissions, prefix: Uint8Array | null): boolean {
  const range = prefix && { key: prefix, end: endOfPrefix(prefix) };
  if (permissions.allows('keys read', range)) return true;
  return permissions.allows('cluster read') && permissions.allows('locks read', range);
}

/** With `end`, the viewer must be allowed to read all names up to there, because a total reveals its parts. */
export function seesLock({ permissions }: Viewer, { kind, name }: LockName, end: Uint8Array | null = null): boolean {
  return permissions.covers(lockPermissions[kind].read, name, end);
}

export function visibleRequester<T extends Requester>(
  viewer: Viewer,
  lock: LockName,
  requester: T,
  end: Uint8Array | null = null,
): T {
  return seesProcess(viewer, lock, requester, end) ? requester : { ...requester, process: null };
}

function visibleLoss(viewer: Viewer, hold: LostHold): LostHold {
  const seesAll = hold.locks.some((lock) => seesProcess(viewer, lock, hold, null));
  return seesAll ? hold : { ...hold, process: null, by: null, reason: null };
}

/** Visitors may be allowed to see who leads, but host names are for those who operate the application. */
function seesProcess(
  { permissions, principal }: Viewer,
  lock: LockName,
  { owner }: Requester,
  end: Uint8Array | null,
): boolean {
  return (
    (principal !== null && owner === principal) ||
    permissions.allows('sessions read') ||
    permissions.covers(lockPermissions[lock.kind].revoke, lock.name, end)
  );
}
