// Instances that disagree on the rules of a time zone. Each has another real zone under the same name.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CronInfo, startedUntil } from '@conclave/formats';
import { CronPlanner } from './cron-planner.ts';
import { parseSchedule } from './schedule.ts';

const stepMs = 300_000;
const hourMs = 3_600_000;
const catchUp = { which: 'last', graceMs: Number.POSITIVE_INFINITY, staggeredMs: 0 } as const;

/** Returns the firings of two days. `zonesAt` gives the rules of the instances that are up, quickest first. */
function simulate(expression: string, from: string, zonesAt: (hours: number) => readonly string[]): string[] {
  const fromMs = Date.parse(from) - stepMs;
  const plannerOf = (zone: string): CronPlanner =>
    new CronPlanner({ ...parseSchedule(expression, zone), timezone: 'Changed/Zone' }, new Date(fromMs));
  const planners = new Map<string, CronPlanner>();
  const firings: string[] = [];
  let info: CronInfo | null = null;
  for (let timeMs = fromMs; timeMs < fromMs + 48 * hourMs; timeMs += stepMs) {
    for (const zone of zonesAt((timeMs - fromMs - stepMs) / hourMs)) {
      const planner = planners.get(zone) ?? plannerOf(zone);
      planners.set(zone, planner);
      info ??= planner.create(new Date(timeMs));
      const step = planner.plan(info, new Date(timeMs), catchUp);
      if (step.type === 'wait') continue;
      assert.ok(step.missed === null && step.run !== null, `${zone} skipped a firing`);
      const running = { ...step.run, by: zone, fence: 1, attempt: 1, startedAt: new Date(timeMs) };
      const started = planner.complete(info, { ...step.info, running });
      info = planner.complete(started, { ...started, last: startedUntil(started), running: null });
      firings.push(step.run.firing.toISOString().slice(8, 16));
    }
  }
  return firings;
}

const january = '2027-01-04T00:00Z';

test('a job fires as often as under the rules that are ahead, whichever instance is quicker', () => {
  const expressions = ['30 9 * * *', '0 9,10 * * *', '0 */6 * * *', '*/15 9-10 * * *', '0 * * * *', '*/30 * * * MON'];
  for (const expression of expressions) {
    for (const ahead of ['Europe/Berlin', 'Asia/Kolkata']) {
      const behind = ahead === 'Europe/Berlin' ? 'Europe/London' : 'Asia/Karachi';
      const expected = simulate(expression, january, () => [ahead]);
      for (const zones of [
        [ahead, behind],
        [behind, ahead],
      ]) {
        const actual = simulate(expression, january, (hours) => (hours < 6 ? [ahead] : zones));
        assert.deepEqual(actual, expected, `${expression} in ${zones.join(' and ')}`);
      }
    }
  }
});

test('the instances that are behind carry on alone, without a repeat or a gap', () => {
  const zonesAt = (hours: number): string[] => [hours < 8.25 ? 'Europe/Berlin' : 'Europe/London'];
  assert.deepEqual(simulate('0 9,10 * * *', january, zonesAt), ['04T08:00', '04T09:00', '05T09:00', '05T10:00']);
  assert.deepEqual(simulate('0 9,12 * * *', january, zonesAt), ['04T08:00', '04T12:00', '05T09:00', '05T12:00']);
  assert.equal(simulate('*/30 * * * *', january, zonesAt).length, 96);
});

test('a firing happens once if the rules change the clocks at different times', () => {
  // In 2021, Moldova changed its clocks an hour before Romania.
  const both = (): string[] => ['Europe/Bucharest', 'Europe/Chisinau'];
  assert.deepEqual(simulate('30 3 * * *', '2021-03-28T00:00Z', both), ['28T00:30', '29T00:30']);
  assert.deepEqual(simulate('30 3 * * *', '2021-10-31T00:00Z', both), ['31T00:30', '01T01:30']);
  const handover = (hours: number): string[] => [hours < 0.75 ? 'Europe/Chisinau' : 'Europe/Bucharest'];
  assert.deepEqual(simulate('30 3,4 * * *', '2021-03-28T00:00Z', handover).slice(0, 2), ['28T00:30', '28T01:30']);
});

test('instances that agree still fire twice in a repeated hour', () => {
  const firings = simulate('*/30 2 * * *', '2021-10-31T00:00Z', () => ['Europe/Berlin']);
  assert.deepEqual(firings.slice(0, 4), ['31T00:00', '31T00:30', '31T01:00', '31T01:30']);
});
