import type { Operation } from '@conclave/protocol';

/**
 * Whether an operation counts as growing the state. Deletions and releases free more than their log entry takes.
 * Membership changes are exempt, so that a member with a full disk can be replaced.
 */
const grows: Readonly<Record<Exclude<Operation['type'], 'txn' | 'lockConvert'>, boolean>> = {
  put: true,
  leaseGrant: true,
  sessionOpen: true,
  lockAcquire: true,
  proclaim: true,
  delete: false,
  leaseRevoke: false,
  sessionClose: false,
  sessionExtend: false,
  sessionAttach: false,
  lockRelease: false,
  lockRevoke: false,
  lockCancel: false,
  lossExplain: false,
  lostHolds: false,
  incidentSet: false,
  episodeSet: false,
  leaderTransfer: false,
  sessionCutOff: false,
  sessionExit: false,
  compact: false,
  memberAdd: false,
  memberUpdate: false,
  memberRole: false,
  clusterSet: false,
  rulesSet: false,
  rules: false,
  quotaSet: false,
  quotas: false,
  namespaceSet: false,
  namespaces: false,
  namespacesInUse: false,
  historyTrim: false,
  retentionSet: false,
  retentionApply: false,
  leaseExpire: false,
  leaseCheckpoint: false,
  lockDelayEnd: false,
  memberSeed: false,
  memberEnroll: false,
  memberRepair: false,
  memberRepairClose: false,
  clusterLevel: false,
  range: false,
  history: false,
  lease: false,
  leaseKeys: false,
  leases: false,
  lock: false,
  locks: false,
  lockRequest: false,
  members: false,
};

/** A transaction counts as growing if either branch contains a put. */
export function growsState(operation: Operation): boolean {
  // A waiting upgrade keeps its list of held locks.
  if (operation.type === 'lockConvert') return operation.heldLocks.length > 0;
  if (operation.type !== 'txn') return grows[operation.type];
  return [...operation.then, ...operation.else].some(({ type }) => type === 'put');
}
