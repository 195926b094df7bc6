import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/member';
import { bounds } from '../bounds.ts';
import { type DialFailure, DialFailures } from './dial-failures.ts';

const { peerSilenceMs: graceMs, dialFailureReminderMs: reminderMs } = bounds;

/** Fails an attempt every second, alternating between the URLs, and returns the times of the log lines. */
function loggedAt(failure: DialFailure, untilMs: number, urls = ['ws://a:1']): number[] {
  const times: number[] = [];
  let nowMs = 0;
  const failures = new DialFailures(2 as MemberId, { warn: () => void times.push(nowMs) });
  for (; nowMs <= untilMs; nowMs += 1_000) failures.record(urls[(nowMs / 1_000) % urls.length] ?? '', failure, nowMs);
  return times;
}

for (const kind of ['unreachable', 'enrolling'] as const) {
  test(`a peer that stays ${kind} is logged after a grace period, and then once a minute`, () => {
    assert.deepEqual(loggedAt({ kind, reason: 'why' }, graceMs + reminderMs), [graceMs, graceMs + reminderMs]);
  });
}

test('a refusal is logged at once, and once for each URL', () => {
  assert.deepEqual(loggedAt({ kind: 'refusedHere', reason: 'why' }, 10_000, ['ws://a:1', 'ws://b:1']), [0, 1_000]);
});
