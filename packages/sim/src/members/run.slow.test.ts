import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { type MemberMode, modeSettings } from './modes.ts';
import type { MemberRunReport } from './report.ts';
import { simulateMembers } from './run.ts';

const seconds = 8;

/** Derives a seed from the commit hash, so that each commit tests new seeds reproducibly. */
function seedOfCommit(): number {
  const commit = execFileSync('git', ['rev-parse', 'HEAD'], { encoding: 'utf8' });
  return Number.parseInt(commit.slice(0, 7), 16);
}

/** The tests with fixed seeds run more of them until every fault has occurred. */
const fewSeeds = process.env['CONCLAVE_TEST_SOAK'] ? 18 : 6;
const manySeeds = 60;
const seedsPerCommit = process.env['CONCLAVE_TEST_SOAK'] ? 10 : 3;

async function run(seed: number, mode: MemberMode = 'whole'): Promise<MemberRunReport> {
  try {
    return await simulateMembers(seed, modeSettings[mode](seed, null, seconds * 1_000));
  } catch (error) {
    throw new Error(`npm run sim -- --${mode} --seed ${seed} --seconds ${seconds} --trace`, { cause: error });
  }
}

test('fixed seeds: every invariant holds, the cluster heals, and every fault and rare state occurs', async () => {
  const totals = new Map<string, number>();
  const never = (): string[] => [...totals].filter(([, count]) => count === 0).map(([what]) => what);
  // Only the core simulator crashes after a send. Compaction rarely overtakes a watcher here, but SDK tests cover it.
  const isMissing = (): boolean => never().some((what) => !['crashAfterSend', 'compacted', 'resynced'].includes(what));
  // A source change alters what each seed does, so run extra seeds until every fault has occurred.
  for (let seed = 1; seed <= fewSeeds || (isMissing() && seed <= manySeeds); seed++) {
    const { adapters, delays, disk, faults, load, network, operator, rare, rogues, seen } = await run(seed);
    for (const part of [adapters, delays, disk, faults, load, network, operator, rare, rogues, seen]) {
      for (const [what, count] of Object.entries(part)) totals.set(what, (totals.get(what) ?? 0) + count);
    }
  }
  assert.ok(!isMissing(), never().join());
});

test('changing rules: every invariant holds, and every race with a rule change occurs', async () => {
  const { access } = await run(1, 'rules');
  let missing = Object.keys(access).filter((name) => access[name] === 0);
  for (let seed = 2; seed <= fewSeeds / 3 || (missing.length > 0 && seed <= manySeeds); seed++) {
    const report = await run(seed, 'rules');
    missing = missing.filter((name) => report.access[name] === 0);
  }
  assert.deepEqual(missing, []);
});

test('configuration: every invariant holds, and reviews and releases take every path', async () => {
  const { config } = await run(1, 'config');
  let missing = Object.keys(config).filter((name) => config[name] === 0);
  for (let seed = 2; seed <= fewSeeds / 3 || (missing.length > 0 && seed <= manySeeds); seed++) {
    const report = await run(seed, 'config');
    missing = missing.filter((name) => report.config[name] === 0);
  }
  assert.deepEqual(missing, []);
});

test('changing rules and configuration: the same seed produces the same trace and counters', async () => {
  for (const mode of ['rules', 'config'] as const) assert.deepEqual(await run(7, mode), await run(7, mode));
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
