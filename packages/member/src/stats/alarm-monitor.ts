import type { MemberId } from '@conclave/core';
import {
  type Alarm,
  type AlarmKind,
  alarmSeverities,
  type ErrorCode,
  type MemberSample,
  statsLimits,
} from '@conclave/protocol';
import { describeExpiringTokens } from '../access/token-expiry.ts';
import type { MemoryController } from '../admission/memory-controller.ts';
import type { MemberContext } from '../component.ts';
import type { LeaderRole } from '../leader/leader.ts';
import type { Peers } from '../peers/peers.ts';
import type { Repairs } from '../repair/repairs.ts';
import type { Replication } from '../replication/replication.ts';

/** Election timeouts without a leader before the alarm. It allows for a few failed elections. */
const leaderlessElections = 5;
/** Alarm threshold for the 99th percentile of log syncs. */
const slowSyncUs = 100_000;
/** The log has stalled if a write takes this long, and longer than a leader ever waits for its own disk. */
const minLogStallMs = 5_000;
const logStallElections = 5;
/** Background work on a healthy disk can take several seconds. */
const backgroundStallMs = 60_000;
/** Wall-clock skew affects timestamps and schedules, but never safety. */
const maxSkewMs = 1_000;
/**
 * The alarm needs this many consecutive reports that agree on the skew, because a delayed report looks like a slow
 * clock. Reports that have waited in a socket arrive together, so their delays differ by a second each.
 */
const skewedReports = 5;
const skewToleranceMs = 500;
const expiryAlarmLifeMs = 300_000;
/** Grace period before a new leader reports other members as down. */
const settlingMs = 5_000;
/** A member is down if it has not responded to the leader for this long, and for an election timeout. */
const minSilenceMs = 3_000;
/** Checks that are this far apart mean that the process was paused. */
const pauseMs = 2_000;
/** Leadership counts as unstable after this many failures of a leader within the window. Transfers do not count. */
const unstableElections = 4;
const electionWindowMs = 900_000;
/** Rejections that no other alarm explains, and how many of them one sample needs for the alarm. */
const rejectionCodes: readonly ErrorCode[] = ['UNAUTHENTICATED', 'PERMISSION_DENIED', 'LIMIT_EXCEEDED', 'OVERLOADED'];
const minRejections = 5;
const upgradeReminderDays = 7;

interface AlarmSources {
  readonly peers: Peers;
  readonly replication: Replication;
  readonly leaderRole: LeaderRole;
  readonly memory: MemoryController | undefined;
  readonly repairs: Repairs;
}

/** Raises, clears and logs the alarms for operators. Only the leader reports on other members and on elections. */
export class AlarmMonitor {
  readonly #context: MemberContext;
  readonly #sources: AlarmSources;
  /** Active alarms, by kind and member. */
  readonly #alarms = new Map<string, Alarm & { readonly kind: AlarmKind }>();
  readonly #startedMs: number;
  #leaderlessSinceMs: number | null = null;
  #leaderSinceMs: number | null = null;
  #checkedMs = Number.POSITIVE_INFINITY;
  #resumedMs = Number.NEGATIVE_INFINITY;
  readonly #skews = new Map<number, { skewMs: number; reports: number }>();
  #slowSyncDetail: string | null = null;
  /** The member's total rejections at the previous sample. */
  #refusals: ReadonlyMap<ErrorCode, number> = new Map();

  constructor(context: MemberContext, sources: AlarmSources) {
    this.#context = context;
    this.#sources = sources;
    this.#startedMs = context.clock.nowMs();
  }

  get alarms(): readonly Alarm[] {
    return [...this.#alarms.values()].slice(0, statsLimits.maxAlarms);
  }

  /** Describes a log write that does not finish, or returns `null`. Latency samples miss it, because it adds none. */
  get logStall(): string | null {
    const { raft, settings } = this.#context;
    const limitMs = Math.max(minLogStallMs, logStallElections * settings.electionMs);
    return describeStall('a log write', raft.status().diskBehindMs, limitMs);
  }

  /** Compares the wall-clock time in a peer's sample with the local time of its arrival. */
  observeClock(member: number, peerWallMs: number, localWallMs: number): void {
    const skewMs = peerWallMs - localWallMs;
    const run = this.#skews.get(member);
    if (Math.abs(skewMs) < maxSkewMs) this.#skews.delete(member);
    else if (run !== undefined && run.reports >= skewedReports) run.skewMs = skewMs;
    else if (run !== undefined && Math.abs(skewMs - run.skewMs) <= skewToleranceMs) run.reports++;
    else this.#skews.set(member, { skewMs, reports: 1 });
  }

  /** Checks sync latency and rejections. The sample should span several seconds, so that a few raise no alarm. */
  observeSample({ periodMs, syncs: { count, p99Us } }: MemberSample): void {
    const isSlow = p99Us !== null && p99Us > slowSyncUs && count >= 10;
    this.#slowSyncDetail = isSlow ? `1% of log syncs take ${Math.round(p99Us / 1_000)} ms or more` : null;
    this.#checkRejections(periodMs);
  }

  #checkRejections(periodMs: number): void {
    const { meters, settings } = this.#context;
    const added = (code: ErrorCode): number => (meters.refusals.get(code) ?? 0) - (this.#refusals.get(code) ?? 0);
    const codes = rejectionCodes.filter((code) => added(code) > 0);
    const total = codes.reduce((sum, code) => sum + added(code), 0);
    const detail = `${codes.map((code) => `${added(code)} ${code}`).join(', ')} in ${Math.round(periodMs / 1_000)} s`;
    this.#set('clientsRejected', settings.id, total >= minRejections ? detail : null);
    this.#refusals = new Map(meters.refusals);
  }

  /** Updates all alarms. Called once a second with the current members. */
  check(members: readonly MemberId[]): void {
    const { clock, settings } = this.#context;
    const peers = members.filter((member) => member !== settings.id);
    this.#checkSelf(peers, clock.nowMs());
    this.#checkPeers(peers, clock.nowMs());
    for (const member of members) this.#set('memberRepaired', member, this.#describeRepair(member));
    for (const { kind, member } of this.#alarms.values()) {
      if (member !== settings.id && !members.includes(member as MemberId)) this.#set(kind, member, null);
    }
  }

  #checkSelf(peers: readonly MemberId[], nowMs: number): void {
    const { electionMs, id } = this.#context.settings;
    const { checkpointer, disk, divergence, scrubber } = this.#sources.replication;
    const { current: leader, expiryAlarm } = this.#sources.leaderRole;
    this.#leaderlessSinceMs = this.#context.raft.status().leader === null ? (this.#leaderlessSinceMs ?? nowMs) : null;
    const isLeaderless = nowMs - (this.#leaderlessSinceMs ?? nowMs) >= leaderlessElections * electionMs;
    this.#set('noLeader', id, isLeaderless ? this.#withDialFailures('no leader is known', peers) : null);
    this.#set('diskLow', id, disk.isLow ? `${Math.floor(disk.freeBytes / 2 ** 20)} MiB are free` : null);
    this.#set('memoryHigh', id, this.#sources.memory?.problem ?? null);
    this.#set('writesRefused', id, leader?.space.shortage ?? leader?.space.recentRefusal ?? null);
    this.#set('diskSlow', id, this.#slowSyncDetail);
    const stall =
      this.logStall ??
      describeStall('a checkpoint', checkpointer.pendingMs, backgroundStallMs) ??
      describeStall('a check of the free space', disk.pendingMs, backgroundStallMs);
    this.#set('diskStalled', id, stall);
    this.#set('diskDamaged', id, disk.damage ?? scrubber.damage);
    const { failingTasks } = this.#context.meters;
    // One attempt can take hours, so a scrub counts as failing until one finishes.
    if (scrubber.failure !== null) failingTasks.record('scrubbing', scrubber.failure, nowMs);
    this.#set('taskFailing', id, failingTasks.describe(nowMs));
    this.#set('stateDisputed', id, divergence.dispute);
    this.#set('leaderChanges', id, leader === null ? null : this.#describeElections());
    const tokens = leader === null ? [] : this.#context.machine.rules.listing.tokens;
    this.#set('tokenExpiry', id, describeExpiringTokens(tokens, this.#context.clock.wallMs()));
    this.#set('upgradePending', id, this.#describePendingUpgrade(nowMs));
    for (const [kind, check] of this.#context.host?.alarms ?? []) this.#set(kind, id, check());
    const expiry = expiryAlarm.last;
    const isRecent = expiry !== null && nowMs - expiry.atMs < expiryAlarmLifeMs;
    this.#set('massExpiry', id, isRecent ? `${expiry.expired} of ${expiry.total} leases expired together` : null);
  }

  #checkPeers(members: readonly MemberId[], nowMs: number): void {
    const isLeader = this.#sources.leaderRole.current !== null;
    this.#leaderSinceMs = isLeader ? (this.#leaderSinceMs ?? nowMs) : null;
    const isSettled = this.#leaderSinceMs !== null && nowMs - this.#leaderSinceMs >= settlingMs;
    if (nowMs - this.#checkedMs >= pauseMs) this.#resumedMs = nowMs;
    this.#checkedMs = nowMs;
    // After a pause of this process, every peer looks silent until its messages have been read.
    const hasListened = nowMs - this.#resumedMs >= minSilenceMs;
    const stuck = isSettled && hasListened ? this.#sources.leaderRole.current?.reconciler.stuck : null;
    this.#set('membershipStuck', this.#context.settings.id, stuck ?? null);
    for (const member of members) {
      const damage = this.#describeDamage(member);
      const isDown = isSettled && damage === null && !this.#isReachable(member);
      if (hasListened || !isDown)
        this.#set('memberDown', member, isDown ? this.#withDialFailures('the leader cannot reach it', [member]) : null);
      this.#set('diverged', member, isLeader ? this.#describeDivergence(member) : null);
      this.#set('dataLost', member, damage);
      this.#set('clockSkew', member, isLeader ? this.#describeSkew(member) : null);
    }
  }

  /** Reports only show that the member reaches the leader. Responses to heartbeats show the other direction too. */
  #isReachable(member: MemberId): boolean {
    const { raft, settings } = this.#context;
    const silenceMs = raft.status().peers.find(({ id }) => id === member)?.sinceLastContactMs ?? 0;
    const isResponding = silenceMs <= Math.max(minSilenceMs, settings.electionMs);
    return isResponding && this.#sources.replication.reports.get(member) !== null;
  }

  /** Raises or updates an alarm, or clears it if `detail` is `null`. */
  #set(kind: AlarmKind, member: number, detail: string | null): void {
    const key = `${kind} ${member}`;
    const { clock, log } = this.#context;
    const raised = this.#alarms.get(key);
    if (detail === null) {
      if (this.#alarms.delete(key)) log.info({ alarm: kind, member }, 'cleared an alarm');
      return;
    }
    if (raised === undefined) log.warn({ alarm: kind, member, reason: detail }, 'raised an alarm');
    const sinceMs = raised?.sinceMs ?? clock.wallMs();
    this.#alarms.set(key, { kind, severity: alarmSeverities[kind], member, sinceMs, detail: fitDetail(detail) });
  }

  #withDialFailures(problem: string, peers: readonly MemberId[]): string {
    const failures = peers.flatMap((peer) => {
      const reason = this.#context.transport.failure?.(peer) ?? null;
      return reason === null ? [] : [`connection to member ${peer}: ${reason}`];
    });
    return [problem, ...failures].join('; ');
  }

  #describeDamage(member: MemberId): string | null {
    const { peers, repairs, replication } = this.#sources;
    const { raft, settings } = this.#context;
    const request = replication.reports.get(member) === null ? repairs.describeRequest(member) : null;
    if (request !== null) return (raft.status().leader ?? settings.id) === settings.id ? request : null;
    return peers.withDataLoss.has(member) ? 'its disk has lost acknowledged entries' : null;
  }

  #describeRepair(member: MemberId): string | null {
    const { clock, machine } = this.#context;
    const repair = this.#sources.leaderRole.current === null ? null : machine.lastRepair;
    if (repair?.successor !== member) return null;
    if (repair.isOpen) return `it is replacing member ${repair.member}. ${repair.problem}`;
    const isRecent = clock.wallMs() - repair.startedAtMs < statsLimits.repairAlarmMs;
    return isRecent ? `it has replaced member ${repair.member}. ${repair.problem}` : null;
  }

  #describeElections(): string | null {
    const fromMs = this.#context.clock.wallMs() - electionWindowMs;
    const lost = this.#context.machine.incidents.filter(({ kind, sinceMs }) => kind === 'failover' && sinceMs > fromMs);
    return lost.length < unstableElections ? null : `${lost.length} leaders lost in 15 minutes`;
  }

  #describeDivergence(member: MemberId): string | null {
    const index = this.#sources.replication.divergence.divergedPeers.get(member);
    return index === undefined ? null : `its state differed from that of a majority at log index ${index}`;
  }

  /** The time counts from this member's start, because nothing may be stored that the previous release cannot read. */
  #describePendingUpgrade(nowMs: number): string | null {
    const { levels, machine } = this.#context;
    const days = Math.floor((nowMs - this.#startedMs) / 86_400_000);
    if (days < upgradeReminderDays || machine.level >= levels.maxLevel) return null;
    return `it has supported level ${levels.maxLevel} for ${days} days, but the cluster is at level ${machine.level}`;
  }

  #describeSkew(member: number): string | null {
    const skew = this.#skews.get(member);
    if (skew === undefined || skew.reports < skewedReports) return null;
    const seconds = (Math.abs(skew.skewMs) / 1_000).toFixed(1);
    const direction = skew.skewMs > 0 ? 'ahead of' : 'behind';
    return `its clock is ${seconds} s ${direction} that of member ${this.#context.settings.id}`;
  }
}

function describeStall(work: string, pendingMs: number, limitMs: number): string | null {
  return pendingMs < limitMs ? null : `${work} has not finished in ${Math.floor(pendingMs / 1_000)} s`;
}

/** The host's text can contain paths of any length. Replacing all but ASCII makes each character one byte. */
function fitDetail(detail: string): string {
  return detail.replaceAll(/[^\x20-\x7e]/g, '?').slice(0, statsLimits.maxAlarmDetailBytes);
}
