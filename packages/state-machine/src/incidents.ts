// The outages, elections, repairs and alarms that leaders have recorded. Each kind has its own bound, so an alarm that
// keeps returning pushes out only its own past.

import { type Incident, type IncidentSet, limits } from '@conclave/protocol';
import type { ChangeTracker } from './checkpoint/change-tracker.ts';
import { defineTable, type StoredRecord, type Table } from './checkpoint/table.ts';
import { list, nullable, oneOf, struct, text, uint } from './encoding/fields.ts';

/** The incidents of one kind, in the order in which they were first recorded. */
export interface IncidentsRecord extends StoredRecord {
  readonly table: 'incidents';
  readonly kind: string;
  incidents: readonly Incident[];
}

interface IncidentState {
  readonly incidents: Map<string, IncidentsRecord>;
  readonly tracker: ChangeTracker;
}

const incidentFields = struct<Incident>({
  kind: text,
  severity: oneOf('outage', 'critical', 'warning', 'note'),
  member: nullable(uint),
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
  const incidents = at < 0 ? [...record.incidents, incident] : record.incidents.with(at, incident);
  if (incidents.length > limits.maxIncidentsPerKind) {
    const oldestEnded = incidents.findIndex(({ untilMs }) => untilMs !== null);
    incidents.splice(Math.max(0, oldestEnded), 1);
  }
  record.incidents = incidents;
  state.tracker.markDirty(record);
}

function recordOf({ incidents }: IncidentState, kind: string): IncidentsRecord {
  const record = incidents.get(kind) ?? { table: 'incidents', checksum: null, kind, incidents: [] };
  incidents.set(kind, record);
  return record;
}
