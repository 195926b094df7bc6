import type { MemberId } from '@conclave/core';
import { IdMap, type LeaseId } from '@conclave/protocol';
import type { Leadership, LocalLeader, MemberContext, TtlCallback } from '../../component.ts';
import type { Cancel, Channel, Timers } from '../../environment.ts';
import type { Packed, PeerRequestId } from '../../peers/messages.ts';
import { channelOf, type PeerMessenger } from '../../peers/messenger.ts';
import type { Tuning } from '../../tuning.ts';

interface InFlight {
  readonly done: TtlCallback;
  readonly cancelTimeout: Cancel;
}

/**
 * Routes lease renewals to the leader's lessor.
 *
 * Each request is a message of its own, because the lessor may hold one back until a lease's expiry is decided. The
 * messages of one turn still share a frame and a round of heartbeats.
 */
export class Renewals {
  readonly #messenger: PeerMessenger;
  readonly #timers: Timers;
  readonly #tuning: Tuning;
  readonly #inFlight = new IdMap<InFlight>();
  #leaderId: MemberId | null = null;
  #localLeader: LocalLeader | null = null;
  #isStopped = false;

  constructor({ timers, tuning }: MemberContext, messenger: PeerMessenger) {
    this.#messenger = messenger;
    this.#timers = timers;
    this.#tuning = tuning;
    messenger.on('renew', (peer, message) => this.#handleRequest(peer, message));
    messenger.on('renewed', (_, { request, ttlsMs }) => this.#settle(request, ttlsMs));
  }

  renew(leases: readonly LeaseId[], done: TtlCallback): void {
    this.#send(leases, false, done);
  }

  /** Queries the remaining time of each lease. */
  timeToLive(leases: readonly LeaseId[], done: TtlCallback): void {
    this.#send(leases, true, done);
  }

  #send(leases: readonly LeaseId[], isReadOnly: boolean, done: TtlCallback): void {
    if (this.#isStopped || this.#leaderId === null) return done(null);
    if (this.#localLeader !== null) return this.#callLessor(leases, isReadOnly, done);
    const request = this.#messenger.nextRequestId();
    const cancelTimeout = this.#timers.after(this.#tuning.renewalTimeoutMs, () => this.#settle(request, null));
    this.#inFlight.set(request, { done, cancelTimeout });
    this.#messenger.send(this.#leaderId, { type: 'renew', request, isReadOnly, leases });
  }

  #handleRequest(peer: MemberId, { leases, isReadOnly, request }: Packed<'renew'>): void {
    this.#callLessor(leases, isReadOnly, (ttlsMs) => this.#messenger.send(peer, { type: 'renewed', request, ttlsMs }));
  }

  #callLessor(leases: readonly LeaseId[], isReadOnly: boolean, done: TtlCallback): void {
    if (this.#localLeader === null) done(null);
    else if (isReadOnly) this.#localLeader.lessor.timeToLive(leases, done);
    else this.#localLeader.lessor.renew(leases, done);
  }

  leadershipChanged({ leaderId, local }: Leadership): void {
    this.#leaderId = leaderId;
    this.#localLeader = local;
    this.#failInFlight();
  }

  leaderDisconnected(channel: Channel): void {
    if (channel === channelOf('renew')) this.#failInFlight();
  }

  #failInFlight(): void {
    for (const [request] of this.#inFlight.entries()) this.#settle(request, null);
  }

  stop(): void {
    this.#isStopped = true;
    this.#failInFlight();
  }

  #settle(request: PeerRequestId, ttlsMs: readonly (number | null)[] | null): void {
    const sent = this.#inFlight.delete(request);
    if (sent === undefined) return;
    sent.cancelTimeout();
    sent.done(ttlsMs);
  }
}
