import { type Alarm, type AlarmKind, alarmSeverities, type ClusterStatus } from '@conclave/protocol';

/** Something that needs an operator's attention. `describeAlarm(kind)` returns its effect and its remedy. */
export interface Problem extends Pick<Alarm, 'kind' | 'severity' | 'detail'> {
  /** The affected member, or `null` for the whole cluster. */
  readonly member: number | null;
  /** When the alarm was raised, or `null` if no member has raised one. */
  readonly sinceMs: number | null;
}

const severities = ['outage', 'critical', 'warning', 'note'] as const;

/**
 * Returns the problems that `conclave check` and the dashboard report, worst first. They are the alarms from
 * `clusterHealth`, and the failures that only `client.status()` shows: an alarm takes a few seconds to be raised, and
 * only a leader raises one for an unreachable member.
 */
export function findProblems({ leader, members }: ClusterStatus, alarms: readonly Alarm[]): Problem[] {
  const problems: Problem[] = [...alarms];
  const add = (kind: AlarmKind, member: number | null, detail: string): void => {
    problems.push({ kind, severity: alarmSeverities[kind], member, sinceMs: null, detail });
  };
  if (leader === null && !alarms.some(({ kind }) => kind === 'noLeader')) add('noLeader', null, 'no leader is known');
  const explained = alarms.filter(({ kind }) => kind === 'memberDown' || kind === 'dataLost');
  for (const { id, peerUrl, role } of members) {
    if (role === 'unreachable' && !explained.some(({ member }) => member === id))
      add('memberDown', id, `no reports arrive from ${peerUrl}`);
  }
  const rank = ({ severity }: Problem): number => severities.indexOf(severity);
  return problems.toSorted((a, b) => rank(a) - rank(b));
}
