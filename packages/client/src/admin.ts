// `@conclave/client/admin`: leases, lock inspection, membership and monitoring.

/** The policy for how long history is kept. Change it with the `retentionSet` operation. */
export type { Retention } from '@conclave/protocol';
export {
  grantLease,
  inspectLease,
  type LeaseInfo,
  type ListLeasesOptions,
  leaseTimesLeft,
  listLeaseKeys,
  listLeases,
  renewLease,
  revokeLease,
} from './admin/leases.ts';
export {
  inspectLock,
  type KindOptions,
  type ListLocksOptions,
  type LockHolderInfo,
  type LockInfo,
  type LockListing,
  type LockRequestInfo,
  type LockWaiterInfo,
  listLocks,
  type PastHoldInfo,
  type RevokeLockOptions,
  type RevokeLockResult,
  revokeLock,
} from './admin/locks.ts';
export {
  type AddedMember,
  type AddMemberOptions,
  addMember,
  type ClusterRecord,
  connectedMember,
  listMembers,
  type MemberRecord,
  setMemberRole,
} from './admin/members.ts';
export {
  type Alarm,
  type AlarmDescription,
  type AlarmKind,
  alarmDescriptions,
  type ClientDetails,
  type ClusterHealth,
  clusterHealth,
  inspectMember,
  type MemberDetails,
  type MemberSample,
  type MemberStats,
  memberStats,
  type SnapshotDelivery,
  type StatsSpan,
  type StatsUpdate,
  snapshotDeliveries,
  statsSpans,
  type TermCause,
  type TermRecord,
  type Timings,
  watchStats,
} from './admin/stats.ts';
