import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seedOfCommit } from '../commit-seed.ts';
import { fewSeeds, runSeed, unreached } from './seed-sweep.ts';

const seedsPerCommit = process.env['CONCLAVE_TEST_SOAK'] ? 10 : 3;

test('fixed seeds: every invariant holds, the cluster heals, and every fault and rare state occurs', async () => {
  const faults = ['delays', 'disk', 'faults', 'network', 'operator', 'rogues', 'divergence'] as const;
  assert.deepEqual(await unreached('whole', fewSeeds, [...faults, 'adapters', 'load', 'rare', 'seen']), []);
});

test('seeds of this commit: every invariant holds, and the cluster heals', async () => {
  const first = seedOfCommit();
  for (let seed = first; seed < first + seedsPerCommit; seed++) await runSeed(seed);
  await runSeed(first, 'config');
});

test('the same seed produces the same trace, and another seed a different one', async () => {
  const [once, again, other] = [await runSeed(7), await runSeed(7), await runSeed(8)];
  assert.equal(once.hash, again.hash);
  assert.notEqual(once.hash, other.hash);
});
