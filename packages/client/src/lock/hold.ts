import type { Fence, HoldRef, LockName, LockRequestId, MemberMessage } from '@conclave/protocol';
import type { Deadline } from '../call.ts';
import { Emitter } from '../emitter.ts';
import type { Environment } from '../environment.ts';
import { ConclaveError } from '../error.ts';
import type { Exchange } from '../exchange/exchange.ts';
import type { SessionIdentity } from '../session/identity.ts';
import { driftMarginMs, expiryAdvice } from '../session/liveness.ts';
import { toText } from '../text.ts';
import type { LockCall } from './self-wait-monitor.ts';

/** A transaction condition that is true only while a lock is held under this fence. Create one with `lock.guard()`. */
export interface Guard {
  readonly target: 'lock';
  readonly name: LockName;
  readonly fence: Fence;
  readonly holder: LockRequestId;
}

/** Events of a lock or leadership. */
export type HoldEvents = {
  /** Another request started waiting for the lock. Emitted at most once. */
  readonly contended: readonly [];
};

/** An unsolicited message from the member about a lock request. */
export type LockPush = Extract<MemberMessage, { type: 'granted' | 'contended' | 'revoked' }>;

/**
 * A granted lock request: one lock, or several under the same fence.
 *
 * A hold has its own deadline in addition to the session's, because an operator can revoke it while the session lives
 * on. The next grant then waits for one TTL, so the hold is safe for one TTL after a confirming request was sent.
 */
export class Hold {
  readonly session: SessionIdentity;
  readonly events: Emitter<HoldEvents>;
  /** The first lock of the request. A guard on it covers the others, because they all end together. */
  readonly name: LockName;
  /** Sequence number of the acquire. */
  readonly sequence: number;
  /** Whether a mode change is in flight. The cluster may then already have a newer fence. */
  isConverting = false;
  /** The call that acquired the hold, if it is monitored. */
  call: LockCall | null = null;
  readonly #onExpired: () => void;
  #fence: Fence;
  #confirmedMs: number;
  #isContended = false;
  /** The controller and the error are created on demand, because most holders never read the signal. */
  #controller: AbortController | null = null;
  #createError: (() => ConclaveError) | null = null;

  constructor(
    { report }: Environment,
    session: SessionIdentity,
    grant: Guard,
    confirmedMs: number,
    onExpired: () => void,
  ) {
    this.session = session;
    this.events = new Emitter(report, ['contended']);
    this.name = grant.name;
    this.sequence = grant.holder.sequence;
    this.#fence = grant.fence;
    this.#confirmedMs = confirmedMs;
    this.#onExpired = onExpired;
    session.liveness.addHold(this);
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

  get deadlineMs(): number {
    const { ttlMs } = this.session;
    return this.#confirmedMs + ttlMs - driftMarginMs(ttlMs);
  }

  /** Identifies the hold in a keepalive. */
  get ref(): HoldRef {
    return { session: this.session.id, sequence: this.sequence, fence: this.#fence };
  }

  get guard(): Guard {
    const holder = { session: this.session.id, sequence: this.sequence };
    return { target: 'lock', name: this.name, fence: this.#fence, holder };
  }

  remainingMs(nowMs: number): number {
    return this.hasEnded ? 0 : Math.max(0, Math.min(this.session.liveness.lease.deadlineMs, this.deadlineMs) - nowMs);
  }

  advanceFence(fence: Fence): void {
    this.#fence = Math.max(this.#fence, fence);
  }

  confirm(sentMs: number): void {
    this.#confirmedMs = Math.max(this.#confirmedMs, sentMs);
  }

  checkDeadline(nowMs: number): void {
    if (nowMs < this.deadlineMs) return;
    this.end(`not confirmed within the TTL of ${this.session.ttlMs} ms. ${expiryAdvice}`);
    this.#onExpired();
  }

  handlePush(push: LockPush): void {
    if (this.hasEnded) return;
    if (push.type === 'revoked') {
      const { author, delayMs, reason } = push;
      const attribution = (author === null ? '' : ` by ${author}`) + (reason === null ? '' : `: ${reason}`);
      const next = delayMs === 0 ? 'another client may already hold it' : `the next grant is delayed by ${delayMs} ms`;
      this.end(`revoked${attribution}; ${next}`, undefined, { delayMs });
    } else if (!this.#isContended && (push.type === 'contended' || push.contended)) {
      this.#isContended = true;
      this.events.emit('contended');
    }
  }

  /** Ends the hold locally and aborts its signal. Sends nothing. */
  end(reason: string, cause?: unknown, details?: ConclaveError['details']): void {
    if (this.hasEnded) return;
    const { fence } = this;
    this.#createError = () => {
      const name = toText(this.name.name);
      const message = `${this.name.kind} ${name} (fence ${fence}) is no longer held: ${reason}`;
      return new ConclaveError('LOCK_LOST', message, { details: { fence, name, ...details }, cause });
    };
    this.session.liveness.removeHold(this);
    this.#controller?.abort(this.#createError());
  }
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
