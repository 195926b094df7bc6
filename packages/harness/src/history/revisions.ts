// Checks revisions across keys. They must follow real time, and each read must match the revision that it reports. The
// final history must contain every acknowledged write exactly once, and no value that was never written.
import type { KeyHistory } from '@conclave/sim/history/key-history';
import {
  checkExactlyOnce,
  checkRead,
  checkRevisionOrder,
  checkWrite,
  type WriteOutcome,
} from '@conclave/sim/history/key-rules';
import { isKeyRecord } from './linearizability.ts';
import { withHighestEarlier } from './real-time.ts';
import {
  canonical,
  type EventRecord,
  type HistoryRecord,
  type InitRecord,
  type Json,
  type OperationRecord,
} from './record.ts';
import type { KeyRecord } from './register.ts';
import { collectDumps, keyHistoryOf, type TruthOptions, textOf } from './truth.ts';
import { formatRecord, formatRecords, type Verdict, type Violation } from './verdict.ts';

type OkOperation = Extract<KeyRecord, { status: 'ok' }>;

interface Stamped {
  readonly record: OkOperation;
  readonly rev: number;
  readonly isWrite: boolean;
}

export function checkRevisions(records: readonly HistoryRecord[], options: TruthOptions = {}): Verdict {
  const stamped = records.filter(isKeyRecord).flatMap(stamp);
  const truth = collectDumps(records)[0]?.events;
  const violations = [...checkRealTimeOrder(stamped), ...checkSharedRevisions(stamped), ...checkReadsOfWrites(stamped)];
  if (truth !== undefined) {
    const { truthFrom = 1 } = options;
    const initialized = new Set(records.flatMap((record) => (record.op === 'init' ? [record.key] : [])));
    violations.push(
      ...checkAgainstTruth(stamped, keyHistoryOf(truth, options), truthFrom, initialized),
      ...checkEffects(records, truth, truthFrom),
    );
  }
  return { checker: 'revisions', checked: stamped.length + (truth?.length ?? 0), violations, undecided: [] };
}

function stamp(record: KeyRecord): Stamped[] {
  if (record.status !== 'ok' || record.op === 'get_stale' || record.out.rev === undefined) return [];
  return [{ record, rev: record.out.rev, isWrite: changedKey(record) }];
}

/** A failed swap and a delete of a missing key report a revision without creating it. */
function changedKey(record: OkOperation): boolean {
  if (record.op === 'put') return true;
  if (record.op === 'cas') return record.out.swapped;
  return record.op === 'delete' && record.out.existed === true;
}

function* checkRealTimeOrder(stamped: readonly Stamped[]): Generator<Violation> {
  const timed = stamped.map((one) => ({ ...one, call_ns: one.record.call_ns, return_ns: one.record.return_ns }));
  for (const [next, latest] of withHighestEarlier(timed, ({ rev }) => rev)) {
    const problem = checkRevisionOrder(next.rev, next.isWrite, latest.rev);
    if (problem !== undefined) yield withRecords(problem, [latest.record, next.record]);
  }
}

/** One revision belongs to one write or to one transaction, and a transaction has one revision. */
function* checkSharedRevisions(stamped: readonly Stamped[]): Generator<Violation> {
  const byRevision = new Map<number, Stamped>();
  const byTransaction = new Map<string, Stamped>();
  for (const write of stamped.filter(({ isWrite }) => isWrite)) {
    const { txn } = write.record.in;
    const other = byRevision.get(write.rev);
    const otherTxn = other?.record.in.txn;
    if (
      other !== undefined &&
      (txn === undefined || otherTxn === undefined || canonical(txn) !== canonical(otherTxn))
    ) {
      const message = `writes from different transactions share revision ${write.rev}\n${formatOperations(other, write)}`;
      yield { rule: 'revision-shared', message };
    }
    byRevision.set(write.rev, write);
    if (txn === undefined) continue;
    const sibling = byTransaction.get(canonical(txn));
    if (sibling !== undefined && sibling.rev !== write.rev) {
      yield {
        rule: 'transaction-torn',
        message: `a transaction has two revisions\n${formatOperations(sibling, write)}`,
      };
    }
    byTransaction.set(canonical(txn), write);
  }
}

/** A read must return the key's last acknowledged write at or before its revision. This needs no final history. */
function* checkReadsOfWrites(stamped: readonly Stamped[]): Generator<Violation> {
  const writes = Map.groupBy(
    stamped.filter(({ isWrite }) => isWrite),
    ({ record }) => record.key,
  );
  const writerOf = new Map<string, Stamped>();
  for (const write of stamped) {
    const value = write.isWrite ? valueWritten(write.record) : null;
    if (value !== null) writerOf.set(`${write.record.key} ${canonical(value)}`, write);
  }
  for (const read of stamped) {
    if (read.record.op !== 'get') continue;
    const { value } = read.record.out;
    const write = lastUpTo(writes.get(read.record.key) ?? [], read.rev);
    if (write === undefined || value === null) continue;
    const writer = writerOf.get(`${read.record.key} ${canonical(value)}`);
    if (writer === undefined || writer.rev === write.rev) continue;
    const message = `a read at revision ${read.rev} has the value of revision ${writer.rev}, not that of ${write.rev}`;
    yield { rule: 'read-revision', message: `${message}\n${formatOperations(writer, write, read)}` };
  }
}

/** Compares each operation with the final history at the revision that it reports. */
function* checkAgainstTruth(
  stamped: readonly Stamped[],
  history: KeyHistory,
  truthFrom: number,
  initialized: ReadonlySet<string>,
): Generator<Violation> {
  for (const { isWrite, record, rev } of stamped) {
    const { key } = record;
    let problem: Violation | undefined;
    if (isWrite && rev >= truthFrom) {
      problem = checkWrite(history, rev, { key, value: textOf(valueWritten(record)) }, record.in.txn !== undefined);
    } else if (record.op === 'get') {
      // The dump may leave out a key, or its value before the first change.
      const [first] = history.versionsOf(key);
      if (first === undefined || (rev < first.revision && (truthFrom > 1 || initialized.has(key)))) continue;
      const value = textOf(record.out.value);
      problem = checkRead(history, rev, key, value === null ? [] : [{ key, value }]);
    }
    if (problem !== undefined) yield withRecords(problem, [record]);
  }
}

type Writer = InitRecord | OperationRecord<'put' | 'cas'>;

/** Compares how often each value is in the final history with the outcomes of the calls that wrote it. */
function* checkEffects(
  records: readonly HistoryRecord[],
  truth: readonly EventRecord[],
  truthFrom: number,
): Generator<Violation> {
  const keys = new Set(records.filter(isKeyRecord).map(({ key }) => key));
  const writersOf = Map.groupBy(
    records.filter((record): record is Writer => record.op === 'init' || record.op === 'put' || record.op === 'cas'),
    (record) => `${record.key} ${canonical(record.in.value)}`,
  );
  // Skip keys that no recorded client used.
  const putsOf = Map.groupBy(
    truth.filter(({ key, type }) => type === 'put' && keys.has(key)),
    ({ key, value }) => `${key} ${canonical(value ?? null)}`,
  );
  for (const name of new Set([...writersOf.keys(), ...putsOf.keys()])) {
    const [writers, puts] = [writersOf.get(name) ?? [], putsOf.get(name) ?? []];
    // Skip values written before the dump starts.
    if (writers.length === 0 && truthFrom > 1 && (puts[0] as EventRecord).rev <= truthFrom) continue;
    const outcomes = writers.map((writer) => outcomeOf(writer, truthFrom));
    const problem = checkExactlyOnce(puts.length, outcomes);
    if (problem !== undefined) yield withRecords(problem, [...puts, ...writers]);
  }
}

/** Returns the outcome of a write. It counts as unknown if the write precedes the dump, which may then lack it. */
export function outcomeOf(writer: Writer, truthFrom = 1): WriteOutcome {
  if (writer.op === 'init' || writer.status === 'unknown') return 'unknown';
  if (writer.status !== 'ok' || !changedKey(writer)) return 'not-applied';
  return (writer.out.rev ?? truthFrom) < truthFrom ? 'unknown' : 'applied';
}

function withRecords({ message, rule }: Violation, records: readonly HistoryRecord[]): Violation {
  return { rule, message: `${message}\n${formatRecords(records)}` };
}

function valueWritten(record: OkOperation): Json {
  return record.op === 'put' || record.op === 'cas' ? record.in.value : null;
}

function lastUpTo<T extends { readonly rev: number }>(items: readonly T[], rev: number): T | undefined {
  let last: T | undefined;
  for (const item of items) if (item.rev <= rev && (last === undefined || item.rev >= last.rev)) last = item;
  return last;
}

function formatOperations(...stamped: readonly Stamped[]): string {
  return stamped.map(({ record }) => `  ${formatRecord(record)}`).join('\n');
}
