// A cursor says what a webhook has received. It is written only after a delivery, so every cursor that a leader has
// ever written is safe to resume from. An older one repeats events, and none skips any.
import type { CallOptions, Client, Revision } from '@conclave/client';
import { type KeyRevision, listKeyHistory } from '@conclave/client/admin';
import { parseStrictJson } from '@conclave/formats';
import { type Incident, statsLimits, wireLimits } from '@conclave/protocol';
import * as z from 'zod';
import { type AlarmProgress, doneBy } from './alarms.ts';
import { maxEventAgeMs, type Position } from './backlog.ts';

const maxAlarms = statsLimits.maxAlarms * wireLimits.maxMembers;
const maxItems = 5 * maxAlarms + statsLimits.maxIncidents;
/** How far back to look for a version that a leader has written. */
const maxVersions = 10;

export interface Cursor extends AlarmProgress {
  /** All releases and policies up to here have been delivered. */
  readonly position: Position;
}

/** What the leader knows when it resumes a webhook. */
interface Present {
  readonly startRevision: Revision;
  readonly incidents: readonly Incident[];
  readonly nowMs: number;
}

// A leader with a newer release may have announced an alarm that this one does not know.
const severity = z.enum(['outage', 'critical', 'warning', 'note']).catch('warning');
const cursorShape = z.object({
  position: z.object({ revision: z.int().min(1), key: z.string() }),
  alarms: z.array(z.object({ kind: z.string(), member: z.int().nullable(), severity })),
  /** rc.4 does not store it. */
  done: z.array(z.string()).optional(),
  serial: z.int(),
});

export const cursorKey = (webhook: string): string => `conclave/webhooks/${webhook}`;

/**
 * Returns the latest cursor that a leader has written, so that a client cannot silence a webhook by writing or deleting
 * its key. A new webhook starts after `startRevision`.
 */
export async function readCursor(
  client: Client,
  webhook: string,
  { incidents, nowMs, startRevision }: Present,
  options: CallOptions,
): Promise<Cursor> {
  const { revisions } = await listKeyHistory(client, cursorKey(webhook), { ...options, limit: maxVersions });
  for (const version of revisions) {
    const cursor = toCursor(version);
    if (cursor !== null) return { ...cursor, done: cursor.done ?? doneBy(incidents, version.time?.getTime() ?? nowMs) };
  }
  const [latest] = revisions;
  const revision = latest === undefined ? startRevision + 1 : 1;
  const done = doneBy(incidents, latest === undefined ? nowMs : nowMs - maxEventAgeMs);
  return { position: { revision, key: '' }, alarms: [], done, serial: latest?.revision ?? startRevision };
}

/** Compaction removes the author. Even then, a cursor cannot skip the events that came after it was written. */
function toCursor({ author, entry, revision, time }: KeyRevision): z.infer<typeof cursorShape> | null {
  if (entry === null || (time !== null && author?.startsWith('host/') !== true)) return null;
  try {
    const cursor = cursorShape.parse(parseStrictJson(entry.value, { maxItems, allowsRepeats: true }));
    return cursor.position.revision <= revision ? cursor : null;
  } catch {
    return null;
  }
}
