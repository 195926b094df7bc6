import { type FlowShare, fromLatin1, isJobLock, toLatin1 } from '@conclave/formats';
import {
  decodeMetadata,
  type Fence,
  type Flow,
  type LeaseId,
  type LockClaim,
  type LockKind,
  type LockName,
  maxProcessCharacters,
  processName,
} from '@conclave/protocol';
import { electionWeight, lockWeight, maxElectionValueBytes, overheadBytes } from '../bounds.ts';
import type { StoredRecord } from '../checkpoint/table.ts';
import type { Hash64 } from '../encoding/hash.ts';
import { type SortedMap, sortedMap } from '../sorted-map.ts';
import { WaitQueue } from './queue.ts';

/** A lock, election or semaphore. It exists only while it has requests, and only the requests are stored. */
export class Lock {
  /** Kind and name as one string: see `lockKey`. */
  readonly key: string;
  readonly name: LockName;
  /** A semaphore's total permits, or 1 for other kinds. */
  readonly limit: number;
  /** Includes delayed holds. Iteration order differs between members, so use `inGrantOrder` where order matters. */
  readonly holders: Set<LockRequest> = new Set();
  readonly queue: WaitQueue<LockRequest> = new WaitQueue();
  /** Whether the lock is held exclusively. */
  isExclusive = false;
  /** Permits in use. */
  taken = 0;
  /** The shared holder that is waiting to upgrade. It takes precedence over the queue. */
  upgrading: LockRequest | null = null;
  /** Request counts per client. `null` until the lock is busy enough to need them. */
  requestCounts: FlowShare | null = null;

  constructor(key: string, name: LockName, limit: number) {
    this.key = key;
    this.name = name;
    this.limit = limit;
  }
}

export type LockMode = Exclude<LockClaim['mode'], 'permits'>;

/** The part of a request that concerns one lock. */
export interface Claim {
  readonly lock: Lock;
  /** Changes on upgrade and downgrade. */
  mode: LockClaim['mode'];
  /** Number of permits, or 1 for other modes. */
  readonly count: number;
}

/**
 * One acquire, identified by its session and sequence number. A granted request is called a hold. An ended hold that
 * still occupies its locks during a lock delay is called delayed.
 */
export class LockRequest implements StoredRecord {
  readonly table = 'requests';
  checksum: Hash64 | null = null;
  /** Never empty. All claims are granted and released together. */
  readonly claims: readonly Claim[];
  readonly owner: LeaseId;
  readonly sequence: number;
  /** `null` once the request has ended. A delayed hold can outlive its session. */
  session: Requester | null;
  /** Higher priorities are granted first. */
  readonly priority: number;
  /** Log index of the acquire. Orders requests of equal priority. */
  readonly order: number;
  /** Requested lock delay, used if the hold expires or is revoked. */
  readonly lockDelayMs: number;
  /** The value that an election candidate publishes when it becomes leader. */
  readonly value: Uint8Array | null;
  /** Sequence numbers of the session's holds that it will not release while this request waits. */
  heldLocks: readonly number[];
  /** Waiting requests that list this hold in `heldLocks`. */
  readonly keptBy: Set<LockRequest> = new Set();
  /** 0 until the request is granted. */
  fence: Fence = 0;
  /** Wall-clock time at which the request was queued, granted or delayed, whichever came last. */
  sinceWallMs: number;
  /** Whether this shared hold is waiting to become exclusive. */
  isUpgrading = false;
  /** Length of the running lock delay, or 0. */
  delayMs = 0;
  /** The client that revoked the hold and is charged for the delay. `null` without a delay or after expiry. */
  endedBy: Flow | null = null;
  /** The client whose share of memory this request uses: the session's, even after expiry, or the revoker's. */
  chargedClient: string;

  constructor(request: Omit<LockRequest, keyof StoredRecord | Progress | 'keptBy' | 'lock'>) {
    this.claims = request.claims;
    this.owner = request.owner;
    this.session = request.session;
    this.chargedClient = request.chargedClient;
    this.sequence = request.sequence;
    this.priority = request.priority;
    this.order = request.order;
    this.lockDelayMs = request.lockDelayMs;
    this.value = request.value;
    this.heldLocks = request.heldLocks;
    this.sinceWallMs = request.sinceWallMs;
  }

  get isWaiting(): boolean {
    return this.fence === 0;
  }

  get isDelayed(): boolean {
    return this.delayMs > 0;
  }

  /** The first claim's lock. Elections and upgrading holds have exactly one claim. */
  get lock(): Lock {
    return this.claims[0]!.lock;
  }
}

/** The properties that say how far a request has come. A new request is waiting. */
type Progress = 'fence' | 'isWaiting' | 'isUpgrading' | 'delayMs' | 'isDelayed' | 'endedBy';

/** The part of a session's lease that its lock requests use. */
export interface Requester {
  readonly id: LeaseId;
  readonly ttlMs: number;
  readonly flow: Flow;
  readonly owner: string | null;
  readonly session: SessionLocks & { readonly metadata: string; readonly cutOff: string | null };
}

/** Returns the name of the process in a session's encoded labels, or `null`. */
export function processIn(metadata: string): string | null {
  const name = processName(decodeMetadata(fromLatin1(metadata)));
  return name === null || name.length <= maxProcessCharacters
    ? name
    : Array.from(name).slice(0, maxProcessCharacters).join('');
}

/** The waiting and granted lock requests of one session. */
export class SessionLocks {
  /** By sequence number. The client chooses those numbers, and could make all of them collide in a hash table. */
  readonly requests: SortedMap<number, LockRequest> = sortedMap();
  /** Upper bounds on the changes and event bytes needed to end all `requests`. */
  requestWeight = 0;
  requestEventBytes = 0;
  /** Number of queued or upgrading requests. */
  waiting = 0;

  addRequest(request: LockRequest): void {
    this.requests.set(request.sequence, request);
    this.requestWeight += requestWeight(request.claims);
    this.requestEventBytes += requestEventBytes(request.claims);
  }

  removeRequest(request: LockRequest): void {
    this.requests.delete(request.sequence);
    this.requestWeight -= requestWeight(request.claims);
    this.requestEventBytes -= requestEventBytes(request.claims);
  }
}

/** Returns whether the claim is compatible with the current holders, ignoring the queue. */
export function fits({ count, lock, mode }: Claim): boolean {
  switch (mode) {
    case 'exclusive':
      return lock.holders.size === 0;
    case 'shared':
      return !lock.isExclusive;
    case 'permits':
      return lock.taken + count <= lock.limit;
  }
}

export function occupy(request: LockRequest): void {
  for (const { count, lock, mode } of request.claims) {
    lock.holders.add(request);
    if (mode === 'exclusive') lock.isExclusive = true;
    if (mode === 'permits') lock.taken += count;
  }
}

export function vacate(request: LockRequest): void {
  for (const { count, lock, mode } of request.claims) {
    lock.holders.delete(request);
    if (mode === 'exclusive') lock.isExclusive = false;
    if (mode === 'permits') lock.taken -= count;
  }
}

/**
 * Sorts by fence, then by log index. Set order is not deterministic: it differs between a member that replayed the log
 * and one that loaded a checkpoint.
 */
export function inGrantOrder(requests: Iterable<LockRequest>): LockRequest[] {
  return [...requests].toSorted(byGrantOrder);
}

export function byGrantOrder(a: LockRequest, b: LockRequest): number {
  return a.fence - b.fence || a.order - b.order;
}

/** Returns a cluster-wide unique name for a request. */
export function requestName(session: LeaseId, sequence: number): string {
  return `${session}:${sequence}`;
}

export const kindPrefixes: Readonly<Record<LockKind, string>> = { lock: 'l', election: 'e', semaphore: 's' };

export function lockKey(name: LockName): string {
  return kindPrefixes[name.kind] + toLatin1(name.name);
}

/** Inverse of `lockKey`. Returns `null` if the kind prefix is unknown. */
export function parseLockKey(key: string): LockName | null {
  for (const kind of ['lock', 'election', 'semaphore'] as const) {
    if (key.startsWith(kindPrefixes[kind])) return { kind, name: fromLatin1(key.slice(1)) };
  }
  return null;
}

export function isElection(key: string): boolean {
  return key.startsWith(kindPrefixes.election);
}

/** Returns whether waiting for this lock is no contention, because its waiters are candidates or a job's instances. */
export function isStandby(key: string): boolean {
  return isElection(key) || isJobLock(key.slice(1));
}

/** Returns the worst-case cost of ending the request. See `checkLeaseCapacity`. */
export function requestWeight(claims: readonly Claim[]): number {
  return claims.reduce((sum, { lock }) => sum + (lock.name.kind === 'election' ? electionWeight : lockWeight), 0);
}

/** Returns the worst-case event size of ending the request. An election event has the old and the new value. */
export function requestEventBytes(claims: readonly Claim[]): number {
  const { name } = claims[0]!.lock;
  return name.kind === 'election' ? overheadBytes + 2 + name.name.length + 2 * maxElectionValueBytes : 0;
}
