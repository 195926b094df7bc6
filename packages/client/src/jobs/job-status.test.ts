import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assessJob, type Job } from './job-status.ts';

const hour = (hours: number): Date => new Date(hours * 3_600_000);

test("a job's status is its most urgent condition", () => {
  const running = { by: 'web-1', fence: 1, attempt: 1, startedAt: hour(-1) };
  const done = { ...running, endedAt: hour(-1), state: 'done', result: null } as const;
  const failed = { ...running, endedAt: hour(-1), state: 'failed', error: 'timeout' } as const;
  const cron = { schedule: '0 * * * *', timezone: 'UTC', last: hour(-1), next: hour(1) };
  const none = { count: 0, sessions: [] };
  const job: Job = { cron, running: null, runs: [done, failed], instances: { count: 1, sessions: [] } };
  const cases: readonly (readonly [Partial<Job>, string])[] = [
    [{}, 'Succeeded'],
    [{ runs: [] }, 'Not run yet'],
    [{ runs: [failed, done] }, 'Failed'],
    [{ running }, 'Running'],
    [{ running, instances: null }, 'Running'],
    [{ running, cron: { ...cron, next: hour(-0.5) } }, 'Running'],
    [{ running, cron: { ...cron, next: hour(-2) } }, 'Overdue'],
    [{ running, cron: null }, 'Running'],
    [{ running: { ...running, startedAt: hour(-2) }, cron: null }, 'Overdue'],
    [{ running, instances: none }, 'Interrupted'],
    [{ instances: none }, 'No instances'],
    [{ cron: null, instances: none }, 'Succeeded'],
    [{ cron: { ...cron, next: hour(-0.5) }, instances: null }, 'Overdue'],
    [{ cron: { ...cron, last: hour(0.5) } }, 'Paused'],
  ];
  for (const [change, text] of cases) assert.equal(assessJob({ ...job, ...change }, 0).text, text);
});
