// Checks that every key is a linearizable register. Linearizability is local (Herlihy and Wing), so each key is checked
// separately, which keeps long histories cheap. revisions.ts checks the order across keys.
import { canonical, type HistoryRecord, type Json, type KeyOperationName, type OperationRecord } from './record.ts';
import { absent, anything, type KeyRecord, movesOfKey } from './register.ts';
import { defaultMaxConfigurations, search } from './search.ts';
import { shortestFailingPrefix, shortestFailingSuffix, shrink } from './shrink.ts';
import { formatRecord, formatRecords, type Verdict, type Violation } from './verdict.ts';

export interface LinearizabilityOptions {
  /** Search budget per key. A key that exceeds it is reported as undecided. */
  readonly maxConfigurations?: number;
}

interface KeyHistory {
  init: Json;
  readonly records: KeyRecord[];
}

export function checkLinearizability(records: readonly HistoryRecord[], options: LinearizabilityOptions = {}): Verdict {
  const maxConfigurations = options.maxConfigurations ?? defaultMaxConfigurations;
  const violations: Violation[] = [];
  const undecided: string[] = [];
  let checked = 0;
  for (const [key, history] of groupByKey(records)) {
    checked += history.records.length;
    const phantoms = findPhantomReads(history);
    for (const violation of phantoms.violations)
      violations.push({ ...violation, message: `${key}: ${violation.message}` });
    const rest = history.records.filter((record) => !phantoms.reads.has(record));
    const outcome = search(movesOfKey(rest, history.init), stateOf(history.init), maxConfigurations);
    if (outcome.kind === 'undecided')
      undecided.push(`${key}: undecided after ${outcome.configurations} configurations`);
    if (outcome.kind === 'impossible') {
      violations.push({ rule: 'not-linearizable', message: explain(key, rest, history.init, maxConfigurations) });
    }
  }
  return { checker: 'linearizability', checked, violations, undecided };
}

export function isKeyRecord(record: HistoryRecord): record is KeyRecord {
  const names: readonly string[] = ['get', 'get_stale', 'put', 'cas', 'delete'] satisfies KeyOperationName[];
  return names.includes(record.op);
}

function groupByKey(records: readonly HistoryRecord[]): Map<string, KeyHistory> {
  const histories = new Map<string, KeyHistory>();
  for (const record of records) {
    if (record.op !== 'init' && !isKeyRecord(record)) continue;
    const history = histories.getOrInsert(record.key, { init: null, records: [] });
    if (record.op === 'init') history.init = record.in.value;
    else history.records.push(record);
  }
  return histories;
}

function isWrite(record: KeyRecord): record is OperationRecord<'put' | 'cas' | 'delete'> {
  return record.status !== 'fail' && record.op !== 'get' && record.op !== 'get_stale';
}

/** `movesOfKey` assigns state 1 to the initial value. */
function stateOf(init: Json): number {
  return init === null ? absent : 1;
}

/** Finds reads of values that were never written, written only by a failed operation, or written after the read. */
function findPhantomReads(history: KeyHistory): { reads: Set<KeyRecord>; violations: Violation[] } {
  const firstWriteNs = new Map<string, number>();
  const failedWrites = new Map<string, KeyRecord>();
  if (history.init !== null) firstWriteNs.set(canonical(history.init), Number.NEGATIVE_INFINITY);
  for (const record of history.records) {
    if (record.op !== 'put' && record.op !== 'cas') continue;
    const value = canonical(record.in.value);
    if (record.status === 'fail' || (record.status === 'ok' && record.op === 'cas' && !record.out.swapped)) {
      failedWrites.set(value, record);
      continue;
    }
    firstWriteNs.set(value, Math.min(firstWriteNs.get(value) ?? Number.POSITIVE_INFINITY, record.call_ns));
  }
  const reads = new Set<KeyRecord>();
  const violations: Violation[] = [];
  for (const record of history.records) {
    const seen = valueSeen(record);
    if (record.status !== 'ok' || seen === undefined || seen === null) continue;
    const writtenNs = firstWriteNs.get(canonical(seen));
    if (writtenNs !== undefined && writtenNs <= record.return_ns) continue;
    reads.add(record);
    const failed = failedWrites.get(canonical(seen));
    const reason =
      writtenNs !== undefined
        ? 'before it was written'
        : failed !== undefined
          ? `that only a failed operation tried to write:\n  ${formatRecord(failed)}`
          : 'that was never written';
    violations.push({ rule: 'never-written', message: `a value was read ${reason}\n  ${formatRecord(record)}` });
  }
  return { reads, violations };
}

function valueSeen(record: KeyRecord): Json | undefined {
  if (record.status !== 'ok') return undefined;
  switch (record.op) {
    case 'get':
    case 'get_stale':
      return record.out.value;
    case 'put':
      return record.out.prev;
    case 'cas':
      return record.out.swapped ? record.in.expect : record.out.value;
    case 'delete':
      return undefined;
  }
}

/** Describes a violation, shrunk to the shortest failing prefix, then suffix, then the reads that matter. */
function explain(key: string, records: readonly KeyRecord[], init: Json, maxConfigurations: number): string {
  const failsFrom =
    (state: number) =>
    (subset: readonly KeyRecord[]): boolean =>
      search(movesOfKey(subset, init), state, maxConfigurations).kind === 'impossible';
  const prefix = shortestFailingPrefix(records, failsFrom(stateOf(init)));
  const fromAnything = failsFrom(anything);
  const failsFromAnyState = fromAnything(prefix);
  const fails = failsFromAnyState ? fromAnything : failsFrom(stateOf(init));
  const window = failsFromAnyState ? shortestFailingSuffix(prefix, fails) : prefix;
  const writes = window.filter(isWrite);
  const reads = window.filter((record) => record.op === 'get');
  const neededReads = shrink(reads, (subset) => fails([...writes, ...subset]));
  // Try to drop writes with an unknown outcome that no operation observed.
  const seen = new Set([...writes, ...neededReads].map((record) => canonical(valueSeen(record) ?? null)));
  const needed = writes.filter(
    (record) => record.status === 'ok' || record.op === 'delete' || seen.has(canonical(record.in.value)),
  );
  const shown = [...(fails([...needed, ...neededReads]) ? needed : writes), ...neededReads];
  const value = failsFromAnyState ? 'for any initial value' : `initial value ${JSON.stringify(init)}`;
  return `${key}: no order explains these ${shown.length} operations (${value})\n${formatRecords(shown)}`;
}
