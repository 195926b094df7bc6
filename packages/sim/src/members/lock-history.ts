import type { LockClaim, LockName } from '@conclave/protocol';
import { type AppliedCommand, textOf } from './oracle.ts';

/** The part of a request that concerns one lock. */
export interface LoggedClaim {
  readonly lock: LoggedLock;
  /** Changes on upgrade and downgrade. */
  mode: LockClaim['mode'];
  readonly count: number;
}

/** An acquire request, reconstructed from the log. */
export interface LoggedRequest {
  readonly session: number;
  readonly sequence: number;
  /** The log index, which orders requests of equal priority. */
  readonly order: number;
  readonly priority: number;
  readonly claims: readonly LoggedClaim[];
  state: 'new' | 'waiting' | 'held' | 'delayed' | 'over';
  /** 0 until granted. Each upgrade or downgrade assigns a new fence. */
  fence: number;
  firstFence: number;
  /** The revision at which the hold ended, or Infinity. */
  endedAt: number;
  /** Set if an operator revoked the hold without a lock delay. Only fencing protects the resource then. */
  unprotected: boolean;
}

export interface LoggedLock {
  /** Formatted as `kind/name`. */
  readonly name: string;
  readonly limit: number;
  /** Includes ended holds that are still in their lock delay. */
  readonly holders: Set<LoggedRequest>;
  /** Unordered. Sort with `byQueueOrder`. */
  readonly queue: Set<LoggedRequest>;
  /** Shared holders waiting for an upgrade. */
  readonly upgrading: Set<LoggedRequest>;
}

export interface LoggedSession {
  /** The epoch of the session's current connection. */
  epoch: number;
  alive: boolean;
}

/** A state change of one request. */
export interface LockStep {
  readonly type:
    | 'queued'
    | 'granted'
    | 'upgrading'
    | 'upgradeEnded'
    | 'converted'
    | 'refused'
    | 'released'
    | 'cancelled'
    | 'forbidden'
    | 'revoked'
    | 'lost'
    | 'delayEnded';
  readonly request: LoggedRequest;
}

/** An applied entry with all of its effects on locks, so that invariants never see an intermediate state. */
export interface LockEntry extends AppliedCommand {
  readonly steps: readonly LockStep[];
  /** The locks whose holders or queue changed. */
  readonly touched: ReadonlySet<LoggedLock>;
}

/**
 * Reconstructs locks and sessions from applied commands, responses and notifications. It enforces no rules itself, and
 * exists for the lock invariants to inspect.
 */
export class LockHistory {
  readonly name = 'lock history';
  readonly locks: Map<string, LoggedLock> = new Map();
  readonly sessions: Map<number, LoggedSession> = new Map();
  readonly #requests = new Map<string, LoggedRequest>();
  readonly #bySession = new Map<number, Set<LoggedRequest>>();
  readonly #listener: (entry: LockEntry) => void;
  #steps: LockStep[] = [];
  #touched = new Set<LoggedLock>();
  #entry: LockEntry | null = null;

  constructor(listener: (entry: LockEntry) => void) {
    this.#listener = listener;
  }

  request(session: number, sequence: number): LoggedRequest | null {
    return this.#requests.get(`${session}/${sequence}`) ?? null;
  }

  /** Whether no lock is held, awaited or in a lock delay. */
  get isEmpty(): boolean {
    for (const { holders, queue } of this.locks.values()) if (holders.size + queue.size > 0) return false;
    return true;
  }

  /** Lists all holders and waiters. */
  describe(): string {
    const requests = [...this.locks.values()].flatMap(({ holders, queue }) => [...holders, ...queue]);
    return requests.map(describeRequest).join(' ');
  }

  onApply(entry: AppliedCommand): void {
    const { applied, command } = entry;
    if (command === null || applied.repeated) return;
    const { deadlines, notifications, response, revision } = applied;
    // Most entries only write keys and can be skipped.
    const isLockResponse = response?.type === 'lockAcquire' || response?.type === 'lockConvert';
    if (deadlines.length + notifications.length === 0 && !isLockResponse) return;
    this.#steps = [];
    this.#touched = new Set();
    this.#recordRequest(entry);
    this.#recordConversion(entry);
    // Process grants last, because a grant notification can come before the release that enabled it.
    for (const change of deadlines) {
      if (change.type !== 'delayEnded') continue;
      const request = this.request(change.session, change.sequence);
      // An operator cut the lock delay short.
      if (request !== null && command.operation.type === 'lockRevoke') request.unprotected = true;
      this.#end(request, 'delayEnded', revision);
    }
    for (const notification of notifications) {
      switch (notification.type) {
        case 'released':
        case 'cancelled':
        case 'revoked': {
          const request = this.request(notification.session, notification.sequence);
          if (notification.type === 'revoked' && notification.delayMs === 0 && request !== null)
            request.unprotected = true;
          this.#end(request, notification.type, revision);
          break;
        }
        case 'forbidden': {
          const request = this.request(notification.session, notification.sequence);
          if (request?.state !== 'held') this.#end(request, 'forbidden', revision);
          else {
            for (const { lock } of request.claims) lock.upgrading.delete(request);
            this.#step('upgradeEnded', request);
          }
          break;
        }
        case 'sessionMoved':
          this.#session(notification.session).epoch = notification.epoch;
          break;
        case 'sessionEnded':
          this.#session(notification.session).alive = false;
          for (const request of this.#bySession.get(notification.session) ?? []) this.#end(request, 'lost', revision);
          this.#bySession.delete(notification.session);
          break;
        case 'granted':
        case 'contended':
          break;
      }
    }
    for (const change of deadlines) {
      if (change.type === 'delayStarted') this.#delay(this.request(change.session, change.sequence));
    }
    for (const notification of notifications) {
      if (notification.type !== 'granted') continue;
      const request = this.request(notification.session, notification.sequence);
      const isUpgraded = request?.claims.some(({ lock }) => lock.upgrading.has(request)) === true;
      if (request !== null && isUpgraded) this.#convert(request, 'exclusive', notification.fence);
      else this.#grant(request, notification.fence);
    }
    this.#entry = { steps: this.#steps, touched: this.#touched, ...entry };
  }

  /** Publishes the entry's lock changes. Call it after all observers have seen the entry itself. */
  publish(): void {
    const entry = this.#entry;
    this.#entry = null;
    if (entry === null || entry.steps.length === 0) return;
    this.#listener(entry);
  }

  #recordRequest({ applied: { response }, command, entry }: AppliedCommand): void {
    if (response?.type === 'sessionOpen') this.#session(response.session);
    if (command === null || response?.type !== 'lockAcquire') return;
    const { identity, operation } = command;
    if (!('claims' in operation) || identity.by !== 'session') return;
    const { sequence, session } = identity;
    const claims = operation.claims.map((claim) => this.#claim(claim));
    const request: LoggedRequest = {
      session,
      sequence,
      order: entry.index,
      priority: operation.priority,
      claims,
      state: 'new',
      fence: 0,
      firstFence: 0,
      endedAt: Number.POSITIVE_INFINITY,
      unprotected: false,
    };
    this.#requests.set(`${session}/${sequence}`, request);
    if (response.state === 'refused') {
      this.#steps.push({ type: 'refused', request });
      request.state = 'over';
    }
    if (response.state !== 'held' && response.state !== 'queued') return;
    this.#bySession.getOrInsertComputed(session, () => new Set()).add(request);
    if (response.state === 'held') return this.#grant(request, response.fence);
    request.state = 'waiting';
    this.#step('queued', request);
    for (const { lock } of claims) lock.queue.add(request);
  }

  /** Records an upgrade or downgrade. */
  #recordConversion({ applied: { response }, command }: AppliedCommand): void {
    const operation = command?.operation;
    const identity = command?.identity;
    if (response?.type !== 'lockConvert' || operation?.type !== 'lockConvert' || identity?.by !== 'session') return;
    const request = this.request(identity.session, operation.sequence);
    if (request === null || response.fence === null) return;
    const { outcome } = response;
    if (outcome === 'refused') return;
    const wasUpgrading = request.claims.some(({ lock }) => lock.upgrading.has(request));
    for (const { lock } of request.claims) {
      if (outcome === 'queued') lock.upgrading.add(request);
      else lock.upgrading.delete(request);
    }
    if (outcome === 'queued') this.#step('upgrading', request);
    else if (wasUpgrading) this.#step('upgradeEnded', request);
    if (outcome !== 'queued' && response.fence !== request.fence)
      this.#convert(request, operation.mode, response.fence);
  }

  #convert(request: LoggedRequest, mode: 'exclusive' | 'shared', fence: number): void {
    this.#step('converted', request);
    request.fence = fence;
    for (const claim of request.claims) {
      claim.mode = mode;
      claim.lock.upgrading.delete(request);
    }
  }

  #claim(claim: LockClaim): LoggedClaim {
    const name = formatLockName(claim.name);
    const [count, limit] = claim.mode === 'permits' ? [claim.count, claim.limit] : [1, 1];
    let lock = this.locks.get(name);
    // An unused semaphore can be recreated with a different limit.
    if (lock === undefined || lock.holders.size + lock.queue.size === 0) {
      lock = { name, limit, holders: new Set(), queue: new Set(), upgrading: new Set() };
      this.locks.set(name, lock);
    }
    return { lock, mode: claim.mode, count };
  }

  #session(id: number): LoggedSession {
    return this.sessions.getOrInsertComputed(id, () => ({ epoch: 0, alive: true }));
  }

  #grant(request: LoggedRequest | null, fence: number): void {
    if (request === null) return;
    this.#step('granted', request);
    request.fence = fence;
    request.firstFence = fence;
    // Do not revive an ended request, so that the invariants detect the invalid grant.
    if (request.state === 'over') return;
    request.state = 'held';
    for (const { lock } of request.claims) {
      lock.queue.delete(request);
      lock.holders.add(request);
    }
  }

  #end(request: LoggedRequest | null, type: LockStep['type'], revision: number): void {
    if (request === null || request.state === 'over') return;
    this.#step(type, request);
    if (request.state === 'held') request.endedAt = revision;
    request.state = 'over';
    this.#bySession.get(request.session)?.delete(request);
    for (const { lock } of request.claims) {
      lock.queue.delete(request);
      lock.holders.delete(request);
      lock.upgrading.delete(request);
    }
  }

  #delay(request: LoggedRequest | null): void {
    if (request === null) return;
    request.state = 'delayed';
    for (const { lock } of request.claims) lock.holders.add(request);
  }

  #step(type: LockStep['type'], request: LoggedRequest): void {
    this.#steps.push({ type, request });
    for (const { lock } of request.claims) this.#touched.add(lock);
  }
}

export function formatLockName({ kind, name }: LockName): string {
  return `${kind}/${textOf(name)}`;
}

export function describeRequest({ claims, fence, sequence, session, state }: LoggedRequest): string {
  const claimList = claims.map(({ count, lock, mode }) => `${count} ${mode} of ${lock.name}`).join(' and ');
  return `request ${session}:${sequence} (${claimList}, ${state}, fence ${fence})`;
}

/** Orders requests by descending priority, then by log index. */
export function byQueueOrder(a: LoggedRequest, b: LoggedRequest): number {
  return b.priority - a.priority || a.order - b.order;
}

/** Returns whether the two modes are compatible, ignoring permit limits. */
export function areModesCompatible(a: LoggedClaim, b: LoggedClaim): boolean {
  return a.mode === b.mode && a.mode !== 'exclusive';
}

/** Returns whether the claim is compatible with the lock's current holders. */
export function hasRoom({ count, lock, mode }: LoggedClaim): boolean {
  if (mode === 'exclusive') return lock.holders.size === 0;
  if (mode === 'permits') return permitsTaken(lock) + count <= lock.limit;
  return claimsOn(lock).every((claim) => claim.mode === 'shared');
}

export function permitsTaken(lock: LoggedLock): number {
  return claimsOn(lock).reduce((sum, { count }) => sum + count, 0);
}

/** Returns the claims of the lock's holders. */
export function claimsOn(lock: LoggedLock): LoggedClaim[] {
  return [...lock.holders].flatMap(({ claims }) => claims.filter((claim) => claim.lock === lock));
}
