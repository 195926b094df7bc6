import { checkExactlyOnce } from '@conclave/sim/history/key-rules';
import { findStaleFences } from '../history/fences.ts';
import type { HistoryRecord, OperationRecord } from '../history/record.ts';
import { outcomeOf } from '../history/revisions.ts';

/**
 * Checks the writes to a key that is guarded by a lock, and returns the violations. Each acknowledged write must be
 * applied once, no rejected write may be applied, and fences must not decrease.
 *
 * @param events All changes to the key in log order. Each value starts with the writer's fence.
 */
export function checkGuardedWrites(
  puts: readonly OperationRecord<'put'>[],
  events: readonly HistoryRecord[],
): string[] {
  const values = events.flatMap((event) =>
    event.op === 'event' && event.type === 'put' ? [asString(event.value)] : [],
  );
  const effects = Map.groupBy(values, (value) => value);
  const outcomes = new Map(puts.map((put) => [asString(put.in.value), outcomeOf(put)]));
  const violations: string[] = [];
  for (const value of new Set([...outcomes.keys(), ...values])) {
    const problem = checkExactlyOnce(effects.get(value)?.length ?? 0, [outcomes.get(value) ?? 'unknown']);
    if (problem !== undefined) violations.push(`${problem.message}: ${value}`);
  }
  for (const [value, largest] of findStaleFences(values, fenceOf))
    violations.push(`written under fence ${fenceOf(value)} after fence ${fenceOf(largest)}: ${value}`);
  return violations;
}

function fenceOf(value: string): number {
  return Number.parseInt(value, 10);
}

function asString(value: unknown): string {
  if (typeof value === 'string') return value;
  throw new Error(`a guarded write must be a string, got ${JSON.stringify(value)}`);
}
