import { EntryKind } from '@conclave/core';
import type { VirtualScheduler } from '@conclave/member/in-memory';
import { assertInvariant } from '../../violation.ts';
import type { MemberHost } from '../host.ts';
import type { LockHistory } from '../lock-history.ts';
import type { Claim, MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/**
 * No client trusts a session or hold beyond the earliest time at which the present leader, or one elected right now,
 * could end it. This fails as soon as a promise is too long, without the further faults that make two holders overlap.
 * Durations on different clocks are compared directly, because the client's safety margin must cover the drift.
 */
export class CoveredClaims implements MemberObserver {
  readonly name = 'claims are covered';
  readonly #scheduler: VirtualScheduler;
  readonly #hosts: readonly MemberHost[];
  readonly #history: LockHistory;
  readonly #trustedUntilMs = new Map<Claim, number>();
  /** The time that a new leader would give each checkpointed lease. */
  readonly #checkpoints = new Map<number, number | null>();
  readonly #expiredAtMs = new Map<number, number>();
  /** When each lock delay can end, by `session/sequence`. */
  readonly #delayEndsMs = new Map<string, number>();
  /** The leader of the last applied entry's term. A deposed one can expire nothing. */
  #leader: MemberHost | undefined;
  #term = 0;

  constructor(scheduler: VirtualScheduler, hosts: readonly MemberHost[], history: LockHistory) {
    this.#scheduler = scheduler;
    this.#hosts = hosts;
    this.#history = history;
  }

  onTrust(claim: Claim, forMs: number): void {
    this.#trustedUntilMs.set(claim, this.#scheduler.now + forMs);
    this.#check(claim, forMs);
  }

  onApply({ applied: { deadlines }, atMs, command, entry }: AppliedCommand): void {
    this.#term = entry.term;
    if (entry.kind === EntryKind.Noop)
      this.#leader = this.#hosts.find(({ isLeader, member }) => isLeader && member?.raft.term === entry.term);
    else if (deadlines.length === 0) return;
    const operation = command?.operation;
    for (const change of deadlines) {
      if (change.type === 'leasesCheckpointed' && operation?.type === 'leaseCheckpoint')
        for (const { lease, remainingMs } of operation.leases) this.#checkpoints.set(lease, remainingMs);
      if (change.type === 'leaseTtlRestored' || change.type === 'leaseEnded') this.#checkpoints.delete(change.lease);
      if (change.type === 'leaseEnded' && operation?.type === 'leaseExpire') this.#expiredAtMs.set(change.lease, atMs);
      if (change.type === 'delayStarted')
        this.#delayEndsMs.set(`${change.session}/${change.sequence}`, atMs + change.delayMs);
    }
    for (const [claim, untilMs] of this.#trustedUntilMs) {
      if (claim.signal.aborted || untilMs <= atMs) this.#trustedUntilMs.delete(claim);
      else this.#check(claim, untilMs - atMs);
    }
  }

  #check({ client, sequence, session }: Claim, forMs: number): void {
    const { now } = this.#scheduler;
    const assertWithin = (limitMs: number | null | undefined, reason: string): void =>
      assertInvariant(forMs <= (limitMs ?? Number.POSITIVE_INFINITY), this.name, () => {
        const subject = sequence === null ? `session ${session}` : `hold ${session}:${sequence}`;
        return `${client.name} trusts ${subject} for ${Math.ceil(forMs)} ms, but ${reason} in ${limitMs?.toFixed(0)} ms`;
      });
    const timeUntil = (atMs: number | undefined): number => (atMs ?? Number.POSITIVE_INFINITY) - now;
    assertWithin(timeUntil(this.#expiredAtMs.get(session)), 'the session expires');
    assertWithin(this.#checkpoints.get(session), 'a new leader would expire the session');
    // Its successor can give a reprieve before it has applied an entry.
    const isDeposed = this.#hosts.some(({ member }) => (member?.raft.term ?? 0) > this.#term);
    if (!isDeposed) assertWithin(this.#leader?.leaseLeftMs(session), 'the leader expires the session');
    if (sequence !== null && this.#history.request(session, sequence)?.unprotected === false)
      assertWithin(timeUntil(this.#delayEndsMs.get(`${session}/${sequence}`)), 'its lock delay ends');
  }
}
