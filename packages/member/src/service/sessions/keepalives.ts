import { type HoldRef, keepaliveBatchMs, type LeaseId, limits } from '@conclave/protocol';
import type { StateMachine } from '@conclave/state-machine';
import type { MemberContext } from '../../component.ts';
import type { Cancel, Clock, Timers } from '../../environment.ts';
import { bounds } from '../../settings.ts';
import type { Tuning } from '../../tuning.ts';
import type { RenewalCallback, Renewals } from './renewals.ts';

interface KeepaliveRequest {
  readonly leases: readonly LeaseId[];
  readonly holds: readonly HoldRef[];
  readonly done: RenewalCallback;
}

/**
 * Batches the keepalives of all clients for a small fraction of their TTL.
 *
 * One round of heartbeats then confirms all their renewals and holds. See docs/decisions/keepalives-confirm-holds.md.
 */
export class Keepalives {
  readonly #machine: Pick<StateMachine, 'sessionTtlMs'>;
  readonly #renewals: Pick<Renewals, 'renew'>;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #tuning: Tuning;
  #batch: KeepaliveRequest[] = [];
  /** Number of leases and holds in the batch. */
  #size = 0;
  #sendAtMs = Number.POSITIVE_INFINITY;
  #timer: Cancel | null = null;
  #isStopped = false;

  constructor({ clock, machine, timers, tuning }: MemberContext, renewals: Pick<Renewals, 'renew'>) {
    this.#machine = machine;
    this.#renewals = renewals;
    this.#clock = clock;
    this.#timers = timers;
    this.#tuning = tuning;
  }

  submit(request: KeepaliveRequest): void {
    if (this.#isStopped) return request.done(null, []);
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
    for (const { done } of this.#batch.splice(0)) done(null, []);
  }

  #sendBatch(): void {
    this.#sendAtMs = Number.POSITIVE_INFINITY;
    this.#timer = null;
    this.#size = 0;
    for (const { done, holds, leases } of this.#batch.splice(0)) this.#renewals.renew(leases, holds, done);
  }
}
