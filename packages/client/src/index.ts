// oxlint-disable-next-line import/no-unassigned-import -- the module runs a check
import './check-node.ts';

export type { ClusterStatus, ErrorCode, Fence, Outcome, Revision } from '@conclave/protocol';
export type { CallOptions, WriteOptions } from './call.ts';
export type { Client } from './client.ts';
export type { ConfigCache } from './config/cache.ts';
export type {
  Config,
  ConfigChange,
  ConfigDocument,
  ConfigDocuments,
  ConfigEvents,
  ConfigOptions,
  ConfigSetOptions,
} from './config/config.ts';
export type { Rollout } from './config/rollout.ts';
export type { SchemaIssue, SchemaResult, StandardSchema } from './config/standard-schema.ts';
export type { ConnectOptions } from './connect.ts';
export { connect } from './connect.ts';
export type { Candidate, Election, LeaderInfo, Leadership, ObserveOptions } from './election/election.ts';
export type { Unsubscribe } from './emitter.ts';
export { ConclaveError, type ConclaveErrorCode } from './error.ts';
export type { Span, Tracer } from './exchange/trace.ts';
export type { Announcement, AnnounceOptions } from './keys/announcement.ts';
export type { Entry, KeyEntry } from './keys/entry.ts';
export type { Key, Selector } from './keys/key-space.ts';
export type { List, Listing, ListOptions } from './keys/list.ts';
export type { ReadOptions, ReadResult, ReadSinceOptions } from './keys/read.ts';
export type {
  TxnCompare,
  TxnDelete,
  TxnDone,
  TxnGet,
  TxnList,
  TxnPut,
  TxnRequest,
  TxnResults,
  TxnStep,
  TxnStepResult,
} from './keys/txn.ts';
export type { CompareFailed, DeleteDone, DeleteOptions, PutDone, PutOptions } from './keys/write.ts';
export type { Credentials } from './link/credentials.ts';
export type { ClientState } from './link/link.ts';
export type { Held, Lock, LockMode, ProofOptions, SingleLock, UpgradeOptions } from './lock/handle.ts';
export type { HoldOptions, LockChoice, LockOptions, PermitOptions, Semaphore, SemaphoreOptions } from './lock/lock.ts';
export type { MirrorChange, MirrorEvent } from './mirror/change.ts';
export type { Mirror, MirrorEvents, MirrorOptions } from './mirror/mirror.ts';
export type { MirrorListOptions, MirrorView } from './mirror/view.ts';
export type { Guard, HoldEvents } from './session/hold.ts';
export type { SessionState } from './session/liveness.ts';
export type { Session, SessionCallOptions } from './session/session.ts';
export type {
  DeleteEvent,
  EventsBatch,
  ProgressBatch,
  PutEvent,
  SnapshotBatch,
  WatchBatch,
  WatchEvent,
} from './watch/batch.ts';
export type { Watcher, WatchOptions, WatchRun } from './watch/watcher.ts';
