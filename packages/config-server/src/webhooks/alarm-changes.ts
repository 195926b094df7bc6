import type { Problem } from '@conclave/client/internal';
import type { AnnouncedAlarm, Cursor } from './cursor.ts';
import { alarmEvent, type WebhookEvent } from './events.ts';

/** Covers the restart of a member, and the time that a new leader needs to raise its predecessor's alarms again. */
const settlingMs = 30_000;

/** Finds lasting differences between the cluster's problems and the alarms that one webhook has announced. */
export class AlarmChanges {
  /** When each current difference was first seen, in monotonic time. */
  #sinceMs = new Map<string, number>();

  /** Returns the next event that is due, with the cursor to store after its delivery. */
  next(
    problems: readonly Problem[],
    cursor: Cursor,
    nowMs: number,
    time: Date,
  ): { readonly event: WebhookEvent; readonly cursor: Cursor } | null {
    const differences = [
      ...without(problems, cursor.alarms),
      ...without(cursor.alarms, problems).map((alarm) => ({ ...alarm, detail: null })),
    ];
    const nameOf = ({ detail, kind, member }: (typeof differences)[number]): string =>
      `${kind} ${member} ${detail === null ? 'cleared' : 'raised'}`;
    this.#sinceMs = new Map(differences.map(nameOf).map((name) => [name, this.#sinceMs.get(name) ?? nowMs]));
    const due = differences.find((item) => nowMs - (this.#sinceMs.get(nameOf(item)) ?? nowMs) >= settlingMs);
    if (due === undefined) return null;
    const { detail, kind, member, severity } = due;
    const alarms = detail === null ? without(cursor.alarms, [due]) : [...cursor.alarms, { kind, member, severity }];
    const serial = cursor.serial + 1;
    return { event: alarmEvent(due, detail, serial, time), cursor: { ...cursor, alarms, serial } };
  }
}

function without<Item extends AnnouncedAlarm>(items: readonly Item[], others: readonly AnnouncedAlarm[]): Item[] {
  return items.filter(({ kind, member }) => !others.some((other) => other.kind === kind && other.member === member));
}
