// Rebuilds the state from records, in batches so that the member can serve its peers in between. The loader verifies
// each record's checksum, the digest of the history, and finally the digest of the state.
import { compareBytes } from '@conclave/protocol';
import { type Digest, isSameDigest } from '../encoding/digest.ts';
import { tables } from '../encoding/tables.ts';
import { DamagedStateError } from '../errors.ts';
import { attachToLease } from '../keys/write.ts';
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
import { addWaiter, takeLockMemory } from '../locks/quotas.ts';
import type { ValueSource } from '../mvcc/block-store.ts';
import type { IdempotencyRecord } from '../sessions/cached-response.ts';
import { emptyState, type State } from '../state.ts';
import { type AppliedPosition, StateMachine } from '../state-machine.ts';
import { runToCompletion, type Steps } from '../steps.ts';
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
  loadSingleton,
} from './decode.ts';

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
  readonly #requests: LockRequest[] = [];
  readonly #idempotencyRecords: IdempotencyRecord[] = [];
  readonly #past: PastHolds[] = [];
  #lastKey: Uint8Array = new Uint8Array(0);

  constructor(options: LoadOptions) {
    this.#options = options;
    this.#state = emptyState(options.values);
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
    return runToCompletion(this.finishInSteps());
  }

  /** Incremental `finish`. The longest steps make one pass over all keys. */
  *finishInSteps(): Steps<StateMachine> {
    const state = this.#state;
    if (!state.counters.stored) throw new DamagedStateError('the counters record is missing');
    yield* state.keys.finishLoading();
    attachKeysToLeases(state);
    for (const request of this.#requests.toSorted(holdersFirst)) restoreRequest(state, request);
    for (const request of this.#requests) linkHeldLocks(request);
    const byExpiry = this.#idempotencyRecords.toSorted((a, b) => a.order - b.order);
    for (const record of byExpiry) state.idempotencyKeys.add(record);
    for (const past of this.#past.toSorted((a, b) => a.index - b.index || a.sub - b.sub)) state.past.add(past);
    for (const lock of state.locks.values()) checkLock(lock);
    const { digest, applied } = this.#options;
    const actual = state.tracker.digest;
    if (!isSameDigest(actual, digest)) {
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
      case tables.historyDigest:
      case tables.removedSlots:
      case tables.historyBlocks:
        state.keys.load(key, value);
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
        state.tracker.add(loadSingleton(state.rules, key, value));
        return;
      case tables.prefixQuotas:
        return state.tracker.add(loadSingleton(state.prefixQuotas, key, value));
      case tables.principalQuotas:
        return state.tracker.add(loadSingleton(state.principalQuotas, key, value));
      case tables.retention:
        loadRetention(state.retention, key, value);
        state.tracker.add(state.retention);
        return;
      default:
        throw new DamagedStateError(`unknown table ${table}`);
    }
  }
}

function attachKeysToLeases(state: State): void {
  const { timeline } = state.keys;
  for (let position = timeline.start; position < timeline.end; position++) {
    const version = timeline.at(position);
    if (state.keys.isLatest(version)) attachToLease(state, version);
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
  takeLockMemory(state, request);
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
