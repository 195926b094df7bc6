import { describeAlarm, type Incident } from '@conclave/protocol';
import { sentences, type TimelineEntry } from './entry.ts';

export function describeIncident(incident: Incident): TimelineEntry {
  const { detail, member, severity, sinceMs, untilMs } = incident;
  const isOngoing = untilMs === null;
  // Lost redundancy that has been restored has done no harm.
  const tones = { outage: 'bad', critical: isOngoing ? 'bad' : 'warn', warning: 'warn', note: '' } as const;
  return {
    ...headlineOf(incident),
    tone: tones[severity],
    at: new Date(sinceMs),
    until: isOngoing || untilMs === sinceMs ? null : new Date(untilMs),
    isOngoing,
    namespace: null,
    detail: sentences(detail),
    target: member === null ? null : { type: 'member', id: member },
  };
}

function headlineOf({ kind, member, untilMs }: Incident): Pick<TimelineEntry, 'kind' | 'title'> {
  switch (kind) {
    case 'outage':
      return { kind, title: `The cluster ${untilMs === null ? 'has' : 'had'} no quorum and no leader` };
    case 'restart':
      return { kind: 'outage', title: 'All members were down' };
    case 'election':
    case 'failover':
      return { kind: 'election', title: `Member ${member} became the leader` };
    case 'memberDown':
      return { kind: 'member-down', title: `Member ${member} ${untilMs === null ? 'is' : 'was'} down` };
    case 'repair':
      return { kind, title: `A repair added member ${member}` };
    default:
      return { kind: 'alarm', title: `${describeAlarm(kind).title} on member ${member}` };
  }
}
