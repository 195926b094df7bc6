// The parts of the client that this project's other packages need. Not a stable API.

export { type LostLock, listIncidents, listLostLocks } from './admin/incidents.ts';
export { describeLease, leaseTimesLeft } from './admin/leases.ts';
export {
  type Episode,
  inspectLockActivity,
  type LockActivity,
  listEpisodes,
  listRecentEpisodes,
  type TopLocks,
  topLocks,
} from './admin/lock-stats.ts';
export { connectedMember } from './admin/members.ts';
export { listNamespaces, listNamespacesInUse, type NamespaceInfo, setNamespace } from './admin/namespaces.ts';
export { perform } from './admin/perform.ts';
export { type AccessRules, getAccessRules, listNamespaceRoles, type RuleChangeOptions } from './admin/rules.ts';
export { clusterHealth, inspectMember, memberStats, snapshotDeliveries, watchStats } from './admin/stats.ts';
export { compileGrants } from './admin/whoami.ts';
export { CallGroup } from './bulk/call-group.ts';
export { listEach, listGroups } from './bulk/list-each.ts';
export {
  Condition,
  callRules,
  noDeadline,
  onAbort,
  pickCallOptions,
  sleep,
  toCallOptions,
  toDeadline,
  waitFor,
  writeRules,
} from './call/call.ts';
export { beginCall, getCore, unwrap } from './client-handle.ts';
export type { ValidDocument, Versions } from './config/cache.ts';
export { configSetRules } from './config/open.ts';
export type { Cause, RolloutGuest, RolloutHost } from './config/rollout.ts';
export { createClient } from './connect.ts';
export { type CronAction, controlCron, type JobCheck } from './jobs/cron-state.ts';
export { type JobId, readJob, readJobs, type StoredJob, wholeJobKey } from './jobs/many-jobs.ts';
export { stopAndDeleteCron, stopJob } from './jobs/stop-job.ts';
export { backoffMs } from './link/endpoints.ts';
export type { Environment, ExitListener, OpenSocket, Socket, SocketEvents, Timers } from './platform/environment.ts';
export { realEnvironment } from './platform/real-environment.ts';
export { ttlRule } from './session/session.ts';
