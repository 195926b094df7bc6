// `@conclave/client/admin`: access rules, quotas, sessions, locks, history, members, settings, upgrades and backups.

export { type AuditEntry, listAuditEntries } from './admin/audit.ts';
export { type ClusterInfo, compact, finalizeUpgrade, inspectCluster, setCluster } from './admin/cluster.ts';
export { type HistoryOptions, type KeyHistory, type KeyRevision, listKeyHistory } from './admin/key-history.ts';
export {
  inspectLease,
  inspectSession,
  type LeaseDetails,
  type LeaseInfo,
  listLeaseKeys,
  listLeases,
  listSessions,
  revokeSession,
} from './admin/leases.ts';
export {
  inspectLock,
  type LockHolderInfo,
  type LockInfo,
  type LockListing,
  type LockRequestInfo,
  listLocks,
  type RevokeLockResult,
  revokeLock,
} from './admin/locks.ts';
export {
  type AddedMember,
  addMember,
  demoteMember,
  listMembers,
  type MemberInfo,
  promoteMember,
  removeMember,
  transferLeadership,
  updateMember,
} from './admin/members.ts';
export { deleteQuota, listQuotas, type Quota, type Quotas, setQuota } from './admin/quotas.ts';
export {
  blockPrincipal,
  type CreatedToken,
  createToken,
  deleteIssuer,
  deletePrincipal,
  deleteRole,
  type IssuerDefinition,
  listIssuers,
  listPrincipals,
  listRoles,
  listTokens,
  type PrincipalInfo,
  type RoleInfo,
  revokeToken,
  setAccessMode,
  setIssuer,
  setPrincipal,
  setRole,
  type TokenInfo,
  unblockPrincipal,
} from './admin/rules.ts';
export { saveSnapshot } from './admin/snapshot.ts';
export { type AccessInfo, whoami } from './admin/whoami.ts';
