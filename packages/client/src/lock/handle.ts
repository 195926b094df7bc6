// The objects that the application receives for a granted lock.

import {
  bindMethods,
  ConclaveError,
  check,
  checkArgumentCount,
  checkOptions,
  needsValue,
  type Rule,
  type Rules,
  sharedWeakMap,
  shortText,
} from '@conclave/formats';
import { type Fence, type LockName, type LockRequestId, limits, wireLimits } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { type CallOptions, callRules, toDeadline, waitBriefly, waitFor, waitUntilSent } from '../call/call.ts';
import type { Unsubscribe } from '../call/emitter.ts';
import { makeLoggable } from '../call/loggable.ts';
import type { ClientCore } from '../client-core.ts';
import type { Cancel } from '../platform/environment.ts';
import type { Guard, Hold, HoldEvents } from '../session/hold.ts';
import type { SessionIdentity } from '../session/identity.ts';
import { type Loss, revoked } from '../session/loss.ts';
import { TimeLimit } from '../session/time-limit.ts';
import { type Conversion, convertLock, type Grant, releaseLock } from './request.ts';
import { busyError, planWait } from './wait.ts';

/**
 * A granted lock, permit or leadership. It is held until `signal` aborts. Disposing of it releases it, waits up to two
 * seconds for the cluster, and never throws.
 */
export interface Held extends AsyncDisposable {
  /** The full name, including any namespace prefix. For a list, its first five names joined by commas. */
  readonly name: string;
  /**
   * The fencing token, which increases from one holder to the next. Send it with writes to other systems, so that they
   * can reject a smaller one. It is 0 for an empty list of locks.
   */
  readonly fence: Fence;
  /**
   * Aborts on release or loss, with a `LOCK_LOST` error. This happens before the cluster grants the lock again, unless
   * the process is paused or an operator revokes the lock without a delay. `details.cause` says why it ended.
   */
  readonly signal: AbortSignal;
  /** Whether another request has started waiting. A holder can use this to release early. */
  readonly isContended: boolean;
  /** Returns the milliseconds until `signal` aborts if no further keepalive succeeds, or 0 if it has aborted. */
  remainingMs(): number;
  /**
   * Checks that the lock is still held. Reads the clock, so it is accurate even right after a process pause.
   * @throws `LOCK_LOST` if the lock was released or lost.
   */
  assertHeld(): void;
  /**
   * Replaces this handle's `maxHoldMs` with one that counts from now, or sets one. Call it whenever the work makes
   * progress. It takes effect at once and sends no request. Returns this handle.
   * @throws `LOCK_LOST` if the lock was released or lost.
   */
  extend(maxHoldMs: number): this;
  /**
   * Returns a condition for `txn` that is true only while the lock is held under the current fence.
   * @throws `LOCK_LOST` if the lock was released or lost.
   */
  guard(): Guard;
  /**
   * Returns the fence as a signed JWT, which a resource can verify without contacting the cluster.
   * See docs/guides/fencing.md.
   * `audience` names that resource in 1 to 128 bytes. A proof is valid for ten minutes. Call this before every write:
   * it reuses a proof for one minute and then requests a new one.
   * @throws `LOCK_LOST` if the lock was released or lost.
   * @throws `PERMISSION_DENIED` if the principal may no longer hold the lock.
   */
  proof(audience: string, options?: ProofOptions): Promise<string>;
  /** Adds a listener for the `contended` event. Returns a function that removes it. */
  on<E extends keyof HoldEvents>(event: E, listener: (...values: HoldEvents[E]) => void): Unsubscribe;
}

/** Options for `Held.proof`. */
export interface ProofOptions extends CallOptions {
  /** For `lockAll`, the lock to prove, as the list names it. Default: the first lock. */
  readonly name?: string;
}

/** One or more granted locks, or permits of a semaphore. */
export interface Lock extends Held {
  /**
   * Aborts `signal` and resolves once the cluster has released the lock. Safe to call more than once. If the call times
   * out or is canceled, the release continues in the background.
   */
  release(options?: CallOptions): Promise<void>;
}

/** A lock has either one `exclusive` holder or any number of `shared` holders. */
export type LockMode = 'exclusive' | 'shared';

/** Options for `SingleLock.upgrade`. */
export interface UpgradeOptions extends CallOptions {
  /**
   * Other locks of the same session that the caller keeps while it waits. See `HoldOptions.heldLocks`. Default: none.
   */
  readonly heldLocks?: readonly Held[];
}

/** A single granted lock, whose mode can change. Each change gives it a new `fence`. */
export interface SingleLock extends Lock {
  readonly mode: LockMode;
  /**
   * Makes a shared lock exclusive without releasing it. Waits, ahead of the queue, for the other holders to release.
   * There is no default timeout. After a timeout or cancellation the lock stays shared.
   * @throws `LOCK_BUSY` if other holders remain after `timeoutMs`.
   * @throws `DEADLOCK` if another holder is already waiting to upgrade. One of the two must release.
   * @throws `LOCK_LOST` if the lock was released or lost.
   */
  upgrade(options?: UpgradeOptions): Promise<void>;
  /** Upgrades without waiting. Returns `false` if the lock has other holders. */
  tryUpgrade(options?: CallOptions): Promise<boolean>;
  /**
   * Makes an exclusive lock shared without releasing it. Shared requests at the front of the queue are granted. `mode`
   * changes immediately. If the call times out or is canceled, the downgrade continues in the background.
   */
  downgrade(options?: CallOptions): Promise<void>;
}

/** The lock of an empty list has no grant. */
const grants = sharedWeakMap<Held, Grant | null>('locks');

export const heldLocksRule: Rule = {
  expected: `an array of at most ${limits.maxHeldLocks} locks`,
  accepts: (value) =>
    Array.isArray(value) &&
    value.length <= limits.maxHeldLocks &&
    Array.from(value).every((held: Held) => grants.has(held)),
};
const proofRules: Rules<ProofOptions> = { ...callRules, name: needsValue(shortText(limits.maxLockNameBytes, 1)) };
const upgradeRules: Rules<UpgradeOptions> = { ...callRules, heldLocks: heldLocksRule };

/** Converts the `heldLocks` option to sequence numbers. Throws unless `session` still holds every lock. */
export function toHeldLocks(session: SessionIdentity, heldLocks: readonly Held[] = []): readonly number[] {
  const sequences = heldLocks.flatMap((held) => {
    held.assertHeld();
    const grant = grants.get(held);
    if (grant === null) return [];
    if (grant?.session === session) return grant.hold.holder.sequence;
    const message = `heldLocks must list locks of the same session, but ${held.name} belongs to another`;
    throw new ConclaveError('INVALID_ARGUMENT', message);
  });
  // The handles of a reentrant lock share one hold.
  return [...new Set(sequences)];
}

export function sessionOf(held: Held): SessionIdentity | undefined {
  return grants.get(held)?.session;
}

/** Returns the locks that have no other holder, or `undefined` if `held` is no handle. */
export function listExclusiveNames(held: Held): readonly LockName[] | undefined {
  const grant = grants.get(held);
  if (grant === null) return [];
  return grant?.claims.flatMap(({ mode, name }, i) => {
    const isShared = i === 0 ? grant.isShared : mode === 'shared';
    return isShared || mode === 'permits' ? [] : [name];
  });
}

/** Lets `heldLocks` accept the lock of an empty list. */
export function registerEmptyLock(held: Held): void {
  grants.set(held, null);
}

/** Makes the cluster record the coming release as a loss. The lock stays usable until then. */
export function markAsLost(held: Held, { reason }: Loss): void {
  const hold = grants.get(held)?.hold;
  if (hold?.hasEnded === false) hold.loss = reason;
}

interface CachedProof {
  readonly jwt: string;
  readonly untilMs: number;
}

/** All handles of a reentrant lock share their proofs. */
const proofsByHold = new WeakMap<Hold, Map<string, CachedProof>>();

export class LockHandle implements Lock {
  readonly name: string;
  readonly limit: TimeLimit;
  protected readonly core: ClientCore;
  protected readonly grant: Grant;
  protected readonly hold: Hold;
  /** `null` while there is no limit. Every call of the client ends a hold whose limit has passed. */
  protected liftLimit: Cancel | null;
  #released: Promise<boolean> | null = null;

  constructor(core: ClientCore, grant: Grant, name: string, maxHoldMs: number | undefined) {
    bindMethods(this);
    this.name = name;
    this.core = core;
    this.grant = grant;
    this.hold = grant.hold;
    this.limit = new TimeLimit(core.environment, maxHoldMs);
    this.liftLimit = maxHoldMs === undefined ? null : this.hold.addLimit(this.limit);
    grants.set(this, grant);
  }

  get fence(): Fence {
    return this.hold.fence;
  }

  get signal(): AbortSignal {
    return this.hold.signal;
  }

  get isContended(): boolean {
    return this.hold.isContended;
  }

  remainingMs(): number {
    checkArgumentCount('remainingMs', arguments, 0);
    this.core.checkDeadlines();
    return this.hold.remainingMs(this.core.environment.clock.nowMs());
  }

  assertHeld(): void {
    checkArgumentCount('assertHeld', arguments, 0);
    this.core.checkDeadlines();
    if (this.hold.hasEnded) throw this.hold.signal.reason;
  }

  extend(maxHoldMs: number): this {
    checkArgumentCount('extend', arguments, 1);
    this.assertHeld();
    this.limit.restart(maxHoldMs);
    this.liftLimit ??= this.hold.addLimit(this.limit);
    this.hold.limitChanged();
    return this;
  }

  guard(): Guard {
    checkArgumentCount('guard', arguments, 0);
    this.assertHeld();
    return this.hold.guard;
  }

  async proof(audience: string, options: ProofOptions = {}): Promise<string> {
    checkArgumentCount('proof', arguments, 2);
    check('audience', audience, shortText(wireLimits.maxNameBytes, 1));
    checkOptions(options, proofRules);
    const { name: chosen, ...call } = options;
    const { fence, holder, name: first } = this.guard();
    const proofs = proofsByHold.get(this.hold) ?? new Map<string, CachedProof>();
    proofsByHold.set(this.hold, proofs);
    const key = JSON.stringify([fence, audience, chosen]);
    const nowMs = this.core.environment.clock.nowMs();
    const cached = proofs.get(key);
    if (cached !== undefined && nowMs < cached.untilMs) return cached.jwt;

    const name = chosen === undefined ? first : { ...first, name: this.grant.space.lockName(chosen) };
    const { queue } = this.grant.session;
    const fields = { audience, holder, name };
    const request = this.core.control(`proof of ${this.name}`, 'proofRequest', fields, call, { queue });
    const { jwt } = await request.finally(() => this.assertHeld());
    if (jwt === null) {
      this.hold.end(revoked);
      throw this.signal.reason;
    }
    if (proofs.size >= bounds.maxCachedProofs) proofs.clear();
    proofs.set(key, { jwt, untilMs: nowMs + bounds.proofReuseMs });
    return jwt;
  }

  on<E extends keyof HoldEvents>(event: E, listener: (...values: HoldEvents[E]) => void): Unsubscribe {
    checkArgumentCount('on', arguments, 2);
    return this.hold.events.on(event, listener);
  }

  async release(options: CallOptions = {}): Promise<void> {
    checkArgumentCount('release', arguments, 1);
    checkOptions(options, callRules);
    const { environment } = this.core;
    const deadline = toDeadline(environment, options);
    const label = `release of ${this.name}`;
    try {
      await waitFor(environment, this.releaseTo(null), { label, deadline, outcome: 'unknown' });
    } catch (error) {
      await waitUntilSent(environment);
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await waitBriefly(this.core.environment, this.releaseTo(null));
  }

  /** Calls `releaseLock` once. Later calls return the same promise. */
  protected releaseTo(successor: LockRequestId | null): Promise<boolean> {
    this.#released ??= releaseLock(this.grant, successor, `release of ${this.name}`);
    return this.#released;
  }
}

// The other fields lead to the whole client.
makeLoggable(LockHandle.prototype, function () {
  return { name: this.name, fence: this.fence };
});

export class SingleLockHandle extends LockHandle implements SingleLock {
  get mode(): LockMode {
    return this.grant.isShared ? 'shared' : 'exclusive';
  }

  async upgrade(options: UpgradeOptions = {}): Promise<void> {
    checkArgumentCount('upgrade', arguments, 1);
    checkOptions(options, upgradeRules);
    const heldLocks = toHeldLocks(this.grant.session, options.heldLocks);
    if (heldLocks.includes(this.hold.holder.sequence)) {
      throw new ConclaveError('INVALID_ARGUMENT', `heldLocks must not include ${this.name}, the lock being upgraded`);
    }
    const isUpgraded = await this.#convert({ mode: 'exclusive', wait: true, heldLocks }, options);
    if (!isUpgraded) throw busyError(`exclusive lock ${this.name}`);
  }

  async tryUpgrade(options: CallOptions = {}): Promise<boolean> {
    checkArgumentCount('tryUpgrade', arguments, 1);
    checkOptions(options, callRules);
    return this.#convert({ mode: 'exclusive', wait: false, heldLocks: [] }, options);
  }

  async downgrade(options: CallOptions = {}): Promise<void> {
    checkArgumentCount('downgrade', arguments, 1);
    checkOptions(options, callRules);
    await this.#convert({ mode: 'shared', wait: false, heldLocks: [] }, options);
  }

  async #convert({ heldLocks, mode, wait: mayWait }: Conversion, options: CallOptions): Promise<boolean> {
    const { environment } = this.core;
    const label = `${mode} lock ${this.name}`;
    const { deadline, wait, waitUntilMs } = planWait(environment, mayWait, options);
    const conversion = { mode, wait, heldLocks: wait ? heldLocks : [] };
    if (this.hold.reverting !== null) {
      // The undoing ends in shared mode, so it may still complete a downgrade.
      const outcome = mode === 'shared' ? 'unknown' : 'not-applied';
      await waitFor(environment, this.hold.reverting, { label, deadline, outcome });
    }
    this.assertHeld();
    if (this.hold.isConverting) {
      throw new ConclaveError('INVALID_ARGUMENT', `${label}: another upgrade or downgrade is in progress`);
    }
    // A failed conversion reverts to shared, which must not happen to a lock that was already exclusive.
    if (mode === this.mode) return true;
    // The cluster may admit other holders before the response to a downgrade arrives.
    this.grant.isShared = true;
    try {
      const isConverted = await convertLock(this.core, this.grant, conversion, { label, deadline, waitUntilMs });
      if (isConverted) this.grant.isShared = mode === 'shared';
      return isConverted;
    } catch (error) {
      await waitUntilSent(environment);
      throw error;
    }
  }
}
