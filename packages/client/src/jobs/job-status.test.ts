import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assessJob, findFailure, type Job } from '@conclave/formats';

const hour = (hours: number): Date => new Date(hours * 3_600_000);

test("a job's status is its most urgent condition", () => {
  const running = { by: 'web-1', fence: 1, attempt: 1, startedAt: hour(-1) };
  const done = { ...running, endedAt: hour(-1), state: 'done' } as const;
  const failed = { ...done, state: 'failed', error: 'timeout' } as const;
  const skipped = { ...done, state: 'skipped', firstFiring: hour(-1), firing: hour(-1), cause: 'no-instance' } as const;
  const idle = { running: null, isPaused: false, pausedAt: null, resumedAt: null, requestedAt: null, troubledAt: null };
  const cron = { schedule: '0 * * * *', timezone: 'UTC', last: hour(-1), utcOffsetMs: 0, next: hour(1), ...idle };
  const busy = { ...cron, running: { ...running, firing: hour(-1), isManual: false } };
  const job: Job = { cron, running: null, isInterrupted: false, runs: [done, failed] };
  const cases: readonly (readonly [Partial<Job>, string])[] = [
    [{}, 'Succeeded'],
    [{ runs: [] }, 'Not run yet'],
    [{ runs: [failed, done] }, 'Failed'],
    [{ runs: [skipped, done] }, 'Skipped'],
    [{ runs: [{ ...skipped, cause: 'paused' }, done] }, 'Succeeded'],
    [{ running, cron: busy }, 'Running'],
    [{ running, cron: { ...busy, next: hour(-0.01) } }, 'Overdue'],
    [{ running, cron: null }, 'Running'],
    [{ running: { ...running, startedAt: hour(-2) }, cron: null }, 'Overdue'],
    [{ running, cron: busy, isInterrupted: true }, 'Interrupted'],
    [{ cron: { ...cron, next: hour(-0.5) } }, 'Overdue'],
    [{ cron: { ...cron, requestedAt: hour(-0.5) } }, 'Overdue'],
    [{ cron: { ...cron, next: hour(-0.5), isPaused: true } }, 'Paused'],
    [{ cron: { ...cron, next: hour(-0.5), resumedAt: hour(0) } }, 'Succeeded'],
    [{ cron: { ...cron, last: hour(0.5) } }, 'Wrong clock'],
  ];
  for (const [change, text] of cases) assert.equal(assessJob({ ...job, ...change }, 0).text, text);
  const failing = { ...job, runs: [skipped, failed] };
  assert.deepEqual(
    [findFailure(failing), findFailure({ ...failing, cron: { ...cron, isPaused: true } })],
    [failed, null],
  );
});
