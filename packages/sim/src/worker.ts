// A worker process that runs its share of the seeds for main.ts.
import { type MemberMode, modeSettings } from './members/modes.ts';
import type { MemberRunReport } from './members/report.ts';
import { simulateMembers } from './members/simulate.ts';
import { type RunReport, simulate } from './run.ts';
import { settingsFor } from './swarm.ts';

export type Mode = 'core' | MemberMode | 'mixed';

/** Every `step`-th seed from `first` to `last`. */
export interface SeedRange {
  readonly first: number;
  readonly last: number;
  readonly step: number;
  readonly mode: Mode;
  readonly members: number | null;
  readonly faultPhaseMs: number;
}

export type Outcome = { readonly seed: number; readonly cpuMs: number } & (
  | { readonly report: RunReport | MemberRunReport }
  | { readonly error: string }
);

/** Every fifth seed runs whole members, which gives both modes about the same CPU time. */
const wholeEvery = 5;
/** A quarter of those change the access rules, a quarter have managed configuration, and a quarter damage disks. */
const modeEvery = 20;

export function modeOf(seed: number, mode: Mode): Exclude<Mode, 'mixed'> {
  if (mode !== 'mixed') return mode;
  if (seed % modeEvery === 0) return 'rules';
  if (seed % modeEvery === modeEvery / 2) return 'config';
  if (seed % modeEvery === modeEvery - wholeEvery) return 'repair';
  return seed % wholeEvery === 0 ? 'whole' : 'core';
}

if (process.send !== undefined && process.argv[2] !== undefined) await work(JSON.parse(process.argv[2]) as SeedRange);

async function work(range: SeedRange): Promise<void> {
  // Runs create many expected errors, and stack traces are expensive. Replay a seed to get them.
  Error.stackTraceLimit = 0;
  for (let seed = range.first; seed <= range.last; seed += range.step) process.send?.(await attempt(seed, range));
}

async function attempt(seed: number, range: SeedRange): Promise<Outcome> {
  const before = process.cpuUsage();
  const result = await run(seed, range).then(
    (report) => ({ report }),
    (error: unknown) => ({ error: error instanceof Error ? `${error.name}: ${error.message}` : String(error) }),
  );
  const { system, user } = process.cpuUsage(before);
  return { seed, cpuMs: (user + system) / 1_000, ...result };
}

async function run(seed: number, { members, mode, faultPhaseMs }: SeedRange): Promise<RunReport | MemberRunReport> {
  const seedMode = modeOf(seed, mode);
  if (seedMode !== 'core') return simulateMembers(seed, modeSettings[seedMode](seed, members, faultPhaseMs));
  return simulate(seed, settingsFor(seed, members, faultPhaseMs));
}
