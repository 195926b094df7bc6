// The registry of operations and results. To add an operation, define it in the file for its topic and list it here.

import { union } from '../schema/composites.ts';
import type { Infer, Schema } from '../schema/schema.ts';
import * as addresses from './addresses.ts';
import * as cluster from './cluster.ts';
import * as history from './history.ts';
import * as internal from './internal.ts';
import * as keys from './keys.ts';
import * as leases from './leases.ts';
import * as locks from './locks.ts';
import * as lostHolds from './lost-holds.ts';
import * as namespaces from './namespaces.ts';
import * as quotas from './quotas.ts';
import { RulesSet } from './rule-changes.ts';
import * as rules from './rules.ts';
import { Txn, TxnResult } from './txn.ts';

/** Tags 1 to 31. */
const clientMutations = [
  keys.Put,
  keys.Delete,
  Txn,
  leases.LeaseGrant,
  leases.LeaseRevoke,
  leases.SessionClose,
  leases.SessionExtend,
  locks.LockAcquire,
  locks.LockRelease,
  locks.LockCancel,
  locks.LockConvert,
  locks.LockRevoke,
  locks.Proclaim,
  lostHolds.LossExplain,
  history.Compact,
  history.RetentionSet,
  addresses.MemberAdd,
  addresses.MemberUpdate,
  cluster.MemberRoleChange,
  cluster.ClusterSet,
  cluster.ClusterLevel,
  RulesSet,
  quotas.QuotaSet,
  namespaces.NamespaceSet,
];

/** Tags 32 to 47. */
const queries = [
  keys.Range,
  locks.LockQuery,
  locks.LockRequestQuery,
  history.HistoryQuery,
  leases.LeaseQuery,
  leases.LeaseList,
  leases.LeaseKeysQuery,
  locks.LockList,
  lostHolds.LostHoldList,
  cluster.MemberList,
  rules.RulesQuery,
  quotas.QuotasQuery,
  namespaces.NamespaceList,
  namespaces.NamespacesInUse,
];

/** Tags 48 to 63. Only members may propose these. */
const internalMutations = [
  internal.SessionOpen,
  internal.SessionAttach,
  internal.SessionCutOff,
  internal.SessionExit,
  internal.LeaseExpire,
  internal.LeaseCheckpoint,
  internal.LockDelayEnd,
  internal.RetentionApply,
  internal.HistoryTrim,
  internal.MemberSeed,
  internal.MemberEnroll,
  internal.MemberRepair,
  internal.MemberRepairClose,
  internal.LeaderTransfer,
  internal.IncidentSet,
  internal.EpisodeSet,
];

/** Each result has the tag of its operation. Most operations that the leader proposes on its own have no result. */
const results = [
  keys.PutResult,
  keys.DeleteResult,
  keys.RangeResult,
  TxnResult,
  leases.LeaseGrantResult,
  leases.LeaseRevokeResult,
  leases.SessionExtendResult,
  leases.SessionOpenResult,
  leases.SessionAttachResult,
  locks.LockReleaseResult,
  locks.LockCancelResult,
  locks.LockConvertResult,
  locks.LockRevokeResult,
  locks.ProclaimResult,
  locks.LockQueryResult,
  locks.LockRequestResult,
  lostHolds.LossExplainResult,
  history.HistoryResult,
  leases.LeaseQueryResult,
  leases.LeaseListResult,
  leases.LeaseKeysResult,
  locks.LockListResult,
  lostHolds.LostHoldListResult,
  history.CompactResult,
  history.RetentionSetResult,
  history.RetentionApplyResult,
  cluster.MemberAddResult,
  cluster.MemberUpdateResult,
  cluster.MemberRoleResult,
  cluster.ClusterSetResult,
  cluster.ClusterLevelResult,
  cluster.MemberListResult,
  rules.RulesSetResult,
  rules.RulesResult,
  quotas.QuotaSetResult,
  quotas.QuotasResult,
  namespaces.NamespaceSetResult,
  namespaces.NamespaceListResult,
  namespaces.NamespacesInUseResult,
];

/** A mutation that a client may send. */
export type ClientMutation = Infer<(typeof clientMutations)[number]>;

/** An operation that goes through the log. */
export type Mutation = ClientMutation | Infer<(typeof internalMutations)[number]>;

/** An operation that only reads and is never logged. */
export type Query = Infer<(typeof queries)[number]>;

/** An operation that a client may send. */
export type ClientOperation = ClientMutation | Query;

export type Operation = Mutation | Query;
export const Operation: Schema<Operation> = union('operation', [...clientMutations, ...queries, ...internalMutations]);

const wireResult = union('result', [...results, locks.LockAcquireResult]);

export type Result = Infer<(typeof results)[number]> | locks.LockAcquireResult;
/** The state in a `lockAcquire` result is nested on the wire but flat in memory, so that callers can narrow on it. */
export const Result: Schema<Result> = {
  shape: wireResult.shape,
  write: (value, writer) => {
    if (value.type !== 'lockAcquire') return wireResult.write(value, writer);
    wireResult.write({ type: 'lockAcquire', revision: value.revision, request: value }, writer);
  },
  read: (reader) => {
    const value = wireResult.read(reader);
    if (value.type !== 'lockAcquire') return value;
    return { type: 'lockAcquire', revision: value.revision, ...value.request };
  },
};

const queryTypes = new Set(queries.map(({ shape }) => shape.tag?.name));
const internalTypes = new Set(internalMutations.map(({ shape }) => shape.tag?.name));

export function isClientOperation(operation: Operation): operation is ClientOperation {
  return !internalTypes.has(operation.type);
}

/** Returns whether the leader proposes the operation on its own, and never on behalf of a client. */
export function isLeaderOperation({ type }: Operation): boolean {
  return internalTypes.has(type) && type !== 'sessionOpen' && type !== 'sessionAttach';
}

export function isQuery(operation: Operation): operation is Query {
  return queryTypes.has(operation.type);
}

/** Returns whether the operation needs no log entry: it is a query, or a transaction without writes. */
export function isReadOnly(operation: Operation): operation is Query | Txn {
  return operation.type === 'txn' ? isReadOnlyTxn(operation) : isQuery(operation);
}

export function isReadOnlyTxn(txn: Txn): boolean {
  return [...txn.then, ...txn.else].every(({ type }) => type === 'range');
}
