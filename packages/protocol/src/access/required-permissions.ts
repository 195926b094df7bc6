// The permissions that each operation and message requires. An operation or message without a row does not compile.
// For a write outside a session, the member also requires `missingToAddState`.

import { endOfPrefix, isReservedKey } from '@conclave/formats';
import type { LeaseId } from '../fields.ts';
import type { ClientMessage } from '../messages/message.ts';
import type { WatchCreate } from '../messages/watches.ts';
import { electionsIn, type KeyRange } from '../operations/keys.ts';
import type { LockKind, LockName } from '../operations/locks.ts';
import type { ClientOperation } from '../operations/operation.ts';
import type { Grant, Permission } from '../operations/rules.ts';
import type { Compare, TxnOperation } from '../operations/txn.ts';
import { isAboutLocks } from '../stats.ts';
import { decodeStatsQuery } from '../stats-codec.ts';
import { anyChange, type Permissions } from './permissions.ts';

/** The sender of a request. */
export interface Requester {
  readonly permissions: Permissions;
  /** Returns true if the sender owns the lease or session, or if it no longer exists. */
  owns(lease: LeaseId): boolean;
  /** Returns the lock of a request that the sending session made, or `null` if there is no such request. */
  lockOf(sequence: number): LockName | null;
}

/** Returns the first grant that the sender lacks, or `null` if the request is allowed. */
type Row<Request> = (sender: Requester, request: Request) => Grant | null;

type Table<Request extends { readonly type: string }> = {
  readonly [Type in Request['type']]: Row<Extract<Request, { readonly type: Type }>>;
};

/**
 * Keys that one request may change without the permission to read them. So few cannot reach a limit on the size of a
 * command, whatever their values are. A larger request could be padded until the refusal reveals an unreadable key.
 */
const maxUnreadWrites = 8;

const nothing: Row<unknown> = () => null;
const admin: Row<unknown> = (sender) => missingForAll(sender, 'admin');
const clusterRead: Row<unknown> = (sender) => missingForAll(sender, 'cluster read');
const clusterOperate: Row<unknown> = (sender) => missingForAll(sender, 'cluster operate');

const operations: Table<ClientOperation> = {
  range: (sender, { range }) => read(sender, range.key, range.end),
  history: (sender, { key }) => (key === null ? missingForAll(sender, 'cluster read') : read(sender, key, null)),
  put: (sender, { key, lease, returnPrevious }) =>
    scoped(sender, 'keys write', key, null) ??
    (returnPrevious ? read(sender, key, null) : null) ??
    (lease === null ? null : controlLease(sender, lease)),
  delete: (sender, { range: { end, key }, returnPrevious }) =>
    scoped(sender, 'keys write', key, end) ?? (returnPrevious || end !== null ? read(sender, key, end) : null),
  // Both branches count, so the decision does not depend on the state in which the transaction is applied.
  txn: (sender, txn) => each(sender, txn.compares, compare) ?? branch(sender, txn.then) ?? branch(sender, txn.else),

  leaseGrant: missingToAddState,
  leaseRevoke: (sender, { lease }) => controlLease(sender, lease),
  sessionClose: (sender, { session }) => controlLease(sender, session),
  lease: (sender, { lease }) => inspectLease(sender, lease),
  leaseKeys: (sender, { lease }) => inspectLease(sender, lease),
  leases: (sender) => missingForAll(sender, 'sessions read'),

  lockAcquire: (sender, { claims }) => each(sender, claims, holdLock),
  proclaim: holdLock,
  lockConvert: (sender, { mode, sequence }) => {
    const name = mode === 'exclusive' ? sender.lockOf(sequence) : null;
    return name === null ? null : onLock(sender, 'hold', name);
  },
  // A session can always give up its own locks, even after it has lost the permission to hold them.
  lockRelease: nothing,
  lockCancel: nothing,
  sessionExtend: nothing,
  lockRevoke: (sender, { name }) => onLock(sender, 'revoke', name),
  lock: (sender, { name }) => onLock(sender, 'read', name),
  locks: (sender, { kind, prefix }) =>
    prefix === null
      ? missingForAll(sender, lockPermissions[kind].read)
      : scoped(sender, lockPermissions[kind].read, prefix, endOfPrefix(prefix)),
  lockRequest: inspectSession,
  // The member leaves out the locks that the sender may not read.
  lostHolds: nothing,
  // The state machine compares the owner in each record with the principal.
  lossExplain: nothing,

  members: clusterRead,
  compact: clusterOperate,
  retentionSet: clusterOperate,
  // Lease reads make linearizability depend on clocks, so only admins may turn them on.
  clusterSet: admin,
  clusterLevel: admin,
  memberAdd: admin,
  memberUpdate: admin,
  memberRole: admin,
  rules: admin,
  rulesSet: admin,
  quotas: clusterRead,
  quotaSet: admin,
  // The member leaves out what the sender may not see.
  namespaces: nothing,
  namespacesInUse: nothing,
  namespaceSet: admin,
};

const messages: Table<ClientMessage> = {
  hello: nothing,
  authenticate: nothing,
  accessRequest: nothing,
  ping: nothing,
  traced: nothing,
  // The operation inside is authorized once it has been decoded.
  mutate: nothing,
  query: nothing,

  sessionOpen: missingToAddState,
  // The state machine compares the session's owner with the principal.
  sessionResume: nothing,
  // The member checks the secret and the owner of each session.
  exiting: nothing,
  keepalive: (sender, { holds, leases }) => each(sender, leases, controlLease) ?? each(sender, holds, inspectSession),
  leaseTimes: (sender, { leases }) => each(sender, leases, inspectLease),
  // The member also requires that the holder's session is attached to the connection.
  proofRequest: holdLock,

  watchCreate: missingForWatch,
  watchCredit: nothing,
  watchCancel: nothing,
  progressRequest: nothing,

  statusRequest: clusterRead,
  // The member leaves out the locks that the sender may not read.
  statsRequest: (sender, { query }) =>
    isAboutLocks(decodeStatsQuery(query)) ? null : missingForAll(sender, 'cluster read'),
  statsSubscribe: (sender, { on }) => (on ? missingForAll(sender, 'cluster read') : null),
  transferLeadership: clusterOperate,
  backupRead: (sender) => missingForAll(sender, 'backups read'),
  issuerCheck: admin,
};

/** Returns the first grant that the sender lacks for the operation, or `null` if it is allowed. */
export function missingForOperation(sender: Requester, operation: ClientOperation): Grant | null {
  return (operations[operation.type] as Row<ClientOperation>)(sender, operation);
}

/** Returns the first grant that the sender lacks for the message, or `null` if it is allowed. */
export function missingForMessage(sender: Requester, message: ClientMessage): Grant | null {
  return (messages[message.type] as Row<ClientMessage>)(sender, message);
}

/** Returns the first grant that the sender lacks to start or continue a watch, or `null` if it is allowed. */
export function missingForWatch(sender: Requester, { selectors }: Pick<WatchCreate, 'selectors'>): Grant | null {
  return each(sender, selectors, (_, { end, key }) => read(sender, key, end));
}

/** Sessions, leases and log entries take space on every member, so a sender that may only read gets none. */
export function missingToAddState({ permissions }: Requester): Grant | null {
  return permissions.mayChange ? null : anyChange;
}

function each<T>(sender: Requester, items: readonly T[], row: Row<T>): Grant | null {
  for (const item of items) {
    const missing = row(sender, item);
    if (missing !== null) return missing;
  }
  return null;
}

/** Returns what is missing to use a permission on everything, or `null`. */
export function missingForAll({ permissions }: Requester, permission: Permission): Grant | null {
  return permissions.allows(permission) ? null : { permission, range: null };
}

function scoped(sender: Requester, permission: Permission, key: Uint8Array, end: Uint8Array | null): Grant | null {
  return sender.permissions.covers(permission, key, end) ? null : { permission, range: { key, end } };
}

/** `keys` grants never cover reserved keys. Reserved keys sort first, so checking the range's start is enough. */
function read(sender: Requester, key: Uint8Array, end: Uint8Array | null): Grant | null {
  if (!isReservedKey(key)) return scoped(sender, 'keys read', key, end);
  const names = electionsIn({ key, end });
  return names === null ? missingForAll(sender, 'admin') : scoped(sender, 'elections read', names.key, names.end);
}

function branch(sender: Requester, steps: readonly TxnOperation[]): Grant | null {
  const writes = steps.filter(({ type }) => type !== 'range');
  const isSmall = writes.length <= maxUnreadWrites && writes.every((step) => rangeOf(step).end === null);
  return each(sender, steps, missingForOperation) ?? (isSmall ? null : each(sender, writes, readTarget));
}

function readTarget(sender: Requester, step: TxnOperation): Grant | null {
  const { end, key } = rangeOf(step);
  return read(sender, key, end);
}

function rangeOf(step: TxnOperation): KeyRange {
  return step.type === 'put' ? { key: step.key, end: null } : step.range;
}

function compare(sender: Requester, condition: Compare): Grant | null {
  if (condition.target === 'count') return read(sender, condition.range.key, condition.range.end);
  return condition.target === 'lock' ? onLock(sender, 'read', condition.name) : read(sender, condition.key, null);
}

function inspectLease(sender: Requester, lease: LeaseId): Grant | null {
  return sender.owns(lease) ? null : missingForAll(sender, 'sessions read');
}

function inspectSession(sender: Requester, { session }: { readonly session: LeaseId }): Grant | null {
  return inspectLease(sender, session);
}

function controlLease(sender: Requester, lease: LeaseId): Grant | null {
  return sender.owns(lease) ? null : missingForAll(sender, 'sessions revoke');
}

type LockAction = 'read' | 'hold' | 'revoke';

export const lockPermissions: Readonly<Record<LockKind, Readonly<Record<LockAction, Permission>>>> = {
  lock: { read: 'locks read', hold: 'locks hold', revoke: 'locks revoke' },
  semaphore: { read: 'semaphores read', hold: 'semaphores hold', revoke: 'semaphores revoke' },
  election: { read: 'elections read', hold: 'elections hold', revoke: 'elections revoke' },
};

function onLock(sender: Requester, action: LockAction, { kind, name }: LockName): Grant | null {
  return scoped(sender, lockPermissions[kind][action], name, null);
}

function holdLock(sender: Requester, { name }: { readonly name: LockName }): Grant | null {
  return onLock(sender, 'hold', name);
}
