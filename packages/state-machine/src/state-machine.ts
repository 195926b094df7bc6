import { fromLatin1, toLatin1 } from '@conclave/formats';
import type {
  ClusterResource,
  HoldRef,
  Incident,
  KeyRange,
  LeaseDescription,
  LeaseId,
  LockName,
  LockRequestId,
  Operation,
  Query,
  Result,
  Revision,
  RevisionEvents,
  Txn,
} from '@conclave/protocol';
import type { AccessRules } from './access/rules.ts';
import { type Applied, applyCommand, applyEmptyEntry, decodeEntry } from './apply.ts';
import { flush } from './checkpoint/flush.ts';
import { type Deadlines, listDeadlines } from './deadlines.ts';
import type { Digest } from './encoding/digest.ts';
import { allUserKeys, prefixEnd, spanOf } from './encoding/key-bytes.ts';
import type { Change } from './encoding/record.ts';
import { catchProtocolError, type ErrorResponse, FailedCommandError, fail, invariant, isDiskFault } from './errors.ts';
import { giveUp, readInSteps } from './incremental-read.ts';
import { itemBytes } from './item-bytes.ts';
import { type ChangedKeys, type ChangedKeysQuery, findChangedKeys } from './keys/changed-keys.ts';
import { clearedUpTo } from './keys/cleared-history.ts';
import {
  encodeRevisionInSteps,
  type HistoryDemand,
  type HistoryFilter,
  type HistoryPage,
  historyPageInSteps,
} from './keys/history.ts';
import { oldestOfKey } from './keys/range.ts';
import { isRetentionDue } from './keys/retention.ts';
import { type ReviewSubject, reviewSubject } from './keys/review.ts';
import type { Sweep } from './keys/sweeper.ts';
import { LockView } from './locks/lock-view.ts';
import { countActiveHolders, describeHold, findRequest, type HoldDescription } from './locks/queries.ts';
import { describeMembership, type Membership } from './members.ts';
import type { MemoryCounts } from './memory.ts';
import type { CheckpointToken, ValueSource } from './mvcc/block-store.ts';
import { oldestRead, runQuery, runQueryInSteps } from './query.ts';
import type { QuotaGauge } from './quotas/gauge.ts';
import type { PrincipalQuotas } from './quotas/principal-quotas.ts';
import { describeRepair, type Repair } from './repair.ts';
import { estimateDeletions, estimateResponseBytes } from './response-size.ts';
import { isSession } from './sessions/lease.ts';
import { queryLease } from './sessions/operations.ts';
import { emptyState, type State } from './state.ts';
import { runToCompletion, type Steps } from './steps.ts';

/** Position of the last applied entry. */
export interface AppliedPosition {
  readonly index: number;
  readonly term: number;
}

/** The changes that the member must write to its state store in one atomic, synced batch. */
export interface Checkpoint {
  readonly applied: AppliedPosition;
  readonly digest: Digest;
  /** Order matters, because one checkpoint may delete a record and then write it again. */
  readonly changes: readonly Change[];
  /** Pass this to `checkpointDurable` once the batch is on disk. */
  readonly token: CheckpointToken;
}

/** An entry that leaves more changed records encodes them, so that no digest or checkpoint has a long step to do. */
const maxUnencodedRecords = 2_048;

export interface LoadedState {
  readonly state: State;
  readonly applied: AppliedPosition;
}

/**
 * The replicated state machine. It is synchronous and deterministic: the same entries produce the same state, responses
 * and digest on every member. If `apply` throws, or a read meets a disk fault, the member must stop.
 */
export class StateMachine {
  #state: State;
  #applied: AppliedPosition;
  /** Changes that are already encoded and that the next checkpoint must include. */
  #encoded: Change[] = [];
  #encodedBytes = 0;
  #stampedAtMs = 0;
  #failed = false;
  /** Some commands of an entry are applied, so the state matches no log index. */
  #isMidEntry = false;

  constructor({ values }: { readonly values: ValueSource }, loaded?: LoadedState) {
    this.#state = loaded?.state ?? emptyState(values);
    this.#applied = loaded?.applied ?? { index: 0, term: 0 };
  }

  get applied(): AppliedPosition {
    return this.#applied;
  }

  get revision(): Revision {
    return this.#state.counters.revision;
  }

  /** The oldest revision that can be read and watched from. */
  get compacted(): Revision {
    return this.#state.counters.compacted;
  }

  /** Grows by one with each put or deleted key. It differs between members, and a snapshot resets it. */
  get versionsWritten(): number {
    return this.#state.keys.byRevision.end;
  }

  /** Cluster time of the last command. A new leader's clock continues from here. */
  get clusterTimeMs(): number {
    return this.#state.counters.clusterTimeMs;
  }

  /** Cluster time in the last entry with commands that this process applied. It does not depend on the state. */
  get stampedAtMs(): number {
    return this.#stampedAtMs;
  }

  /** About how much memory the history and the encoded records take that wait for the next checkpoint. */
  get encodedBytes(): number {
    return this.#encodedBytes + this.#state.blocks.appendedBytes;
  }

  /** The cluster level. Nothing of a higher level may be proposed or stored. */
  get level(): number {
    return this.#state.level.current;
  }

  /** Object counts for metrics. `keys` excludes reserved keys. */
  get counts(): { readonly keys: number; readonly leases: number; readonly sessions: number; readonly holds: number } {
    const { keys, leases, locks } = this.#state;
    let [holds, sessions] = [0, 0];
    for (const lease of leases.values()) if (isSession(lease)) sessions += 1;
    for (const lock of locks.valuesArray()) holds += countActiveHolders(lock);
    return { keys: keys.count(allUserKeys), leases: leases.size - sessions, sessions, holds };
  }

  /** The input of `estimateMemory`. Do not keep it, because a snapshot replaces it. */
  get memoryCounts(): MemoryCounts {
    return this.#state;
  }

  get locks(): LockView {
    return new LockView(this.#state);
  }

  get incarnation(): number {
    return this.#state.counters.incarnation;
  }

  get foundedAtMs(): number | null {
    return this.#state.cluster.foundedAtMs;
  }

  /** Takes over the newer state of `loaded`, so that references to this machine stay valid. Discard `loaded`. */
  replaceWith(loaded: StateMachine): void {
    invariant(
      loaded.applied.index > this.#applied.index,
      `cannot replace the state at index ${this.#applied.index} with one at ${loaded.applied.index}`,
    );
    loaded.#assertHealthy();
    this.#state = loaded.#state;
    this.#applied = loaded.#applied;
    this.#takeEncoded();
  }

  /**
   * Applies the next committed entry. `data` is `null` for a no-op or a configuration change.
   *
   * `onApplied` is called after each command with its position in the entry, or once if `data` is `null`. It may read
   * the state, but can take a digest or checkpoint only after the last command.
   */
  apply(
    index: number,
    term: number,
    data: Uint8Array | null,
    onApplied?: (result: Applied, position: number) => void,
  ): void {
    this.#assertBetweenEntries();
    if (index !== this.#applied.index + 1) fail(`entry ${index} after ${this.#applied.index}`);
    if (!(term >= this.#applied.term)) fail(`term ${term} after ${this.#applied.term}`);
    if (data === null) {
      this.#applied = { index, term };
      return onApplied?.(applyEmptyEntry(this.#state), 0);
    }
    this.#failed = true;
    const entry = decodeEntry(index, term, data);
    const { clusterTimeMs, commands } = entry.payload;
    this.#stampedAtMs = clusterTimeMs;
    for (let position = 0; position < commands.length; position++) {
      this.#failed = true;
      let result: Applied;
      try {
        result = applyCommand(this.#state, entry, commands[position]!);
      } catch (error) {
        throw isDiskFault(error) ? error : new FailedCommandError(index, position, commands[position]!, error);
      }
      this.#failed = false;
      this.#isMidEntry = position < commands.length - 1;
      if (!this.#isMidEntry) this.#applied = { index, term };
      onApplied?.(result, position);
    }
    if (this.#state.tracker.size > maxUnencodedRecords) this.#flush();
  }

  /** Runs a query or read-only transaction against the current state. */
  query(query: Query | Txn): Result | ErrorResponse {
    try {
      return runQuery(this.#currentState(), query);
    } catch (error) {
      return catchProtocolError(error);
    }
  }

  /**
   * Runs a large query in steps of about 0.1 ms. Entries may be applied between steps. The result equals what `query`
   * would have returned at some moment since the first step.
   */
  *queryInSteps(query: Query | Txn): Steps<Result | ErrorResponse> {
    try {
      const begin = (state: State): Steps<Result> => runQueryInSteps(state, query);
      return yield* readInSteps(this.#currentState, begin, (state) => oldestRead(state, query), giveUp);
    } catch (error) {
      return catchProtocolError(error);
    }
  }

  /** Estimates the response size. Operations that may be slow count as at least `limits.maxRangeBytes`. */
  estimateResponseBytes(operation: Operation): number {
    return estimateResponseBytes(this.#currentState(), operation);
  }

  /** Estimates how many keys the operation deletes by ranges. */
  estimateDeletions(operation: Operation): number {
    return estimateDeletions(this.#currentState(), operation);
  }

  /** Returns what a review of the operation depends on now, or `null` if it needs none. Throws `ProtocolError`. */
  reviewSubject(operation: Operation): ReviewSubject | null {
    return reviewSubject(this.#currentState(), operation);
  }

  /** Returns the current value of a key, or `null` if it does not exist. */
  storedValue(key: Uint8Array): Uint8Array | null {
    const { keys } = this.#currentState();
    const version = keys.get(key);
    return version === null ? null : keys.value(version);
  }

  /** Returns the value that `revision` has put into a key, or `null` if it has put none or that is not retained. */
  writtenValue(key: Uint8Array, revision: Revision): Uint8Array | null {
    const { keys } = this.#currentState();
    const version = keys.putAt(keys.latest(key), revision);
    return version !== null && keys.revision(version) === revision ? keys.value(version) : null;
  }

  oldestRevisionOf(key: Uint8Array): Revision {
    return oldestOfKey(this.#currentState(), key);
  }

  changedKeys(query: ChangedKeysQuery): ChangedKeys {
    return findChangedKeys(this.#currentState(), query);
  }

  hasKeysWithPrefix(prefix: string): boolean {
    return this.#state.keys.count({ low: prefix, high: prefixEnd(prefix) }) > 0;
  }

  readonly #currentState = (): State => {
    this.#assertHealthy();
    return this.#state;
  };

  /** Reads past events for a watch that is catching up. Throws `ProtocolError` COMPACTED below `compacted`. */
  history(from: Revision, maxBytes: number): HistoryPage {
    return runToCompletion(this.historyInSteps(from, maxBytes));
  }

  /** Returns the first revision since `from` that a watch of the ranges may replay. Deleting a namespace raises it. */
  firstUncleared(ranges: readonly KeyRange[], from: Revision): Revision {
    const state = this.#state;
    if (from > (state.retention.cleared.at(-1)?.revision ?? 0)) return from;
    return Math.max(from, ...ranges.map((range) => clearedUpTo(state, spanOf(range), from) + 1));
  }

  /** Incremental `history`, since one revision may have 10,000 changes. Entries may be applied between steps. */
  *historyInSteps(from: Revision, maxBytes: number, demand?: HistoryDemand): Steps<HistoryPage> {
    // Restart after any compaction, because it may remove the previous entries that events read lazily.
    return yield* readInSteps(
      this.#currentState,
      (state) => historyPageInSteps(state, from, maxBytes, demand),
      () => 0,
    );
  }

  /** Reads a revision that is too large for `history`. After a restart of the read, `encode` sees parts again. */
  *encodeRevisionInSteps(
    revision: Revision,
    filter: HistoryFilter,
    encode: (part: RevisionEvents) => Uint8Array | null,
  ): Steps<Uint8Array[]> {
    return yield* readInSteps(
      this.#currentState,
      (state) => encodeRevisionInSteps(state, revision, filter, encode),
      () => revision - 1,
    );
  }

  /** Returns whether the leader should propose `retentionApply` at this cluster time. */
  isRetentionDue(clusterTimeMs: number): boolean {
    return isRetentionDue(this.#state, clusterTimeMs);
  }

  /** Returns `null` if there is no such session. `epoch` is that of the last resumption, initially 0. */
  session(id: LeaseId): { readonly session: LeaseId; readonly epoch: number } | null {
    const lease = this.#state.leases.get(id);
    return isSession(lease) ? { session: id, epoch: lease.session.epoch } : null;
  }

  /** Returns the session whose secret has this hash, or `null`. */
  sessionWithSecret(secretHash: Uint8Array): LeaseId | null {
    return this.#state.secrets.get(toLatin1(secretHash))?.id ?? null;
  }

  get rules(): AccessRules {
    return this.#state.rules.current;
  }

  get principalQuotas(): Pick<PrincipalQuotas, 'limitOf'> {
    return this.#state.principalQuotas;
  }

  get clusterQuotas(): Readonly<Record<ClusterResource, number>> {
    return this.#state.clusterQuotas;
  }

  /** The replicated quota usage to export as metrics. */
  get quotaGauges(): QuotaGauge[] {
    const { owned, prefixQuotas, principalQuotas } = this.#state;
    return [...prefixQuotas.gauges(), ...Object.values(owned).flatMap((counter) => counter.gauges(principalQuotas))];
  }

  /** The ID that the next lease or session gets. */
  get nextLease(): LeaseId {
    return this.#state.counters.nextLease;
  }

  /** Returns the principal that owns a lease or session, `null` if none does, or `undefined` if it does not exist. */
  ownerOf(id: LeaseId): string | null | undefined {
    return this.#state.leases.get(id)?.owner;
  }

  describeLease(lease: LeaseId): LeaseDescription | null {
    return queryLease(this.#state, { type: 'lease', lease }).lease;
  }

  /** Unlike `describeLease`, this does not visit the session's requests. */
  holderOf(id: LeaseId): Pick<LeaseDescription, 'metadata' | 'owner'> | null {
    const lease = this.#state.leases.get(id);
    return isSession(lease) ? { metadata: fromLatin1(lease.session.metadata), owner: lease.owner } : null;
  }

  /** Returns the first lock of a waiting or granted request, or `null` if there is no such request. */
  lockOf(request: LockRequestId): LockName | null {
    return findRequest(this.#state, request)?.lock.name ?? null;
  }

  /** Returns `null` if there is no such session. */
  sessionTtlMs(id: LeaseId): number | null {
    const lease = this.#state.leases.get(id);
    return isSession(lease) ? lease.ttlMs : null;
  }

  /** Returns the sequence numbers of a session's latest holds that were revoked, and that it has not released. */
  revokedHolds(id: LeaseId): readonly number[] {
    return this.#state.leases.get(id)?.session?.revoked ?? [];
  }

  /** Returns `null` unless the request is granted and still holds its locks. */
  describeHold(holder: LockRequestId): HoldDescription | null {
    return describeHold(this.#state, holder);
  }

  /** Returns whether the hold is active, with this fence or with a later one from an upgrade or downgrade. */
  isHeld(hold: HoldRef): boolean {
    const request = findRequest(this.#state, hold);
    return request !== undefined && !request.isWaiting && request.fence >= hold.fence;
  }

  deadlines(): Deadlines {
    return listDeadlines(this.#state);
  }

  membership(): Membership {
    return describeMembership(this.#state);
  }

  get incidents(): Incident[] {
    return [...this.#state.incidents.values()].flatMap(({ incidents }) => incidents);
  }

  get lastCommandWallMs(): number {
    return this.#state.counters.wallTimeMs;
  }

  /** The latest repair, or `null` if there has been none. */
  get lastRepair(): Repair | null {
    return describeRepair(this.#state);
  }

  /** Changes the state outside the log. Call it once, before the first entry, and then take a checkpoint. */
  bypassLog(change: (state: State) => void): void {
    change(this.#state);
  }

  /** Removes a batch of compacted history, which the next checkpoint deletes from disk. Repeat until `done`. */
  sweep(maxVersions: number): Sweep {
    const { counters, retention, sweeper } = this.#currentState();
    return sweeper.sweep(counters.compacted, retention.prefixes, maxVersions);
  }

  /** Whether `sweep` has removed all compacted history. */
  get isSwept(): boolean {
    const { counters, retention, sweeper } = this.#state;
    return counters.compacted === 0 || sweeper.isSweptTo(counters.compacted, retention.prefixes);
  }

  /** Returns the digest of the whole state. This encodes all pending changes. */
  digest(): Digest {
    this.#flush();
    return this.#state.tracker.digest;
  }

  /** Returns the changes since the previous checkpoint. */
  takeCheckpoint(): Checkpoint {
    this.#flush();
    const history = this.#state.blocks.takeChanges();
    const changes = this.#takeEncoded().concat(history.changes);
    return {
      applied: this.#applied,
      digest: this.#state.tracker.digest,
      changes,
      token: history.token,
    };
  }

  /** Frees the memory of the checkpoint's `changes` for reuse. Copies of them must now be readable from `values`. */
  checkpointDurable(token: CheckpointToken): void {
    this.#state.blocks.unpin(token);
  }

  /** An entry that throws may be half applied. Such a state must never be read, saved or changed. */
  #assertHealthy(): void {
    invariant(!this.#failed, 'an entry failed, and the member must stop');
  }

  #assertBetweenEntries(): void {
    this.#assertHealthy();
    invariant(!this.#isMidEntry, 'an entry is only partly applied');
  }

  #flush(): void {
    this.#assertBetweenEntries();
    const { counters, tracker } = this.#state;
    tracker.markDirty(counters);
    for (const change of flush(tracker)) {
      this.#encoded.push(change);
      this.#encodedBytes += itemBytes.change + (change.value?.length ?? 0);
    }
  }

  #takeEncoded(): Change[] {
    const changes = this.#encoded;
    this.#encoded = [];
    this.#encodedBytes = 0;
    return changes;
  }
}
