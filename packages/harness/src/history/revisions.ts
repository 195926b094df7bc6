// Checks revisions across keys. They must follow real time, and each read must match the revision that it reports. The
// final history must contain every acknowledged write exactly once, and no value that was never written.
import { isKeyRecord } from './linearizability.ts';
import { canonical, type EventRecord, type HistoryRecord, type Json } from './record.ts';
import type { KeyRecord } from './register.ts';
import { collectDumps } from './truth.ts';
import { formatRecord, type Verdict, type Violation } from './verdict.ts';

export interface RevisionOptions {
  /** First revision in the dump of the final history. Greater than 1 after a compaction. */
  readonly truthFrom?: number;
}

type OkOperation = Extract<KeyRecord, { status: 'ok' }>;

interface Stamped {
  readonly record: OkOperation;
  readonly rev: number;
  readonly isWrite: boolean;
}

export function checkRevisions(records: readonly HistoryRecord[], options: RevisionOptions = {}): Verdict {
  const operations = records.filter(isKeyRecord);
  const stamped = operations.flatMap(stamp);
  const truth = collectDumps(records)[0]?.events;
  const violations = [
    ...checkRealTimeOrder(stamped),
    ...checkSharedRevisions(stamped),
    ...checkReads(stamped, truth),
    ...(truth === undefined ? [] : checkAgainstTruth(records, truth, options.truthFrom ?? 1)),
  ];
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

/** After an operation returns revision r, later writes must exceed r and later reads must be at least r. */
function* checkRealTimeOrder(stamped: readonly Stamped[]): Generator<Violation> {
  const byReturn = stamped.toSorted((a, b) => a.record.return_ns - b.record.return_ns);
  let returned = 0;
  let latest: Stamped | undefined;
  for (const next of stamped.toSorted((a, b) => a.record.call_ns - b.record.call_ns)) {
    for (; returned < byReturn.length; returned++) {
      const earlier = byReturn[returned] as Stamped;
      if (earlier.record.return_ns >= next.record.call_ns) break;
      if (latest === undefined || earlier.rev > latest.rev) latest = earlier;
    }
    if (latest === undefined || next.rev > latest.rev || (next.rev === latest.rev && !next.isWrite)) continue;
    const message = `an operation got revision ${next.rev} after ${latest.rev} was acknowledged\n${formatOperations(latest, next)}`;
    yield { rule: 'revision-order', message };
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

/** A read must return the key's last write at or before the revision that it reports. */
function* checkReads(stamped: readonly Stamped[], truth: readonly EventRecord[] | undefined): Generator<Violation> {
  const writes = groupBy(
    stamped.filter(({ isWrite }) => isWrite),
    ({ record }) => record.key,
  );
  const events = groupBy(truth ?? [], ({ key }) => key);
  const writerOf = new Map<string, Stamped>();
  for (const write of stamped) {
    const value = write.isWrite ? valueWritten(write.record) : null;
    if (value !== null) writerOf.set(`${write.record.key} ${canonical(value)}`, write);
  }
  for (const read of stamped) {
    if (read.record.op !== 'get') continue;
    const { value } = read.record.out;
    const event = lastUpTo(events.get(read.record.key) ?? [], read.rev);
    if (event !== undefined && canonical(event.value ?? null) !== canonical(value)) {
      const message = `a read at revision ${read.rev} contradicts the final history`;
      yield { rule: 'read-revision', message: `${message}\n  ${formatRecord(event)}\n  ${formatRecord(read.record)}` };
      continue;
    }
    const write = lastUpTo(writes.get(read.record.key) ?? [], read.rev);
    if (write === undefined || value === null) continue;
    const writer = writerOf.get(`${read.record.key} ${canonical(value)}`);
    if (writer === undefined || writer.rev === write.rev) continue;
    const message = `a read at revision ${read.rev} has the value of revision ${writer.rev}, not that of ${write.rev}`;
    yield { rule: 'read-revision', message: `${message}\n${formatOperations(writer, write, read)}` };
  }
}

function* checkAgainstTruth(
  records: readonly HistoryRecord[],
  truth: readonly EventRecord[],
  truthFrom: number,
): Generator<Violation> {
  const putsOf = groupBy(
    truth.filter(({ type }) => type === 'put'),
    ({ key, value }) => `${key} ${canonical(value ?? null)}`,
  );
  const deletes = new Set(truth.filter(({ type }) => type === 'delete').map(({ rev, key }) => `${rev} ${key}`));
  const writersByValue = new Map<string, { possible: number; records: HistoryRecord[] }>();
  const keys = new Set<string>();
  for (const record of records) {
    if (record.op === 'init') {
      writersByValue.set(`${record.key} ${canonical(record.in.value)}`, { possible: 1, records: [record] });
    }
    if (!isKeyRecord(record)) continue;
    keys.add(record.key);
    if (record.op === 'delete' && record.status === 'ok' && changedKey(record) && record.out.rev !== undefined) {
      if (record.out.rev >= truthFrom && !deletes.has(`${record.out.rev} ${record.key}`)) yield missingWrite(record);
    }
    if (record.op !== 'put' && record.op !== 'cas') continue;
    const name = `${record.key} ${canonical(record.in.value)}`;
    const writers = writersByValue.get(name) ?? { possible: 0, records: [] };
    writersByValue.set(name, writers);
    writers.records.push(record);
    if (record.status === 'fail' || (record.status === 'ok' && !changedKey(record))) continue;
    writers.possible++;
    if (record.status !== 'ok' || (record.out.rev ?? truthFrom) < truthFrom) continue;
    const { rev } = record.out;
    const puts = putsOf.get(name) ?? [];
    if (!puts.some((event) => rev === undefined || event.rev === rev)) yield missingWrite(record);
  }
  for (const [name, events] of putsOf) {
    const writers = writersByValue.get(name);
    const event = events[0] as EventRecord;
    // Skip keys that no recorded client used, and values written before the dump starts.
    if (!keys.has(event.key) || (writers === undefined && truthFrom > 1 && event.rev <= truthFrom)) continue;
    const lines = [...events, ...(writers?.records ?? [])].map((line) => `\n  ${formatRecord(line)}`).join('');
    if ((writers?.possible ?? 0) === 0) {
      yield { rule: 'never-written', message: `the final history has a value that no operation wrote${lines}` };
    } else if (events.length > (writers?.possible ?? 0)) {
      yield { rule: 'double-effect', message: `one write took effect ${events.length} times${lines}` };
    }
  }
}

function missingWrite(record: KeyRecord): Violation {
  const message = `an acknowledged write is not in the final history\n  ${formatRecord(record)}`;
  return { rule: 'acknowledged-missing', message };
}

function valueWritten(record: OkOperation): Json {
  return record.op === 'put' || record.op === 'cas' ? record.in.value : null;
}

function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}

function lastUpTo<T extends { readonly rev: number }>(items: readonly T[], rev: number): T | undefined {
  let last: T | undefined;
  for (const item of items) if (item.rev <= rev && (last === undefined || item.rev >= last.rev)) last = item;
  return last;
}

function formatOperations(...stamped: readonly Stamped[]): string {
  return stamped.map(({ record }) => `  ${formatRecord(record)}`).join('\n');
}
