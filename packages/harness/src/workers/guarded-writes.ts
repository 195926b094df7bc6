import type { HistoryRecord, OperationRecord } from '../history/record.ts';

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
  const counts = new Map<string, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  const violations: string[] = [];
  for (const put of puts) {
    const value = asString(put.in.value);
    const count = counts.get(value) ?? 0;
    if (put.status === 'ok' && count !== 1) violations.push(`acknowledged, but applied ${count} times: ${value}`);
    if (put.status === 'fail' && count !== 0) violations.push(`rejected, but applied: ${value}`);
  }
  for (const [value, count] of counts) if (count > 1) violations.push(`applied ${count} times: ${value}`);
  let largest = 0;
  for (const value of values) {
    const fence = Number.parseInt(value, 10);
    if (fence < largest) violations.push(`written under fence ${fence} after fence ${largest}: ${value}`);
    largest = Math.max(largest, fence);
  }
  return violations;
}

function asString(value: unknown): string {
  if (typeof value === 'string') return value;
  throw new Error(`a guarded write must be a string, got ${JSON.stringify(value)}`);
}
