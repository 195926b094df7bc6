// A naive second implementation of the state machine, used as a test oracle. It shares no logic with the real one, has
// no indexes, and enforces only the limits that a short log can reach.
import {
  type ActiveLockState,
  type Command,
  decodeEntryPayload,
  decodeOperation,
  type EntryPayload,
  type Identity,
  type LockClaim,
  type LockName,
  type LockState,
  type LostHold,
  limits,
  type Operation,
  ProtocolError,
  type Result,
} from '@conclave/protocol';
import { claimOf } from './model-locks.ts';
import { runInModel } from './model-operations.ts';
import { type Entries, find, type ModelEvent, withEntry, without } from './model-store.ts';
import { hex } from './plain.ts';

export interface ModelSession {
  readonly secret: string;
  acknowledgedBelow: number;
  epoch: number;
  readonly metadata: Uint8Array;
  readonly responses: Map<number, ModelResponse>;
}

/** A cached response. For an acquire, `ended` is its final state, or `null` while it waits or holds. */
export type ModelResponse = Result | ModelError | { type: 'acquire'; ended: LockState | null };

export interface ModelError {
  readonly type: 'error';
  readonly code: string;
  readonly outcome: string;
}

export interface ModelLease {
  readonly id: number;
  readonly ttlMs: number;
  readonly remainingMs: number | null;
  readonly session: ModelSession | null;
}

export interface ModelRequest {
  readonly session: number;
  readonly sequence: number;
  claims: readonly LockClaim[];
  readonly priority: number;
  readonly order: number;
  readonly value: Uint8Array | null;
  readonly lockDelayMs: number;
  heldLocks: readonly number[];
  /** Whether this shared hold is waiting to become exclusive. */
  upgrading: boolean;
  /** 0 until the request is granted. */
  fence: number;
  sinceWallMs: number;
  /** Length of the running lock delay, or 0. */
  delayMs: number;
}

export interface ModelMember {
  readonly member: number;
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly role: 'voter' | 'learner' | 'removed';
  readonly key: string | null;
}

export interface ModelRevision {
  readonly revision: number;
  readonly entries: Entries;
  readonly events: readonly ModelEvent[];
  readonly author: string | null;
  readonly reason: string | null;
  readonly wallTimeMs: number;
}

export interface ModelOutcome {
  readonly response: Result | ModelError | null;
  readonly repeated: boolean;
  readonly events: readonly ModelEvent[];
  readonly notifications: readonly object[];
}

type SingleCommandEntry = EntryPayload & Command;

export class Model {
  compacted = 0;
  clusterTimeMs = 0;
  nextLease = 1;
  entries: Entries = [];
  leases: ModelLease[] = [];
  requests: ModelRequest[] = [];
  /** Newest first. No random log is long enough to reach a bound. */
  lost: Pick<LostHold, 'cause' | 'fence' | 'locks' | 'session'>[] = [];
  idempotencyKeys: { key: string; expiresAtMs: number; fingerprint: string; cached: ModelResponse }[] = [];
  members: readonly ModelMember[] = [];
  nextMember = 0;
  leaseReads = false;
  level = 1;
  membersChangedAt = 0;
  readonly revisions: ModelRevision[] = [];

  // State of the entry being applied.
  index = 0;
  term = 0;
  header: SingleCommandEntry | null = null;
  events: ModelEvent[] = [];
  notifications: object[] = [];
  granted = false;
  /** Set by a duplicate `sessionOpen`. */
  isDuplicate = false;

  get revision(): number {
    return this.revisions.at(-1)?.revision ?? 1;
  }

  /** The revision, including the current entry's effects so far. */
  get currentRevision(): number {
    return this.granted || this.events.length > 0 ? this.revision + 1 : this.revision;
  }

  entriesAt(revision: number): Entries {
    return this.revisions.findLast((past) => past.revision <= revision)?.entries ?? [];
  }

  apply(index: number, term: number, data: Uint8Array | null): ModelOutcome {
    this.index = index;
    this.term = term;
    this.events = [];
    this.notifications = [];
    this.granted = false;
    this.isDuplicate = false;
    if (data === null) return this.#outcome(null, false);
    const payload = decodeEntryPayload(data);
    const header = { ...payload, ...payload.commands[0]! };
    const { operation } = header;
    this.header = header;
    this.clusterTimeMs = Math.max(this.clusterTimeMs, header.clusterTimeMs);
    const early = this.#findDuplicate(header.identity, operation);
    if (early !== null) return this.#outcome(early.response, early.repeated);
    const response = this.#run(operation);
    if (this.currentRevision > this.revision) this.#commit(header);
    if (response !== null) this.#cacheResponse(header.identity, operation, response);
    return this.#outcome(response, this.isDuplicate);
  }

  session(id: number): ModelSession | null {
    return this.leases.find((lease) => lease.id === id)?.session ?? null;
  }

  /** Like `occupants`, without delayed holds. */
  holders(name: LockName): ModelRequest[] {
    return this.occupants(name).filter(({ delayMs }) => delayMs === 0);
  }

  occupants(name: LockName): ModelRequest[] {
    return this.requests
      .filter((request) => request.fence > 0 && claimOf(request, name) !== null)
      .toSorted((a, b) => a.fence - b.fence || a.order - b.order);
  }

  queue(name: LockName): ModelRequest[] {
    return this.requests
      .filter((request) => request.fence === 0 && claimOf(request, name) !== null)
      .toSorted((a, b) => b.priority - a.priority || a.order - b.order);
  }

  /** Returns a waiting or granted request. */
  request(session: number, sequence: number): ModelRequest | null {
    const found = this.requests.find((request) => request.session === session && request.sequence === sequence);
    return found === undefined || found.delayMs > 0 ? null : found;
  }

  requestState(request: ModelRequest): ActiveLockState {
    if (request.fence > 0) return { state: 'held', fence: request.fence };
    const before = request.claims.map(({ name }) => this.holders(name).length + this.queue(name).indexOf(request));
    return { state: 'queued', ahead: Math.max(...before) };
  }

  write(key: Uint8Array, value: Uint8Array, lease: number | null, recreate: boolean): void {
    const previous = find(this.entries, key);
    const isUpdate = previous !== null && !recreate;
    const entry = {
      key,
      value,
      createRevision: isUpdate ? previous.createRevision : this.revision + 1,
      modRevision: this.revision + 1,
      version: isUpdate ? previous.version + 1 : 1,
      lease,
    };
    this.entries = withEntry(this.entries, entry);
    this.events.push({ type: 'put', key, entry, previous, cause: null });
  }

  remove(key: Uint8Array, cause: 'delete' | 'lease' | 'release'): void {
    this.events.push({ type: 'delete', key, entry: null, previous: find(this.entries, key), cause });
    this.entries = without(this.entries, key);
  }

  #findDuplicate(
    identity: Identity,
    operation: Uint8Array,
  ): { response: Result | ModelError; repeated: boolean } | null {
    if (identity.by === 'none') return null;
    if (identity.by === 'key') {
      const known = this.idempotencyKeys.find(
        ({ key, expiresAtMs }) => key === hex(identity.key) && expiresAtMs > this.clusterTimeMs,
      );
      if (known === undefined) return null;
      if (known.fingerprint !== this.#fingerprint(operation)) {
        return { response: error('INVALID_ARGUMENT', 'not-applied'), repeated: false };
      }
      return { response: known.cached as Result, repeated: true };
    }
    const session = this.session(identity.session);
    if (session === null) return { response: error('SESSION_EXPIRED', 'unknown'), repeated: false };
    session.acknowledgedBelow = Math.max(session.acknowledgedBelow, identity.acknowledgedBelow);
    for (const sequence of session.responses.keys()) {
      if (sequence < session.acknowledgedBelow) session.responses.delete(sequence);
    }
    const { sequence } = identity;
    if (sequence < session.acknowledgedBelow) return { response: error('STALE_SEQUENCE', 'unknown'), repeated: false };
    const cached = session.responses.get(sequence);
    if (cached !== undefined) {
      this.#restoreFullTtl(identity.session);
      return { response: this.#replay(identity.session, sequence, cached), repeated: true };
    }
    if (sequence >= session.acknowledgedBelow + limits.maxSessionWindow) {
      return { response: error('LIMIT_EXCEEDED', 'not-applied'), repeated: false };
    }
    if (identity.epoch < session.epoch) return { response: error('FENCED', 'not-applied'), repeated: false };
    this.#restoreFullTtl(identity.session);
    return null;
  }

  #restoreFullTtl(session: number): void {
    this.leases = this.leases.map((lease) => (lease.id === session ? { ...lease, remainingMs: null } : lease));
  }

  #replay(session: number, sequence: number, cached: ModelResponse): Result | ModelError {
    if (cached.type !== 'acquire') return cached;
    const { revision } = this;
    if (cached.ended !== null) return { type: 'lockAcquire', revision, ...cached.ended };
    return { type: 'lockAcquire', revision, ...this.requestState(this.request(session, sequence)!) };
  }

  #run(operation: Uint8Array): Result | ModelError | null {
    const kept = { entries: this.entries, leases: this.leases, requests: this.requests };
    try {
      const decoded: Operation = decodeOperation(operation);
      return runInModel(this, decoded);
    } catch (thrown) {
      if (!(thrown instanceof ProtocolError)) throw thrown;
      Object.assign(this, kept);
      this.events = [];
      this.notifications = [];
      this.granted = false;
      return error(thrown.code, thrown.outcome);
    }
  }

  #commit({ author, reason, wallTimeMs }: SingleCommandEntry): void {
    const { entries, events } = this;
    const revision = this.revision + 1;
    this.revisions.push({ revision, entries, events, author, reason, wallTimeMs });
  }

  #cacheResponse(identity: Identity, operation: Uint8Array, response: Result | ModelError): void {
    if (identity.by === 'session') {
      const ended = response.type === 'lockAcquire' && response.state === 'refused' ? response : null;
      const cached: ModelResponse =
        response.type === 'lockAcquire' ? { type: 'acquire', ended: ended && { state: 'refused' } } : response;
      this.session(identity.session)?.responses.set(identity.sequence, cached);
    }
    if (identity.by === 'key') {
      this.idempotencyKeys = this.idempotencyKeys.filter(({ key }) => key !== hex(identity.key));
      const expiresAtMs = this.clusterTimeMs + limits.idempotencyTtlMs;
      this.idempotencyKeys.push({
        key: hex(identity.key),
        expiresAtMs,
        fingerprint: this.#fingerprint(operation),
        cached: response,
      });
    }
  }

  #fingerprint(operation: Uint8Array): string {
    return JSON.stringify([this.header!.author, hex(operation)]);
  }

  #outcome(response: Result | ModelError | null, repeated: boolean): ModelOutcome {
    return { response, repeated, events: this.events, notifications: this.notifications };
  }
}

function error(code: string, outcome: string): ModelError {
  return { type: 'error', code, outcome };
}
