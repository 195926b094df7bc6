// Rebuilds the state from records, in batches so that the member can serve its peers in between. The loader verifies
// each record's checksum, the chain of revisions, each key's chain of versions, and finally the digest.
import { compareBytes, type Revision } from '@conclave/protocol';
import { DamagedStateError } from '../damage.ts';
import { KeyNode, living, pushVersion, VersionKind } from '../keys/key-version.ts';
import type { ValueSource } from '../keys/values.ts';
import { attach, detach } from '../keys/write.ts';
import {
  byTurn,
  fits,
  type Lock,
  type LockRequest,
  occupy,
  requestEventBytes,
  requestName,
  requestWeight,
} from '../locks/lock.ts';
import type { PastHolds } from '../locks/past.ts';
import { addWaiter } from '../locks/waiter-quota.ts';
import { type HistoryRecord, type RevisionOrigin, readHistory } from '../records/history-record.ts';
import { tables } from '../records/tables.ts';
import type { Keyed } from '../sessions/remembered.ts';
import { emptyState, type State } from '../state.ts';
import { type AppliedPosition, StateMachine } from '../state-machine.ts';
import type { Digest } from './ledger.ts';
import {
  loadCluster,
  loadCounters,
  loadKeyed,
  loadLease,
  loadMember,
  loadPast,
  loadRemembered,
  loadRequest,
  loadRetention,
} from './read-records.ts';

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
  readonly #keyed: Keyed[] = [];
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
      this.#one(key, value);
    }
  }

  finish(): StateMachine {
    const state = this.#state;
    if (!state.counters.stored) throw new DamagedStateError('the counters record is missing');
    this.#chain.end();
    state.keys.loaded();
    for (const request of this.#requests.toSorted(holdersFirst)) place(state, request);
    for (const request of this.#requests) keep(request);
    for (const keyed of this.#keyed.toSorted((a, b) => a.order - b.order)) state.keyed.add(keyed);
    for (const past of this.#past.toSorted((a, b) => a.index - b.index || a.sub - b.sub)) state.past.add(past);
    for (const lock of state.locks.values()) checkLock(lock);
    const { digest, applied } = this.#options;
    const found = state.ledger.digest;
    if (found.count !== digest.count || found.high !== digest.high || found.low !== digest.low) {
      throw new DamagedStateError(
        `digest mismatch: loaded ${found.count} records, the checkpoint has ${digest.count}`,
      );
    }
    return new StateMachine({ values: this.#options.values }, { state, applied });
  }

  #one(key: Uint8Array, value: Uint8Array): void {
    const state = this.#state;
    if (key[0] !== tables.counters && !state.counters.stored) {
      throw new DamagedStateError('the counters record is missing');
    }
    const table = key[0] ?? 0;
    switch (table) {
      case tables.counters:
        loadCounters(state.counters, key, value);
        state.ledger.add(state.counters);
        return;
      case tables.leases:
        state.ledger.add(loadLease(state, key, value));
        return;
      case tables.history:
        this.#history(readHistory(key, value));
        return;
      case tables.requests: {
        const request = loadRequest(state, key, value);
        this.#requests.push(request);
        state.ledger.add(request);
        return;
      }
      case tables.past: {
        const past = loadPast(key, value);
        this.#past.push(past);
        state.ledger.add(past);
        return;
      }
      case tables.responses:
        state.ledger.add(loadRemembered(state, key, value));
        return;
      case tables.idempotency: {
        const keyed = loadKeyed(key, value);
        this.#keyed.push(keyed);
        state.ledger.add(keyed);
        return;
      }
      case tables.cluster:
        loadCluster(state.cluster, key, value);
        state.ledger.add(state.cluster);
        return;
      case tables.members:
        state.ledger.add(loadMember(state, key, value));
        return;
      case tables.retention:
        loadRetention(state.retention, key, value);
        state.ledger.add(state.retention);
        return;
      default:
        throw new DamagedStateError(`unknown table ${table}`);
    }
  }

  #history(record: HistoryRecord): void {
    const state = this.#state;
    const { version, key } = record;
    this.#chain.add(version.revision, version.sub, record.origin);
    const known = state.keys.get(key);
    this.#checkReplaces(record, known);
    const previous = known === undefined ? null : living(known);
    const node = known ?? new KeyNode(key, version);
    if (known === undefined) {
      state.keys.load(node);
    } else {
      if (previous !== null) {
        detach(state, node, previous);
        state.ledger.subtract(previous);
      }
      pushVersion(node, version);
    }
    attach(state, node, version);
    if (version.kind === VersionKind.Put) state.ledger.add(version);
    state.timeline.append(version.revision, node);
  }

  /**
   * Checks that the put this record replaces was loaded. Compaction removes the oldest versions first, so only a key's
   * first remaining version, at or before the compacted revision, may refer to a missing put.
   */
  #checkReplaces({ version, replaces }: HistoryRecord, known: KeyNode | undefined): void {
    if (known === undefined && version.revision <= this.#state.counters.compacted) return;
    const previous = known === undefined ? null : living(known);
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
      this.#close();
      if (revision > this.#state.counters.lastChange) throw new DamagedStateError(`revision ${revision} is too new`);
      if (revision >= this.#compacted && origin !== null) this.#checkBefore(revision, origin.previousRevision);
      this.#revision = revision;
      this.#origin = origin;
      this.#changes = 1;
    }
    if (revision >= this.#compacted && sub !== this.#changes - 1) {
      throw new DamagedStateError(`history ${revision}.${this.#changes - 1} is missing`);
    }
  }

  end(): void {
    this.#close();
    const { lastChange } = this.#state.counters;
    if (lastChange >= this.#compacted && lastChange !== this.#revision) {
      throw new DamagedStateError(`history ends at revision ${this.#revision}; the last change was at ${lastChange}`);
    }
  }

  #checkBefore(revision: Revision, named: Revision): void {
    const found = this.#revision;
    if (named === found || (named < this.#compacted && found < this.#compacted)) return;
    throw new DamagedStateError(`expected revision ${named} before revision ${revision}, found ${found}`);
  }

  #close(): void {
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
  return a.isWaiting === b.isWaiting ? byTurn(a, b) : Number(a.isWaiting) - Number(b.isWaiting);
}

function place(state: State, request: LockRequest): void {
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

function keep(request: LockRequest): void {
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
