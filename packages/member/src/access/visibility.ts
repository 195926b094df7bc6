// Most queries are allowed or refused as a whole. These results span several grants, so each caller gets its part.
import {
  endOfPrefix,
  type LockName,
  type LockWaiter,
  lockPermissions,
  type NamespaceDescription,
  type Permission,
  type Permissions,
} from '@conclave/protocol';
import type { Response } from '@conclave/state-machine';

export interface Viewer {
  readonly principal: string | null;
  readonly permissions: Permissions;
}

type Requester = Pick<LockWaiter, 'owner' | 'process'>;

const reading: readonly Permission[] = ['keys read', 'locks read', 'semaphores read', 'elections read'];

/** Removes from a response what the viewer may not see. */
export function visiblePart(viewer: Viewer, response: Response): Response {
  if (viewer.permissions.isAdmin) return response;
  if (response.type === 'namespaces')
    return { ...response, namespaces: response.namespaces.flatMap((namespace) => visibleNamespace(viewer, namespace)) };
  if (response.type === 'locks') {
    const locks = response.locks.map((lock) => ({
      ...lock,
      holder: lock.holder && visibleRequester(viewer, lock.name, lock.holder),
    }));
    return { ...response, locks };
  }
  if (response.type !== 'lock') return response;
  const { lock } = response;
  const holders = lock.holders.map((holder) => visibleRequester(viewer, lock.name, holder));
  const queue = lock.queue.map((waiter) => visibleRequester(viewer, lock.name, waiter));
  return { ...response, lock: { ...lock, holders, queue } };
}

function visibleNamespace({ permissions }: Viewer, namespace: NamespaceDescription): NamespaceDescription[] {
  const range = { key: namespace.prefix, end: endOfPrefix(namespace.prefix) };
  if (!reading.some((permission) => permissions.overlaps(permission, range.key, range.end))) return [];
  const seesUsage = permissions.allows('keys read', range) || permissions.allows('cluster read');
  return [seesUsage ? namespace : { ...namespace, usage: null }];
}

/** Visitors may be allowed to see who leads, but host names are for those who operate the application. */
function visibleRequester<T extends Requester>({ permissions, principal }: Viewer, lock: LockName, requester: T): T {
  const seesProcess =
    (principal !== null && requester.owner === principal) ||
    permissions.allows('sessions read') ||
    permissions.covers(lockPermissions[lock.kind].revoke, lock.name, null);
  return seesProcess ? requester : { ...requester, process: null };
}
