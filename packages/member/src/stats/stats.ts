import type { MemberId } from '@conclave/core';
import {
  type Alarm,
  decodeStatsQuery,
  decodeStatsUpdate,
  encodeStatsUpdate,
  type MemberSample,
  type MemberStats,
  ProtocolError,
  type StatsResult,
  type StatsSpan,
  type StatsUpdate,
  statsLimits,
  statsSpans,
} from '@conclave/protocol';
import { contentsOf, type StateContents } from '../backup/contents.ts';
import type { Cancel, Host } from '../environment.ts';
import type { Outbox } from '../gateway/outbox.ts';
import { RequestLog } from '../gateway/request-log.ts';
import type { Meters } from '../meters.ts';
import type { Parts } from '../parts.ts';
import { PeerRefusedError } from '../peers/handshake.ts';
import type { MemberSettings } from '../settings.ts';
import { Watchman } from './alarm-monitor.ts';
import { Inspections } from './inspections.ts';
import { type Gauges, Sampler } from './sampler.ts';
import { TermHistory } from './term-history.ts';

/** What there is on this member now. */
export type Counts = Pick<Gauges, 'connections' | 'sessions' | 'watches' | 'pending'>;

type Samples = Record<StatsSpan, MemberSample[]>;
type ReadonlySamples = Readonly<Record<StatsSpan, readonly MemberSample[]>>;

/** Followers that are sent news in one turn. */
const followersPerTurn = 256;

const spans: readonly StatsSpan[] = ['minutes', 'hours', 'day'];
const none: ReadonlySamples = { minutes: [], hours: [], day: [] };

/**
 * How this member fares, and all others. Each measures itself once a second and tells everybody: a few hundred bytes. So all of them can be
 * looked at through any one, also one that is down now, or was restarted.
 */
export class Stats {
  readonly terms: TermHistory = new TermHistory();
  readonly alarmMonitor: Watchman;
  readonly inspections: Inspections;
  readonly requests: RequestLog;
  readonly #parts: Parts;
  readonly #own: Pick<MemberSettings, 'id' | 'electionMs'>;
  readonly #host: Host | undefined;
  readonly #samplers: ReadonlyMap<StatsSpan, Sampler>;
  readonly #samples = new Map<number, Samples>();
  /** Since the followers were last told. */
  readonly #fresh = new Map<number, Samples>();
  readonly #alarms = new Map<number, MemberStats['alarms']>();
  readonly #followers = new Set<Outbox>();
  #timer: Cancel | null = null;

  constructor(parts: Parts, own: Pick<MemberSettings, 'id' | 'electionMs'>, host: Host | undefined) {
    this.#parts = parts;
    this.#own = own;
    this.#host = host;
    this.alarmMonitor = new Watchman(own.id);
    this.requests = new RequestLog(parts.clock, parts.log);
    this.inspections = new Inspections(parts, own.id, host, this.alarmMonitor);
    const nowMs = parts.clock.nowMs();
    this.#samplers = new Map(spans.map((span) => [span, new Sampler(span, parts.meters, nowMs)]));
  }

  /** Without somebody who can say how the process fares, nothing is sampled. */
  start(): void {
    const host = this.#host;
    if (host === undefined) return;
    const { clock, timers } = this.#parts;
    const { periodMs } = statsSpans.minutes;
    let dueMs = clock.nowMs() + periodMs;
    const ring = (): void => {
      this.#look(host);
      // In step with the clock, and not one later each time by what the look took.
      dueMs = Math.max(dueMs + periodMs, clock.nowMs() + periodMs / 2);
      this.#timer = timers.after(dueMs - clock.nowMs(), ring);
    };
    this.#timer = timers.after(periodMs, ring);
  }

  stop(): void {
    this.inspections.abandon();
    this.#timer?.();
  }

  /** Counted since the start. */
  get meters(): Meters {
    return this.#parts.meters;
  }

  get contents(): StateContents {
    return contentsOf(this.#parts.machine);
  }

  /** As it was when it was last looked at. */
  get disk(): Pick<MemberSample, 'freeBytes' | 'logBytes' | 'stateBytes'> {
    return this.#samples.get(this.#own.id)?.minutes.at(-1) ?? { freeBytes: null, logBytes: null, stateBytes: null };
  }

  get counts(): Counts {
    const { attachments, connections, hub, mutations } = this.#parts;
    return {
      connections: connections.count,
      sessions: attachments.count,
      watches: hub.count,
      pending: mutations.count,
    };
  }

  #look(host: Host): void {
    const { clock, links, membership } = this.#parts;
    const { id } = this.#own;
    const known = membership.directory.present.map((member) => member.id);
    const fresh = this.#sample(host, clock.nowMs(), clock.wallMs());
    for (const sample of fresh.hours) this.alarmMonitor.sampled(sample);
    this.#lookForTrouble(known);
    this.#note(id, fresh, this.alarmMonitor.alarms);
    const own = { member: id, ...fresh, alarms: this.alarmMonitor.alarms };
    const news = encodeStatsUpdate({ members: [own], terms: this.terms.latest });
    for (const peer of known) if (peer !== id) links.send(peer, { type: 'stats', news });
    for (const member of this.#samples.keys()) if (!known.includes(member as MemberId)) this.#forget(member);
    this.#tell();
  }

  #lookForTrouble(members: readonly MemberId[]): void {
    const { clock, keeper, raft, reports, room } = this.#parts;
    const nowMs = clock.nowMs();
    this.alarmMonitor.look({
      nowMs,
      wallMs: clock.wallMs(),
      raft: raft(),
      electionMs: this.#own.electionMs,
      members,
      heard: reports.present(nowMs),
      room,
      massExpiry: keeper.massExpiry,
    });
  }

  #sample(host: Host, nowMs: number, wallMs: number): Samples {
    const { raft, room } = this.#parts;
    const { loopLagMs, ...usage } = host.usage();
    const gauges = {
      ...usage,
      leads: raft().role === 'leader',
      ...this.counts,
      freeBytes: room.freeBytes,
    };
    const lagUs = Math.round(loopLagMs * 1_000);
    const take = (span: StatsSpan): MemberSample[] =>
      this.#samplers.get(span)?.take(nowMs, wallMs, gauges, lagUs) ?? [];
    return { minutes: take('minutes'), hours: take('hours'), day: take('day') };
  }

  /** Hands on whether a peer is let in, and takes note of it. */
  async admitting(peer: MemberId, admission: Promise<void>): Promise<void> {
    try {
      await admission;
    } catch (error) {
      if (error instanceof PeerRefusedError && error.verdict === 'lost') this.alarmMonitor.admitted(peer, true);
      throw error;
    }
    this.alarmMonitor.admitted(peer, false);
    this.terms.connected(peer);
  }

  /** What another member says of itself. One of another release may say it otherwise: that is no reason to part. */
  heard(from: MemberId, bytes: Uint8Array): void {
    let news: StatsUpdate;
    try {
      news = decodeStatsUpdate(bytes);
    } catch (error) {
      if (error instanceof ProtocolError) return;
      throw error;
    }
    this.terms.learn(news.terms);
    const own = news.members.find(({ member }) => member === from);
    if (own === undefined) return;
    for (const { atMs } of own.minutes) this.alarmMonitor.clockOf(from, atMs, this.#parts.clock.wallMs());
    this.#note(from, own, own.alarms);
  }

  #note(member: number, fresh: ReadonlySamples, alarms: MemberStats['alarms']): void {
    for (const span of spans) {
      for (const sample of fresh[span]) {
        keep(this.#samples, member, span, sample, statsSpans[span].samples);
        keep(this.#fresh, member, span, sample, statsLimits.maxFreshSamples);
      }
    }
    this.#alarms.set(member, alarms);
  }

  #forget(member: number): void {
    for (const known of [this.#samples, this.#fresh, this.#alarms]) known.delete(member);
  }

  /** Rejects with ProtocolError. */
  async ask(bytes: Uint8Array): Promise<StatsResult> {
    const question = decodeStatsQuery(bytes);
    switch (question.about) {
      case 'samples': {
        const { member, span } = question;
        return { about: 'samples', samples: this.#samples.get(member ?? this.#own.id)?.[span] ?? [] };
      }
      case 'member':
        return { about: 'member', details: await this.inspections.inspect(question.member as MemberId | null) };
      case 'health':
        return { about: 'health', health: { alarms: this.alarms, terms: this.terms.all } };
      case 'snapshots':
        return { about: 'snapshots', deliveries: await this.inspections.snapshots() };
    }
  }

  follow(follower: Outbox, on: boolean): void {
    if (!on) this.#followers.delete(follower);
    if (!on || this.#followers.has(follower)) return;
    this.#followers.add(follower);
    const members = [...this.#samples].map(([member, samples]) => {
      const last = { minutes: samples.minutes.slice(-1), hours: samples.hours.slice(-1), day: samples.day.slice(-1) };
      return { member, ...last, alarms: this.#alarmsOf(member) };
    });
    follower.add({ type: 'statsUpdate', update: encodeStatsUpdate({ members, terms: this.terms.all }) });
  }

  #tell(): void {
    if (this.#followers.size > 0) {
      const members = [...this.#samples.keys()].map((member) => {
        return { member, ...(this.#fresh.get(member) ?? none), alarms: this.#alarmsOf(member) };
      });
      const news = encodeStatsUpdate({ members, terms: this.terms.all });
      this.#send(news, [...this.#followers]);
    }
    this.#fresh.clear();
  }

  /**
   * Sends `news` to some of the followers in each turn. A follower that takes nothing now can ask for the samples
   * later.
   */
  #send(news: Uint8Array, followers: readonly Outbox[]): void {
    for (const follower of followers.slice(0, followersPerTurn)) {
      if (!follower.isCongested) follower.add({ type: 'statsUpdate', update: news });
    }
    const rest = followers.slice(followersPerTurn);
    if (rest.length > 0) this.#parts.timers.soon(() => this.#send(news, rest));
  }

  /** Of all members that are heard of. */
  get alarms(): Alarm[] {
    return [...this.#alarms.keys()].flatMap((member) => this.#alarmsOf(member));
  }

  /** Who is not heard of raises nothing: what it said last may be long over. */
  #alarmsOf(member: number): MemberStats['alarms'] {
    const { clock, reports } = this.#parts;
    const isHere = member === this.#own.id || reports.present(clock.nowMs()).has(member as MemberId);
    return isHere ? (this.#alarms.get(member) ?? []) : [];
  }
}

function keep(all: Map<number, Samples>, member: number, span: StatsSpan, sample: MemberSample, max: number): void {
  const samples = all.get(member) ?? { minutes: [], hours: [], day: [] };
  all.set(member, samples);
  if (samples[span].push(sample) > max) samples[span].shift();
}
