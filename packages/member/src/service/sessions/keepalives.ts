import { type HoldRef, keepaliveBatchMs, type LeaseId, limits } from '@conclave/protocol';
import type { StateMachine } from '@conclave/state-machine';
import type { MemberContext } from '../../component.ts';
import type { Cancel, Clock, Timers } from '../../environment.ts';
import type { ReadBarrier } from '../../replication/read-barrier.ts';
import { bounds } from '../../settings.ts';
import type { Tuning } from '../../tuning.ts';
import type { Renewals } from './renewals.ts';

export interface KeepaliveResult {
  /** One TTL per lease, in request order. `null` for a lease that no longer exists. */
  readonly ttlsMs: readonly (number | null)[];
  /** Positions of the holds that were lost, or `null` if this member could not determine them. */
  readonly lost: readonly number[] | null;
}

interface KeepaliveRequest {
  readonly leases: readonly LeaseId[];
  readonly holds: readonly HoldRef[];
  /** Receives `null` if leadership could not be confirmed. */
  readonly done: (result: KeepaliveResult | null) => void;
}

/**
 * Batches the keepalives of all clients for a small fraction of their TTL.
 *
 * Per batch, one round of heartbeats confirms the renewals, and one read barrier lets this member check which locks are
 * still held. Both start after the keepalives arrived. See docs/decisions/keepalives-confirm-holds.md.
 */
export class Keepalives {
  readonly #machine: Pick<StateMachine, 'isHeld' | 'sessionTtlMs'>;
  readonly #renewals: Pick<Renewals, 'renew'>;
  readonly #barrier: Pick<ReadBarrier, 'wait'>;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #tuning: Tuning;
  #batch: KeepaliveRequest[] = [];
  /** Number of leases and holds in the batch. */
  #size = 0;
  #sendAtMs = Number.POSITIVE_INFINITY;
  #timer: Cancel | null = null;
  #isStopped = false;

  constructor(
    { clock, machine, timers, tuning }: MemberContext,
    renewals: Pick<Renewals, 'renew'>,
    barrier: Pick<ReadBarrier, 'wait'>,
  ) {
    this.#machine = machine;
    this.#renewals = renewals;
    this.#barrier = barrier;
    this.#clock = clock;
    this.#timers = timers;
    this.#tuning = tuning;
  }

  submit(request: KeepaliveRequest): void {
    if (this.#isStopped) return request.done(null);
    this.#batch.push(request);
    const nowMs = this.#clock.nowMs();
    this.#size += request.leases.length + request.holds.length;
    const waitMs = this.#size < this.#tuning.fullKeepaliveBatch ? this.#maxDelayMs(request.leases) : 0;
    if (nowMs + waitMs >= this.#sendAtMs) return;
    this.#sendAtMs = nowMs + waitMs;
    this.#timer?.();
    this.#timer = this.#timers.after(waitMs, () => this.#sendBatch());
  }

  /** Returns the batching delay that the shortest of these leases can tolerate. */
  #maxDelayMs(leases: readonly LeaseId[]): number {
    // The list is empty if all its sessions were fenced, so start from a finite value.
    let delayMs = keepaliveBatchMs(limits.maxTtlMs);
    for (const lease of leases) {
      const ttlMs = this.#machine.sessionTtlMs(lease);
      delayMs = Math.min(delayMs, ttlMs === null ? bounds.leaseBatchMs : keepaliveBatchMs(ttlMs));
    }
    return delayMs;
  }

  stop(): void {
    this.#isStopped = true;
    for (const { done } of this.#batch.splice(0)) done(null);
  }

  #sendBatch(): void {
    this.#sendAtMs = Number.POSITIVE_INFINITY;
    this.#timer = null;
    this.#size = 0;
    const batch = this.#batch.splice(0);
    const round = new Round(this.#machine, this.#timers, this.#tuning.holdCheckTimeoutMs);
    for (const request of batch) {
      this.#renewals.renew(request.leases, (ttlsMs) => {
        if (ttlsMs === null) request.done(null);
        else round.renewed(request, ttlsMs);
      });
    }
    // Start the barrier after the renewals, so that on the leader both share one round of heartbeats.
    if (batch.some(({ holds }) => holds.length > 0)) this.#barrier.wait((confirmed) => round.barrierDone(confirmed));
    else round.barrierDone(true);
  }
}

/** Joins the two results of a batch: the renewals and the read barrier. */
class Round {
  readonly #machine: Pick<StateMachine, 'isHeld'>;
  readonly #timers: Timers;
  readonly #timeoutMs: number;
  /** Keepalives that are renewed and wait for the barrier. */
  #waiting: { readonly request: KeepaliveRequest; readonly ttlsMs: KeepaliveResult['ttlsMs'] }[] = [];
  #state: 'pending' | 'confirmed' | 'unknown' = 'pending';
  #cancelTimeout: Cancel | null = null;

  constructor(machine: Pick<StateMachine, 'isHeld'>, timers: Timers, timeoutMs: number) {
    this.#machine = machine;
    this.#timers = timers;
    this.#timeoutMs = timeoutMs;
  }

  renewed(request: KeepaliveRequest, ttlsMs: KeepaliveResult['ttlsMs']): void {
    if (this.#state !== 'pending') return this.#respond(request, ttlsMs);
    this.#waiting.push({ request, ttlsMs });
    // A lagging member must not delay the renewal. After the timeout, the client checks its holds separately.
    this.#cancelTimeout ??= this.#timers.after(this.#timeoutMs, () => this.barrierDone(false));
  }

  barrierDone(confirmed: boolean): void {
    if (this.#state !== 'pending') return;
    this.#state = confirmed ? 'confirmed' : 'unknown';
    this.#cancelTimeout?.();
    for (const { request, ttlsMs } of this.#waiting.splice(0)) this.#respond(request, ttlsMs);
  }

  /** Checks the holds against the current state, which is at least as new as the barrier requires. */
  #respond({ done, holds }: KeepaliveRequest, ttlsMs: KeepaliveResult['ttlsMs']): void {
    if (this.#state === 'unknown') return done({ ttlsMs, lost: null });
    const lost: number[] = [];
    holds.forEach((hold, position) => {
      if (!this.#machine.isHeld(hold)) lost.push(position);
    });
    done({ ttlsMs, lost });
  }
}
