import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sumCounts } from './counts.ts';
import { simulate } from './run.ts';
import { settingsFor } from './swarm.ts';

const seconds = 10;
const seeds = process.env['CONCLAVE_TEST_SOAK'] ? 80 : 20;

function traceOf(seed: number): string {
  return simulate(seed, settingsFor(seed, null, 5_000)).hash;
}

test('every invariant holds under faults, and the cluster heals', () => {
  for (let seed = 1; seed <= seeds; seed++) {
    try {
      simulate(seed, settingsFor(seed, null, seconds * 1_000));
    } catch (error) {
      throw new Error(`npm run sim -- --seed ${seed} --seconds ${seconds} --trace`, { cause: error });
    }
  }
});

test('every invariant holds for three members under crashes and partitions', () => {
  for (let seed = 1; seed <= seeds; seed++) simulate(seed, settingsFor(seed, 3, seconds * 1_000));
});

test('the same seed produces the same trace, and another seed a different one', () => {
  assert.equal(traceOf(12), traceOf(12));
  assert.notEqual(traceOf(12), traceOf(13));
});

test('every kind of fault occurs within forty seeds', () => {
  const reports = Array.from({ length: 40 }, (_, i) => simulate(i + 1, settingsFor(i + 1, null, 5_000)));
  for (const part of ['faults', 'network', 'disk', 'load'] as const) {
    const totals = sumCounts(reports.map((report) => ({ counts: report[part] })));
    for (const [name, count] of Object.entries(totals)) assert.ok(count > 0, `${part}.${name} never occurred`);
  }
});
