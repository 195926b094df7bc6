import { decodeMetadata, type LeaseId, type LockRequestId, limits } from '@conclave/protocol';
import type { DeadlineChange } from '@conclave/state-machine';
import type { InternalProposer, MemberContext, TtlCallback } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { ReadBarrier } from '../replication/read-barrier.ts';
import { bounds } from '../settings.ts';
import { DeadlineHeap } from './deadline-heap.ts';
import { EarlyRenewals } from './early-renewals.ts';
import type { ExpiryAlarm } from './expiry-alarm.ts';
import { LeaseCheckpoints, type LeaseTime } from './lease-checkpoints.ts';
import { OverdueLeases } from './overdue-leases.ts';

interface LessorDependencies {
  readonly barrier: Pick<ReadBarrier, 'wait'>;
  readonly proposer: InternalProposer;
  readonly expiryAlarm: ExpiryAlarm;
}

/**
 * Returns the longest outage of the leader that a healthy client survives. Clients renew every third of the TTL and
 * retry after a twelfth, so an outage of half the TTL leaves time for one more attempt.
 */
function survivablePauseMs(ttlMs: number): number {
  return ttlMs / 2;
}

/**
 * Tracks the deadlines of leases and lock delays during one term, and proposes their expiry.
 *
 * A TTL is a lower bound. A new leader gives every lease its full TTL again, or its checkpointed remainder. A process
 * pause or a loss of quorum also restarts the TTL of leases whose clients may have been unable to renew. See
 * docs/decisions/expiry-tolerance.md.
 */
export class Lessor {
  readonly #context: MemberContext;
  readonly #term: number;
  readonly #barrier: Pick<ReadBarrier, 'wait'>;
  readonly #proposer: InternalProposer;
  readonly #tickMs: number;
  readonly #ttlsMs = new Map<LeaseId, number>();
  /** When each lease's client last renewed it. A deadline does not tell, because an outage moves it too. */
  readonly #renewedMs = new Map<LeaseId, number>();
  readonly #deadlines = new DeadlineHeap<LeaseId>();
  /** Leases that have left `#deadlines` and wait for their turn to expire. A renewal still saves them. */
  readonly #overdue = new OverdueLeases();
  /** Overdue leases for which leadership is being confirmed. A renewal still saves them. */
  readonly #confirming = new Set<LeaseId>();
  /** Leases whose expiry was proposed, with the renewals that wait for the outcome. */
  readonly #expiring = new Map<LeaseId, (() => void)[]>();
  /** Sessions that had a write proposed before `start`. Their checkpoints are outdated. */
  readonly #touchedBeforeStart = new Set<LeaseId>();
  /** Running lock delays, by `delayKey`. */
  readonly #delays = new Map<string, LockRequestId>();
  readonly #delayDeadlines = new DeadlineHeap<string>();
  readonly #checkpoints: LeaseCheckpoints;
  readonly #early: EarlyRenewals;
  readonly #alarm: ExpiryAlarm;
  #isRunning = false;
  #timer: Cancel | null = null;
  #timerAtMs = Number.POSITIVE_INFINITY;
  #lastTickMs = 0;

  constructor(context: MemberContext, term: number, { barrier, expiryAlarm, proposer }: LessorDependencies) {
    this.#context = context;
    this.#term = term;
    this.#barrier = barrier;
    this.#proposer = proposer;
    this.#tickMs = context.settings.heartbeatMs;
    this.#alarm = expiryAlarm;
    this.#early = new EarlyRenewals(context);
    this.#checkpoints = new LeaseCheckpoints(context, term, this, proposer);
  }

  /** Loads all leases and lock delays. The state must contain every entry of earlier terms. */
  start(previousTermMs: number): void {
    this.#isRunning = true;
    const nowMs = this.#context.clock.nowMs();
    this.#lastTickMs = nowMs;
    const { delays, leases } = this.#context.machine.deadlines();
    for (const { lease, remainingMs, ttlMs } of leases) {
      const leftMs = this.#touchedBeforeStart.has(lease) ? ttlMs : (remainingMs ?? ttlMs);
      this.#track(lease, ttlMs, nowMs + leftMs);
    }
    this.#touchedBeforeStart.clear();
    this.#checkpoints.start(leases, previousTermMs);
    for (const delay of delays) this.#trackDelay(delay, delay.delayMs, nowMs);
    this.#armTimer();
    this.#early.release();
  }

  /** Fails the waiting renewals. A lessor cannot be restarted. */
  stop(): void {
    this.#isRunning = false;
    this.#timer?.();
    for (const lease of this.#expiring.keys()) this.#resumeRenewals(lease);
    this.#checkpoints.stop();
    this.#early.release();
  }

  applied(changes: readonly DeadlineChange[]): void {
    if (changes.length === 0) return;
    const nowMs = this.#context.clock.nowMs();
    for (const change of changes) {
      switch (change.type) {
        case 'leaseGranted':
        case 'leaseExtended':
          this.#track(change.lease, change.ttlMs, nowMs + change.ttlMs);
          this.#checkpoints.track(change.lease, change.ttlMs);
          break;
        case 'leaseEnded':
          this.#forget(change.lease);
          break;
        case 'leasesCheckpointed':
          this.#checkpoints.applied();
          break;
        case 'leaseTtlRestored':
          this.#checkpoints.cleared(change.lease);
          break;
        case 'delayStarted':
          this.#trackDelay(change, change.delayMs, nowMs);
          break;
        case 'delayEnded':
          this.#delays.delete(delayKey(change));
          this.#delayDeadlines.delete(delayKey(change));
      }
    }
    this.#armTimer();
  }

  /**
   * Restarts the TTL of `leases`, after confirming leadership: a deposed leader must not renew (etcd #15247).
   *
   * The TTL starts when the request arrives. The client's timer started at send time, so the client times out first.
   * Before `start`, this may call `reprieve` in place of `done`.
   */
  renew(leases: readonly LeaseId[], done: TtlCallback, reprieve?: () => void): void {
    const arrivedMs = this.#context.clock.nowMs();
    const settle = (): void => {
      if (!this.#isRunning) return done(null);
      // The response waits for the outcome of an expiry, but the other leases must not expire meanwhile.
      const ttlsMs = leases.map((lease) => (this.#expiring.has(lease) ? null : this.#renewOne(lease, arrivedMs)));
      const expiring = leases.map((lease) => this.#expiring.get(lease)).find((waiters) => waiters !== undefined);
      if (expiring !== undefined) return void expiring.push(retry);
      // A checkpoint would let the next leader grant less than this renewal promises, so clear it first.
      const checkpointed = leases.filter((lease) => this.#checkpoints.has(lease));
      if (checkpointed.length === 0) done(ttlsMs);
      else this.#checkpoints.clear(checkpointed, retry);
    };
    const confirm = (): void => this.#barrier.wait((confirmed) => (confirmed ? settle() : done(null)));
    // One entry can end the wait of thousands of renewals. The barrier spreads them over several turns.
    const retry = (): void => (this.#isRunning ? confirm() : done(null));
    if (reprieve === undefined || !this.#early.hold(retry, reprieve)) confirm();
  }

  /** Reports the remaining time of each lease, at least 1 ms, without renewing it. */
  timeToLive(leases: readonly LeaseId[], done: TtlCallback): void {
    this.#barrier.wait((confirmed) => {
      if (!confirmed || !this.#isRunning) return done(null);
      const nowMs = this.#context.clock.nowMs();
      done(
        leases.map((lease) => {
          const time = this.timeOf(lease);
          if (time === undefined) return null;
          return Math.min(time.ttlMs, Math.max(1, Math.floor((time.deadlineMs ?? nowMs) - nowMs)));
        }),
      );
    });
  }

  /**
   * Restarts the TTL for a write that is about to enter the log, whose commit confirms leadership. If the lease's
   * expiry is already in the log, the write fails. If it is still queued, it is dropped.
   */
  touch(lease: LeaseId): void {
    if (this.#isRunning) this.#renewOne(lease, this.#context.clock.nowMs());
    else this.#touchedBeforeStart.add(lease);
  }

  #renewOne(lease: LeaseId, arrivedMs: number): number | null {
    const ttlMs = this.#ttlsMs.get(lease);
    if (ttlMs === undefined) return null;
    this.#renewedMs.set(lease, Math.max(arrivedMs, this.#renewedMs.get(lease) ?? arrivedMs));
    const deadlineMs = arrivedMs + ttlMs;
    if (deadlineMs > (this.#deadlines.deadlineOf(lease) ?? 0)) this.#setDeadline(lease, deadlineMs);
    return ttlMs;
  }

  #track(lease: LeaseId, ttlMs: number, deadlineMs: number): void {
    this.#ttlsMs.set(lease, ttlMs);
    this.#setDeadline(lease, deadlineMs);
  }

  #setDeadline(lease: LeaseId, deadlineMs: number): void {
    this.#overdue.delete(lease);
    this.#deadlines.set(lease, deadlineMs);
  }

  timeOf(lease: LeaseId): LeaseTime | undefined {
    const ttlMs = this.#ttlsMs.get(lease);
    return ttlMs === undefined ? undefined : { ttlMs, deadlineMs: this.#deadlines.deadlineOf(lease) ?? null };
  }

  isRenewedSince(lease: LeaseId, sinceMs: number): boolean {
    return (this.#renewedMs.get(lease) ?? sinceMs) > sinceMs;
  }

  #forget(lease: LeaseId): void {
    this.#renewedMs.delete(lease);
    this.#ttlsMs.delete(lease);
    this.#deadlines.delete(lease);
    this.#overdue.delete(lease);
    this.#confirming.delete(lease);
    this.#checkpoints.forget(lease);
    this.#resumeRenewals(lease);
  }

  #resumeRenewals(lease: LeaseId): void {
    const waiters = this.#expiring.get(lease);
    this.#expiring.delete(lease);
    for (const waiter of waiters ?? []) waiter();
  }

  #trackDelay({ sequence, session }: LockRequestId, delayMs: number, nowMs: number): void {
    const key = delayKey({ session, sequence });
    this.#delays.set(key, { session, sequence });
    this.#delayDeadlines.set(key, nowMs + delayMs);
  }

  #armTimer(): void {
    const dueMs = Math.min(this.#deadlines.nextMs(), this.#delayDeadlines.nextMs());
    const nextTickMs = this.#lastTickMs + this.#tickMs;
    // Leases that the rate limit deferred wait for the next regular tick. An immediate tick would spin.
    const atMs = dueMs <= this.#lastTickMs || this.#overdue.size > 0 ? nextTickMs : Math.min(dueMs, nextTickMs);
    if (!this.#isRunning || atMs === this.#timerAtMs) return;
    this.#timer?.();
    this.#timerAtMs = atMs;
    this.#timer = this.#context.timers.after(Math.max(0, atMs - this.#context.clock.nowMs()), () => {
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      // Read pending input first, so that a renewal that is already in a socket counts.
      this.#context.timers.soon(() => this.#tick());
    });
  }

  /** Runs at least once per heartbeat, so that it detects a process pause before it expires anything. */
  #tick(): void {
    if (!this.#isRunning) return;
    const nowMs = this.#context.clock.nowMs();
    const stalledMs = nowMs - this.#lastTickMs - this.#tickMs;
    this.#lastTickMs = nowMs;
    this.#extendAfterOutage('the event loop stalled', stalledMs);
    for (const key of this.#delayDeadlines.takeDue(nowMs, this.#context.tuning.maxLeasesPerSecond)) this.#endDelay(key);
    const perTick = Math.max(1, Math.floor((this.#context.tuning.maxLeasesPerSecond * this.#tickMs) / 1_000));
    const inFlight = this.#expiring.size + this.#confirming.size;
    for (const lease of this.#deadlines.takeDue(nowMs, bounds.maxOverdueLeasesPerTick)) {
      this.#overdue.add(lease, this.#context.machine.ownerOf(lease) ?? null);
    }
    const due = this.#overdue.take(perTick - inFlight).filter((lease) => !this.#expiring.has(lease));
    if (due.length > 0) this.#expire(due, nowMs);
    this.#checkpoints.tick(this.#tickMs);
    this.#armTimer();
  }

  /** Proposes the expiry of overdue leases once a quorum promptly confirms that this leader could have renewed them. */
  #expire(leases: readonly LeaseId[], startedMs: number): void {
    for (const lease of leases) this.#confirming.add(lease);
    this.#barrier.wait((confirmed) => {
      if (!this.#isRunning) return;
      const nowMs = this.#context.clock.nowMs();
      const tookMs = nowMs - startedMs;
      for (const lease of leases) {
        const ttlMs = this.#ttlsMs.get(lease);
        if (!this.#confirming.delete(lease) || ttlMs === undefined) continue;
        const renewed = this.#deadlines.deadlineOf(lease) !== undefined;
        if (renewed) continue;
        if (confirmed && tookMs <= survivablePauseMs(ttlMs)) this.#proposeExpiry(lease, ttlMs, startedMs);
        else this.#setDeadline(lease, nowMs + ttlMs);
      }
      this.#extendAfterOutage('no majority confirmed this leader', tookMs);
      this.#armTimer();
    });
  }

  /** Takes the time for which a quorum has confirmed this leader. */
  #proposeExpiry(lease: LeaseId, ttlMs: number, confirmedMs: number): void {
    // The expiry deletes the metadata, so only this line can tell afterward which process lost its locks.
    const holder = this.#context.machine.describeLease(lease);
    if (holder !== null && holder.holds > 0) {
      const { holds, metadata, owner: principal } = holder;
      const fields = { session: lease, principal, metadata: decodeMetadata(metadata), holds };
      this.#context.log.info(fields, 'expiring a lock holder');
    }
    this.#expiring.set(lease, []);
    this.#alarm.record(this.#ttlsMs.size, this.#context.clock.nowMs());
    this.#proposer.proposeInternal(() => {
      const isOverdue = this.#deadlines.deadlineOf(lease) === undefined;
      if (isOverdue && !this.isRenewedSince(lease, confirmedMs - ttlMs))
        return { type: 'leaseExpire', lease, term: this.#term };
      // A write of the session has overtaken this command in the queue, and its client counts on a full TTL. If that
      // has passed too, the next expiry needs a confirmation of its own.
      if (isOverdue) this.#setDeadline(lease, this.#context.clock.nowMs());
      this.#resumeRenewals(lease);
      return null;
    });
  }

  /** Confirms leadership first, because a later leader may have given the holder a reprieve. */
  #endDelay(key: string): void {
    this.#barrier.wait((confirmed) => {
      const delay = this.#delays.get(key);
      if (delay === undefined || !this.#isRunning) return;
      if (confirmed) this.#proposer.proposeInternal(() => ({ type: 'lockDelayEnd', ...delay, term: this.#term }));
      else this.#delayDeadlines.set(key, this.#context.clock.nowMs() + this.#tickMs);
    });
  }

  /** Restarts the TTL of every lease whose client may have been unable to renew during an outage. */
  #extendAfterOutage(reason: string, outageMs: number): void {
    if (outageMs <= survivablePauseMs(limits.minTtlMs)) return;
    const nowMs = this.#context.clock.nowMs();
    let extended = 0;
    for (const [lease, ttlMs] of this.#ttlsMs) {
      if (outageMs <= survivablePauseMs(ttlMs) || this.#expiring.has(lease)) continue;
      extended++;
      this.#setDeadline(lease, nowMs + ttlMs);
    }
    this.#context.log.warn(
      { forMs: Math.round(outageMs), leases: extended },
      `${reason}: extending leases with short TTLs`,
    );
  }
}

function delayKey({ sequence, session }: LockRequestId): string {
  return `${session}:${sequence}`;
}
