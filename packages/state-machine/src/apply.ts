// Applies one command: check access, deduplicate, execute, advance the revision, cache the response.

import {
  type AuditRecord,
  type Command,
  decodeEntryPayload,
  decodeOperation,
  type EntryPayload,
  type Operation,
  ProtocolError,
  type Result,
  type Review,
  type Revision,
} from '@conclave/protocol';
import { auditedAction, recordAction } from './access/audit.ts';
import { checkOwner, checkRevocation, principalOf } from './access/checks.ts';
import { rulesSet } from './access/rules-set.ts';
import { ApplyContext, type DeadlineChange, type Notification } from './apply-context.ts';
import { keysCountedPerCommand, maxEvictionsPerEntry, unknownFlow } from './bounds.ts';
import { catchProtocolError, invariant, type Response, UnknownFormatError, UnsupportedLevelError } from './errors.ts';
import { incidentSet } from './incidents.ts';
import { compact, historyTrim } from './keys/compaction.ts';
import { type AppliedEvents, LazyEvents } from './keys/events.ts';
import { deleteKeys, put, txn } from './keys/operations.ts';
import { adoptNamespaces, extendAllDocuments, retentionApply, retentionSet } from './keys/retention.ts';
import { checkReview } from './keys/review.ts';
import { clusterLevel } from './level.ts';
import { lockAcquire, lockConvert } from './locks/acquire.ts';
import { proclaim } from './locks/election.ts';
import { episodeSet } from './locks/episodes.ts';
import { lossExplain } from './locks/lost-holds.ts';
import { lockCancel, lockDelayEnd, lockRelease, lockRevoke } from './locks/release.ts';
import type { LockTransition } from './locks/transitions.ts';
import { clusterSet, memberAdd, memberEnroll, memberRole, memberSeed, memberUpdate } from './members.ts';
import { namespaceSet } from './quotas/namespaces.ts';
import { quotaSet } from './quotas/operations.ts';
import { memberRepair, memberRepairClose } from './repair.ts';
import { cacheResponse, checkEpoch, checkNumbered, findDuplicate, resolveSession } from './sessions/deduplication.ts';
import { cacheResponseByKey, evictExpired, findDuplicateByKey } from './sessions/idempotency-keys.ts';
import type { SessionLease } from './sessions/lease.ts';
import {
  leaseCheckpoint,
  leaseGrant,
  restoreFullTtl,
  sessionAttach,
  sessionCutOff,
  sessionExtend,
  sessionOpen,
} from './sessions/operations.ts';
import { leaseExpire, leaseRevoke, sessionClose, sessionExit } from './sessions/session-expiry.ts';
import type { State } from './state.ts';

/** The effects of one command. */
export interface Applied {
  /** `null` for entries without a command, for the leader's internal commands, and if a review is needed. */
  readonly response: Response | null;
  /** Whether the command was a duplicate, which has no effect. */
  readonly repeated: boolean;
  /** Set if the command affects a managed document. With `needed` it had no effect, and must be sent again. */
  readonly review: ApplyContext['review'];
  /** Store revision after the command. */
  readonly revision: Revision;
  /** `null` if no key changed. Valid only until the next command is applied, which may reuse their rows. */
  readonly events: AppliedEvents | null;
  readonly notifications: readonly Notification[];
  readonly deadlines: readonly DeadlineChange[];
  readonly transitions: readonly LockTransition[];
  /** Whether the member table, a cluster setting or the level changed. */
  readonly membersChanged: boolean;
  /** The administrative action that the command performed, or `null`. */
  readonly action: AuditRecord | null;
}

const none: readonly never[] = [];

/** Applies an entry without a command: a Raft no-op or a configuration change. */
export function applyEmptyEntry(state: State): Applied {
  return withoutEffects(state, null, false);
}

/** A decoded log entry. */
interface CommandEntry {
  readonly index: number;
  readonly term: number;
  readonly payload: EntryPayload;
}

export function applyCommand(state: State, entry: CommandEntry, command: Command): Applied {
  const { counters } = state;
  // A new leader's clock may lag behind its predecessor's, but cluster time must not go backward.
  counters.clusterTimeMs = Math.max(counters.clusterTimeMs, entry.payload.clusterTimeMs);
  counters.wallTimeMs = entry.payload.wallTimeMs;
  if (command === entry.payload.commands[0]) evictExpired(state, counters.clusterTimeMs, maxEvictionsPerEntry);
  const { identity, operation } = command;
  let session: SessionLease | null = null;
  let sequence = 0;
  let renewals: readonly DeadlineChange[] = none;
  try {
    checkRevocation(state.rules.current, command);
    let cached: Response | null = null;
    if (identity.by === 'session') {
      session = resolveSession(state, identity);
      checkOwner(session, principalOf(command));
      sequence = identity.sequence;
      cached = findDuplicate(state, session, identity, operation);
      if (cached === null) checkEpoch(session, identity);
      if (restoreFullTtl(state, session)) renewals = [{ type: 'leaseTtlRestored', lease: session.id }];
    } else if (identity.by === 'key') {
      cached = findDuplicateByKey(state, identity, command, operation);
    }
    if (cached !== null) return { ...withoutEffects(state, cached, true), deadlines: renewals };
  } catch (error) {
    return withoutEffects(state, catchProtocolError(error), false);
  }
  if (state.prefixQuotas.isCounting) state.prefixQuotas.count(keysCountedPerCommand);
  const context = createContext(state, entry, command, session, sequence);
  context.principal = principalOf(command);
  context.emergency = command.emergency;
  const response = execute(state, context, operation, command.review);
  const events = commitRevision(state, context);
  if (response !== null) {
    if (session !== null) cacheResponse(state, session, sequence, response);
    else if (identity.by === 'key') cacheResponseByKey(state, identity, command, operation, entry.index, response);
  }
  return {
    response,
    repeated: context.isDuplicate,
    review: context.review,
    revision: counters.revision,
    events,
    notifications: context.notifications ?? none,
    deadlines: context.deadlines === null ? renewals : [...renewals, ...context.deadlines],
    transitions: context.transitions ?? none,
    membersChanged: context.membersChanged,
    action: context.action,
  };
}

export function decodeEntry(index: number, term: number, data: Uint8Array): CommandEntry {
  try {
    return { index, term, payload: decodeEntryPayload(data) };
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    const message = `entry ${index}: ${error.message}`;
    if (error.code === 'UNSUPPORTED_VERSION') throw new UnsupportedLevelError(message, { cause: error });
    // The log has verified the entry's checksum.
    throw new UnknownFormatError(message, { cause: error });
  }
}

function createContext(
  state: State,
  { index, payload, term }: CommandEntry,
  { author, flow, reason }: Command,
  session: SessionLease | null,
  sequence: number,
): ApplyContext {
  const revision = state.counters.revision + 1;
  const chargedFlow = session?.flow ?? flow ?? unknownFlow;
  return new ApplyContext(index, term, payload.wallTimeMs, author, reason, revision, session, sequence, chargedFlow);
}

function withoutEffects(state: State, response: Response | null, repeated: boolean): Applied {
  return {
    response,
    repeated,
    review: null,
    revision: state.counters.revision,
    events: null,
    notifications: none,
    deadlines: none,
    transitions: none,
    membersChanged: false,
    action: null,
  };
}

/**
 * Executes the operation. An invalid operation changes nothing and yields the same error response on every member.
 * Returns `null` for the leader's internal commands and if a review is needed. Throws only on corruption or a bug.
 */
export function execute(
  state: State,
  context: ApplyContext,
  bytes: Uint8Array,
  review: Review | null,
): Response | null {
  try {
    const operation = decodeOperation(bytes);
    checkNumbered(context.sequence, operation);
    context.review = checkReview(state, operation, review);
    if (context.review === 'needed') return null;
    const action = auditedAction(state, context, operation);
    const result = dispatch(state, context, operation);
    if (action !== null) recordAction(state, context, action, result);
    return result;
  } catch (error) {
    const response = catchProtocolError(error);
    invariant(
      !context.advances && !context.membersChanged,
      `command was rejected after it changed the state: ${response.message}`,
    );
    return response;
  }
}

function dispatch(state: State, context: ApplyContext, operation: Operation): Result | null {
  switch (operation.type) {
    case 'put':
      return put(state, context, operation);
    case 'delete':
      return deleteKeys(state, context, operation);
    case 'txn':
      return txn(state, context, operation);
    case 'leaseGrant':
      return leaseGrant(state, context, operation);
    case 'leaseRevoke':
      return leaseRevoke(state, context, operation);
    case 'sessionOpen':
      return sessionOpen(state, context, operation);
    case 'sessionAttach':
      return sessionAttach(state, context, operation);
    case 'sessionExtend':
      return sessionExtend(state, context, operation);
    case 'sessionClose':
      return sessionClose(state, context, operation);
    case 'lockAcquire':
      return lockAcquire(state, context, operation);
    case 'lockRelease':
      return lockRelease(state, context, operation);
    case 'lockRevoke':
      return lockRevoke(state, context, operation);
    case 'lockCancel':
      return lockCancel(state, context, operation);
    case 'lockConvert':
      return lockConvert(state, context, operation);
    case 'lossExplain':
      return lossExplain(state, context, operation);
    case 'proclaim':
      return proclaim(state, context, operation);
    case 'compact':
      return compact(state, operation);
    case 'memberAdd':
      return memberAdd(state, context, operation);
    case 'memberUpdate':
      return memberUpdate(state, context, operation);
    case 'memberRole':
      return memberRole(state, context, operation);
    case 'clusterSet':
      return clusterSet(state, context, operation);
    case 'clusterLevel': {
      const result = clusterLevel(state, context, operation);
      if (result.changed) extendAllDocuments(state);
      return result;
    }
    case 'rulesSet':
      return rulesSet(state, context, operation);
    case 'quotaSet':
      return quotaSet(state, context, operation);
    case 'namespaceSet':
      return namespaceSet(state, context, operation);
    case 'retentionSet':
      return retentionSet(state, operation);
    case 'retentionApply':
      return retentionApply(state);
    case 'historyTrim':
      historyTrim(state, operation);
      return null;
    case 'memberSeed':
      memberSeed(state, context, operation);
      return null;
    case 'memberEnroll':
      memberEnroll(state, context, operation);
      return null;
    case 'memberRepair':
      memberRepair(state, context, operation);
      return null;
    case 'memberRepairClose':
      memberRepairClose(state, operation);
      return null;
    case 'episodeSet':
      episodeSet(state, operation);
      return null;
    case 'incidentSet':
      incidentSet(state, operation);
      return null;
    case 'leaderTransfer':
      // The audit record is the only effect.
      context.principal = operation.principal;
      return null;
    case 'sessionCutOff':
      sessionCutOff(state, operation);
      return null;
    case 'sessionExit':
      sessionExit(state, context, operation);
      return null;
    case 'leaseExpire':
      leaseExpire(state, context, operation);
      return null;
    case 'leaseCheckpoint':
      leaseCheckpoint(state, context, operation);
      return null;
    case 'lockDelayEnd':
      lockDelayEnd(state, context, operation);
      return null;
    case 'range':
    case 'history':
    case 'lease':
    case 'leaseKeys':
    case 'leases':
    case 'lock':
    case 'lockRequest':
    case 'locks':
    case 'lostHolds':
    case 'members':
    case 'rules':
    case 'quotas':
    case 'namespaces':
    case 'namespacesInUse':
      throw new ProtocolError('INVALID_ARGUMENT', `${operation.type} is a query and cannot be applied as a command`);
  }
}

/** Advances the revision if a key changed or a lock was granted, and returns the command's events. */
export function commitRevision(state: State, context: ApplyContext): AppliedEvents | null {
  const { counters } = state;
  if (!context.advances) return null;
  counters.revision = context.revision;
  const { changes } = context;
  if (changes.length === 0) return null;
  for (const { version } of changes)
    counters.writesChecksum = (counters.writesChecksum + state.keys.checksum(version)) >>> 0;
  adoptNamespaces(state, changes);
  return new LazyEvents(state.keys, context, changes);
}
