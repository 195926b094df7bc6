import type { MemberId } from '@conclave/core';
import type { Cancel, Environment } from '../environment.ts';
import type { UsageReport } from '../peer/message.ts';
import { bounds } from '../settings.ts';
import type { Meters } from '../stats/meters.ts';
import { Usage } from './usage.ts';

/** The two directions are paced separately, so that events that others cause never hold up a client's requests. */
export type Direction = 'requests' | 'answers';

export interface ThrottleServices extends Pick<Environment, 'clock' | 'log' | 'timers'> {
  readonly meters: Pick<Meters, 'throttledMs'>;
  /** Sends a report to all other members. */
  readonly broadcast: (report: UsageReport) => void;
}

/** A token bucket for each direction of the dominant client. */
interface Quota {
  readonly client: string;
  /** Milliseconds of work that are added to each balance per millisecond. */
  rate: number;
  readonly balanceMs: Record<Direction, number>;
  /** In this period, the client has spent from a balance, and has found one empty. */
  hasSpent: boolean;
  wasExhausted: boolean;
}

const rateIncrease = 1.25;
const rateDecrease = 0.5;

/**
 * Paces a client that causes most of the cluster's work, while other clients are waiting for a lagging member.
 *
 * Fair queues are not enough for that: the event loop, the log and the disk stay saturated, and every step of a request
 * waits for them. The rate halves while the event loop lags and other clients send requests, and grows otherwise. A
 * client that is alone is not paced, and neither are clients with similar loads. See docs/decisions/admission.md.
 */
export class Throttle {
  readonly #services: ThrottleServices;
  readonly #usage = new Usage();
  #isEnabled: boolean;
  #quota: Quota | null = null;
  /** Runs while clients cause work. */
  #timer: Cancel | null = null;
  #periodBeganMs = 0;
  #hasLagged = false;
  #warnedMs = Number.NEGATIVE_INFINITY;

  constructor(services: ThrottleServices, isEnabled: boolean) {
    this.#services = services;
    this.#isEnabled = isEnabled;
  }

  /** Monotonic time at which the current period began: a coarse clock that costs nothing to read. */
  get periodBeganMs(): number {
    return this.#periodBeganMs;
  }

  /** Returns whether `client` has used up its quota for now. */
  isExhausted(client: string, direction: Direction): boolean {
    return this.#quota?.client === client && this.#quota.balanceMs[direction] <= 0;
  }

  /** Records that `client` waits for an answer, and so deserves protection. */
  requested(client: string): void {
    if (this.#isEnabled) this.#usage.requested(client);
  }

  /** Records work that `client` has caused. */
  record(client: string, costMs: number): void {
    if (!this.#isEnabled) return;
    if (this.#timer === null) {
      this.#periodBeganMs = this.#services.clock.nowMs();
      this.#scheduleTick();
    }
    // A flood could fill all queues before the period ends.
    if (this.#usage.add(client, costMs)) this.#limitIfDominant(client);
  }

  /** Deducts work from the quota of `client`, if it has one. */
  deduct(client: string, direction: Direction, costMs: number): void {
    const quota = this.#quota;
    if (quota?.client !== client) return;
    // The debt is limited, so that the client never takes this member for dead.
    const balanceMs = Math.max(quota.balanceMs[direction] - costMs, -quota.rate * bounds.maxThrottlePauseMs);
    quota.balanceMs[direction] = balanceMs;
    quota.hasSpent = true;
  }

  receive(peer: MemberId, report: UsageReport): void {
    this.#usage.receive(peer, report, this.#services.clock.nowMs());
  }

  stop(): void {
    this.#isEnabled = false;
    this.#quota = null;
    this.#timer?.();
  }

  #scheduleTick(): void {
    const { clock, timers } = this.#services;
    const delayMs = this.#quota === null ? bounds.throttlePeriodMs : bounds.throttleTickMs;
    const sinceMs = clock.nowMs();
    this.#timer?.();
    this.#timer = timers.after(delayMs, () => {
      const nowMs = clock.nowMs();
      this.#hasLagged ||= nowMs - sinceMs - delayMs > bounds.maxLoopLagMs;
      this.#refill(nowMs - sinceMs);
      if (this.#quota === null || nowMs - this.#periodBeganMs >= bounds.throttlePeriodMs) this.#endPeriod(nowMs);
      if (this.#usage.isIdle && this.#quota === null) this.#timer = null;
      else this.#scheduleTick();
    });
  }

  #refill(elapsedMs: number): void {
    const quota = this.#quota;
    if (quota === null) return;
    const { balanceMs, client, rate } = quota;
    if (balanceMs.requests <= 0 || balanceMs.answers <= 0) {
      quota.wasExhausted = true;
      this.#services.meters.throttledMs += elapsedMs;
      this.#warn(client);
    }
    const maxMs = rate * bounds.throttlePeriodMs;
    balanceMs.requests = Math.min(balanceMs.requests + rate * elapsedMs, maxMs);
    balanceMs.answers = Math.min(balanceMs.answers + rate * elapsedMs, maxMs);
  }

  #endPeriod(nowMs: number): void {
    const report = this.#usage.endPeriod(nowMs);
    if (report !== null) this.#services.broadcast(report);
    if (this.#quota !== null) this.#adjust(this.#quota, nowMs);
    this.#limitIfDominant(this.#usage.top);
    this.#periodBeganMs = nowMs;
    this.#hasLagged = false;
  }

  #adjust(quota: Quota, nowMs: number): void {
    const load = this.#usage.loadOf(quota.client, nowMs);
    // A client that exhausts its quota keeps it: the quota may be the only reason why it is not dominant.
    if (load === null || !(load.isDominant || quota.wasExhausted)) {
      this.#quota = null;
      return;
    }
    if (this.#hasLagged && load.areOthersWaiting) quota.rate *= rateDecrease;
    // A period in which the client only paid off a debt says nothing about how much the member can take.
    else if (quota.wasExhausted && quota.hasSpent) quota.rate *= rateIncrease;
    quota.rate = Math.max(quota.rate, load.guaranteedRate);
    quota.wasExhausted = false;
    quota.hasSpent = false;
  }

  #limitIfDominant(client: string): void {
    if (this.#quota?.client === client) return;
    const load = this.#usage.loadOf(client, this.#services.clock.nowMs());
    if (load === null || !load.isDominant) return;
    const rate = Math.max(load.rate, load.guaranteedRate);
    this.#quota = { client, rate, balanceMs: { requests: 0, answers: 0 }, hasSpent: false, wasExhausted: false };
    this.#scheduleTick();
  }

  #warn(client: string): void {
    if (this.#periodBeganMs - this.#warnedMs < bounds.throttleWarningIntervalMs) return;
    this.#warnedMs = this.#periodBeganMs;
    this.#services.log.warn({ client }, 'throttling a client that causes most of the load');
  }
}
