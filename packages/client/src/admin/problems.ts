import { type Alarm, type AlarmKind, alarmDescriptions, type ClusterStatus } from '@conclave/protocol';

/** Something that needs an operator's attention. `alarmDescriptions[kind]` has its effect and its remedy. */
export interface Problem {
  readonly kind: AlarmKind;
  /** The affected member, or `null` for the whole cluster. */
  readonly member: number | null;
  /** When the alarm was raised, or `null` if no member has raised one. */
  readonly sinceMs: number | null;
  readonly detail: string;
}

const severities = ['outage', 'critical', 'warning', 'note'] as const;

/**
 * Returns the problems that `conclave check` and the dashboard report, worst first. They are the alarms from
 * `clusterHealth`, and the failures that only `client.status()` shows: an alarm takes a few seconds to be raised, and
 * only a leader raises one for an unreachable member.
 */
export function findProblems({ leader, members }: ClusterStatus, alarms: readonly Alarm[]): Problem[] {
  const problems: Problem[] = [...alarms];
  if (leader === null && !alarms.some(({ kind }) => kind === 'noLeader'))
    problems.push({ kind: 'noLeader', member: null, sinceMs: null, detail: 'no leader is known' });
  const explained = alarms.filter(({ kind }) => kind === 'memberDown' || kind === 'dataLost');
  for (const { id, peerUrl, role } of members) {
    if (role === 'unreachable' && !explained.some(({ member }) => member === id))
      problems.push({ kind: 'memberDown', member: id, sinceMs: null, detail: `no reports arrive from ${peerUrl}` });
  }
  const rank = ({ kind }: Problem): number => severities.indexOf(alarmDescriptions[kind].severity);
  return problems.toSorted((a, b) => rank(a) - rank(b));
}
