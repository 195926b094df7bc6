// `@conclave/client/admin`: access rules, quotas, leases, lock inspection, membership, backups and monitoring.

/** The policy for how long history is kept. Change it with the `retentionSet` operation. */
export type {
  AccessMode,
  AuditSubject,
  ClaimRule,
  Issuer,
  Permission,
  PrefixUsage,
  Principal,
  PrincipalUsage,
  Retention,
} from '@conclave/protocol';
export { type AuditEntry, type AuditTrailOptions, auditTrail } from './admin/audit-trail.ts';
export { backup } from './admin/backup.ts';
export {
  type GrantLeaseOptions,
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
  type LeaderTransfer,
  listMembers,
  type MemberRecord,
  setMemberRole,
  transferLeader,
} from './admin/members.ts';
export { perform } from './admin/perform.ts';
export { findProblems, type Problem } from './admin/problems.ts';
export {
  type ClusterQuota,
  type GetQuotasOptions,
  getQuotas,
  type PrefixQuota,
  type PrincipalQuota,
  type Quotas,
  setClusterQuota,
  setPrefixQuota,
  setPrincipalQuota,
} from './admin/quotas.ts';
export {
  type AccessRules,
  blockPrincipal,
  type CreatedToken,
  type CreateTokenOptions,
  createToken,
  deleteIssuer,
  deletePrincipal,
  deleteRole,
  getAccessRules,
  type IssuerDefinition,
  type RoleInfo,
  revokeToken,
  setAccessMode,
  setIssuer,
  setPrincipal,
  setRole,
  type TokenInfo,
  unblockPrincipal,
} from './admin/rules.ts';
export {
  clusterHealth,
  inspectMember,
  type MemberStatsOptions,
  memberStats,
  snapshotDeliveries,
  watchStats,
} from './admin/stats.ts';
export { type AccessInfo, compileGrants, whoami } from './admin/whoami.ts';

// The types and tables of the statistics.

export {
  type Alarm,
  type AlarmDescription,
  type AlarmKind,
  alarmDescriptions,
  type ClientDetails,
  type ClusterHealth,
  type MemberDetails,
  type MemberSample,
  type MemberStats,
  type SnapshotDelivery,
  type StatsSpan,
  type StatsUpdate,
  statsSpans,
  type TermCause,
  type TermRecord,
  type Timings,
} from '@conclave/protocol';
