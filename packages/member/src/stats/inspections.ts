import type { MemberId } from '@conclave/core';
import {
  type ClientDetails,
  decodeStatsQuery,
  decodeStatsResult,
  encodeStatsQuery,
  encodeStatsResult,
  type LockStatsQuery,
  type MemberDetails,
  Permissions,
  ProtocolError,
  type SnapshotDelivery,
  type StatsResult,
  statsLimits,
} from '@conclave/protocol';
import type { Viewer } from '../access/visibility.ts';
import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { Packed, PeerRequestId } from '../peers/messages.ts';
import type { Peers } from '../peers/peers.ts';
import type { Replication } from '../replication/replication.ts';
import type { RequestService } from '../service/request-service.ts';
import { bounds } from '../settings.ts';
import type { AlarmMonitor } from './alarm-monitor.ts';
import type { LockStats } from './locks/lock-stats.ts';

interface InspectionSources {
  readonly peers: Peers;
  readonly replication: Replication;
  readonly service: Pick<RequestService, 'clients'>;
  readonly locks: LockStats;
  readonly alarmMonitor: Pick<AlarmMonitor, 'alarms'>;
}

type Inspection = Packed<'inspect' | 'inspectSnapshots' | 'inspectLocks'>;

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
  readonly #startedMs: number;
  /** Monotonic time by which all peers that are up have reported. */
  readonly #reportsDueMs: number;
  readonly #pending = new Map<PeerRequestId, PendingInspection>();
  /** Requests in flight, by type and member. Concurrent callers share one request. */
  readonly #shared = new Map<string, Promise<StatsResult>>();
  /** Lock queries go to a peer one at a time, because its admission does not limit them. Ours bounds the queue. */
  #lockQueries: Promise<unknown> = Promise.resolve();
  /** Each principal's last lock query. Only its oldest is in `#lockQueries`, so that principals take turns. */
  readonly #lastLockQueries = new Map<string | null, Promise<StatsResult>>();
  /** Cached, because collecting details is slow with thousands of connections. */
  #details: { readonly untilMs: number; readonly details: MemberDetails } | null = null;

  constructor(context: MemberContext, sources: InspectionSources) {
    this.#context = context;
    this.#sources = sources;
    this.#id = context.settings.id;
    this.#startedMs = context.clock.wallMs();
    this.#reportsDueMs = context.clock.nowMs() + bounds.inspectionTimeoutMs;
    const { messenger } = sources.peers;
    messenger.on('inspect', (from, { request }) =>
      this.#respond(from, request, { about: 'member', details: this.#localDetails() }),
    );
    messenger.on('inspectSnapshots', (from, { request }) => {
      void sources.replication.snapshotSender
        .deliveries()
        .then((deliveries) => this.#respond(from, request, { about: 'snapshots', deliveries }));
    });
    messenger.on('inspectLocks', (from, { grants, principal, query, request }) => {
      const viewer = { principal, permissions: new Permissions(grants) };
      this.#respond(from, request, this.#localLocks(viewer, decodeStatsQuery(query) as LockStatsQuery));
    });
    messenger.on('inspected', (_, message) => this.#handleResponse(message));
  }

  /** Returns the details of `member`, or of this member if it is `null`. Rejects with `ProtocolError`. */
  async inspect(member: MemberId | null): Promise<MemberDetails> {
    const { membership } = this.#sources.peers;
    if (member === null || member === this.#id) return this.#localDetails();
    const isKnown = membership.directory.members.some(({ id }) => id === member);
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

  /**
   * Answers from the member that has counted for the longest time, so that the answer does not depend on who is asked.
   * Members that have counted since the same command have the same figures.
   */
  locks(viewer: Viewer, query: LockStatsQuery): StatsResult | Promise<StatsResult> {
    const isReplicated = query.about === 'episodes' || query.about === 'recentEpisodes';
    const isLocal = isReplicated || (!this.#awaitsReports && this.#longestCounting() === null);
    if (isLocal) return this.#localLocks(viewer, query);
    const forward = async (): Promise<StatsResult> => this.#forwardLocks(viewer, query);
    const enqueue = async (): Promise<StatsResult> => {
      // By the time that a peer has failed to respond, the choice may be another one.
      const answer = this.#lockQueries.then(async () => forward().catch(forward));
      this.#lockQueries = answer.catch(() => {});
      return answer;
    };
    const { principal } = viewer;
    const result = this.#lastLockQueries.get(principal)?.then(enqueue, enqueue) ?? enqueue();
    this.#lastLockQueries.set(principal, result);
    return result.finally(() => {
      if (this.#lastLockQueries.get(principal) === result) this.#lastLockQueries.delete(principal);
    });
  }

  async #forwardLocks(viewer: Viewer, query: LockStatsQuery): Promise<StatsResult> {
    const { settings, timers } = this.#context;
    while (this.#awaitsReports) await new Promise<void>((resolve) => timers.after(settings.heartbeatMs, resolve));
    const member = this.#longestCounting();
    if (member === null) return this.#localLocks(viewer, query);
    const fields = { query: encodeStatsQuery(query), principal: viewer.principal, grants: viewer.permissions.grants };
    return this.#send(member, (request) => ({ type: 'inspectLocks', request, ...fields }));
  }

  /** Whether this member has just restarted, and does not know yet how long each of its peers has counted. */
  get #awaitsReports(): boolean {
    const { locks, peers, replication } = this.#sources;
    if (locks.sinceMs === 0 || this.#context.clock.nowMs() >= this.#reportsDueMs) return false;
    return peers.membership.directory.members.some(({ id }) => replication.reports.get(id) === null);
  }

  /** Returns `null` unless a peer that is up to date has counted for longer than this member. */
  #longestCounting(): MemberId | null {
    const { locks, peers, replication } = this.#sources;
    let best: { readonly id: MemberId | null; readonly sinceMs: number } = { id: null, sinceMs: locks.sinceMs };
    for (const { id } of peers.membership.directory.members) {
      const report = id === this.#id ? null : replication.reports.get(id);
      if (report !== null && report.lockStatsSinceMs < best.sinceMs && replication.reports.isCaughtUp(report))
        best = { id, sinceMs: report.lockStatsSinceMs };
    }
    return best.id;
  }

  #localLocks(viewer: Viewer, query: LockStatsQuery): StatsResult {
    const { locks } = this.#sources;
    if (query.about === 'episodes') return locks.episodes(viewer, query);
    if (query.about === 'recentEpisodes') return locks.recentEpisodes(viewer, query);
    return query.about === 'topLocks' ? locks.top(viewer, query) : locks.activity(viewer, query);
  }

  async #request(member: MemberId, type: 'inspect' | 'inspectSnapshots'): Promise<StatsResult> {
    const query = `${type} ${member}`;
    return this.#shared.getOrInsertComputed(query, () =>
      this.#send(member, (request) => ({ type, request })).finally(() => this.#shared.delete(query)),
    );
  }

  async #send(member: MemberId, build: (request: PeerRequestId) => Inspection): Promise<StatsResult> {
    const { messenger } = this.#sources.peers;
    const { timers } = this.#context;
    return new Promise((resolve, reject) => {
      const request = messenger.nextRequestId();
      const message = `member ${member} did not respond to member ${this.#id}`;
      const cancelTimeout = timers.after(bounds.inspectionTimeoutMs, () =>
        this.#take(request)?.reject(new ProtocolError('UNAVAILABLE', message)),
      );
      this.#pending.set(request, { resolve, reject, cancelTimeout });
      messenger.send(member, build(request));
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
      alarms: this.#sources.alarmMonitor.alarms,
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
