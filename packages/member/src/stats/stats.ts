import type { MemberId } from '@conclave/core';
import {
  type Alarm,
  type ClusterStatus,
  countVoters,
  decodeStatsUpdate,
  encodeStatsUpdate,
  type LockStatsQuery,
  type MemberSample,
  type MemberStats,
  ProtocolError,
  type StatsResult,
  type StatsSpan,
  type StatsUpdate,
  statsLimits,
  statsSpans,
} from '@conclave/protocol';
import { estimateMemory, type QuotaGauge } from '@conclave/state-machine';
import type { Viewer } from '../access/visibility.ts';
import type { Admission } from '../admission/admission.ts';
import type { MemoryController } from '../admission/memory-controller.ts';
import type { Task } from '../admission/scheduler.ts';
import type { Component, Leadership, MemberContext } from '../component.ts';
import type { Cancel, Host } from '../environment.ts';
import type { LeaderRole } from '../leader/leader.ts';
import type { Meters } from '../meters.ts';
import type { Peers } from '../peers/peers.ts';
import type { Repairs } from '../repair/repairs.ts';
import type { Replication } from '../replication/replication.ts';
import { contentsOf, type StateContents } from '../replication/restore.ts';
import { configuredCapacity, putShare } from '../replication/state-capacity.ts';
import type { ClusterStatsQuery, StatsService } from '../service/admin-requests.ts';
import type { RequestService } from '../service/request-service.ts';
import type { ServiceClient } from '../service/service-client.ts';
import { AlarmMonitor } from './alarm-monitor.ts';
import { describeCluster } from './cluster-status.ts';
import { IncidentRecorder } from './incident-recorder.ts';
import { Inspections } from './inspections.ts';
import { LeaderChanges } from './leader-changes.ts';
import { EpisodeRecorder } from './locks/episode-recorder.ts';
import { LockStats } from './locks/lock-stats.ts';
import { type Gauges, Sampler } from './sampler.ts';

/** The components that statistics are collected from. */
interface StatsSources {
  readonly peers: Peers;
  readonly replication: Replication;
  readonly admission: Admission;
  readonly service: RequestService;
  readonly leaderRole: LeaderRole;
  readonly memory: MemoryController | undefined;
  readonly repairs: Repairs;
}

export type Counts = Pick<Gauges, 'connections' | 'sessions' | 'watches' | 'pending'>;

type Samples = Record<StatsSpan, MemberSample[]>;
type ReadonlySamples = Readonly<Record<StatsSpan, readonly MemberSample[]>>;

const spans: readonly StatsSpan[] = ['minutes', 'hours', 'day'];
/** A voter with one of these alarms does not help to commit writes. */
const failureAlarms = new Set(['memberDown', 'dataLost', 'diskStalled']);
const noSamples: ReadonlySamples = { minutes: [], hours: [], day: [] };

/**
 * Status, samples and alarms of the whole cluster.
 *
 * Each member samples itself once a second and broadcasts the result, a few hundred bytes. Any member can therefore
 * show the history of all others, including those that are down.
 */
export class Stats implements Component, StatsService {
  readonly leaderChanges: LeaderChanges = new LeaderChanges();
  readonly alarmMonitor: AlarmMonitor;
  readonly incidents: IncidentRecorder;
  readonly locks: LockStats;
  readonly #episodes: EpisodeRecorder;
  readonly #inspections: Inspections;
  readonly #context: MemberContext;
  readonly #sources: StatsSources;
  readonly #samplers: ReadonlyMap<StatsSpan, Sampler>;
  readonly #samples = new Map<number, Samples>();
  /** Samples that subscribers have not received yet. */
  readonly #unpublished = new Map<number, Samples>();
  readonly #alarms = new Map<number, MemberStats['alarms']>();
  readonly #subscribers = new Set<ServiceClient>();
  readonly #sender: Task;
  /** The latest update, and the subscribers that have not received it yet. */
  #outgoing: { readonly update: Uint8Array; readonly to: ServiceClient[] } = { update: new Uint8Array(), to: [] };
  #contents: StateContents | null = null;
  #timer: Cancel | null = null;
  #leaderId: MemberId | null = null;

  constructor(context: MemberContext, sources: StatsSources) {
    this.#context = context;
    this.#sources = sources;
    this.locks = new LockStats(context);
    this.#episodes = new EpisodeRecorder(context, {
      leaderRole: sources.leaderRole,
      proposer: sources.service.writes.proposer,
    });
    this.locks.onHarm = (harmful, all) => this.#episodes.count(harmful, all);
    this.locks.onCleared = (prefix) => this.#episodes.forget(prefix);
    sources.replication.reports.lockStatsSinceMs = () => this.locks.sinceMs;
    this.alarmMonitor = new AlarmMonitor(context, sources);
    this.incidents = new IncidentRecorder(context, {
      leaderRole: sources.leaderRole,
      reports: sources.replication.reports,
      proposer: sources.service.writes.proposer,
      leaderChanges: this.leaderChanges,
    });
    this.#inspections = new Inspections(context, { ...sources, locks: this.locks, alarmMonitor: this.alarmMonitor });
    this.#sender = sources.admission.scheduler.background(() => this.#sendNext());
    const nowMs = context.clock.nowMs();
    this.#samplers = new Map(spans.map((span) => [span, new Sampler(span, context.meters, nowMs)]));
    sources.peers.messenger.on('stats', (from, message) => {
      this.incidents.outages.receive(from, message);
      this.#handleUpdate(from, message.update);
    });
    sources.peers.messenger.on('transferCause', (_, { cause }) =>
      this.leaderChanges.transferOffered(cause, context.clock.wallMs()),
    );
  }

  start(): void {
    const { clock, host, timers } = this.#context;
    if (host === undefined) return;
    const { periodMs } = statsSpans.minutes;
    let dueMs = clock.nowMs() + periodMs;
    const tick = (): void => {
      this.#collect(host);
      // Schedule from the nominal time, so that the period does not drift.
      dueMs = Math.max(dueMs + periodMs, clock.nowMs() + periodMs / 2);
      this.#timer = timers.after(dueMs - clock.nowMs(), tick);
    };
    this.#timer = timers.after(periodMs, tick);
  }

  stop(): void {
    this.#inspections.stop();
    this.#timer?.();
  }

  leadershipChanged({ leaderId: leader, term }: Leadership): void {
    if (leader === this.#leaderId) return;
    this.#leaderId = leader;
    const { clock, log, raft } = this.#context;
    if (leader !== null) this.leaderChanges.elected(leader, clock.wallMs());
    log.info(
      { term, role: raft.status().role, leader },
      leader === null ? 'there is no leader' : `member ${leader} is the leader`,
    );
  }

  get status(): ClusterStatus {
    return describeCluster(this.#context, this.#sources.peers.membership, this.#sources.replication.reports);
  }

  /** How many more voters can fail, as far as this member knows. Negative without a quorum. */
  get toleratedFailures(): number {
    const failed = new Set(this.alarms.filter(({ kind }) => failureAlarms.has(kind)).map(({ member }) => member));
    const { members } = this.status;
    return countVoters(members.filter(({ id }) => !failed.has(id))).reachable - countVoters(members).needed;
  }

  get meters(): Meters {
    return this.#context.meters;
  }

  get quotas(): QuotaGauge[] {
    const { historyBytes, liveBytes } = estimateMemory(this.#context.machine.memoryCounts);
    const capacityBytes = this.#sources.replication.capacity.loweredBytes ?? configuredCapacity(this.#context.settings);
    return this.#sources.service.quotas
      .gauges()
      .concat(
        { resource: 'memory', name: 'state', used: liveBytes, limit: Math.floor(capacityBytes * putShare) },
        { resource: 'memory', name: 'state and history', used: liveBytes + historyBytes, limit: capacityBytes },
      );
  }

  /** Counting visits every lease and lock, so it is done once for each applied entry. */
  get contents(): StateContents {
    const { machine } = this.#context;
    if (this.#contents?.applied !== machine.applied.index) this.#contents = contentsOf(machine);
    return this.#contents;
  }

  get disk(): Pick<MemberSample, 'freeBytes' | 'logBytes' | 'stateBytes'> {
    const sizes = this.#context.host?.sizes ?? { logBytes: null, stateBytes: null };
    return { ...sizes, freeBytes: this.#sources.replication.disk.freeBytes };
  }

  /** How recently this member's state was compared with its peers, and its files were verified. */
  get checks(): { readonly confirmedIndex: number; readonly scrubbedAtMs: number } {
    const { divergence, scrubber } = this.#sources.replication;
    return { confirmedIndex: divergence.confirmedIndex, scrubbedAtMs: scrubber.cleanAtMs };
  }

  get counts(): Counts {
    return this.#sources.service.counts;
  }

  #collect(host: Host): void {
    const { clock } = this.#context;
    const { messenger, membership } = this.#sources.peers;
    const { id } = this.#context.settings;
    const memberIds = membership.directory.members.map((member) => member.id);
    const fresh = this.#sample(host, clock.nowMs(), clock.wallMs());
    for (const sample of fresh.hours) this.alarmMonitor.observeSample(sample);
    this.alarmMonitor.check(memberIds);
    this.#record(id, fresh, this.alarmMonitor.alarms);
    this.incidents.check(memberIds, this.alarms);
    this.#episodes.check(this.locks.tracked);
    const { report } = this.incidents.outages;
    const memberStats = { member: id, ...fresh, alarms: this.alarmMonitor.alarms };
    const update = encodeStatsUpdate({ members: [memberStats] });
    for (const peer of memberIds) if (peer !== id) messenger.send(peer, { type: 'stats', update, ...report });
    for (const member of this.#samples.keys()) if (!memberIds.includes(member as MemberId)) this.#forget(member);
    this.#publish();
  }

  #sample(host: Host, nowMs: number, wallMs: number): Samples {
    const { loopLagMs, memoryBytes } = host.usage();
    const gauges = { memoryBytes, isLeader: this.#sources.leaderRole.current !== null, ...this.counts, ...this.disk };
    const lagUs = Math.round(loopLagMs * 1_000);
    const take = (span: StatsSpan): MemberSample[] =>
      this.#samplers.get(span)?.take(nowMs, wallMs, gauges, lagUs) ?? [];
    return { minutes: take('minutes'), hours: take('hours'), day: take('day') };
  }

  /** Records a peer's update. An undecodable one is ignored, because statistics are no reason to disconnect. */
  #handleUpdate(from: MemberId, bytes: Uint8Array): void {
    let update: StatsUpdate;
    try {
      update = decodeStatsUpdate(bytes);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      return this.#context.log.warn({ peer: from, reason: error.message }, "cannot read a peer's alarms and samples");
    }
    const memberStats = update.members.find(({ member }) => member === from);
    if (memberStats === undefined) return;
    for (const { atMs } of memberStats.minutes)
      this.alarmMonitor.observeClock(from, atMs, this.#context.clock.wallMs());
    this.#record(from, memberStats, memberStats.alarms);
  }

  #record(member: number, fresh: ReadonlySamples, alarms: MemberStats['alarms']): void {
    for (const span of spans) {
      for (const sample of fresh[span]) {
        appendSample(this.#samples, member, span, sample, statsSpans[span].samples);
        appendSample(this.#unpublished, member, span, sample, statsLimits.maxFreshSamples);
      }
    }
    this.#alarms.set(member, alarms);
  }

  #forget(member: number): void {
    for (const table of [this.#samples, this.#unpublished, this.#alarms]) table.delete(member);
  }

  async query(query: ClusterStatsQuery): Promise<StatsResult> {
    switch (query.about) {
      case 'samples': {
        const { member, span } = query;
        return { about: 'samples', samples: this.#samples.get(member ?? this.#context.settings.id)?.[span] ?? [] };
      }
      case 'member':
        return { about: 'member', details: await this.#inspections.inspect(query.member as MemberId | null) };
      case 'health':
        return { about: 'health', health: { alarms: this.alarms } };
      case 'incidents':
        return { about: 'incidents', incidents: this.incidents.list(query.sinceMs) };
      case 'snapshots':
        return { about: 'snapshots', deliveries: await this.#inspections.snapshots() };
    }
  }

  queryLocks(viewer: Viewer, query: LockStatsQuery): StatsResult | Promise<StatsResult> {
    return this.#inspections.locks(viewer, query);
  }

  unsubscribe(subscriber: ServiceClient): void {
    this.#subscribers.delete(subscriber);
  }

  subscribe(subscriber: ServiceClient): void {
    if (this.#subscribers.has(subscriber)) return;
    this.#subscribers.add(subscriber);
    const members = [...this.#samples].map(([member, samples]) => {
      const last = { minutes: samples.minutes.slice(-1), hours: samples.hours.slice(-1), day: samples.day.slice(-1) };
      return { member, ...last, alarms: this.#alarmsOf(member) };
    });
    subscriber.notify({ type: 'statsUpdate', update: encodeStatsUpdate({ members }) });
  }

  #publish(): void {
    if (this.#subscribers.size > 0) {
      const members = [...this.#samples.keys()].map((member) => {
        return { member, ...(this.#unpublished.get(member) ?? noSamples), alarms: this.#alarmsOf(member) };
      });
      const update = encodeStatsUpdate({ members });
      this.#outgoing = { update, to: [...this.#subscribers] };
      this.#sender.wake();
    }
    this.#unpublished.clear();
  }

  /** Sends the update to one subscriber. A congested one is skipped, and can query the samples later. */
  #sendNext(): boolean {
    const client = this.#outgoing.to.pop();
    if (client === undefined) return false;
    const isAllowed = this.#subscribers.has(client) && client.caller.permissions.allows('cluster read');
    if (isAllowed && client.output.hasRoom(0)) client.notify({ type: 'statsUpdate', update: this.#outgoing.update });
    return true;
  }

  /** The alarms of all reachable members. */
  get alarms(): Alarm[] {
    return [...this.#alarms.keys()].flatMap((member) => this.#alarmsOf(member));
  }

  /** Omits the alarms of an unreachable member, because they may be out of date. */
  #alarmsOf(member: number): MemberStats['alarms'] {
    const isReachable = this.#sources.replication.reports.get(member as MemberId) !== null;
    return isReachable ? (this.#alarms.get(member) ?? []) : [];
  }
}

function appendSample(
  byMember: Map<number, Samples>,
  member: number,
  span: StatsSpan,
  sample: MemberSample,
  max: number,
): void {
  const samples = byMember.getOrInsertComputed(member, () => ({ minutes: [], hours: [], day: [] }));
  if (samples[span].push(sample) > max) samples[span].shift();
}
