// Applies the simulator's rules for watches to recorded streams. Also checks what only these record: batches,
// resumptions and compaction errors. Detecting gaps requires a dump of the final history.
import type { KeyHistory } from '@conclave/sim/history/key-history';
import { acceptEvent, acceptProgress, type WatchPosition } from '@conclave/sim/history/watch-rules';
import type { HistoryRecord, WatchEventRecord, WatchRecord, WatchStreamRecord } from './record.ts';
import { changeOf, collectDumps, keyHistoryOf, type TruthOptions, textOf } from './truth.ts';
import { formatRecord, type Verdict, type Violation } from './verdict.ts';

export function checkWatches(records: readonly HistoryRecord[], options: TruthOptions = {}): Verdict {
  const truth = collectDumps(records)[0]?.events;
  const history = truth && keyHistoryOf(truth, options);
  const watchRecords = records.filter((record) => 'watch' in record);
  const violations: Violation[] = [];
  for (const [name, stream] of Map.groupBy(watchRecords, ({ watch }) => watch)) {
    const violation = findFirstViolation(stream, history);
    if (violation !== undefined) violations.push({ ...violation, message: `${name}: ${violation.message}` });
  }
  const checked = watchRecords.length;
  const undecided =
    truth === undefined && checked > 0 ? ['gaps were not checked, because the final history is missing'] : [];
  return { checker: 'watches', checked, violations, undecided };
}

function findFirstViolation(
  [start, ...rest]: readonly WatchStreamRecord[],
  history: KeyHistory | undefined,
): Violation | undefined {
  if (start?.op !== 'watch') return { rule: 'watch-unknown', message: 'its first record is not "watch"' };
  const checker = new StreamChecker(start, history);
  for (const record of rest) {
    const violation = checker.check(record);
    if (violation !== undefined) return { ...violation, message: `${violation.message}\n  ${formatRecord(record)}` };
  }
  return undefined;
}

class StreamChecker {
  readonly #history: KeyHistory | undefined;
  readonly #position: WatchPosition;
  #lastEvent: WatchEventRecord | undefined;
  /** The latest batch since the watch resumed. */
  #lastBatch: number | undefined;
  /** Set from a compaction error until the watch goes on. */
  #isCompacted = false;

  constructor(watch: WatchRecord, history: KeyHistory | undefined) {
    this.#history = history;
    this.#position = {
      selects: (key, value) => selects(watch, key, value === null ? 'delete' : 'put'),
      next: watch.start_rev,
      delivered: new Set(),
      resyncsByDiff: false,
    };
  }

  check(record: WatchStreamRecord): Violation | undefined {
    switch (record.op) {
      case 'watch':
        return { rule: 'watch-unknown', message: 'the watch started twice' };
      case 'wevent':
        return this.#checkEvent(record) ?? this.#checkBatch(record);
      case 'wprogress':
        return this.#checkDelivered(record.rev, 'progress-early');
      case 'wend':
        return this.#checkDelivered(record.caught_up_rev, 'watch-gap');
      case 'wcompacted':
        return this.#checkCompaction(record.compact_rev);
      case 'wresume':
        return this.#checkResume(record.start_rev);
    }
  }

  #checkEvent(event: WatchEventRecord): Violation | undefined {
    this.#isCompacted = false;
    const change = { ...changeOf(event), ...(event.prev !== undefined && { previous: textOf(event.prev) }) };
    return acceptEvent(this.#history, this.#position, event.rev, change);
  }

  #checkBatch(event: WatchEventRecord): Violation | undefined {
    if (event.rev === this.#lastEvent?.rev && event.batch !== this.#lastEvent.batch)
      return { rule: 'watch-split', message: 'one revision is in two batches' };
    if (event.batch !== undefined && this.#lastBatch !== undefined && event.batch < this.#lastBatch)
      return { rule: 'watch-order', message: 'batches are out of order' };
    this.#lastEvent = event;
    this.#lastBatch = event.batch;
    return undefined;
  }

  /** Checks that all events up to `rev` have been delivered. */
  #checkDelivered(rev: number, rule: string): Violation | undefined {
    const gap = acceptProgress(this.#history, this.#position, rev);
    return gap && { ...gap, rule };
  }

  /** A compaction error is valid only if the watch still needed a compacted revision. It then permits a gap. */
  #checkCompaction(compactRev: number): Violation | undefined {
    const position = this.#position;
    const needed = position.delivered.size > 0 ? position.next + 1 : position.next;
    if (compactRev < needed) {
      const message = `the watch failed on a compaction up to ${compactRev}, but it needed only ${needed} and later`;
      return { rule: 'compaction-untrue', message };
    }
    const split = this.#checkDelivered(needed - 1, 'watch-split');
    position.next = compactRev + 1;
    this.#isCompacted = true;
    return split;
  }

  /** A watch must resume where it stopped. After a compaction, it may resume once at any later revision. */
  #checkResume(startRev: number): Violation | undefined {
    if (this.#isCompacted) this.#position.next = Math.max(this.#position.next, startRev);
    this.#isCompacted = false;
    // Batch numbers restart in the new stream.
    this.#lastBatch = undefined;
    return this.#checkDelivered(startRev - 1, 'watch-gap');
  }
}

function selects(watch: WatchRecord, key: string, type: 'put' | 'delete'): boolean {
  if (watch.types !== undefined && !watch.types.includes(type)) return false;
  if (watch.key !== undefined) return key === watch.key;
  if (watch.prefix !== undefined) return key.startsWith(watch.prefix);
  return (watch.from === undefined || key >= watch.from) && (watch.to === undefined || key < watch.to);
}
