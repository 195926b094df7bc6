import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fewSeeds, runSeed, unreached } from './seed-sweep.ts';

test('changing rules: every invariant holds, and every race with a rule change occurs', async () => {
  assert.deepEqual(await unreached('rules', fewSeeds / 3, ['access']), []);
});

test('configuration: every invariant holds, and reviews and releases take every path', async () => {
  assert.deepEqual(await unreached('config', fewSeeds / 3, ['config']), []);
});

test('repairs: every invariant holds, and each kind of damage and each crash occurs', async () => {
  assert.deepEqual(await unreached('repair', fewSeeds / 3, ['repair']), []);
});

test('changing rules, configuration and repairs: the same seed produces the same trace and counters', async () => {
  for (const mode of ['rules', 'config', 'repair'] as const)
    assert.deepEqual(await runSeed(7, mode), await runSeed(7, mode));
});
