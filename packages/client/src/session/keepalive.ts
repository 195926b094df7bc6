import { ConclaveError } from '@conclave/formats';
import { keepaliveBatchMs, limits, wireLimits } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import type { Deadline } from '../call/call.ts';
import type { Exchange } from '../exchange/exchange.ts';
import type { Cancel, Environment } from '../platform/environment.ts';
import { type Hold, verifyGuards } from './hold.ts';
import type { SessionIdentity } from './identity.ts';
import { intervalShare, type LocalLease } from './local-lease.ts';
import { revoked } from './loss.ts';
import type { SleepDetector } from './sleep-detector.ts';

/** Limits the keepalives that slow responses bring forward, because those come from a cluster that is overloaded. */
const maxEarlyKeepalivesPerTtl = 20;

interface RenewalListener {
  beforeRenewal(): void;
  renewed(): void;
}

/**
 * Renews all sessions of a client with one keepalive, and runs the timer for their local deadlines.
 *
 * Keepalives also confirm holds. A revocation is pushed only once, so this is how a holder that was disconnected at
 * the time finds out.
 */
export class KeepaliveLoop {
  readonly #environment: Environment;
  readonly #exchange: Exchange;
  readonly #sleepDetector: SleepDetector;
  readonly #sessions: ReadonlySet<SessionIdentity>;
  readonly #listener: RenewalListener;
  #cancelTimer: Cancel | null = null;
  #timerAtMs = Number.POSITIVE_INFINITY;
  #stopSleepDetection: Cancel | null = null;
  #dueMs = 0;
  #lastSentMs = Number.NEGATIVE_INFINITY;
  #isFailing = false;
  #lateMs = 0;

  constructor(
    environment: Environment,
    exchange: Exchange,
    sleepDetector: SleepDetector,
    sessions: ReadonlySet<SessionIdentity>,
    listener: RenewalListener,
  ) {
    this.#environment = environment;
    this.#exchange = exchange;
    this.#sleepDetector = sleepDetector;
    this.#sessions = sessions;
    this.#listener = listener;
  }

  /** Whether the last keepalive failed. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** How much longer the last renewal took than the member's batching and this event loop explain. */
  get lateMs(): number {
    return this.#lateMs;
  }

  /** Infinite if there are no sessions. */
  get shortestTtlMs(): number {
    return Math.min(...Array.from(this.#sessions, ({ ttlMs }) => ttlMs));
  }

  get #intervalMs(): number {
    return this.shortestTtlMs * intervalShare;
  }

  /** A cluster that has fallen behind catches up only if it gets fewer keepalives. A short TTL has no time for that. */
  get #restMs(): number {
    if (this.#lateMs <= bounds.promptRenewalMs || this.shortestTtlMs < limits.defaultTtlMs) return 0;
    return Math.min(this.#lateMs, this.#intervalMs / 2);
  }

  sessionAdded(): void {
    this.#stopSleepDetection ??= this.#sleepDetector.subscribe((sleptMs, blockedMs) =>
      this.#handlePause(sleptMs, blockedMs),
    );
    // The new session may have the shortest TTL.
    this.#renewWithin(this.#intervalMs);
  }

  /** A new session or hold counts its TTL from a request. If the response was slow, little of it is left. */
  leaseStarted({ deadlineMs, jeopardyMs, ttlMs }: LocalLease): void {
    // Each keepalive lists all holds, so slow grants must share one.
    const renewAtMs = Math.max(jeopardyMs, this.#lastSentMs + ttlMs / maxEarlyKeepalivesPerTtl);
    if (this.#cancelTimer === null || Math.min(renewAtMs, deadlineMs) < this.#timerAtMs)
      this.#renewWithin(renewAtMs - this.#environment.clock.nowMs());
  }

  /** Keepalives go on without waiting for the claims, which pass through the log behind other clients' writes. */
  connected(): void {
    const nowMs = this.#environment.clock.nowMs();
    const isOverdue = this.#sessions.values().some(({ liveness }) => liveness.lease.isOverdue(nowMs));
    this.#renewWithin(isOverdue ? 0 : this.#intervalMs);
  }

  resumed(): void {
    this.#isFailing = false;
    // The claim has confirmed the session, but not its holds.
    this.#renewWithin(0);
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    this.#stopSleepDetection?.();
    this.#stopSleepDetection = null;
  }

  /** Whether `checkDeadlines` would end a session or a hold. */
  get isOverdue(): boolean {
    const nowMs = this.#environment.clock.nowMs();
    return nowMs >= this.#timerAtMs && [...this.#sessions].some(({ liveness }) => liveness.nextCheckMs(nowMs) <= nowMs);
  }

  checkDeadlines(): void {
    const nowMs = this.#environment.clock.nowMs();
    for (const { liveness } of this.#sessions) liveness.checkDeadlines(nowMs);
  }

  #renewWithin(delayMs: number): void {
    this.#dueMs = Math.min(this.#dueMs, this.#environment.clock.nowMs() + delayMs);
    this.#schedule();
  }

  /** Sets the timer for the next keepalive or deadline. Not needed after a renewal, which only adds time. */
  #schedule(): void {
    if (this.#sessions.size === 0) return;
    const { clock, timers } = this.#environment;
    const nowMs = clock.nowMs();
    let atMs = this.#exchange.isConnected ? this.#dueMs : Number.POSITIVE_INFINITY;
    for (const { liveness } of this.#sessions) atMs = Math.min(atMs, liveness.nextCheckMs(nowMs));
    if (atMs === Number.POSITIVE_INFINITY || (this.#cancelTimer !== null && this.#timerAtMs <= atMs)) return;
    this.#cancelTimer?.();
    this.#timerAtMs = atMs;
    // Round up, because timers truncate to whole milliseconds and would fire early.
    this.#cancelTimer = timers.after(Math.max(1, Math.ceil(atMs - nowMs)), () => {
      this.#cancelTimer = null;
      this.#renewIfDue(0);
    });
  }

  #renewIfDue(withinMs: number): void {
    this.checkDeadlines();
    if (this.#exchange.isConnected && this.#environment.clock.nowMs() + withinMs >= this.#dueMs) void this.#renew();
    this.#schedule();
  }

  #handlePause(sleptMs: number, blockedMs: number): void {
    const nowMs = this.#environment.clock.nowMs();
    const hasSlept = sleptMs >= bounds.sleepCheckMs;
    // A busy process gets here in every turn, once for each of its clients.
    if (!hasSlept && nowMs + blockedMs < this.#timerAtMs) return;
    for (const { liveness, ttlMs } of this.#sessions) if (sleptMs >= ttlMs / 2) liveness.lease.suspect(nowMs);
    if (hasSlept) this.#dueMs = nowMs;
    // The event loop may be blocked for as long again, and the keepalive must not wait for that. One that a timer has
    // just sent is enough.
    this.#renewIfDue(Math.min(blockedMs, nowMs - this.#lastSentMs));
  }

  async #renew(): Promise<void> {
    this.#listener.beforeRenewal();
    const nowMs = this.#environment.clock.nowMs();
    this.#dueMs = nowMs + this.#intervalMs;
    const sessions = [...this.#sessions].filter(
      ({ isAttached, isResuming, liveness }) => (isAttached || isResuming) && !liveness.hasEnded,
    );
    if (sessions.length === 0) return;
    this.#lastSentMs = nowMs;
    const deadline = { atMs: nowMs + this.shortestTtlMs };
    const holds = sessions.flatMap(({ liveness }) => [...liveness.holds]);
    // A hold keeps the session's earlier, shorter TTL until a keepalive has confirmed it.
    for (const { lease } of holds) this.#dueMs = Math.min(this.#dueMs, nowMs + lease.ttlMs * intervalShare);
    const dueMs = this.#dueMs;
    const overflow = holds.splice(wireLimits.maxHoldsPerKeepalive);
    this.#confirmByQuery(overflow, deadline);
    try {
      const { result, sentMs } = await this.#exchange.control(
        'keepalive',
        { leases: sessions.map(({ id }) => id), holds: holds.map(({ ref }) => ref) },
        { label: 'keepalive', deadline, urgent: true, retry: false },
      );
      this.#isFailing = result.leases.length < sessions.length;
      const batchMs = keepaliveBatchMs(this.shortestTtlMs);
      // Members respond to keepalives in batches. Counting from the response keeps the clients of a batch in step,
      // which makes their keepalives about 20% cheaper for the member.
      this.#renewWithin(this.#isFailing ? this.#intervalMs / 4 : this.#intervalMs - batchMs);
      const find = (lease: number): SessionIdentity | undefined => sessions.find(({ id }) => id === lease);
      for (const { lease, ttlMs } of result.leases) {
        if (ttlMs === null) find(lease)?.ended('expired');
        else find(lease)?.liveness.lease.confirm(sentMs);
      }
      for (const index of result.lost) holds[index]?.end(revoked);
      for (const hold of holds) hold.lease.confirm(sentMs);
      // This checks the deadlines, so all of them must have moved first.
      for (const { lease, ttlMs } of result.leases)
        if (ttlMs !== null) find(lease)?.renewed(ttlMs, result.defaultTtlMs, sentMs);
      const tookMs = this.#environment.clock.nowMs() - sentMs;
      this.#lateMs = Math.max(0, tookMs - batchMs - this.#sleepDetector.blockedSince(sentMs));
      if (!this.#isFailing && this.#dueMs === dueMs) this.#dueMs += this.#restMs;
      this.#listener.renewed();
    } catch (error) {
      const maxTtlMs = error instanceof ConclaveError ? Number(error.details['reprievedTtlMs'] ?? 0) : 0;
      this.#isFailing = maxTtlMs === 0;
      if (this.#isFailing) this.#renewWithin(this.#intervalMs / 4);
      for (const { liveness, ttlMs } of sessions) if (ttlMs <= maxTtlMs) liveness.reprieve(nowMs);
    }
  }

  #confirmByQuery(holds: readonly Hold[], deadline: Deadline): void {
    for (let start = 0; start < holds.length; start += limits.maxTxnCompares) {
      void this.#confirmBatch(holds.slice(start, start + limits.maxTxnCompares), deadline);
    }
  }

  /** Confirms the holds with one query. If any of them is lost, bisects the batch to find it. */
  async #confirmBatch(holds: readonly Hold[], deadline: Deadline): Promise<void> {
    const guards = holds.map(({ guard }) => guard);
    try {
      const confirmedMs = await verifyGuards(this.#exchange, guards, deadline);
      if (confirmedMs !== null) {
        for (const hold of holds) hold.lease.confirm(confirmedMs);
      } else if (holds.length > 1) {
        const half = holds.length >> 1;
        await this.#confirmBatch(holds.slice(0, half), deadline);
        await this.#confirmBatch(holds.slice(half), deadline);
      } else {
        const [hold] = holds;
        // A mode change gives the hold a new fence, so a failed guard proves nothing if one overlapped the query.
        if (hold?.isConverting === false && hold.fence === guards[0]?.fence) hold.end(revoked);
      }
    } catch {
      // The deadlines stay as they are, and the next keepalive tries again.
    }
  }
}
