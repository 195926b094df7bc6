import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faults } from './injection/faults.ts';
import { createPlan, type Round, type ScheduleName, schedules, stormMs } from './plan.ts';

const seeds = Array.from({ length: 50 }, (_, index) => index * 7_919);
const names = Object.keys(schedules) as ScheduleName[];

/** Thirty storms take about five minutes. */
function takeRounds(schedule: ScheduleName, seed: number, length = 30): Round[] {
  const plan = createPlan(schedule, seed);
  return Array.from({ length }, () => plan.next().value);
}

function collectFaults(rounds: readonly Round[]): Set<string> {
  return new Set(rounds.flat().map(({ fault }) => fault));
}

for (const name of names) {
  test(`the seed determines the ${name} plan, regardless of the length of the run`, () => {
    for (const seed of seeds) assert.deepEqual(takeRounds(name, seed).slice(0, 10), takeRounds(name, seed, 10));
    assert.equal(new Set(seeds.map((seed) => JSON.stringify(takeRounds(name, seed, 3)))).size, seeds.length);
  });
}

test('every fault in the catalog belongs to a schedule', () => {
  assert.deepEqual(collectFaults(names.flatMap((name) => takeRounds(name, 1))), new Set(Object.keys(faults)));
});

test('thirty storms include every storm fault, whatever the seed', () => {
  const all = collectFaults(takeRounds('storm', 1, 1_000));
  for (const seed of seeds) assert.deepEqual(collectFaults(takeRounds('storm', seed)), all, `seed ${seed}`);
});

for (const name of ['failover', 'leader', 'holder'] as const) {
  test(`the shortest ${name} run has a different fault in each round`, () => {
    for (const seed of seeds) {
      const rounds = takeRounds(name, seed, schedules[name].minRounds);
      assert.equal(new Set(rounds.map(([step]) => step?.fault)).size, rounds.length, `seed ${seed}`);
    }
  });
}

test('the steps of a storm are sorted by time, end with the storm, and often overlap', () => {
  let overlaps = 0;
  for (const steps of seeds.flatMap((seed) => takeRounds('storm', seed))) {
    for (const [index, { durationMs, startMs }] of steps.entries()) {
      const nextMs = steps[index + 1]?.startMs ?? stormMs;
      assert.ok(startMs >= 0 && startMs <= nextMs);
      assert.ok(durationMs !== null && durationMs >= 0 && startMs + durationMs <= stormMs);
      if (nextMs < startMs + durationMs) overlaps++;
    }
  }
  assert.ok(overlaps > seeds.length);
});
