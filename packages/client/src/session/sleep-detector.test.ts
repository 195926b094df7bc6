import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Environment } from '../platform/environment.ts';
import { SleepDetector } from './sleep-detector.ts';

test('every client is notified once of a suspend, and clock adjustments are ignored', () => {
  const time = { nowMs: 0, wallMs: 1_000_000 };
  const due = new Set<() => void>();
  const environment: Environment = {
    clock: { nowMs: () => time.nowMs, wallMs: () => time.wallMs },
    timers: {
      after: (_, run) => {
        due.add(run);
        return () => due.delete(run);
      },
      soon: (run) => run(),
    },
    random: { fraction: () => 0, bytes: () => new Uint8Array() },
    openSocket: () => assert.fail('nothing is opened'),
    report: assert.ifError,
  };
  const advance = (nowMs: number, wallMs: number): void => {
    time.nowMs += nowMs;
    time.wallMs += wallMs;
    const firing = [...due];
    due.clear();
    for (const run of firing) run();
  };
  const notifications: string[] = [];
  const stops = ['a', 'b'].map((name) =>
    SleepDetector.of({ ...environment }).subscribe((sleptMs) => notifications.push(`${name} ${sleptMs}`)),
  );
  assert.equal(due.size, 1, 'one timer for both');
  advance(100, 100);
  advance(100, 130);
  advance(100, 100 - 5_000);
  assert.deepEqual(notifications, []);
  advance(100, 60_100);
  assert.deepEqual(notifications, ['a 60000', 'b 60000']);
  advance(100, 100);
  assert.equal(notifications.length, 2);
  for (const stop of stops) stop();
  assert.equal(due.size, 0, 'nothing keeps the process alive');
});
