// The parts of the client that this project's other packages need. Not a stable API.

export {
  type Alarm,
  type AlarmKind,
  alarmDescriptions,
  alarmSeverities,
  type ClientDetails,
  compareBytes,
  configKeys,
  countVoters,
  describeAlarm,
  electionKey,
  findRepeatedField,
  foldSubject,
  initialRevision,
  isJobLock,
  jobFolders,
  type LockFigures,
  type LockSpan,
  limits,
  lockStatsLimits,
  type MemberDetails,
  type MemberSample,
  memberMay,
  type NamespaceContent,
  originalClusterId,
  rangeQuery,
  type SnapshotDelivery,
  type StatsSpan,
  statsSpans,
  suggestName,
  type Timings,
  toExactText,
  wireLimits,
} from '@conclave/protocol';
export { type LostLock, listIncidents, listLostLocks } from './admin/incidents.ts';
export { describeLease, leaseTimesLeft } from './admin/leases.ts';
export { loadJoinKeys } from './admin/load-join-keys.ts';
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
export { findProblems, type Problem } from './admin/problems.ts';
export { type AccessRules, getAccessRules, type RuleChangeOptions } from './admin/rules.ts';
export { clusterHealth, inspectMember, memberStats, snapshotDeliveries, watchStats } from './admin/stats.ts';
export { assessUpgrade } from './admin/upgrade.ts';
export { compileGrants } from './admin/whoami.ts';
export {
  array,
  boolean,
  callback,
  check,
  checkArgumentCount,
  checkedLater,
  checkOptions,
  checkPart,
  createSizeCheck,
  integer,
  invalidArgument,
  mapList,
  milliseconds,
  needsValue,
  object,
  oneOf,
  orNull,
  type Rule,
  type Rules,
  revisionNumber,
  shortText,
  textRecord,
  unsupported,
} from './call/argument.ts';
export { bindMethods } from './call/bind-methods.ts';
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
export { asConclaveError, ConclaveError, withUnknownOutcome } from './call/error.ts';
export { findBigInts, parseJson, replaceNumerals, stringifyJson } from './call/json.ts';
export { checkJsonSize } from './call/json-size.ts';
export { toValue, withoutByteOrderMark } from './call/text.ts';
export { beginCall, getCore, unwrap } from './client-handle.ts';
export type { ValidDocument, Versions } from './config/cache.ts';
export {
  decrypts,
  documentKey,
  formatIssues,
  guardDocument,
  parseDocument,
  readDocument,
  refusalError,
  standardSchema,
} from './config/document.ts';
export { findShapeProblem } from './config/document-shape.ts';
export { freezeValue } from './config/freeze.ts';
export { configSetRules } from './config/open.ts';
export { type Refusal, readRefusal, refusalLifetimeMs, refusalSuffix } from './config/refusal.ts';
export type { Cause, RolloutGuest, RolloutHost } from './config/rollout.ts';
export { createClient } from './connect.ts';
export { CallGroup } from './exchange/call-group.ts';
export { describeSkipped, skipCauses } from './jobs/cron-history.ts';
export { type CronAction, controlCron, findHeldUp, type JobCheck } from './jobs/cron-state.ts';
export { type FailedTerms, isFailing, parseFailedTerms, parseStoredTerms } from './jobs/failed-terms.ts';
export { parseStoredJob, parseValidJob, readJob, runsForStatus } from './jobs/job-reader.ts';
export { assessJob, findFailure, type Job, type JobStatus, lastOutcome, skipsNext } from './jobs/job-status.ts';
export { type JobId, readJobs, type StoredJob, wholeJobKey } from './jobs/many-jobs.ts';
export { type JobName, jobKey, parseJobName, runsPrefix } from './jobs/names.ts';
export { stopAndDeleteCron, stopJob } from './jobs/stop-job.ts';
export { findNamespaceMistake } from './keys/key-space.ts';
export { listEach } from './keys/list-each.ts';
export { listGroups } from './keys/list-groups.ts';
export { isConfidential, toToken } from './link/credentials.ts';
export { defaultEndpoints } from './link/default-endpoints.ts';
export { backoffMs } from './link/endpoints.ts';
export { sharedWeakMap } from './platform/copies.ts';
export type { Environment, ExitListener, OpenSocket, Socket, SocketEvents, Timers } from './platform/environment.ts';
export { realEnvironment } from './platform/real-environment.ts';
export { ttlRule } from './session/session.ts';
