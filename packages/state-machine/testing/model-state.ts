// The state of the reference model, and the queries and writes that its operations share.
import type {
  ActiveLockState,
  Command,
  EntryPayload,
  LockClaim,
  LockName,
  LockState,
  LostHold,
  Result,
} from '@conclave/protocol';
import { type Entries, find, type ModelEvent, withEntry, without } from './model-store.ts';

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

export type SingleCommandEntry = EntryPayload & Command;

export class ModelState {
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
    this.events.push({ type: 'put', key, entry, previous, cause: null, leaseEnd: null });
  }

  remove(key: Uint8Array, reason: 'delete' | 'release' | 'expired' | 'closed' | 'revoked'): void {
    const isLease = reason !== 'delete' && reason !== 'release';
    const [cause, leaseEnd] = isLease ? (['lease', this.level >= 3 ? reason : null] as const) : [reason, null];
    this.events.push({ type: 'delete', key, entry: null, previous: find(this.entries, key), cause, leaseEnd });
    this.entries = without(this.entries, key);
  }
}

export function claimOf({ claims }: { readonly claims: readonly LockClaim[] }, name: LockName): LockClaim | null {
  return claims.find((claim) => sameLock(claim.name, name)) ?? null;
}

export function sameLock(a: LockName, b: LockName): boolean {
  return nameText(a) === nameText(b);
}

export function nameText({ kind, name }: LockName): string {
  return `${kind} ${name.join()}`;
}
