import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withSessions } from '../../testing/lock-scenarios.ts';
import { acquire, lock, session } from '../../testing/operations.ts';

const holds = 4_000;

/** Returns the CPU time to look up a missing hold many times, in a session whose sequence numbers are `step` apart. */
function lookupMs(step: number): number {
  const member = withSessions(1);
  for (let i = 1; i <= holds; i++) member.do(acquire(lock(`${i}`)), session(1, i * step, i * step));
  const missing = { session: 1, sequence: (holds + 1) * step, fence: 1 };
  const times = Array.from({ length: 5 }, () => {
    const started = process.cpuUsage();
    for (let i = 0; i < 10_000; i++) assert.equal(member.machine.isHeld(missing), false);
    const { system, user } = process.cpuUsage(started);
    return (system + user) / 1_000;
  });
  return Math.min(...times);
}

test('sequence numbers that agree in their low 32 bits do not slow down lookups', () => {
  const [consecutiveMs, collidingMs] = [lookupMs(1), lookupMs(2 ** 32)];
  assert.ok(collidingMs < 10 * consecutiveMs + 5, `lookups took ${collidingMs} ms instead of ${consecutiveMs} ms`);
});
