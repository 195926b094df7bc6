import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HistoryRecord, OperationRecord } from '../history/record.ts';
import { checkGuardedWrites } from './guarded-writes.ts';

function put(value: string, status: 'ok' | 'fail' | 'unknown'): OperationRecord<'put'> {
  const call = { client: 'a', op: 'put', key: 'k', in: { value }, call_ns: 1, return_ns: 2 } as const;
  return status === 'ok' ? { ...call, status, out: {} } : { ...call, status };
}

function appliedEvents(...values: readonly string[]): HistoryRecord[] {
  return values.map((value, index) => ({ op: 'event', rev: index + 1, key: 'k', type: 'put', value }));
}

test('a history with each acknowledged write once, no rejected write and increasing fences passes', () => {
  const puts = [put('3 a 1', 'ok'), put('3 a 2', 'unknown'), put('3 a 3', 'fail')];
  assert.deepEqual(checkGuardedWrites(puts, appliedEvents('3 a 1', '3 a 2', '7 b 1')), []);
});

for (const [bug, puts, values, message] of [
  ['a lost write', [put('3 a 1', 'ok')], [], /acknowledged, but applied 0 times/],
  ['a duplicate write', [put('3 a 1', 'unknown')], ['3 a 1', '3 a 1'], /applied 2 times/],
  ['a rejected write that was applied', [put('3 a 1', 'fail')], ['3 a 1'], /rejected, but applied/],
  ['a lower fence after a higher one', [], ['7 b 1', '3 a 1'], /under fence 3 after fence 7/],
] as const) {
  test(`${bug} is reported`, () => {
    assert.match(checkGuardedWrites(puts, appliedEvents(...values)).join('\n'), message);
  });
}
