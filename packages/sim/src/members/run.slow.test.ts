import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seedOfCommit } from '../commit-seed.ts';
import type { Counts } from '../counts.ts';
import { type MemberMode, modeSettings } from './modes.ts';
import type { MemberRunReport } from './report.ts';
import { simulateMembers } from './simulate.ts';

const seconds = 8;

/** The tests with fixed seeds run more of them until every fault has occurred. */
const fewSeeds = process.env['CONCLAVE_TEST_SOAK'] ? 18 : 6;
const manySeeds = 200;
const seedsPerCommit = process.env['CONCLAVE_TEST_SOAK'] ? 10 : 3;
/** Only the core simulator crashes after a send. Compaction rarely overtakes a watcher here, but SDK tests cover it. */
const optional = new Set(['faults.crashAfterSend', 'seen.compacted', 'seen.resynced']);

async function run(seed: number, mode: MemberMode = 'whole'): Promise<MemberRunReport> {
  try {
    return await simulateMembers(seed, modeSettings[mode](seed, null, seconds * 1_000));
  } catch (error) {
    throw new Error(`npm run sim -- --${mode} --seed ${seed} --seconds ${seconds} --trace`, { cause: error });
  }
}

/** Returns the counters that stay at zero. A source change alters each seed, so this runs more until none is left. */
async function unreached(
  mode: MemberMode,
  minSeeds: number,
  parts: readonly (keyof MemberRunReport)[],
): Promise<string[]> {
  const totals = new Map<string, number>();
  const zeros = (): string[] => [...totals.keys()].filter((name) => totals.get(name) === 0 && !optional.has(name));
  for (let seed = 1; seed <= minSeeds || (zeros().length > 0 && seed <= manySeeds); seed++) {
    const report = await run(seed, mode);
    for (const part of parts) {
      for (const [name, count] of Object.entries(report[part] as Counts))
        totals.set(`${part}.${name}`, (totals.get(`${part}.${name}`) ?? 0) + count);
    }
  }
  return zeros();
}

test('fixed seeds: every invariant holds, the cluster heals, and every fault and rare state occurs', async () => {
  const faults = ['delays', 'disk', 'faults', 'network', 'operator', 'rogues', 'divergence'] as const;
  assert.deepEqual(await unreached('whole', fewSeeds, [...faults, 'adapters', 'load', 'rare', 'seen']), []);
});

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
  for (const mode of ['rules', 'config', 'repair'] as const) assert.deepEqual(await run(7, mode), await run(7, mode));
});

test('seeds of this commit: every invariant holds, and the cluster heals', async () => {
  const first = seedOfCommit();
  for (let seed = first; seed < first + seedsPerCommit; seed++) await run(seed);
  await run(first, 'config');
});

test('the same seed produces the same trace, and another seed a different one', async () => {
  const [once, again, other] = [await run(7), await run(7), await run(8)];
  assert.equal(once.hash, again.hash);
  assert.notEqual(once.hash, other.hash);
});
