// The outages, elections, repairs, alarms and administrative actions that the timeline shows. Each kind has its own
// bound, so an alarm that keeps returning pushes out only its own past.

import { inFairOrder, toLatin1 } from '@conclave/formats';
import { bytes, list, nullable, oneOf, struct, text, uint } from '@conclave/formats/fields';
import { type Incident, type IncidentSet, limits } from '@conclave/protocol';
import type { ChangeTracker } from './checkpoint/change-tracker.ts';
import { defineTable, type StoredRecord, type Table } from './checkpoint/table.ts';
import type { PrefixQuotas } from './quotas/prefix-quotas.ts';

/** The incidents of one kind, in the order in which they were first recorded. */
export interface IncidentsRecord extends StoredRecord {
  readonly table: 'incidents';
  readonly kind: string;
  incidents: readonly Incident[];
}

interface IncidentState {
  readonly incidents: Map<string, IncidentsRecord>;
  readonly prefixQuotas: PrefixQuotas;
  readonly tracker: ChangeTracker;
}

const incidentFields = struct<Incident>({
  kind: text,
  severity: oneOf('outage', 'critical', 'warning', 'note'),
  member: nullable(uint),
  document: nullable(bytes),
  sinceMs: uint,
  untilMs: nullable(uint),
  detail: text,
});

export const incidentsTable: Table<IncidentState> = defineTable({
  name: 'incidents',
  prefix: 0x11,
  fields: struct({ kind: text, incidents: list(incidentFields) }),
  key: ({ kind }) => [encodeURIComponent(kind)],
  load: (state, row) => Object.assign(recordOf(state, row.kind), row),
});

export function incidentSet(state: IncidentState, { incident }: IncidentSet): void {
  const record = recordOf(state, incident.kind);
  const at = record.incidents.findIndex(
    ({ member, sinceMs }) => member === incident.member && sinceMs === incident.sinceMs,
  );
  if (at < 0) return addIncident(state, incident);
  record.incidents = record.incidents.with(at, incident);
  state.tracker.markDirty(record);
}

/** If the incident's kind is full, evicts the oldest ended one of the namespace that has the most. */
export function addIncident(state: IncidentState, incident: Incident): void {
  const record = recordOf(state, incident.kind);
  const incidents = [...record.incidents, incident];
  if (incidents.length > limits.maxIncidentsPerKind) {
    const ended = incidents.filter(({ untilMs }) => untilMs !== null).toReversed();
    const victim = inFairOrder(ended, ({ document }) => [
      document && state.prefixQuotas.namespaceOf(toLatin1(document)),
    ]).at(-1);
    incidents.splice(victim === undefined ? 0 : incidents.indexOf(victim), 1);
  }
  record.incidents = incidents;
  state.tracker.markDirty(record);
}

/** Deletes the incidents of the documents under a prefix. The audit trail keeps its own records. */
export function deleteIncidents({ incidents, tracker }: IncidentState, prefix: string): void {
  for (const record of incidents.values()) {
    record.incidents = record.incidents.filter(({ document }) => !document || !toLatin1(document).startsWith(prefix));
    tracker.markDirty(record);
  }
}

function recordOf({ incidents }: IncidentState, kind: string): IncidentsRecord {
  return incidents.getOrInsertComputed(kind, () => ({ table: 'incidents', checksum: null, kind, incidents: [] }));
}
