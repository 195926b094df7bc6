import { ConclaveError, toText } from '@conclave/formats';
import type { Fence, HoldRef, LockName, LockRequestId, MemberMessage } from '@conclave/protocol';
import type { Deadline } from '../call/call.ts';
import { Emitter } from '../call/emitter.ts';
import type { Exchange } from '../exchange/exchange.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import { LocalLease, type SessionTtl } from './local-lease.ts';
import type { Loss } from './loss.ts';
import type { TimeLimit } from './time-limit.ts';

/** A transaction condition that is true only while a lock is held under this fence. Create one with `lock.guard()`. */
export interface Guard {
  readonly target: 'lock';
  readonly fence: Fence;
  /** @hidden Not public API. */
  readonly name: LockName;
  /** @hidden Not public API. */
  readonly holder: LockRequestId;
}

/**
 * The guard of an empty list of locks, which is always true. `txn` recognizes this very object and leaves it out. A
 * copy is invalid, so damaged data can never pass for it.
 */
export const emptyGuard: Guard = {
  target: 'lock',
  fence: 0,
  name: { kind: 'lock', name: new Uint8Array() },
  holder: { session: 0, sequence: 0 },
};

/** Events of a lock or leadership. */
export type HoldEvents = {
  /** Another request started waiting for the lock. Emitted at most once. */
  readonly contended: readonly [];
};

/** An unsolicited message from the member about a lock request. */
export type LockPush = Extract<MemberMessage, { type: 'granted' | 'contended' | 'revoked' }>;

/** The part of a session that its holds use. */
export interface HoldOwner {
  readonly ttl: SessionTtl;
  readonly lease: LocalLease;
  addHold(hold: Hold): void;
  /** Must be called whenever the hold may end sooner than before. */
  watchDeadline(hold: Hold): void;
  removeHold(hold: Hold): void;
  explainExpiry(lease: LocalLease): Loss;
}

/**
 * A granted lock request: one lock, or several under the same fence.
 *
 * A hold has its own deadline in addition to the session's, because an operator can revoke it while the session lives
 * on. The next grant then waits for one TTL, so the hold is safe for one TTL after a confirming request was sent.
 */
export class Hold {
  readonly events: Emitter<HoldEvents>;
  /** The first lock of the request. A guard on it covers the others, because they all end together. */
  readonly name: LockName;
  /** The session and the sequence number of the acquire. */
  readonly holder: LockRequestId;
  readonly lease: LocalLease;
  /** Whether a mode change is in flight. The cluster may then already have a newer fence. */
  isConverting = false;
  /** Set while a failed mode change is being undone. */
  reverting: Promise<void> | null = null;
  /** Why the cluster must record the hold as lost, or `null` if its end counts as a release. */
  loss: string | null = null;
  readonly #owner: HoldOwner;
  readonly #onExpired: (loss: string) => void;
  /** Each limit with the function that stops listening to it. Every handle of a reentrant lock can have one. */
  #limits: Map<TimeLimit, Cancel> | null = null;
  #fence: Fence;
  #isContended = false;
  /** The controller and the error are created on demand, because most holders never read the signal. */
  #controller: AbortController | null = null;
  #createError: (() => ConclaveError) | null = null;

  constructor(
    { report }: Environment,
    owner: HoldOwner,
    grant: Guard,
    confirmedMs: number,
    onExpired: (loss: string) => void,
  ) {
    this.events = new Emitter(report, ['contended']);
    this.name = grant.name;
    this.holder = grant.holder;
    this.lease = new LocalLease(owner.ttl);
    this.lease.confirm(confirmedMs);
    this.#owner = owner;
    this.#fence = grant.fence;
    this.#onExpired = onExpired;
    owner.addHold(this);
  }

  get fence(): Fence {
    return this.#fence;
  }

  get signal(): AbortSignal {
    if (this.#controller === null) {
      this.#controller = new AbortController();
      if (this.#createError !== null) this.#controller.abort(this.#createError());
    }
    return this.#controller.signal;
  }

  get hasEnded(): boolean {
    return this.#createError !== null;
  }

  get isContended(): boolean {
    return this.#isContended;
  }

  /** Identifies the hold in a keepalive. */
  get ref(): HoldRef {
    return { session: this.holder.session, sequence: this.holder.sequence, fence: this.#fence };
  }

  get guard(): Guard {
    return { target: 'lock', name: this.name, fence: this.#fence, holder: { ...this.holder } };
  }

  remainingMs(nowMs: number): number {
    if (this.hasEnded) return 0;
    let leftMs = Math.min(this.#owner.lease.deadlineMs, this.lease.deadlineMs) - nowMs;
    for (const limit of this.#limits?.keys() ?? []) leftMs = Math.min(leftMs, limit.remainingMs());
    return Math.max(0, leftMs);
  }

  /** `checkDeadline` does nothing before this time. A confirmation can only delay it. */
  get earliestEndMs(): number {
    let atMs = this.lease.deadlineMs;
    for (const limit of this.#limits?.keys() ?? []) atMs = Math.min(atMs, limit.earliestEndMs);
    return atMs;
  }

  /** Must be called after one of its limits was restarted, because the new one may be shorter. */
  limitChanged(): void {
    this.#owner.watchDeadline(this);
  }

  advanceFence(fence: Fence): void {
    this.#fence = Math.max(this.#fence, fence);
  }

  /** Gives up the hold when `limit` is reached, unless the returned function was called first. */
  addLimit(limit: TimeLimit): Cancel {
    if (this.hasEnded) return () => {};
    const stopListening = limit.onReached((loss) => this.#giveUp(loss));
    this.#limits ??= new Map();
    this.#limits.set(limit, stopListening);
    this.limitChanged();
    return () => {
      stopListening();
      this.#limits?.delete(limit);
    };
  }

  checkDeadline(nowMs: number): void {
    if (this.lease.isExpired(nowMs)) this.#giveUp(this.#owner.explainExpiry(this.lease));
    else if (this.#limits !== null) for (const limit of this.#limits.keys()) limit.check();
  }

  /** Aborts the signal, and only then tells the cluster. */
  #giveUp(loss: Loss): void {
    this.loss = loss.reason;
    this.end(loss);
    this.#onExpired(loss.reason);
  }

  handlePush(push: LockPush): void {
    if (this.hasEnded) return;
    if (push.type === 'revoked') {
      const { author, delayMs, reason } = push;
      const attribution = (author === null ? '' : ` by ${author}`) + (reason === null ? '' : `: ${reason}`);
      const next = delayMs === 0 ? 'another client may already hold it' : `the next grant is delayed by ${delayMs} ms`;
      this.end({ reason: `revoked${attribution}; ${next}`, details: { cause: 'revoked', delayMs } });
    } else if (!this.#isContended && (push.type === 'contended' || push.contended)) {
      this.#isContended = true;
      this.events.emit('contended');
    }
  }

  /** Ends the hold locally and aborts its signal. Sends nothing. */
  end(loss: Loss, cause?: unknown): void {
    if (this.hasEnded) return;
    const { fence, name } = this;
    this.#createError = () => lostError({ fence, name }, loss, cause);
    this.#owner.removeHold(this);
    for (const stopListening of this.#limits?.values() ?? []) stopListening();
    this.#controller?.abort(this.#createError());
  }
}

export function lostError(
  { fence, name: lock }: Pick<Guard, 'fence' | 'name'>,
  { details, reason }: Loss,
  cause?: unknown,
): ConclaveError {
  const name = toText(lock.name);
  const message = `${lock.kind} ${name} (fence ${fence}) is no longer held: ${reason}`;
  return new ConclaveError('LOCK_LOST', message, { details: { fence, name, ...details }, cause });
}

/**
 * Checks the guards in a read-only transaction, which needs no log entry. Returns the send time of the query if all
 * guards pass, and `null` otherwise.
 */
export async function verifyGuards(
  exchange: Exchange,
  guards: readonly Guard[],
  deadline: Deadline,
): Promise<number | null> {
  const operation = { type: 'txn', compares: guards, then: [], else: [] } as const;
  const { result, sentMs } = await exchange.query(operation, { label: 'lock', deadline, urgent: true });
  return result.succeeded ? sentMs : null;
}
