export type { Configuration, MemberId } from '@conclave/core';
export type { Backlog } from '@conclave/state-machine';
export {
  DamagedStateError,
  FailedCommandError,
  omitRemovedValues,
  UnknownFormatError,
  UnsupportedLevelError,
  ValueCache,
} from '@conclave/state-machine';
export type { Applicant } from './access/access-control.ts';
export { clientIdentity } from './access/client-identity.ts';
export type { ClientCertificate } from './access/credential.ts';
export { CredentialsError, quote } from './access/credentials-error.ts';
export { seesUsage } from './access/visibility.ts';
export { type Admission, createAdmission } from './admission/admission.ts';
export { FairQueue } from './admission/fair-queue.ts';
export { admissionLimits, baselineBytes, connectionsWithin, memoryBudgets } from './admission/limits.ts';
export { type ControlledMemory, MemoryController, measureSpareMemory } from './admission/memory-controller.ts';
export type { Account, Pool } from './admission/pool.ts';
export type { Task, TaskKind } from './admission/scheduler.ts';
export { asError } from './component.ts';
export {
  type AuditEvent,
  type Cancel,
  type Channel,
  type ClientSocket,
  type Clock,
  channels,
  type Environment,
  type FenceClaims,
  type Host,
  type HostConnections,
  type LeaderDuty,
  type Logger,
  type PeerConnection,
  type PeerRoute,
  type PeerTransport,
  type ProcessUsage,
  type ReviewRequest,
  type Store,
  type Timers,
  type TracedRequest,
  type VerifiedJwt,
} from './environment.ts';
export { QuarantineError } from './errors.ts';
export type { ClientConnection } from './gateway/connection.ts';
export { type HostEnvironment, Member } from './member.ts';
export type { Histogram, OpenRelease } from './meters.ts';
export { endorsementMessage } from './peers/endorsements.ts';
export { decodeHello, encodeHello, type PeerHello } from './peers/handshake.ts';
export { EnrollmentPendingError, PeerRefusedError, type Verdict } from './peers/refusal.ts';
export { DamagedMember, type DamagedMemberSettings } from './repair/damaged-member.ts';
export { readLog, StateTooLargeError } from './replication/boot.ts';
export { decodeDigest, encodeDigest } from './replication/checkpointer.ts';
export { TransferError } from './replication/leader-transfers.ts';
export {
  contentsOf,
  replay,
  replayBefore,
  restoreState,
  type StateContents,
  verifySnapshot,
  writeSweptState,
} from './replication/restore.ts';
export type { CallOf } from './service/calls.ts';
export { AsyncClient, type WatchNotice } from './service/promises/async-client.ts';
export {
  entryOverheadBytes,
  RequestScope,
  type ScopedWatch,
  sizeOfEntries,
  sizeOfEntry,
  sizeOfResult,
  type WatchOptions,
} from './service/promises/request-scope.ts';
export type { ClientTransport, ServiceClient } from './service/service-client.ts';
export { expiredError } from './service/sessions/client-sessions.ts';
export type { JoinedSession } from './service/sessions/joined-sessions.ts';
export {
  bounds as memberBounds,
  type EnrollmentMethod,
  type MemberAddress,
  type MemberSettings,
  minNetworkBytesPerSecond,
} from './settings.ts';
export { defaultTuning, type LeaseCheckpointSchedule, type Tuning } from './tuning.ts';
