// Checks that all members dump the same, well-formed final history. Other checkers use it as the ground truth.
import { type Change, KeyHistory } from '@conclave/sim/history/key-history';
import { canonical, type EventRecord, type HistoryRecord, type Json } from './record.ts';
import { formatRecord, type Verdict, type Violation } from './verdict.ts';

export interface TruthOptions {
  /** First revision in the dump of the final history. Greater than 1 after a compaction. */
  readonly truthFrom?: number;
  /** Events up to this revision may lack their previous value. */
  readonly compactedTo?: number;
}

export interface Dump {
  /** The member that produced the dump, or an empty string if it is not recorded. */
  readonly name: string;
  readonly events: readonly EventRecord[];
}

export function collectDumps(records: readonly HistoryRecord[]): Dump[] {
  const byName = new Map<string, EventRecord[]>();
  for (const record of records) {
    if (record.op !== 'event') continue;
    byName.getOrInsert(record.client ?? '', []).push(record);
  }
  return [...byName].map(([name, events]) => ({ name, events }));
}

/** Converts a dump for the rules that the harness shares with the simulator. */
export function keyHistoryOf(events: readonly EventRecord[], options: TruthOptions): KeyHistory {
  const history = new KeyHistory(options.truthFrom);
  history.compacted = options.compactedTo ?? 0;
  const ordered = events.toSorted((a, b) => a.rev - b.rev);
  for (const [rev, changes] of Map.groupBy(ordered, (event) => event.rev)) history.append(rev, changes.map(changeOf));
  return history;
}

export function changeOf({ key, type, value = null }: Pick<EventRecord, 'key' | 'type' | 'value'>): Change {
  return { key, value: type === 'delete' ? null : canonical(value) };
}

/** Returns a value as those rules compare it. `null` stands for an absent key. */
export function textOf(value: Json): string | null {
  return value === null ? null : canonical(value);
}

export function checkTruth(records: readonly HistoryRecord[]): Verdict {
  const dumps = collectDumps(records);
  const violations: Violation[] = [];
  for (const dump of dumps) violations.push(...checkWellFormed(dump));
  const [first, ...rest] = dumps;
  for (const other of rest) violations.push(...compareDumps(first as Dump, other));
  const checked = dumps.reduce((sum, { events }) => sum + events.length, 0);
  return { checker: 'truth', checked, violations, undecided: [] };
}

function* checkWellFormed(dump: Dump): Generator<Violation> {
  let previous: EventRecord | undefined;
  const keys = new Set<string>();
  for (const event of dump.events) {
    if (previous !== undefined && event.rev < previous.rev) {
      yield {
        rule: 'truth-order',
        message: `revisions in a dump are out of order\n  ${formatRecord(previous)}\n  ${formatRecord(event)}`,
      };
    }
    if (event.rev !== previous?.rev) keys.clear();
    if (keys.has(event.key)) {
      yield { rule: 'truth-order', message: `one revision changes a key twice\n  ${formatRecord(event)}` };
    }
    keys.add(event.key);
    previous = event;
  }
}

function* compareDumps(a: Dump, b: Dump): Generator<Violation> {
  const length = Math.max(a.events.length, b.events.length);
  for (let index = 0; index < length; index++) {
    const [left, right] = [a.events[index], b.events[index]];
    if (left !== undefined && right !== undefined && eventId(left) === eventId(right)) continue;
    const lines = [left, right]
      .map((event) => `  ${event === undefined ? '(nothing)' : formatRecord(event)}`)
      .join('\n');
    const message = `the dumps of ${a.name || 'one member'} and ${b.name || 'another'} differ at event ${index + 1}\n${lines}`;
    yield { rule: 'dumps-differ', message };
    return;
  }
}

/** Returns a string that identifies the event, regardless of which dump reported it. */
function eventId(event: EventRecord): string {
  return `${event.rev} ${event.type} ${event.key} ${canonical(event.value ?? null)}`;
}
