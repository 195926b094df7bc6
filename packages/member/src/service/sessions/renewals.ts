import type { MemberId } from '@conclave/core';
import { IdMap } from '@conclave/formats';
import type { HoldRef, LeaseId } from '@conclave/protocol';
import type { StateMachine } from '@conclave/state-machine';
import type { Leadership, LocalLeader, MemberContext, TtlCallback } from '../../component.ts';
import type { Cancel, Channel, Timers } from '../../environment.ts';
import type { Packed, PeerRequestId } from '../../peers/messages.ts';
import { channelOf, type PeerMessenger } from '../../peers/messenger.ts';
import type { Tuning } from '../../tuning.ts';

/** Like `TtlCallback`. `lost` has the positions of the holds that have ended. `EarlyRenewals` explains a reprieve. */
export type RenewalCallback = (
  ttlsMs: Parameters<TtlCallback>[0],
  lost: readonly number[],
  isReprieve?: boolean,
) => void;

type Renewal = Pick<Packed<'renew'>, 'holds' | 'isReadOnly' | 'leases'>;

interface InFlight {
  readonly done: RenewalCallback;
  readonly cancelTimeout: Cancel;
}

/**
 * Routes lease renewals to the leader's lessor. The leader also checks the holds, so that a follower's clients keep
 * their locks however far it lags.
 *
 * Each request is a message of its own, because the lessor may hold one back until a lease's expiry is decided. The
 * messages of one turn still share a frame and a round of heartbeats.
 */
export class Renewals {
  readonly #machine: Pick<StateMachine, 'isHeld' | 'revision'>;
  readonly #messenger: PeerMessenger;
  readonly #timers: Timers;
  readonly #tuning: Tuning;
  readonly #inFlight = new IdMap<InFlight>();
  #leaderId: MemberId | null = null;
  #localLeader: LocalLeader | null = null;
  /** Set in the first seconds without a leader. Refusals and retries would take the time that the election needs. */
  #election: { readonly waiting: (() => void)[]; readonly cancelTimeout: Cancel } | null = null;
  #isStopped = false;

  constructor({ machine, timers, tuning }: MemberContext, messenger: PeerMessenger) {
    this.#machine = machine;
    this.#messenger = messenger;
    this.#timers = timers;
    this.#tuning = tuning;
    messenger.on('renew', (peer, message) => this.#handleRequest(peer, message));
    messenger.on('renewed', (_, { isReprieve, lost, request, ttlsMs }) =>
      this.#settle(request, ttlsMs, lost, isReprieve === true),
    );
  }

  /** Whether there is a leader, or an election that has only just begun. */
  get expectsLeader(): boolean {
    return this.#leaderId !== null || this.#election !== null;
  }

  renew(leases: readonly LeaseId[], holds: readonly HoldRef[], done: RenewalCallback): void {
    this.#send({ isReadOnly: false, leases, holds }, done);
  }

  /** Queries the remaining time of each lease. */
  timeToLive(leases: readonly LeaseId[], done: TtlCallback): void {
    this.#send({ isReadOnly: true, leases, holds: [] }, done);
  }

  #send(renewal: Renewal, done: RenewalCallback): void {
    if (this.#election !== null) return void this.#election.waiting.push(() => this.#send(renewal, done));
    if (this.#isStopped || this.#leaderId === null) return done(null, []);
    if (this.#localLeader !== null) return this.#callLessor(renewal, done);
    const request = this.#messenger.nextRequestId();
    const cancelTimeout = this.#timers.after(this.#tuning.renewalTimeoutMs, () => this.#settle(request, null, []));
    this.#inFlight.set(request, { done, cancelTimeout });
    this.#messenger.send(this.#leaderId, { type: 'renew', request, ...renewal });
  }

  #handleRequest(peer: MemberId, message: Packed<'renew'>): void {
    const { request } = message;
    this.#callLessor(message, (ttlsMs, lost, isReprieve) =>
      this.#messenger.send(peer, { type: 'renewed', request, ttlsMs, lost, isReprieve: isReprieve ?? false }),
    );
  }

  /** The lessor responds behind a read barrier that began after this call, which makes the check linearizable. */
  #callLessor({ holds, isReadOnly, leases }: Renewal, done: RenewalCallback): void {
    const respond: TtlCallback = (ttlsMs) => done(ttlsMs, ttlsMs === null ? [] : this.#findLost(holds));
    if (this.#localLeader === null) respond(null);
    else if (isReadOnly) this.#localLeader.lessor.timeToLive(leases, respond);
    else
      this.#localLeader.lessor.renew(leases, respond, () =>
        done(null, [], !holds.some((hold) => this.#hasEnded(hold))),
      );
  }

  /** A new leader may not have applied the latest grants yet. */
  #hasEnded(hold: HoldRef): boolean {
    return hold.fence <= this.#machine.revision && !this.#machine.isHeld(hold);
  }

  #findLost(holds: readonly HoldRef[]): number[] {
    return holds.flatMap((hold, position) => (this.#machine.isHeld(hold) ? [] : position));
  }

  leadershipChanged({ leaderId, local }: Leadership): void {
    if (leaderId === null && this.#leaderId !== null && !this.#isStopped) {
      const cancelTimeout = this.#timers.after(this.#tuning.renewalTimeoutMs, () => this.#endElection());
      this.#election = { waiting: [], cancelTimeout };
    }
    this.#leaderId = leaderId;
    this.#localLeader = local;
    this.#failInFlight();
    if (leaderId !== null) this.#endElection();
  }

  #endElection(): void {
    const election = this.#election;
    this.#election = null;
    election?.cancelTimeout();
    for (const send of election?.waiting ?? []) send();
  }

  leaderDisconnected(channel: Channel): void {
    if (channel === channelOf('renew')) this.#failInFlight();
  }

  #failInFlight(): void {
    for (const [request] of this.#inFlight.entries()) this.#settle(request, null, []);
  }

  stop(): void {
    this.#isStopped = true;
    this.#failInFlight();
    this.#endElection();
  }

  #settle(request: PeerRequestId, ...result: Parameters<RenewalCallback>): void {
    const sent = this.#inFlight.delete(request);
    if (sent === undefined) return;
    sent.cancelTimeout();
    sent.done(...result);
  }
}
