// Checks that a watch never misses, repeats or reorders events, never splits a revision, resumes where it stopped, and
// reports compaction correctly. Detecting gaps requires a dump of the final history.
import {
  canonical,
  type EventRecord,
  type HistoryRecord,
  type Json,
  type WatchEventRecord,
  type WatchRecord,
  type WatchStreamRecord,
} from './record.ts';
import { collectDumps, eventId } from './truth.ts';
import { formatRecord, type Verdict, type Violation } from './verdict.ts';

export interface WatchOptions {
  /** First revision in the dump of the final history. Greater than 1 after a compaction. */
  readonly truthFrom?: number;
  /** Events up to this revision may lack their previous value. */
  readonly compactedTo?: number;
}

export function checkWatches(records: readonly HistoryRecord[], options: WatchOptions = {}): Verdict {
  const truth = collectDumps(records)[0]?.events;
  const streams = new Map<string, WatchStreamRecord[]>();
  for (const record of records) {
    if (!('watch' in record)) continue;
    const stream = streams.get(record.watch);
    if (stream === undefined) streams.set(record.watch, [record]);
    else stream.push(record);
  }
  const violations: Violation[] = [];
  let checked = 0;
  for (const [name, stream] of streams) {
    checked += stream.length;
    const [start] = stream;
    if (start?.op !== 'watch') {
      violations.push({ rule: 'watch-unknown', message: `${name}: its first record is not "watch"` });
      continue;
    }
    const checker = new StreamChecker(start, truth, options);
    for (const record of stream.slice(1)) checker.check(record);
    violations.push(...checker.violations.map(({ rule, message }) => ({ rule, message: `${name}: ${message}` })));
  }
  const undecided =
    truth === undefined && streams.size > 0 ? ['gaps were not checked, because the final history is missing'] : [];
  return { checker: 'watches', checked, violations, undecided };
}

/** The checker stops reading a stream after this many violations. */
const maxViolations = 5;

class StreamChecker {
  readonly violations: Violation[] = [];
  readonly #watch: WatchRecord;
  /** The events that the watch must deliver, or `undefined` without a dump. */
  readonly #expected: readonly EventRecord[] | undefined;
  /** Each event's index in `#expected`. */
  readonly #indexes = new Map<string, number>();
  /** Each event's previous value, by `eventId`. */
  readonly #previous: ReadonlyMap<string, Json>;
  readonly #compactedTo: number;
  /** Number of expected events that were delivered or skipped. */
  #delivered = 0;
  /** No more events may arrive at or below this revision. */
  #settledRev: number;
  /** The most recent event. All events of its revision must be in the same batch. */
  #current: WatchEventRecord | undefined;
  readonly #keysOfCurrent = new Set<string>();
  #lastBatch: number | undefined;
  #compactRev: number | undefined;

  constructor(
    watch: WatchRecord,
    truth: readonly EventRecord[] | undefined,
    { compactedTo = 0, truthFrom = 1 }: WatchOptions,
  ) {
    this.#watch = watch;
    this.#previous = previousValues(truth ?? [], truthFrom);
    this.#compactedTo = compactedTo;
    this.#expected = truth?.filter((event) => event.rev >= watch.start_rev && selects(watch, event));
    for (const [index, event] of (this.#expected ?? []).entries()) this.#indexes.set(eventId(event), index);
    this.#settledRev = Math.max(watch.start_rev, truth === undefined ? 0 : Math.min(truthFrom, watch.start_rev)) - 1;
  }

  check(record: WatchStreamRecord): void {
    if (this.violations.length >= maxViolations) return;
    switch (record.op) {
      case 'watch':
        this.#report('watch-unknown', 'the watch started twice', record);
        break;
      case 'wevent':
        this.#checkEvent(record);
        break;
      case 'wprogress':
        this.#settle(
          record.rev,
          'progress-early',
          `progress reached ${record.rev} before this event was delivered`,
          record,
        );
        break;
      case 'wend':
        this.#settle(
          record.caught_up_rev,
          'watch-gap',
          `the watch ended at ${record.caught_up_rev} without delivering this event`,
          record,
        );
        break;
      case 'wcompacted':
        this.#checkCompaction(record.compact_rev, record);
        break;
      case 'wresume':
        this.#checkResume(record.start_rev, record);
        break;
    }
  }

  #checkEvent(event: WatchEventRecord): void {
    if (!selects(this.#watch, event)) this.#report('watch-filter', 'an event does not match the filter', event);
    if (event.rev < this.#watch.start_rev) this.#report('watch-filter', 'an event precedes the start revision', event);
    const current = this.#current;
    if (event.rev === current?.rev) {
      if (this.#keysOfCurrent.has(event.key)) return this.#report('watch-duplicate', 'duplicate event', current, event);
      if (event.batch !== current.batch) this.#report('watch-split', 'one revision in two batches', current, event);
    } else {
      if (current !== undefined && event.rev < current.rev) {
        return this.#wasDelivered(event)
          ? this.#report('watch-duplicate', 'duplicate event', current, event)
          : this.#report('watch-order', 'events are out of order', current, event);
      }
      if (event.rev <= this.#settledRev) {
        return this.#report(
          'watch-order',
          `an event arrived after the watch was complete up to revision ${this.#settledRev}`,
          event,
        );
      }
      if (event.batch !== undefined && this.#lastBatch !== undefined && event.batch < this.#lastBatch) {
        this.#report('watch-order', 'batches are out of order', event);
      }
      this.#keysOfCurrent.clear();
    }
    this.#current = event;
    this.#lastBatch = event.batch;
    this.#keysOfCurrent.add(event.key);
    this.#match(event);
    if (event.rev > (this.#compactRev ?? event.rev)) this.#compactRev = undefined;
  }

  #wasDelivered(event: WatchEventRecord): boolean {
    return (this.#indexes.get(eventId(event)) ?? this.#delivered) < this.#delivered;
  }

  /** Matches the event against the final history and reports any event that was skipped before it. */
  #match(event: WatchEventRecord): void {
    if (this.#expected === undefined) return;
    const index = this.#indexes.get(eventId(event));
    if (index === undefined || index < this.#delivered) {
      return this.#report('watch-invented', 'an event does not match the final history', event);
    }
    this.#checkPrevious(event);
    const missing = this.#expected.slice(this.#delivered, index).find(({ rev }) => rev > (this.#compactRev ?? -1));
    this.#delivered = index + 1;
    if (missing === undefined) return;
    const isSplit = missing.rev === event.rev;
    this.#report(
      isSplit ? 'watch-split' : 'watch-gap',
      isSplit ? 'a revision is missing this event' : 'the watch skipped this event',
      missing,
      event,
    );
  }

  #checkPrevious(event: WatchEventRecord): void {
    const before = this.#previous.get(eventId(event));
    if (event.prev === undefined || before === undefined || canonical(event.prev) === canonical(before)) return;
    if (event.prev === null && event.rev <= this.#compactedTo) return;
    this.#report('watch-previous', `the previous value should be ${canonical(before)}`, event);
  }

  /** Checks that all events up to `rev` have been delivered. */
  #settle(rev: number, rule: string, problem: string, record: WatchStreamRecord): void {
    const next = this.#expected?.[this.#delivered];
    if (next !== undefined && next.rev <= rev && next.rev > (this.#compactRev ?? -1))
      this.#report(rule, problem, next, record);
    this.#skipTo(rev);
    this.#settledRev = Math.max(this.#settledRev, rev);
  }

  /** A compaction error is valid only if the watch still needed a compacted revision. It then permits a gap. */
  #checkCompaction(compactRev: number, record: WatchStreamRecord): void {
    const needed = Math.max(this.#settledRev, this.#current?.rev ?? 0) + 1;
    if (compactRev < needed) {
      const problem = `the watch failed on a compaction up to ${compactRev}, but it needed only ${needed} and later`;
      this.#report('compaction-untrue', problem, record);
      return;
    }
    const next = this.#expected?.[this.#delivered];
    if (next !== undefined && next.rev === this.#current?.rev) {
      this.#report('watch-split', 'a compaction error split a revision', next, record);
    }
    this.#compactRev = compactRev;
  }

  /** A watch must resume where it stopped. After a compaction, it may resume at any later revision. */
  #checkResume(startRev: number, record: WatchStreamRecord): void {
    const reached = Math.max(this.#settledRev, this.#current?.rev ?? 0);
    if (this.#compactRev !== undefined && startRev > reached + 1) {
      this.#skipTo(startRev - 1);
    } else {
      const next = this.#expected?.[this.#delivered];
      if (next !== undefined && next.rev < startRev) {
        this.#report('watch-gap', `the watch resumed at ${startRev} and skipped this event`, next, record);
        this.#skipTo(startRev - 1);
      }
    }
    this.#settledRev = Math.max(this.#settledRev, startRev - 1);
    // A compaction permits only one gap.
    this.#compactRev = undefined;
    // Batch numbers restart in the new stream.
    this.#lastBatch = undefined;
  }

  #skipTo(rev: number): void {
    if (this.#expected === undefined) return;
    while ((this.#expected[this.#delivered]?.rev ?? Number.POSITIVE_INFINITY) <= rev) this.#delivered++;
  }

  #report(rule: string, problem: string, ...shown: readonly HistoryRecord[]): void {
    this.violations.push({
      rule,
      message: [problem, ...shown.map((record) => `  ${formatRecord(record)}`)].join('\n'),
    });
  }
}

/** Maps each event to its previous value. In a compacted dump, that is unknown for the first event of each key. */
function previousValues(truth: readonly EventRecord[], truthFrom: number): Map<string, Json> {
  const currentValues = new Map<string, Json>();
  const previous = new Map<string, Json>();
  for (const event of truth) {
    const before = currentValues.get(event.key) ?? (truthFrom === 1 || currentValues.has(event.key) ? null : undefined);
    if (before !== undefined) previous.set(eventId(event), before);
    currentValues.set(event.key, event.type === 'put' ? (event.value ?? null) : null);
  }
  return previous;
}

function selects(watch: WatchRecord, { key, type }: Pick<EventRecord, 'key' | 'type'>): boolean {
  if (watch.types !== undefined && !watch.types.includes(type)) return false;
  if (watch.key !== undefined) return key === watch.key;
  if (watch.prefix !== undefined) return key.startsWith(watch.prefix);
  return (watch.from === undefined || key >= watch.from) && (watch.to === undefined || key < watch.to);
}
