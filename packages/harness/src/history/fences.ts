// Checks that a fenced resource never accepts a token smaller than one it has already accepted.
import type { HistoryRecord, OperationRecord } from './record.ts';
import { formatRecords, type Verdict, type Violation } from './verdict.ts';

type Use = Extract<OperationRecord<'use'>, { status: 'ok' }>;

export function checkFences(records: readonly HistoryRecord[]): Verdict {
  const uses = records.filter((record): record is Use => record.op === 'use' && record.status === 'ok');
  const byResource = new Map<string, Use[]>();
  for (const use of uses) byResource.set(use.key, [...(byResource.get(use.key) ?? []), use]);
  const violations: Violation[] = [...checkTokensIssued(uses, records)];
  for (const [resource, resourceUses] of byResource) {
    for (const { rule, message } of checkTokenOrder(resourceUses))
      violations.push({ rule, message: `${resource}: ${message}` });
  }
  return { checker: 'fences', checked: uses.length, violations, undecided: [] };
}

function* checkTokenOrder(uses: readonly Use[]): Generator<Violation> {
  let previous: Use | undefined;
  let largest: Use | undefined;
  for (const use of uses.toSorted((a, b) => a.out.seq - b.out.seq)) {
    if (previous?.out.seq === use.out.seq) {
      yield {
        rule: 'use-order',
        message: `two uses have sequence number ${use.out.seq}\n${formatRecords([previous, use])}`,
      };
    }
    previous = use;
    if (!use.out.accepted) continue;
    if (largest !== undefined && use.in.token < largest.in.token) {
      const message = `token ${use.in.token} was accepted after token ${largest.in.token}`;
      yield { rule: 'fence-passed', message: `${message}\n${formatRecords([largest, use])}` };
    }
    if (largest === undefined || use.in.token > largest.in.token) largest = use;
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
