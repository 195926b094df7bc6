import type { MemberId } from '@conclave/core';
import {
  type ClientDetails,
  decodeStatsResult,
  encodeStatsResult,
  type MemberDetails,
  ProtocolError,
  type SnapshotDelivery,
  type StatsResult,
  statsLimits,
} from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { Packed, PeerRequestId } from '../peers/messages.ts';
import type { Peers } from '../peers/peers.ts';
import type { Replication } from '../replication/replication.ts';
import type { RequestService } from '../service/request-service.ts';
import { bounds } from '../settings.ts';
import type { AlarmMonitor } from './alarm-monitor.ts';

interface InspectionSources {
  readonly peers: Peers;
  readonly replication: Replication;
  readonly service: Pick<RequestService, 'clients'>;
}

interface PendingInspection {
  readonly resolve: (result: StatsResult) => void;
  readonly reject: (error: ProtocolError) => void;
  readonly cancelTimeout: Cancel;
}

/** Fetches member-local details, such as the list of clients, from any member of the cluster. */
export class Inspections {
  readonly #context: MemberContext;
  readonly #sources: InspectionSources;
  readonly #id: MemberId;
  readonly #alarmMonitor: Pick<AlarmMonitor, 'alarms'>;
  readonly #startedMs: number;
  readonly #pending = new Map<PeerRequestId, PendingInspection>();
  /** Requests in flight, by type and member. Concurrent callers share one request. */
  readonly #shared = new Map<string, Promise<StatsResult>>();
  /** Cached, because collecting details is slow with thousands of connections. */
  #details: { readonly untilMs: number; readonly details: MemberDetails } | null = null;

  constructor(context: MemberContext, sources: InspectionSources, alarmMonitor: Pick<AlarmMonitor, 'alarms'>) {
    this.#context = context;
    this.#sources = sources;
    this.#id = context.settings.id;
    this.#alarmMonitor = alarmMonitor;
    this.#startedMs = context.clock.wallMs();
    const { messenger } = sources.peers;
    messenger.on('inspect', (from, { request }) =>
      this.#respond(from, request, { about: 'member', details: this.#localDetails() }),
    );
    messenger.on('inspectSnapshots', (from, { request }) => {
      void sources.replication.snapshotSender
        .deliveries()
        .then((deliveries) => this.#respond(from, request, { about: 'snapshots', deliveries }));
    });
    messenger.on('inspected', (_, message) => this.#handleResponse(message));
  }

  /** Returns the details of `member`, or of this member if it is `null`. Rejects with `ProtocolError`. */
  async inspect(member: MemberId | null): Promise<MemberDetails> {
    const { membership } = this.#sources.peers;
    if (member === null || member === this.#id) return this.#localDetails();
    const isKnown = membership.directory.participants.some(({ id }) => id === member);
    if (!isKnown) throw new ProtocolError('NOT_FOUND', `there is no member ${member}`);
    const result = await this.#request(member, 'inspect');
    return result.about === 'member' ? result.details : throwUnexpected(member, result);
  }

  /** Returns the progress of the snapshots that the leader is sending. Rejects with `ProtocolError`. */
  async snapshots(): Promise<readonly SnapshotDelivery[]> {
    const { leader } = this.#context.raft.status();
    if (leader === null) return [];
    if (leader === this.#id) return this.#sources.replication.snapshotSender.deliveries();
    const result = await this.#request(leader, 'inspectSnapshots');
    return result.about === 'snapshots' ? result.deliveries : throwUnexpected(leader, result);
  }

  async #request(member: MemberId, type: 'inspect' | 'inspectSnapshots'): Promise<StatsResult> {
    const query = `${type} ${member}`;
    const result = this.#shared.get(query) ?? this.#send(member, type).finally(() => this.#shared.delete(query));
    this.#shared.set(query, result);
    return result;
  }

  async #send(member: MemberId, type: 'inspect' | 'inspectSnapshots'): Promise<StatsResult> {
    const { messenger } = this.#sources.peers;
    const { timers } = this.#context;
    return new Promise((resolve, reject) => {
      const request = messenger.nextRequestId();
      const message = `member ${member} did not respond to member ${this.#id}`;
      const cancelTimeout = timers.after(bounds.inspectionTimeoutMs, () =>
        this.#take(request)?.reject(new ProtocolError('UNAVAILABLE', message)),
      );
      this.#pending.set(request, { resolve, reject, cancelTimeout });
      messenger.send(member, { type, request });
    });
  }

  #respond(to: MemberId, request: PeerRequestId, result: StatsResult): void {
    this.#sources.peers.messenger.send(to, { type: 'inspected', request, result: encodeStatsResult(result) });
  }

  #handleResponse({ result: bytes, request }: Packed<'inspected'>): void {
    const pending = this.#take(request);
    try {
      pending?.resolve(decodeStatsResult(bytes));
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      pending?.reject(new ProtocolError('UNAVAILABLE', `cannot decode the member's response: ${error.message}`));
    }
  }

  stop(): void {
    const stopping = new ProtocolError('UNAVAILABLE', 'this member is stopping');
    for (const request of this.#pending.keys()) this.#take(request)?.reject(stopping);
  }

  #take(request: PeerRequestId): PendingInspection | undefined {
    const pending = this.#pending.get(request);
    this.#pending.delete(request);
    pending?.cancelTimeout();
    return pending;
  }

  #localDetails(): MemberDetails {
    const nowMs = this.#context.clock.nowMs();
    if (this.#details === null || this.#details.untilMs <= nowMs) {
      this.#details = { untilMs: nowMs + bounds.statsCacheMs, details: this.#collect() };
    }
    return this.#details.details;
  }

  #collect(): MemberDetails {
    const { clients } = this.#sources.service;
    return {
      member: this.#id,
      runtime: this.#context.host?.runtime ?? '',
      startedMs: this.#startedMs,
      connections: clients.length,
      clients: clients.toSorted(byRelevance).slice(0, statsLimits.maxClientDetails),
      alarms: this.#alarmMonitor.alarms,
    };
  }
}

function throwUnexpected(member: MemberId, { about }: StatsResult): never {
  throw new ProtocolError('UNAVAILABLE', `member ${member} sent an unexpected response of type ${about}`);
}

/** Sorts slow clients first, then those with the most watches and sessions. */
function byRelevance(a: ClientDetails, b: ClientDetails): number {
  return (
    b.revisionsBehind - a.revisionsBehind ||
    b.bufferedBytes - a.bufferedBytes ||
    b.watches + b.sessions - (a.watches + a.sessions) ||
    a.sinceMs - b.sinceMs
  );
}
