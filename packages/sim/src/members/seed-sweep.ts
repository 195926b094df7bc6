// Runs seeds for the slow tests.
import type { Counts } from '../counts.ts';
import { type MemberMode, modeSettings } from './modes.ts';
import type { MemberRunReport } from './report.ts';
import { simulateMembers } from './simulate.ts';

const seconds = 8;

/** The tests with fixed seeds run more of them until every fault has occurred. */
export const fewSeeds: number = process.env['CONCLAVE_TEST_SOAK'] ? 18 : 6;
const manySeeds = 200;
/** Only the core simulator crashes after a send. Compaction rarely overtakes a watcher here, but SDK tests cover it. */
const optional = new Set(['faults.crashAfterSend', 'seen.compacted', 'seen.resynced']);

/** Simulates one seed. A failure names the command that replays it. */
export async function runSeed(seed: number, mode: MemberMode = 'whole'): Promise<MemberRunReport> {
  try {
    return await simulateMembers(seed, modeSettings[mode](seed, null, seconds * 1_000));
  } catch (error) {
    throw new Error(`npm run sim -- --${mode} --seed ${seed} --seconds ${seconds} --trace`, { cause: error });
  }
}

/** Returns the counters that stay at zero. A source change alters each seed, so this runs more until none is left. */
export async function unreached(
  mode: MemberMode,
  minSeeds: number,
  parts: readonly (keyof MemberRunReport)[],
): Promise<string[]> {
  const totals = new Map<string, number>();
  const zeros = (): string[] => [...totals.keys()].filter((name) => totals.get(name) === 0 && !optional.has(name));
  for (let seed = 1; seed <= minSeeds || (zeros().length > 0 && seed <= manySeeds); seed++) {
    const report = await runSeed(seed, mode);
    for (const part of parts) {
      for (const [name, count] of Object.entries(report[part] as Counts))
        totals.set(`${part}.${name}`, (totals.get(`${part}.${name}`) ?? 0) + count);
    }
  }
  return zeros();
}
