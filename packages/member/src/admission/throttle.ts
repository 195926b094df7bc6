import type { MemberId } from '@conclave/core';
import { type Flow, noConnection } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { Packed } from '../peers/messages.ts';
import { admissionLimits } from './limits.ts';
import { TokenBucket } from './token-bucket.ts';
import { Usage } from './usage.ts';

const { maxLoopLagMs, periodMs, quietMs, smallBytes, tickMs, usageWindowMs } = admissionLimits;

/** Each has its own token bucket, so that the keepalives of a connection are read while its writes wait. */
type ThrottledKind = 'input' | 'requests';

export function isThrottledKind(kind: string): kind is ThrottledKind {
  return kind === 'input' || kind === 'requests';
}

/** The rate limit of the dominant client. */
interface Quota {
  readonly client: string;
  /** Milliseconds of work per millisecond, for each bucket. */
  rate: number;
  readonly buckets: Readonly<Record<ThrottledKind, TokenBucket>>;
  /** Monotonic time at which the client last emptied a bucket. */
  usedUpAtMs: number;
}

export interface ThrottleOptions extends Pick<MemberContext, 'clock' | 'log' | 'timers'> {
  readonly isEnabled: boolean;
  readonly meters: Pick<MemberContext['meters'], 'throttledMs'>;
  /** Sends this member's usage to all others. */
  readonly broadcast: (report: Packed<'usage'>) => void;
}

const rateIncrease = 1.25;
const rateDecrease = 0.5;
const warningIntervalMs = 60_000;

/**
 * Paces a client that causes most of the cluster's work, while other clients are waiting for a lagging member.
 *
 * Fair queues alone are not enough: the event loop, the log and the disk stay saturated, which delays every request.
 * The client's rate halves while the event loop lags and other clients are sending requests, and grows otherwise. A
 * sole client is never paced, and neither are clients with similar loads. See docs/internals/overload.md.
 */
export class Throttle {
  readonly #options: ThrottleOptions;
  readonly #usage = new Usage();
  /** The recent work of each connection, as of `atMs`. */
  readonly #recent = new WeakMap<Flow, { usedMs: number; atMs: number }>();
  #isEnabled: boolean;
  #quota: Quota | null = null;
  /** The tick timer, or `null` while all clients are idle. */
  #timer: Cancel | null = null;
  #periodStartedMs = 0;
  #hasLagged = false;
  #lastWarningMs = Number.NEGATIVE_INFINITY;

  constructor(options: ThrottleOptions) {
    this.#options = options;
    this.#isEnabled = options.isEnabled;
  }

  /** Returns the client whose work of this kind must wait for its quota, or `null`. */
  heldClient(kind: ThrottledKind): string | null {
    return this.#quota?.buckets[kind].isEmpty(this.#options.clock.nowMs()) === true ? this.#quota.client : null;
  }

  /**
   * Returns whether the small work of this connection is never held. That is so for all clients but the throttled one,
   * and for that client's quiet connections. Sessions behind a busy proxy therefore stay alive.
   */
  spares(flow: Flow): boolean {
    if (this.#quota?.client !== flow.client) return true;
    // A flow that lasts for one request would always be quiet.
    return flow.connection !== noConnection && this.#recentOf(flow).usedMs < quietMs;
  }

  /** Returns whether work of about `bytes` must wait. */
  holds(flow: Flow, kind: ThrottledKind, bytes: number): boolean {
    if (this.#quota?.client !== flow.client || (bytes <= smallBytes && this.spares(flow))) return false;
    return this.heldClient(kind) !== null;
  }

  /** Records that `client` sent a read or a write. Keepalives do not count, because no application waits for them. */
  requested(client: string): void {
    if (this.#isEnabled) this.#usage.requested(client);
  }

  /** Records work. The scheduler does this for its tasks. Call it for work that happens later or on other members. */
  charge(flow: Flow, kind: ThrottledKind, costMs: number): void {
    if (!this.#isEnabled) return;
    const { clock } = this.#options;
    if (this.#timer === null) {
      this.#periodStartedMs = clock.nowMs();
      this.#scheduleTick();
    }
    // Check now, because a flood could fill all queues before the period ends.
    if (this.#usage.add(flow.client, costMs)) this.#limitIfDominant(flow.client);
    this.#recentOf(flow).usedMs += costMs;
    const quota = this.#quota;
    if (quota === null || this.spares(flow)) return;
    const nowMs = clock.nowMs();
    quota.buckets[kind].take(costMs, quota.rate, nowMs);
    if (quota.buckets[kind].isEmpty(nowMs)) quota.usedUpAtMs = nowMs;
  }

  /** Decays by the start of the period, which is a coarse clock that costs nothing to read. */
  #recentOf(flow: Flow): { usedMs: number } {
    const atMs = this.#periodStartedMs;
    const recent = this.#recent.get(flow);
    if (recent?.atMs === atMs) return recent;
    const usedMs = recent === undefined ? 0 : recent.usedMs * 0.5 ** ((atMs - recent.atMs) / usageWindowMs);
    const decayed = { usedMs, atMs };
    this.#recent.set(flow, decayed);
    return decayed;
  }

  receive(peer: MemberId, report: Packed<'usage'>): void {
    this.#usage.receive(peer, report, this.#options.clock.nowMs());
  }

  stop(): void {
    this.#isEnabled = false;
    this.#quota = null;
    this.#timer?.();
  }

  get #isInDebt(): boolean {
    return (this.heldClient('input') ?? this.heldClient('requests')) !== null;
  }

  #scheduleTick(): void {
    const { clock, timers } = this.#options;
    const delayMs = this.#quota === null ? periodMs : tickMs;
    const sinceMs = clock.nowMs();
    const wasInDebt = this.#isInDebt;
    this.#timer?.();
    this.#timer = timers.after(delayMs, () => {
      const nowMs = clock.nowMs();
      this.#hasLagged ||= nowMs - sinceMs - delayMs > maxLoopLagMs;
      // The debt for a short step is repaid within a tick, but its task still waits for the next one.
      if (wasInDebt || (this.#quota !== null && this.#quota.usedUpAtMs >= sinceMs)) this.#report(nowMs - sinceMs);
      if (this.#quota === null || nowMs - this.#periodStartedMs >= periodMs) this.#endPeriod(nowMs);
      if (this.#usage.isIdle && this.#quota === null) this.#timer = null;
      else this.#scheduleTick();
    });
  }

  #endPeriod(nowMs: number): void {
    const report = this.#usage.endPeriod(nowMs);
    if (report !== null) this.#options.broadcast(report);
    if (this.#quota !== null) this.#adjust(this.#quota, nowMs);
    this.#limitIfDominant(this.#usage.top);
    this.#periodStartedMs = nowMs;
    this.#hasLagged = false;
  }

  #adjust(quota: Quota, nowMs: number): void {
    const load = this.#usage.loadOf(quota.client, nowMs);
    const isUsedUp = quota.usedUpAtMs >= this.#periodStartedMs;
    // Keep throttling a client that exhausts its quota, because it might be dominant again without one.
    if (load === null || !(load.isDominant || isUsedUp || this.#isInDebt)) {
      this.#quota = null;
      return;
    }
    if (this.#hasLagged && load.areOthersWaiting) quota.rate *= rateDecrease;
    // Raise the rate only if the client did new work. Repaying debt says nothing about the member's capacity.
    else if (isUsedUp) quota.rate *= rateIncrease;
    quota.rate = Math.max(quota.rate, load.guaranteedRate);
  }

  #limitIfDominant(client: string): void {
    if (this.#quota?.client === client) return;
    const nowMs = this.#options.clock.nowMs();
    const load = this.#usage.loadOf(client, nowMs);
    if (load === null || !load.isDominant) return;
    const buckets = { input: new TokenBucket(nowMs), requests: new TokenBucket(nowMs) };
    const rate = Math.max(load.rate, load.guaranteedRate);
    this.#quota = { client, rate, buckets, usedUpAtMs: Number.NEGATIVE_INFINITY };
    this.#scheduleTick();
  }

  #report(throttledMs: number): void {
    this.#options.meters.throttledMs += throttledMs;
    if (this.#periodStartedMs - this.#lastWarningMs < warningIntervalMs) return;
    this.#lastWarningMs = this.#periodStartedMs;
    this.#options.log.warn({ client: this.#quota?.client }, 'throttling a client that causes most of the load');
  }
}
