// oxlint-disable-next-line import/no-unassigned-import -- the module runs a check
import './platform/check-node.ts';

export type { Credentials, SchemaIssue, StandardSchema } from '@conclave/formats';
export { ConclaveError, type ConclaveErrorCode } from '@conclave/formats';
export type { Fence, Revision } from '@conclave/protocol';
export type { Announcement, AnnounceOptions } from './announcement/announcement.ts';
export type { CallOptions, WriteOptions } from './call/call.ts';
export type { Client } from './client.ts';
export type { ConfigCache } from './config/cache.ts';
export type {
  Config,
  ConfigChange,
  ConfigDocument,
  ConfigDocuments,
  ConfigOptions,
  ConfigSetOptions,
} from './config/config.ts';
export type { Rollout } from './config/rollout.ts';
export type { ConnectOptions } from './connect.ts';
export { connect } from './connect.ts';
export type { Candidate, Election, LeaderInfo, LeaderObserver, Leadership } from './election/election.ts';
export type { Entry, KeyEntry } from './entries/entry.ts';
export type { Key, Selector } from './entries/key-space.ts';
export type { List, Listing, ListOptions } from './keys/list.ts';
export type { ReadOptions } from './keys/read.ts';
export type { TxnCompare, TxnDone, TxnRequest, TxnStep } from './keys/txn.ts';
export type { CompareFailed, DeleteDone, DeleteOptions, PutDone, PutOptions } from './keys/write.ts';
export { type GrantLeaseOptions, grantLease, renewLease, revokeLease } from './leases.ts';
export type { ClientState, ClusterStatus } from './link/status.ts';
export type { Held, Lock, LockMode, SingleLock } from './lock/handle.ts';
export type {
  HoldOptions,
  LockOptions,
  PermitOptions,
  Semaphore,
  SemaphoreOptions,
} from './lock/lock.ts';
export type { LockChoice } from './lock/name-list.ts';
export type { MirrorChange, MirrorEvent } from './mirror/change.ts';
export type { Mirror, MirrorOptions } from './mirror/mirror.ts';
export type { MirrorView } from './mirror/view.ts';
export type { Tracer } from './platform/environment.ts';
export type { Guard } from './session/hold.ts';
export type { SessionState } from './session/liveness.ts';
export type { Session, SessionOptions } from './session/session.ts';
export type {
  DeleteEvent,
  EventsBatch,
  ProgressBatch,
  PutEvent,
  SnapshotBatch,
  WatchBatch,
  WatchEvent,
} from './watch/batch.ts';
export type { Watcher, WatchOptions } from './watch/watcher.ts';
