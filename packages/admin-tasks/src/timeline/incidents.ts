import { describeAlarm, type Incident } from '@conclave/protocol';
import { type NamespaceOf, sentences, type TimelineEntry } from './entry.ts';

export function describeIncident(incident: Incident, namespaceOf: NamespaceOf): TimelineEntry {
  const { detail, member, severity, sinceMs, untilMs } = incident;
  const document = incident.document && new TextDecoder().decode(incident.document);
  const key = incident.kind === 'quotas' ? null : document;
  const isOngoing = untilMs === null;
  // Lost redundancy that has been restored has done no harm.
  const tones = { outage: 'bad', critical: isOngoing ? 'bad' : 'warn', warning: 'warn', note: '' } as const;
  return {
    ...headlineOf(incident, document),
    tone: tones[severity],
    at: new Date(sinceMs),
    until: isOngoing || untilMs === sinceMs ? null : new Date(untilMs),
    isOngoing,
    namespace: document === null ? null : namespaceOf(document),
    detail: sentences(detail),
    target: key !== null ? { type: 'document', key } : member === null ? null : { type: 'member', id: member },
  };
}

function headlineOf(
  { kind, member, untilMs }: Incident,
  document: string | null,
): Pick<TimelineEntry, 'kind' | 'title'> {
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
    case 'restore':
      return { kind: 'action', title: 'The cluster was restored from a backup' };
    case 'members':
    case 'settings':
      return { kind: 'action', title: `The ${kind} of the cluster were changed` };
    case 'quotas':
      return { kind: 'action', title: 'A quota was changed' };
    case 'rules':
      return { kind: 'action', title: 'The access rules were changed' };
    case 'bypass':
      return { kind: 'action', title: `The approval of ${document} was bypassed or changed` };
    case 'grants':
      return { kind: 'setup', title: 'Roles or tokens were set up' };
    case 'namespaces':
      return { kind: 'setup', title: 'The namespaces were changed' };
    default:
      return { kind: 'alarm', title: `${describeAlarm(kind).title} on member ${member}` };
  }
}
