import type { MemberId } from '@conclave/core';
import { IdMap, type LeaseId } from '@conclave/protocol';
import type { Leadership, LocalLeader, MemberContext, TtlCallback } from '../../component.ts';
import type { Cancel, Channel, Timers } from '../../environment.ts';
import { channelOf, type PeerLinks } from '../../peers/links.ts';
import type { Packed, PeerRequestId } from '../../peers/messages.ts';
import { bounds } from '../../settings.ts';

interface Waiter {
  readonly leases: readonly LeaseId[];
  readonly done: TtlCallback;
}

interface InFlight {
  readonly waiters: readonly Waiter[];
  readonly cancelTimeout: Cancel;
}

/** Routes lease renewals to the leader's lessor. The renewals of one turn travel in one message. */
export class Renewals {
  readonly #links: PeerLinks;
  readonly #timers: Timers;
  #batch: Waiter[] = [];
  readonly #inFlight = new IdMap<InFlight>();
  #leaderId: MemberId | null = null;
  #localLeader: LocalLeader | null = null;
  #isStopped = false;

  constructor({ timers }: MemberContext, links: PeerLinks) {
    this.#links = links;
    this.#timers = timers;
    links.on('renew', (peer, message) => this.#handleRequest(peer, message));
    links.on('renewed', (_, { request, ttlsMs }) => this.#settle(request, ttlsMs));
  }

  renew(leases: readonly LeaseId[], done: TtlCallback): void {
    if (this.#isStopped) return done(null);
    this.#batch.push({ leases, done });
    if (this.#batch.length === 1) this.#timers.soon(() => this.#sendBatch());
  }

  /** Queries the remaining time of each lease. These requests are rare, so they are not batched. */
  timeToLive(leases: readonly LeaseId[], done: TtlCallback): void {
    if (this.#isStopped) return done(null);
    this.#send([{ leases, done }], true);
  }

  #sendBatch(): void {
    const waiters = this.#batch;
    this.#batch = [];
    let group: Waiter[] = [];
    let leases = 0;
    for (const waiter of waiters) {
      if (leases > 0 && leases + waiter.leases.length > bounds.maxLeasesPerRenewal) {
        this.#send(group, false);
        group = [];
        leases = 0;
      }
      group.push(waiter);
      leases += waiter.leases.length;
    }
    if (group.length > 0) this.#send(group, false);
  }

  #send(waiters: readonly Waiter[], isReadOnly: boolean): void {
    const leases = waiters.flatMap((waiter) => waiter.leases);
    if (this.#localLeader !== null) {
      this.#callLessor(leases, isReadOnly, (ttlsMs) => distribute(waiters, ttlsMs));
    } else if (this.#leaderId === null) {
      distribute(waiters, null);
    } else {
      const request = this.#links.nextRequestId();
      const cancelTimeout = this.#timers.after(bounds.renewalTimeoutMs, () => this.#settle(request, null));
      this.#inFlight.set(request, { waiters, cancelTimeout });
      this.#links.send(this.#leaderId, { type: 'renew', request, isReadOnly, leases });
    }
  }

  #handleRequest(peer: MemberId, { leases, isReadOnly, request }: Packed<'renew'>): void {
    this.#callLessor(leases, isReadOnly, (ttlsMs) => this.#links.send(peer, { type: 'renewed', request, ttlsMs }));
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

  leaderLinkLost(channel: Channel): void {
    if (channel === channelOf('renew')) this.#failInFlight();
  }

  #failInFlight(): void {
    for (const [request] of this.#inFlight.entries()) this.#settle(request, null);
  }

  stop(): void {
    this.#isStopped = true;
    const batch = this.#batch;
    this.#batch = [];
    distribute(batch, null);
    this.#failInFlight();
  }

  #settle(request: PeerRequestId, ttlsMs: readonly (number | null)[] | null): void {
    const sent = this.#inFlight.delete(request);
    if (sent === undefined) return;
    sent.cancelTimeout();
    distribute(sent.waiters, ttlsMs);
  }
}

function distribute(waiters: readonly Waiter[], ttlsMs: readonly (number | null)[] | null): void {
  let offset = 0;
  for (const { done, leases } of waiters) {
    done(ttlsMs === null ? null : ttlsMs.slice(offset, offset + leases.length));
    offset += leases.length;
  }
}
