import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { simulate } from './run.ts';
import { settingsFor } from './swarm.ts';

const seconds = 10;
const seeds = process.env['CONCLAVE_TEST_SOAK'] ? 80 : 20;

function traceOf(seed: number): string {
  return simulate(seed, settingsFor(seed, null, 5_000)).hash;
}

/** Derives a seed from the commit hash, so that each commit tests new seeds reproducibly. */
function seedOfCommit(): number {
  const commit = execFileSync('git', ['rev-parse', 'HEAD'], { encoding: 'utf8' });
  return Number.parseInt(commit.slice(0, 7), 16);
}

for (const [name, first, count] of [
  ['fixed seeds', 1, seeds],
  ['seeds of this commit', seedOfCommit(), seeds / 2],
] as const) {
  test(`${name}: every invariant holds under faults, and the cluster heals`, () => {
    for (let seed = first; seed < first + count; seed++) {
      try {
        simulate(seed, settingsFor(seed, null, seconds * 1_000));
      } catch (error) {
        throw new Error(`npm run sim -- --seed ${seed} --seconds ${seconds} --trace`, { cause: error });
      }
    }
  });
}

test('every invariant holds for three members under crashes and partitions', () => {
  for (let seed = 1; seed <= seeds; seed++) simulate(seed, settingsFor(seed, 3, seconds * 1_000));
});

test('the same seed produces the same trace, and another seed a different one', () => {
  assert.equal(traceOf(12), traceOf(12));
  assert.notEqual(traceOf(12), traceOf(13));
});

test('every kind of fault occurs within forty seeds', () => {
  const total = new Map<string, number>();
  for (let seed = 1; seed <= 40; seed++) {
    const report = simulate(seed, settingsFor(seed, null, 5_000));
    const counted = { ...report.faults, ...report.network, ...report.disk, ...report.load };
    for (const [what, count] of Object.entries(counted)) total.set(what, (total.get(what) ?? 0) + count);
  }
  assert.deepEqual(
    [...total].filter(([, count]) => count === 0).map(([what]) => what),
    [],
  );
});
