import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fewSeeds, runSeed, unreached } from './seed-sweep.ts';

test('every invariant holds, the cluster heals, and every fault and rare state occurs', async () => {
  const faults = ['delays', 'disk', 'faults', 'network', 'operator', 'rogues', 'divergence'] as const;
  assert.deepEqual(await unreached('whole', fewSeeds, [...faults, 'adapters', 'load', 'rare', 'seen']), []);
});

test('the same seed produces the same trace, and another seed a different one', async () => {
  const [once, again, other] = [await runSeed(7), await runSeed(7), await runSeed(8)];
  assert.equal(once.hash, again.hash);
  assert.notEqual(once.hash, other.hash);
});
