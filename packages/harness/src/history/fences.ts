// Checks that a fenced resource never accepts a token smaller than one it has already accepted.
import type { HistoryRecord, OperationRecord } from './record.ts';
import { formatRecords, type Verdict, type Violation } from './verdict.ts';

type Use = Extract<OperationRecord<'use'>, { status: 'ok' }>;

export function checkFences(records: readonly HistoryRecord[]): Verdict {
  const uses = records.filter((record): record is Use => record.op === 'use' && record.status === 'ok');
  const violations: Violation[] = [...checkTokensIssued(uses, records)];
  for (const [resource, resourceUses] of Map.groupBy(uses, ({ key }) => key)) {
    for (const { rule, message } of checkTokenOrder(resourceUses))
      violations.push({ rule, message: `${resource}: ${message}` });
  }
  return { checker: 'fences', checked: uses.length, violations, undecided: [] };
}

function* checkTokenOrder(uses: readonly Use[]): Generator<Violation> {
  const ordered = uses.toSorted((a, b) => a.out.seq - b.out.seq);
  let previous: Use | undefined;
  for (const use of ordered) {
    if (previous?.out.seq === use.out.seq) {
      yield {
        rule: 'use-order',
        message: `two uses have sequence number ${use.out.seq}\n${formatRecords([previous, use])}`,
      };
    }
    previous = use;
  }
  const accepted = ordered.filter(({ out }) => out.accepted);
  for (const [use, largest] of findStaleFences(accepted, (candidate) => candidate.in.token)) {
    const message = `token ${use.in.token} was accepted after token ${largest.in.token}`;
    yield { rule: 'fence-passed', message: `${message}\n${formatRecords([largest, use])}` };
  }
}

/** Yields each write that a resource accepted after one with a larger fence, together with that one. */
export function* findStaleFences<T>(
  accepted: readonly T[],
  fenceOf: (write: T) => number,
): Generator<readonly [stale: T, largest: T]> {
  let largest: T | undefined;
  for (const write of accepted) {
    if (largest === undefined || fenceOf(write) > fenceOf(largest)) largest = write;
    else if (fenceOf(write) < fenceOf(largest)) yield [write, largest];
  }
}

/** Reports uses of a token that no acquire can have returned. */
function* checkTokensIssued(uses: readonly Use[], records: readonly HistoryRecord[]): Generator<Violation> {
  const issued = new Set<string>();
  const ownersWithUnknownOutcome = new Set<string>();
  for (const record of records) {
    if (record.op !== 'acquire') continue;
    if (record.status === 'ok') issued.add(`${record.out.token} ${record.in.owner}`);
    if (record.status === 'unknown') ownersWithUnknownOutcome.add(record.in.owner);
  }
  // A test of fences alone may record no acquires.
  if (issued.size === 0) return;
  for (const use of uses) {
    if (issued.has(`${use.in.token} ${use.in.owner}`) || ownersWithUnknownOutcome.has(use.in.owner)) continue;
    yield { rule: 'token-invented', message: `a token was used but never issued\n${formatRecords([use])}` };
  }
}
