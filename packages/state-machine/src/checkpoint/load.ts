// Rebuilds the state from records, in batches so that the member can serve its peers in between. The loader verifies
// each record's checksum, the chain of revisions, each key's chain of versions, and finally the digest.
import { compareBytes, type Revision } from '@conclave/protocol';
import { tables } from '../encoding/tables.ts';
import { DamagedStateError } from '../errors.ts';
import { attachToLease, detachFromLease } from '../keys/write.ts';
import {
  byGrantOrder,
  fits,
  type Lock,
  type LockRequest,
  occupy,
  requestEventBytes,
  requestName,
  requestWeight,
} from '../locks/lock.ts';
import type { PastHolds } from '../locks/past-holds.ts';
import { addWaiter } from '../locks/quotas.ts';
import { KeyNode, liveVersion, pushVersion, VersionKind } from '../mvcc/key-version.ts';
import type { ValueSource } from '../mvcc/value-cache.ts';
import type { IdempotencyRecord } from '../sessions/cached-response.ts';
import { emptyState, type State } from '../state.ts';
import { type AppliedPosition, StateMachine } from '../state-machine.ts';
import type { Digest } from './change-tracker.ts';
import {
  loadCluster,
  loadCounters,
  loadIdempotencyRecord,
  loadLease,
  loadMember,
  loadPast,
  loadRequest,
  loadResponse,
  loadRetention,
  loadRules,
} from './decode.ts';
import { type HistoryRecord, type RevisionOrigin, readHistory } from './history-record.ts';

export interface StateRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export interface LoadOptions {
  readonly values: ValueSource;
  /** The position and digest that were saved with the checkpoint. */
  readonly applied: AppliedPosition;
  readonly digest: Digest;
}

/** Throws `DamagedStateError` at the first inconsistency. */
export class StateLoader {
  readonly #state: State;
  readonly #options: LoadOptions;
  readonly #chain: RevisionChain;
  readonly #requests: LockRequest[] = [];
  readonly #idempotencyRecords: IdempotencyRecord[] = [];
  readonly #past: PastHolds[] = [];
  #lastKey: Uint8Array = new Uint8Array(0);

  constructor(options: LoadOptions) {
    this.#options = options;
    this.#state = emptyState(options.values);
    this.#chain = new RevisionChain(this.#state);
  }

  /** Adds the next batch. Records must arrive in key order. */
  add(records: Iterable<StateRecord>): void {
    for (const { key, value } of records) {
      if (compareBytes(key, this.#lastKey) <= 0) throw new DamagedStateError('records are not in order');
      this.#lastKey = key;
      this.#addRecord(key, value);
    }
  }

  finish(): StateMachine {
    const state = this.#state;
    if (!state.counters.stored) throw new DamagedStateError('the counters record is missing');
    this.#chain.end();
    state.keys.finishLoading();
    for (const request of this.#requests.toSorted(holdersFirst)) restoreRequest(state, request);
    for (const request of this.#requests) linkHeldLocks(request);
    const byExpiry = this.#idempotencyRecords.toSorted((a, b) => a.order - b.order);
    for (const record of byExpiry) state.idempotencyKeys.add(record);
    for (const past of this.#past.toSorted((a, b) => a.index - b.index || a.sub - b.sub)) state.past.add(past);
    for (const lock of state.locks.values()) checkLock(lock);
    const { digest, applied } = this.#options;
    const actual = state.tracker.digest;
    if (actual.count !== digest.count || actual.high !== digest.high || actual.low !== digest.low) {
      throw new DamagedStateError(
        `digest mismatch: loaded ${actual.count} records, the checkpoint has ${digest.count}`,
      );
    }
    return new StateMachine({ values: this.#options.values }, { state, applied });
  }

  #addRecord(key: Uint8Array, value: Uint8Array): void {
    const state = this.#state;
    if (key[0] !== tables.counters && !state.counters.stored) {
      throw new DamagedStateError('the counters record is missing');
    }
    const table = key[0] ?? 0;
    switch (table) {
      case tables.counters:
        loadCounters(state.counters, key, value);
        state.tracker.add(state.counters);
        return;
      case tables.leases:
        state.tracker.add(loadLease(state, key, value));
        return;
      case tables.history:
        this.#addHistory(readHistory(key, value));
        return;
      case tables.requests: {
        const request = loadRequest(state, key, value);
        this.#requests.push(request);
        state.tracker.add(request);
        return;
      }
      case tables.past: {
        const past = loadPast(key, value);
        this.#past.push(past);
        state.tracker.add(past);
        return;
      }
      case tables.responses:
        state.tracker.add(loadResponse(state, key, value));
        return;
      case tables.idempotency: {
        const record = loadIdempotencyRecord(key, value);
        this.#idempotencyRecords.push(record);
        state.tracker.add(record);
        return;
      }
      case tables.cluster:
        loadCluster(state.cluster, key, value);
        state.tracker.add(state.cluster);
        return;
      case tables.members:
        state.tracker.add(loadMember(state, key, value));
        return;
      case tables.rules:
        state.tracker.add(loadRules(state, key, value));
        return;
      case tables.retention:
        loadRetention(state.retention, key, value);
        state.tracker.add(state.retention);
        return;
      default:
        throw new DamagedStateError(`unknown table ${table}`);
    }
  }

  #addHistory(record: HistoryRecord): void {
    const state = this.#state;
    const { version, key } = record;
    this.#chain.add(version.revision, version.sub, record.origin);
    const existingNode = state.keys.get(key);
    this.#checkReplaces(record, existingNode);
    const previous = existingNode === undefined ? null : liveVersion(existingNode);
    const node = existingNode ?? new KeyNode(key, version);
    if (existingNode === undefined) {
      state.keys.load(node);
    } else {
      if (previous !== null) {
        detachFromLease(state, node, previous);
        state.tracker.subtract(previous);
      }
      pushVersion(node, version);
    }
    attachToLease(state, node, version);
    if (version.kind === VersionKind.Put) state.tracker.add(version);
    state.timeline.append(version.revision, node);
  }

  /**
   * Checks that the put this record replaces was loaded. Compaction removes the oldest versions first, so only a key's
   * first remaining version, at or before the compacted revision, may refer to a missing put.
   */
  #checkReplaces({ version, replaces }: HistoryRecord, existingNode: KeyNode | undefined): void {
    if (existingNode === undefined && version.revision <= this.#state.counters.compacted) return;
    const previous = existingNode === undefined ? null : liveVersion(existingNode);
    if (replaces === (previous === null ? 0 : previous.revision)) return;
    throw new DamagedStateError(
      `history ${version.revision}.${version.sub} replaces revision ${replaces}, which is not its predecessor`,
    );
  }
}

/**
 * Detects missing history from the compacted revision on. Each revision records its predecessor and its number of
 * changes.
 */
class RevisionChain {
  readonly #state: State;
  #revision: Revision = 0;
  #origin: RevisionOrigin | null = null;
  #changes = 0;

  constructor(state: State) {
    this.#state = state;
  }

  add(revision: Revision, sub: number, origin: RevisionOrigin | null): void {
    if (revision === this.#revision) {
      this.#changes += 1;
    } else {
      this.#checkChangeCount();
      if (revision > this.#state.counters.lastChange) throw new DamagedStateError(`revision ${revision} is too new`);
      if (revision >= this.#compacted && origin !== null) this.#checkPredecessor(revision, origin.previousRevision);
      this.#revision = revision;
      this.#origin = origin;
      this.#changes = 1;
    }
    if (revision >= this.#compacted && sub !== this.#changes - 1) {
      throw new DamagedStateError(`history ${revision}.${this.#changes - 1} is missing`);
    }
  }

  end(): void {
    this.#checkChangeCount();
    const { lastChange } = this.#state.counters;
    if (lastChange >= this.#compacted && lastChange !== this.#revision) {
      throw new DamagedStateError(`history ends at revision ${this.#revision}; the last change was at ${lastChange}`);
    }
  }

  #checkPredecessor(revision: Revision, expected: Revision): void {
    const actual = this.#revision;
    if (expected === actual || (expected < this.#compacted && actual < this.#compacted)) return;
    throw new DamagedStateError(`expected revision ${expected} before revision ${revision}, found ${actual}`);
  }

  #checkChangeCount(): void {
    if (this.#revision < this.#compacted || this.#origin === null) return;
    if (this.#origin.changes === this.#changes) return;
    throw new DamagedStateError(
      `revision ${this.#revision} has ${this.#changes} of its ${this.#origin.changes} changes`,
    );
  }

  get #compacted(): Revision {
    return this.#state.counters.compacted;
  }
}

/** Sorts holders in grant order, followed by waiters in log order. */
function holdersFirst(a: LockRequest, b: LockRequest): number {
  return a.isWaiting === b.isWaiting ? byGrantOrder(a, b) : Number(a.isWaiting) - Number(b.isWaiting);
}

function restoreRequest(state: State, request: LockRequest): void {
  const { claims, owner, sequence, session } = request;
  if (request.isWaiting) {
    for (const { lock } of claims) lock.queue.add(request);
  } else {
    if (!claims.every(fits)) throw new DamagedStateError('a lock has conflicting holders');
    occupy(request);
  }
  if (request.isUpgrading) {
    if (request.lock.upgrading !== null) throw new DamagedStateError('a lock has two pending upgrades');
    request.lock.upgrading = request;
  }
  if (session === null) {
    state.delayed.set(requestName(owner, sequence), request);
    return;
  }
  if (request.isWaiting || request.isUpgrading) addWaiter(state, session);
  session.session.requests.set(sequence, request);
  session.session.requestWeight += requestWeight(claims);
  session.session.requestEventBytes += requestEventBytes(claims);
}

function linkHeldLocks(request: LockRequest): void {
  if (!(request.isWaiting || request.isUpgrading) || request.session === null) return;
  const { requests } = request.session.session;
  for (const sequence of request.heldLocks) requests.get(sequence)?.keptBy.add(request);
}

/** A lock can be without holders only if its first waiter also needs other locks. */
function checkLock({ holders, queue }: Lock): void {
  const [first] = queue;
  if (holders.size > 0) return;
  if (first === undefined || first.claims.length === 1) throw new DamagedStateError('a free lock was not granted');
}
