// A cursor says what a webhook has received. It is written only after a delivery, so every cursor that a leader has
// ever written is safe to resume from. An older one repeats events, and none skips any.
import type { CallOptions, Client, Revision } from '@conclave/client';
import { type KeyRevision, listKeyHistory } from '@conclave/client/admin';
import type { Problem } from '@conclave/client/internal';
import { statsLimits, wireLimits } from '@conclave/protocol';
import * as z from 'zod';
import { parseJson } from '../json.ts';
import type { Position } from './backlog.ts';

const maxAlarms = statsLimits.maxAlarms * wireLimits.maxMembers;
const maxItems = 5 * maxAlarms;
/** How far back to look for a version that a leader has written. */
const maxVersions = 10;

export type AnnouncedAlarm = Pick<Problem, 'kind' | 'member' | 'severity'>;

export interface Cursor {
  /** All events up to here have been delivered. */
  readonly position: Position;
  /** The alarms that were announced as raised. */
  readonly alarms: readonly AnnouncedAlarm[];
  /** Increases with each alarm event. It starts at a revision, so that a new cursor repeats no earlier number. */
  readonly serial: number;
}

// A leader with a newer release may have announced an alarm that this one does not know.
const severity = z.enum(['outage', 'critical', 'warning', 'note']).catch('warning');
const cursorShape = z.object({
  position: z.object({ revision: z.int().min(1), key: z.string() }),
  alarms: z.array(z.object({ kind: z.string(), member: z.int().nullable(), severity })),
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
  startRevision: Revision,
  options: CallOptions,
): Promise<Cursor> {
  const { revisions } = await listKeyHistory(client, cursorKey(webhook), { ...options, limit: maxVersions });
  for (const version of revisions) {
    const cursor = toCursor(version);
    if (cursor !== null) return cursor;
  }
  const [latest] = revisions;
  const revision = latest === undefined ? startRevision + 1 : 1;
  return { position: { revision, key: '' }, alarms: [], serial: latest?.revision ?? startRevision };
}

/** Compaction removes the author. Even then, a cursor cannot skip the events that came after it was written. */
function toCursor({ author, entry, revision, time }: KeyRevision): Cursor | null {
  if (entry === null || (time !== null && author?.startsWith('host/') !== true)) return null;
  try {
    const cursor = cursorShape.parse(parseJson(entry.value, maxItems));
    return cursor.position.revision <= revision ? cursor : null;
  } catch {
    return null;
  }
}
