import type { MemberId } from '@conclave/core';
import { truncateUtf8 } from '@conclave/formats';
import { type Alarm, type AlarmSeverity, alarmSeverities, type Incident, statsLimits } from '@conclave/protocol';
import type { Component, InternalProposer, MemberContext } from '../component.ts';
import type { LeaderRole } from '../leader/leader.ts';
import type { MemberReports } from '../replication/member-reports.ts';
import type { ElectionCause, LeaderChanges } from './leader-changes.ts';
import { OutageDetector } from './outage-detector.ts';

interface IncidentSources {
  readonly leaderRole: LeaderRole;
  readonly reports: MemberReports;
  readonly proposer: InternalProposer;
  readonly leaderChanges: LeaderChanges;
}

/** A new leader needs this long to raise its predecessor's alarms again. Until then, their absence means nothing. */
const takeoverMs = 8_000;
/** Outages and repairs have incidents of their own. */
const unrecordedAlarms = new Set(['noLeader', 'memberRepaired']);

const elections: Readonly<Record<ElectionCause, readonly [AlarmSeverity, (previous: string) => string]>> = {
  started: ['note', () => 'it had just started, and found no leader'],
  requested: ['note', (previous) => `${previous} handed over at an operator's request`],
  shutdown: ['note', (previous) => `${previous} handed over before it shut down`],
  leaving: ['note', (previous) => `${previous} handed over before it left the voters`],
  disconnected: ['warning', (previous) => `${previous} disconnected: it crashed, was killed or lost its network`],
  silent: ['warning', (previous) => `${previous} fell silent: it crashed, or was frozen, overloaded or cut off`],
  diskLow: ['warning', (previous) => `${previous} handed over because its disk was nearly full`],
  diskStalled: ['warning', (previous) => `${previous} handed over because its disk had stalled`],
};

/**
 * Keeps the replicated incidents up to date while this member leads. Once a second it proposes the differences between
 * what it knows and what is recorded, so a lost proposal is repeated and a healthy cluster writes nothing.
 */
export class IncidentRecorder implements Component {
  readonly outages: OutageDetector;
  readonly #context: MemberContext;
  readonly #sources: IncidentSources;
  /** The latest term that this member has led. */
  #led: { readonly term: number; readonly settledMs: number; readonly election: Incident | null } | null = null;
  /** The alarms that were proposed at the last check. A leader whose disk has stalled cannot record them. */
  #proposed: readonly Incident[] = [];

  constructor(context: MemberContext, sources: IncidentSources) {
    this.#context = context;
    this.#sources = sources;
    this.outages = new OutageDetector(context, sources.reports);
  }

  applied(): void {
    const leader = this.#sources.leaderRole.current;
    if (leader === null || leader.term === this.#led?.term || !leader.hasStarted) return;
    const { clock, machine } = this.#context;
    const isFounding = machine.foundedAtMs === null;
    const election = isFounding ? null : this.#describeElection();
    this.#led = { term: leader.term, settledMs: clock.nowMs() + takeoverMs, election };
    this.outages.beginTerm(isFounding);
  }

  /** Returns the incidents that had not ended by `sinceMs`. */
  list(sinceMs: number): Incident[] {
    const { ongoing } = this.outages;
    const recorded = this.#context.machine.incidents.filter(({ untilMs }) => (untilMs ?? sinceMs) >= sinceMs);
    const unrecorded = this.#proposed.filter(
      (alarm) => !recorded.some((other) => other.untilMs === null && subjectOf(other) === subjectOf(alarm)),
    );
    return [
      ...recorded,
      ...unrecorded,
      ...(ongoing === null ? [] : [fit(ongoing), ...this.#describeAbsent(ongoing, unrecorded)]),
    ];
  }

  /** Called once a second with the current members and the alarms of all that are reachable. */
  check(members: readonly MemberId[], alarms: readonly Alarm[]): void {
    const { clock, machine } = this.#context;
    const { leaderRole, proposer, reports } = this.#sources;
    const led = this.#led?.term === leaderRole.current?.term ? this.#led : null;
    const outage = this.outages.check(led !== null, members);
    const earlier = new Map(this.#proposed.map((alarm) => [subjectOf(alarm), alarm]));
    this.#proposed = [];
    if (led === null) return;
    const propose = (incident: Incident): void =>
      proposer.proposeInternal(() =>
        leaderRole.current?.term === led.term ? { type: 'incidentSet', incident: fit(incident) } : null,
      );
    if (outage !== null) for (const incident of [...this.#describeAbsent(outage, alarms), outage]) propose(incident);

    const recorded = machine.incidents;
    for (const event of [led.election, this.#describeRepair()]) {
      if (event !== null && !recorded.some(({ kind, sinceMs }) => kind === event.kind && sinceMs === event.sinceMs))
        propose(event);
    }

    const raised = new Map(alarms.map((alarm) => [subjectOf(alarm), alarm]));
    for (const incident of recorded) {
      if (incident.untilMs !== null || raised.delete(subjectOf(incident))) continue;
      const isBack = incident.kind === 'memberDown' && reports.get(incident.member as MemberId) !== null;
      if (isBack || clock.nowMs() >= led.settledMs)
        propose({ ...incident, untilMs: Math.max(incident.sinceMs, Math.floor(clock.wallMs())) });
    }
    this.#proposed = [...raised.values()]
      .filter(({ kind }) => !unrecordedAlarms.has(kind))
      .map((alarm) => earlier.get(subjectOf(alarm)) ?? this.#describeAlarm(alarm));
    for (const incident of this.#proposed) propose(incident);
  }

  /** No leader could record the members whose loss caused an outage. */
  #describeAbsent({ sinceMs, untilMs }: Incident, raised: readonly (Alarm | Incident)[]): Incident[] {
    const recorded = this.#context.machine.incidents.filter((other) => (other.untilMs ?? sinceMs) >= sinceMs);
    const known = new Set([...recorded, ...raised].map(subjectOf));
    return this.outages.absent
      .map((member) => ({
        kind: 'memberDown',
        severity: alarmSeverities.memberDown,
        member,
        document: null,
        sinceMs,
        untilMs: this.#sources.reports.get(member) === null ? null : untilMs,
        detail: 'it could not be reached while there was no leader',
      }))
      .filter((incident) => !known.has(subjectOf(incident)));
  }

  #describeElection(): Incident {
    const { clock, settings } = this.#context;
    const { cause, previous } = this.#sources.leaderChanges.latest;
    const [severity, explain] = elections[cause];
    const detail =
      previous === settings.id
        ? 'it had stepped down, and was elected again'
        : explain(previous === null ? 'the previous leader' : `the previous leader, member ${previous},`);
    const atMs = Math.floor(clock.wallMs());
    const kind = cause === 'disconnected' || cause === 'silent' ? 'failover' : 'election';
    return { kind, severity, member: settings.id, document: null, sinceMs: atMs, untilMs: atMs, detail };
  }

  #describeRepair(): Incident | null {
    const repair = this.#context.machine.lastRepair;
    if (repair === null) return null;
    const { member, problem, startedAtMs, successor } = repair;
    const detail = `it replaces the damaged member ${member}: ${problem}`;
    return {
      kind: 'repair',
      severity: 'warning',
      member: successor,
      document: null,
      sinceMs: startedAtMs,
      untilMs: startedAtMs,
      detail,
    };
  }

  /** A member has been down since its last report, which also says whether it was stopped on purpose. */
  #describeAlarm(alarm: Alarm): Incident {
    const last = alarm.kind === 'memberDown' ? this.#sources.reports.lastHeard(alarm.member as MemberId) : null;
    // The clock of the alarm's member may be ahead.
    const sinceMs = Math.floor(Math.min(alarm.sinceMs, last?.wallMs ?? this.#context.clock.wallMs()));
    const incident = { ...alarm, document: null, sinceMs, untilMs: null };
    const record = this.#context.machine.membership().members.find(({ member }) => member === alarm.member);
    if (alarm.kind === 'memberDown' && record !== undefined && record.joinSecretHash !== null)
      return { ...incident, severity: 'note', detail: 'it had just been added, and had not started' };
    return last?.report.isStopping ? { ...incident, severity: 'note', detail: 'it was shut down cleanly' } : incident;
  }
}

function subjectOf({ kind, member }: Alarm | Incident): string {
  return `${kind} ${member}`;
}

function fit(incident: Incident): Incident {
  return { ...incident, detail: truncateUtf8(incident.detail, statsLimits.maxAlarmDetailBytes) };
}
