// The entry points for locks and semaphores. They validate the options, choose a session and wrap the hold in a handle.

import {
  bindMethods,
  ConclaveError,
  callback,
  check,
  checkArgumentCount,
  checkedLater,
  checkOptions,
  integer,
  type Rule,
  type Rules,
  textOrBytes,
  toLatin1,
  toText,
} from '@conclave/formats';
import { type LockAcquire, type LockName, limits } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { type CallOptions, callRules, waitUntilSent } from '../call/call.ts';
import { canceledError, clientClosedError } from '../call/error.ts';
import type { ClientCore } from '../client-core.ts';
import type { Key, KeySpace } from '../entries/key-space.ts';
import { encode } from '../exchange/exchange.ts';
import { getIdentity, type Session, sessionRule, ttlRule } from '../session/session.ts';
import { roundTtl } from '../session/sessions.ts';
import { maxHoldRule } from '../session/time-limit.ts';
import { EmptyLock } from './empty-lock.ts';
import {
  type Held,
  heldLocksRule,
  type Lock,
  LockHandle,
  type LockMode,
  SingleLockHandle,
  toHeldLocks,
} from './handle.ts';
import { describeClaims, type LockChoice, modeRule, toClaims } from './name-list.ts';
import { acquireReentrant } from './reentrant.ts';
import { type Grant, requestLock } from './request.ts';
import { type Acquired, orBusy, planWait, type WaitPlan } from './wait.ts';
import { type Limited, runWithLock } from './work.ts';

/** Options for acquiring a lock, a permit or a leadership. */
export interface HoldOptions extends CallOptions {
  /**
   * How long to wait, in milliseconds, 0 to `Infinity`. The call then rejects with `LOCK_BUSY` if others are still
   * ahead, or with `DEADLINE_EXCEEDED` if the cluster does not respond. That can take up to a second longer. 0 makes
   * one attempt of at most 5,000 ms. Default: no limit for calls that wait, and 30,000 for `try…` calls.
   */
  readonly timeoutMs?: number;
  /**
   * How long the lock may be held, in milliseconds from its grant, 1 to about 24 days. Its signal then aborts, the next
   * waiter gets it, and it is recorded as lost. `extend` moves the limit. Default: no limit, so a lock that is never
   * released stays held.
   */
  readonly maxHoldMs?: number;
  /** The session that holds the lock. Default: a session that the client manages. */
  readonly session?: Session;
  /**
   * How long the lock outlives a crashed holder, in milliseconds, 1,000 to 300,000. It is rounded up to two significant
   * digits, and cannot be combined with `session`. Default: 15,000, or 60,000 in a large fleet.
   */
  readonly ttlMs?: number;
  /**
   * Queue priority, 0 to 255. Higher priorities are granted first, so low ones can starve. Equal priorities are granted
   * in arrival order. Default: 0.
   */
  readonly priority?: number;
  /** Milliseconds before the next grant if the session expires or the lock is revoked, 0 to 60,000. Default: 0. */
  readonly lockDelayMs?: number;
  /**
   * Locks of the same session that the caller keeps while it waits. The cluster rejects a request that would complete a
   * cycle of such waits with `DEADLOCK`. Cycles through semaphores are not detected: set `timeoutMs` for those.
   * Default: none.
   */
  readonly heldLocks?: readonly Held[];
}

/** Options for acquiring a single lock. */
export interface LockOptions extends HoldOptions {
  /** Whether the lock has one holder or is `shared` with other readers. Default: `exclusive`. */
  readonly mode?: LockMode;
  /**
   * Makes the lock reentrant. Calls with the same object, client and session share one grant and fence, which is
   * released with the last handle. By default, two calls in one process exclude each other.
   */
  readonly owner?: object;
}

/** Options for `Client.semaphore`. */
export interface SemaphoreOptions {
  /**
   * Total number of permits, 1 to 1,000,000. While the semaphore is in use, acquiring with another total is
   * `INVALID_ARGUMENT`.
   */
  readonly permits: number;
}

/** Options for acquiring permits. */
export interface PermitOptions extends HoldOptions {
  /** Number of permits to acquire together, from 1 to the semaphore's total. Default: 1. */
  readonly count?: number;
}

/** A fair counting semaphore. Small requests do not overtake a large one unless they have a higher `priority`. */
export interface Semaphore {
  readonly name: string;
  readonly permits: number;
  /** Waits for the permits and acquires them. There is no default timeout. */
  acquire(options?: PermitOptions): Promise<Lock>;
  /** Acquires the permits without waiting. Returns `null` if too few are free or other requests are ahead. */
  tryAcquire(options?: PermitOptions): Promise<Lock | null>;
}

export const holdRules: Rules<HoldOptions> = {
  ...callRules,
  maxHoldMs: maxHoldRule,
  session: sessionRule,
  ttlMs: ttlRule,
  priority: integer(0, limits.maxLockPriority),
  lockDelayMs: integer(0, limits.maxLockDelayMs),
  heldLocks: heldLocksRule,
};
const ownerRule: Rule = {
  expected: 'an object',
  accepts: (value) => (typeof value === 'object' && value !== null) || typeof value === 'function',
};
const nameOrListRule: Rule = {
  expected: 'a string, a Uint8Array or an array of locks',
  accepts: (value) => Array.isArray(value) || textOrBytes.accepts(value),
};
const lockRules: Rules<LockOptions> = { ...holdRules, mode: modeRule, owner: ownerRule };

function checkSessionChoice({ session, ttlMs }: HoldOptions): void {
  if (session !== undefined && ttlMs !== undefined) {
    throw new ConclaveError('INVALID_ARGUMENT', 'ttlMs must not be combined with session, which has its own TTL');
  }
}

/** Repeats the request until it yields a usable hold. Returns `null` if the lock is busy at the end of the wait. */
export async function acquireHold(
  core: ClientCore,
  label: string,
  { claims, space, value }: Pick<LockAcquire, 'claims' | 'value'> & Pick<Grant, 'space'>,
  { deadline, wait, waitUntilMs }: WaitPlan,
  options: HoldOptions,
): Promise<Grant | null> {
  const { lockDelayMs = 0, priority = 0, session, ttlMs } = options;
  checkSessionChoice(options);
  const operation: LockAcquire = { type: 'lockAcquire', claims, wait, value, lockDelayMs, heldLocks: [], priority };
  // Encoding validates the claims. Do it first, so that an invalid request opens no session.
  encode(operation);
  try {
    for (let losses = 1; ; losses++) {
      core.checkDeadlines();
      const identity = session === undefined ? core.sessions.getImplicit(ttlMs) : getIdentity(core, session);
      const heldLocks = wait ? toHeldLocks(identity, options.heldLocks) : [];
      try {
        const result = await requestLock(core, identity, { ...operation, heldLocks }, { label, deadline, waitUntilMs });
        if (result !== 'retry') return result === 'busy' ? null : { ...result, space };
      } catch (error) {
        // If an implicit session expires during the wait, a new one joins the end of the queue.
        const hasExpired = identity.liveness.hasEnded && ConclaveError.is(error, 'SESSION_EXPIRED');
        if (session !== undefined || !hasExpired) throw error;
      }
      if (losses < bounds.maxSilentLockRequestLosses) continue;
      const error = lostRequestsError(label, losses, identity.ttlMs);
      if (!wait) throw error;
      // Only at each power of two, so that a wait without a limit does not flood the log.
      if (Number.isInteger(Math.log2(losses))) core.environment.report(error, 'waiting for a grant');
    }
  } catch (error) {
    await waitUntilSent(core.environment);
    throw error;
  }
}

function lostRequestsError(label: string, losses: number, ttlMs: number): ConclaveError {
  const message =
    `${label}: ${losses} requests in a row were lost before their grant could be used. ` +
    `If the network or this process is slow, use a longer TTL than ${ttlMs} ms`;
  return new ConclaveError('UNAVAILABLE', message);
}

export async function acquireLock<MayWait extends boolean>(
  core: ClientCore,
  space: KeySpace,
  given: Key,
  mayWait: MayWait,
  options: LockOptions,
): Promise<Acquired<SingleLockHandle, MayWait>> {
  const name = space.lockName(given);
  checkOptions(options, lockRules);
  const { maxHoldMs, mode = 'exclusive', owner, session, ttlMs } = options;
  const text = toText(name);
  const label = `lock ${text}`;
  const claims = [{ mode, name: { kind: 'lock', name } }] as const;
  const plan = planWait(core.environment, mayWait, options);
  const acquire = (): Promise<Grant | null> => acquireHold(core, label, { claims, space, value: null }, plan, options);
  if (owner === undefined) {
    const grant = await acquire();
    return orBusy(grant && new SingleLockHandle(core, grant, text, maxHoldMs), mayWait, label);
  }
  const holder = session === undefined ? `ttl ${ttlMs && roundTtl(ttlMs)}` : `session ${session.id}`;
  // Names are arbitrary bytes, and different names can decode to the same text.
  const key = `${holder} ${toLatin1(name)}`;
  return orBusy(
    await acquireReentrant(core, { owner, key, name: text, mode, label, maxHoldMs, acquire, ...plan }),
    mayWait,
    label,
  );
}

export async function withLock<T>(
  core: ClientCore,
  space: KeySpace,
  name: Key | readonly LockChoice[],
  work: (lock: Lock) => Promise<T>,
  options: LockOptions,
): Promise<T> {
  check('name', name, nameOrListRule);
  check('work', work, callback);
  const lock = isList(name)
    ? await acquireLocks(core, space, name, true, options)
    : await acquireLock(core, space, name, true, options);
  return runWithLock(core.environment, lock, work);
}

/** `Array.isArray` alone does not narrow a readonly array. */
function isList(name: Key | readonly LockChoice[]): name is readonly LockChoice[] {
  return Array.isArray(name);
}

export async function acquireLocks<MayWait extends boolean>(
  core: ClientCore,
  space: KeySpace,
  names: readonly LockChoice[],
  mayWait: MayWait,
  options: HoldOptions,
): Promise<Acquired<Lock & Limited, MayWait>> {
  const claims = toClaims(space, names);
  checkOptions(options, holdRules);
  if (claims.length === 0) return acquireNothing(core, options);
  const text = describeClaims(claims);
  const label = `lock ${text}`;
  const plan = planWait(core.environment, mayWait, options);
  const grant = await acquireHold(core, label, { claims, space, value: null }, plan, options);
  return orBusy(grant && new LockHandle(core, grant, text, options.maxHoldMs), mayWait, label);
}

/** Sends no request, but fails for the same mistakes as a call that does. */
function acquireNothing(core: ClientCore, options: HoldOptions): EmptyLock {
  checkSessionChoice(options);
  if (core.isClosed) throw clientClosedError();
  if (options.signal?.aborted === true) throw canceledError(options.signal, 'the empty list of locks');
  return new EmptyLock(core, options.maxHoldMs);
}

export class SemaphoreHandle implements Semaphore {
  readonly name: string;
  readonly permits: number;
  readonly #core: ClientCore;
  readonly #space: KeySpace;
  readonly #lock: LockName;

  constructor(core: ClientCore, space: KeySpace, given: Key, options: SemaphoreOptions) {
    bindMethods(this);
    checkOptions(options, { permits: checkedLater });
    check('permits', options.permits, integer(1, limits.maxPermits));
    const name = space.lockName(given);
    this.name = toText(name);
    this.permits = options.permits;
    this.#core = core;
    this.#space = space;
    this.#lock = { kind: 'semaphore', name };
  }

  async acquire(options: PermitOptions = {}): Promise<Lock> {
    checkArgumentCount('acquire', arguments, 1);
    return this.#acquire(true, options);
  }

  async tryAcquire(options: PermitOptions = {}): Promise<Lock | null> {
    checkArgumentCount('tryAcquire', arguments, 1);
    return this.#acquire(false, options);
  }

  async #acquire<MayWait extends boolean>(mayWait: MayWait, options: PermitOptions): Promise<Acquired<Lock, MayWait>> {
    checkOptions(options, { ...holdRules, count: integer(1, this.permits) } satisfies Rules<PermitOptions>);
    const claims = [{ mode: 'permits', name: this.#lock, limit: this.permits, count: options.count ?? 1 }] as const;
    const label = `semaphore ${this.name}`;
    const plan = planWait(this.#core.environment, mayWait, options);
    const grant = await acquireHold(this.#core, label, { claims, space: this.#space, value: null }, plan, options);
    return orBusy(grant && new LockHandle(this.#core, grant, this.name, options.maxHoldMs), mayWait, label);
  }
}
