import type { MemberId } from '@conclave/core';
import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { Packed } from '../peers/messages.ts';
import type { Peers } from '../peers/peers.ts';
import type { RaftDriver } from '../replication/raft-driver.ts';
import { bounds } from '../settings.ts';
import { Usage } from './usage.ts';

/** A kind of work with its own token bucket, so that no kind starves another. `express` is for express writes. */
export type Stage = 'requests' | 'writes' | 'express' | 'responses';
const stages: readonly Stage[] = ['requests', 'writes', 'express', 'responses'];

/** A token bucket for each stage of the dominant client. */
interface Quota {
  readonly client: string;
  /** Milliseconds of work that are added to each balance per millisecond. */
  rate: number;
  readonly balanceMs: Record<Stage, number>;
  /** The stages in which the client has caused work in this period. */
  readonly activeStages: Set<Stage>;
  /** The stages whose balance was empty at some time in this period. */
  readonly exhaustedStages: Set<Stage>;
}

const rateIncrease = 1.25;
const rateDecrease = 0.5;

/**
 * Paces a client that causes most of the cluster's work, while other clients are waiting for a lagging member.
 *
 * Fair queues alone are not enough: the event loop, the log and the disk stay saturated, which delays every request.
 * The client's rate halves while the event loop lags and other clients are sending requests, and grows otherwise. A
 * sole client is never paced, and neither are clients with similar loads. See docs/decisions/admission.md.
 */
export class Throttle {
  readonly #context: MemberContext;
  readonly #peers: Pick<Peers, 'broadcast'>;
  readonly #driver: Pick<RaftDriver, 'wake'>;
  readonly #usage = new Usage();
  #isEnabled: boolean;
  #quota: Quota | null = null;
  /** The tick timer, or `null` while all clients are idle. */
  #timer: Cancel | null = null;
  #periodStartedMs = 0;
  #hasLagged = false;
  #lastWarningMs = Number.NEGATIVE_INFINITY;

  constructor(context: MemberContext, peers: Pick<Peers, 'broadcast'>, driver: Pick<RaftDriver, 'wake'>) {
    this.#context = context;
    this.#peers = peers;
    this.#driver = driver;
    this.#isEnabled = context.settings.throttle ?? true;
  }

  /** Monotonic time at which the current period began: a coarse clock that costs nothing to read. */
  get periodStartedMs(): number {
    return this.#periodStartedMs;
  }

  /** Returns whether `client` has used up its quota for now. */
  isExhausted(client: string, stage: Stage): boolean {
    return this.#quota?.client === client && this.#quota.balanceMs[stage] <= 0;
  }

  /** Records that `client` sent a read or a write. Keepalives do not count, because no application waits for them. */
  requested(client: string): void {
    if (this.#isEnabled) this.#usage.requested(client);
  }

  /** Records work that `client` has caused. */
  record(client: string, costMs: number): void {
    if (!this.#isEnabled) return;
    if (this.#timer === null) {
      this.#periodStartedMs = this.#context.clock.nowMs();
      this.#scheduleTick();
    }
    // Check now, because a flood could fill all queues before the period ends.
    if (this.#usage.add(client, costMs)) this.#limitIfDominant(client);
  }

  /** Deducts work from the quota of `client`, if it has one. */
  deduct(client: string, stage: Stage, costMs: number): void {
    const quota = this.#quota;
    if (quota?.client !== client) return;
    // The debt is limited, because a measured time can include a pause of this process.
    const balanceMs = Math.max(quota.balanceMs[stage] - costMs, -quota.rate * bounds.maxThrottlePauseMs);
    quota.balanceMs[stage] = balanceMs;
    quota.activeStages.add(stage);
  }

  receive(peer: MemberId, report: Packed<'usage'>): void {
    this.#usage.receive(peer, report, this.#context.clock.nowMs());
  }

  stop(): void {
    this.#isEnabled = false;
    this.#quota = null;
    this.#timer?.();
  }

  #scheduleTick(): void {
    const { clock, timers } = this.#context;
    const delayMs = this.#quota === null ? bounds.throttlePeriodMs : bounds.throttleTickMs;
    const sinceMs = clock.nowMs();
    this.#timer?.();
    this.#timer = timers.after(delayMs, () => {
      const nowMs = clock.nowMs();
      this.#hasLagged ||= nowMs - sinceMs - delayMs > bounds.maxLoopLagMs;
      const wereWritesHeld = this.#quota !== null && this.#quota.balanceMs.writes <= 0;
      this.#refill(nowMs - sinceMs);
      if (this.#quota === null || nowMs - this.#periodStartedMs >= bounds.throttlePeriodMs) this.#endPeriod(nowMs);
      // Queued writes are admitted only during a Raft driver turn. The other stages poll.
      if (wereWritesHeld) this.#driver.wake();
      if (this.#usage.isIdle && this.#quota === null) this.#timer = null;
      else this.#scheduleTick();
    });
  }

  #refill(elapsedMs: number): void {
    const quota = this.#quota;
    if (quota === null) return;
    const { balanceMs, client, rate } = quota;
    const emptyStages = stages.filter((stage) => balanceMs[stage] <= 0);
    for (const stage of emptyStages) quota.exhaustedStages.add(stage);
    if (emptyStages.length > 0) {
      this.#context.meters.throttledMs += elapsedMs;
      this.#warn(client);
    }
    const maxMs = rate * bounds.throttlePeriodMs;
    for (const stage of stages) balanceMs[stage] = Math.min(balanceMs[stage] + rate * elapsedMs, maxMs);
  }

  #endPeriod(nowMs: number): void {
    const report = this.#usage.endPeriod(nowMs);
    if (report !== null) this.#peers.broadcast(report);
    if (this.#quota !== null) this.#adjust(this.#quota, nowMs);
    this.#limitIfDominant(this.#usage.top);
    this.#periodStartedMs = nowMs;
    this.#hasLagged = false;
  }

  #adjust(quota: Quota, nowMs: number): void {
    const load = this.#usage.loadOf(quota.client, nowMs);
    // Keep throttling a client that exhausts its quota, because it might be dominant again without one.
    if (load === null || !(load.isDominant || quota.exhaustedStages.size > 0)) {
      this.#quota = null;
      return;
    }
    if (this.#hasLagged && load.areOthersWaiting) quota.rate *= rateDecrease;
    // Raise the rate only if the client did new work. Repaying debt says nothing about the member's capacity.
    else if ([...quota.exhaustedStages].some((stage) => quota.activeStages.has(stage))) quota.rate *= rateIncrease;
    quota.rate = Math.max(quota.rate, load.guaranteedRate);
    quota.exhaustedStages.clear();
    quota.activeStages.clear();
  }

  #limitIfDominant(client: string): void {
    if (this.#quota?.client === client) return;
    const load = this.#usage.loadOf(client, this.#context.clock.nowMs());
    if (load === null || !load.isDominant) return;
    const rate = Math.max(load.rate, load.guaranteedRate);
    const balanceMs = { requests: 0, writes: 0, express: 0, responses: 0 };
    this.#quota = { client, rate, balanceMs, activeStages: new Set(), exhaustedStages: new Set() };
    this.#scheduleTick();
  }

  #warn(client: string): void {
    if (this.#periodStartedMs - this.#lastWarningMs < bounds.throttleWarningIntervalMs) return;
    this.#lastWarningMs = this.#periodStartedMs;
    this.#context.log.warn({ client }, 'throttling a client that causes most of the load');
  }
}
