// Alarm events are derived from the recorded incidents, so an alarm that has cleared still reaches a receiver that was
// down. The cursor names the incidents that are done. A time would not do, because incidents have the times of several
// clocks, and one can open again.
import { type AlarmKind, alarmSeverities, type Incident, limits, statsLimits } from '@conclave/protocol';
import { isExpired } from './backlog.ts';
import { alarmEvent, alarmGap, type WebhookEvent } from './events.ts';

export type AnnouncedAlarm = Pick<Incident, 'kind' | 'member' | 'severity'>;

export interface AlarmProgress {
  /** The alarms that were announced as raised. */
  readonly alarms: readonly AnnouncedAlarm[];
  /** The names of the ended incidents that need no further event. */
  readonly done: readonly string[];
  /** Increases with each alarm event. It starts at a revision, so that a new cursor repeats no earlier number. */
  readonly serial: number;
}

export interface AlarmStep {
  /** `null` if the step only passes incidents that need no event. */
  readonly event: WebhookEvent | null;
  /** The progress once the event has been delivered. */
  readonly progress: AlarmProgress;
}

/** Covers the restart of a member, and the time that a new leader needs to raise its predecessor's alarms again. */
const settlingMs = 30_000;
/** Returns the value of `done` for a webhook that needs no alarm that had ended by `atMs`. */
export function doneBy(incidents: readonly Incident[], atMs: number): string[] {
  return toAlarms(incidents, atMs)
    .filter(({ untilMs }) => untilMs !== null && untilMs <= atMs)
    .map(nameOf);
}

/** Returns the next step, or `null` if the webhook is up to date. `incidents` has each kind in its recorded order. */
export function nextAlarmStep(incidents: readonly Incident[], before: AlarmProgress, nowMs: number): AlarmStep | null {
  const all = toAlarms(incidents, nowMs);
  const known = new Set(before.done);
  const pending = all.filter((alarm) => !known.has(nameOf(alarm)));
  const serial = before.serial + 1;
  const step = (event: WebhookEvent | null, passed: readonly Incident[], alarms = before.alarms): AlarmStep => {
    const done = all.filter((alarm) => known.has(nameOf(alarm)) || passed.includes(alarm)).map(nameOf);
    return { event, progress: { alarms, done, serial: event === null ? before.serial : serial } };
  };
  const isAnnounced = (alarm: Incident): boolean => before.alarms.some((other) => isSameAlarm(alarm, other));
  const clear = (alarm: AnnouncedAlarm, atMs: number, passed: readonly Incident[]): AlarmStep => {
    const others = before.alarms.filter((other) => !isSameAlarm(alarm, other));
    return step(alarmEvent(alarm, null, serial, new Date(atMs)), passed, others);
  };

  const overrun = findOverrunKinds(
    incidents,
    all.filter((alarm) => known.has(nameOf(alarm))),
  );
  const dropped = pending.filter((alarm) => {
    if (alarm.untilMs === null) return false;
    const isDue = !isAnnounced(alarm) && hasSettled(alarm.sinceMs, alarm.untilMs);
    return overrun.has(alarm.kind) || (isDue && isExpired(new Date(alarm.untilMs), nowMs));
  });
  if (dropped.length > 0) return step(alarmGap(serial, new Date(nowMs)), dropped);

  // A restore has deleted its incident, or a gap has stood for it.
  const orphan = before.alarms.find((alarm) => !pending.some((other) => isSameAlarm(alarm, other)));
  if (orphan !== undefined) return clear(orphan, nowMs, []);

  const passed: Incident[] = [];
  const due: AlarmStep[] = [];
  // No incident is passed before an earlier one of its kind has been announced, which `findOverrunKinds` relies on.
  const blockedKinds = new Set<string>();
  for (const [i, alarm] of pending.entries()) {
    const { detail, kind, member, severity, sinceMs, untilMs } = alarm;
    if (blockedKinds.has(kind)) continue;
    if (isAnnounced(alarm)) {
      if (untilMs === null) continue;
      const next = pending.find((other, j) => j > i && isSameAlarm(alarm, other));
      const isInterrupted = next === undefined ? hasSettled(untilMs, nowMs) : next.sinceMs - untilMs >= settlingMs;
      if (isInterrupted) {
        due.push(clear(alarm, untilMs, [...passed, alarm]));
        blockedKinds.add(kind);
      } else if (next !== undefined) passed.push(alarm);
    } else if (hasSettled(sinceMs, untilMs ?? nowMs)) {
      const announced = [...before.alarms, { kind, member, severity }];
      due.push(step(alarmEvent(alarm, detail, serial, new Date(sinceMs)), passed, announced));
      blockedKinds.add(kind);
    } else if (untilMs === null) blockedKinds.add(kind);
    else passed.push(alarm);
  }
  const [oldest] = due.toSorted((a, b) => Number(a.event?.time) - Number(b.event?.time));
  return oldest ?? (passed.length > 0 ? step(null, passed) : null);
}

/** Returns the incidents that stand for alarms, each with the kind and the severity of its alarm. */
function toAlarms(incidents: readonly Incident[], nowMs: number): Incident[] {
  return incidents.flatMap((incident) => {
    const kind = alarmKindOf(incident);
    const endMs = incident.sinceMs + statsLimits.repairAlarmMs;
    const untilMs = incident.kind !== 'repair' ? incident.untilMs : endMs <= nowMs ? endMs : null;
    // Elections and actions have no duration. A restart of all members is dated from their last write.
    if (untilMs === incident.sinceMs || kind === 'restart') return [];
    const severity = Object.hasOwn(alarmSeverities, kind) ? alarmSeverities[kind as AlarmKind] : incident.severity;
    return [{ ...incident, kind, severity, untilMs }];
  });
}

function alarmKindOf({ kind }: Incident): string {
  return kind === 'outage' ? 'noLeader' : kind === 'repair' ? 'memberRepaired' : kind;
}

/** Returns the kinds that are at their bound and have no incident left that is done. They may have lost unsent ones. */
function findOverrunKinds(incidents: readonly Incident[], done: readonly Incident[]): Set<string> {
  const counts = new Map<string, number>();
  for (const kind of incidents.map(alarmKindOf)) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  for (const { kind } of done) counts.delete(kind);
  return new Set([...counts].filter(([, count]) => count >= limits.maxIncidentsPerKind).map(([kind]) => kind));
}

/** A time in the future is from a clock that is wrong, and must not hold an alarm back. */
function hasSettled(fromMs: number, toMs: number): boolean {
  return Math.abs(toMs - fromMs) >= settlingMs;
}

function isSameAlarm(a: AnnouncedAlarm, b: AnnouncedAlarm): boolean {
  return a.kind === b.kind && a.member === b.member;
}

function nameOf({ kind, member, untilMs }: Incident): string {
  return `${kind} ${member} ${untilMs}`;
}
