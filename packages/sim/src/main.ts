// Entry point of `npm run sim`: runs many seeds in parallel, replays one seed, or runs the bug bank.
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { runBankCommand } from './bug-bank/command.ts';
import { parseArguments } from './command-line.ts';
import { modeSettings } from './members/modes.ts';
import { simulateMembers } from './members/simulate.ts';
import { simulate } from './run.ts';
import { settingsFor } from './swarm.ts';
import { type Mode, modeOf, type Outcome, type SeedRange } from './worker.ts';
import { bundleWorker } from './worker-program.ts';

const usage = `usage: npm run sim -- [options]

  --seeds N     Number of seeds to run (default 100)
  --from SEED   First seed (default 1, or random with --bug-bank)
  --seed SEED   Replay a single seed
  --trace       Print the events of the replayed seed
  --seconds N   Simulated seconds of fault injection (default 60, or 10 with --bug-bank)
  --members N   Cluster size (default: chosen by the seed)
  --core        Simulate the Raft core alone (default: four seeds out of five)
  --whole       Simulate whole members and clients (default: every fifth seed)
  --rules       Like --whole, with access rules that change (default: a quarter of those seeds)
  --config      Like --whole, with configuration releases and instances (default: another quarter)
  --repair      Like --whole, with disks that are damaged, wiped and copied (default: another quarter)

  --bug-bank    Plant known bugs and check that the simulator finds them
  --bug NAME    Plant only this bug (repeatable)
  --starts N    Independent searches per bug (default: until the result is clear, at most 20)`;

const modeNames = {
  core: 'core alone',
  whole: 'whole members',
  rules: 'changing rules',
  config: 'configuration',
  repair: 'repairs',
};

type RunOptions = Pick<SeedRange, 'members' | 'faultPhaseMs' | 'mode'>;

await main();

async function main(): Promise<void> {
  const { values } = parseArguments(usage, {
    options: {
      seeds: { type: 'string', default: '100' },
      from: { type: 'string' },
      seed: { type: 'string' },
      members: { type: 'string' },
      seconds: { type: 'string' },
      trace: { type: 'boolean', default: false },
      core: { type: 'boolean', default: false },
      whole: { type: 'boolean', default: false },
      rules: { type: 'boolean', default: false },
      config: { type: 'boolean', default: false },
      repair: { type: 'boolean', default: false },
      'bug-bank': { type: 'boolean', default: false },
      bug: { type: 'string', multiple: true, default: [] },
      starts: { type: 'string' },
    },
  });
  const seed = values.seed === undefined ? null : parseInteger('seed', values.seed);
  const from = values.from === undefined ? null : parseInteger('from', values.from);
  if (values['bug-bank']) {
    const faultPhaseMs = parseInteger('seconds', values.seconds ?? '10') * 1_000;
    const starts = values.starts === undefined ? null : parseInteger('starts', values.starts);
    process.exitCode = await runBankCommand({
      names: values.bug,
      seed,
      from,
      starts,
      faultPhaseMs,
      trace: values.trace,
    });
    return;
  }
  const members = values.members === undefined ? null : parseInteger('members', values.members);
  const plain = values.whole === values.core ? 'mixed' : values.whole ? 'whole' : 'core';
  const mode: Mode = (['rules', 'config', 'repair'] as const).find((flag) => values[flag]) ?? plain;
  const faultPhaseMs = parseInteger('seconds', values.seconds ?? '60') * 1_000;
  const options: RunOptions = { members, faultPhaseMs, mode };
  if (seed === null) await runAll(from ?? 1, parseInteger('seeds', values.seeds), options);
  else await replay(seed, options, values.trace);
}

function parseInteger(name: string, text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 0) {
    console.error(`--${name} must be a non-negative integer, got ${JSON.stringify(text)}`);
    process.exit(2);
  }
  return value;
}

async function replay(seed: number, { members, mode, faultPhaseMs }: RunOptions, trace: boolean): Promise<void> {
  const print = trace ? (line: string): void => console.log(line) : null;
  const seedMode = modeOf(seed, mode);
  if (seedMode !== 'core') {
    const settings = modeSettings[seedMode](seed, members, faultPhaseMs);
    console.log(JSON.stringify(settings, null, 2));
    console.log(JSON.stringify(await simulateMembers(seed, settings, print), null, 2));
    return;
  }
  const settings = settingsFor(seed, members, faultPhaseMs);
  console.log(JSON.stringify(settings, null, 2));
  console.log(JSON.stringify(simulate(seed, settings, print), null, 2));
}

async function runAll(first: number, count: number, options: RunOptions): Promise<void> {
  const workers = Math.min(availableParallelism(), count);
  const startWorker = await bundleWorker(fileURLToPath(new URL('..', import.meta.url)), 'worker.ts');
  const startMs = performance.now();
  const outcomes: Outcome[] = [];
  await Promise.all(
    Array.from({ length: workers }, async (_, i) => {
      const share: SeedRange = { first: first + i, last: first + count - 1, step: workers, ...options };
      const worker = startWorker(share);
      worker.on('message', (outcome: Outcome) => {
        outcomes.push(outcome);
        if ('error' in outcome)
          console.log(`seed ${outcome.seed}: ${outcome.error}\n    ${commandFor(outcome.seed, options)}`);
      });
      await new Promise<void>((resolve, reject) => worker.once('exit', () => resolve()).once('error', reject));
    }),
  );
  summarize(outcomes, count, (performance.now() - startMs) / 1_000, options);
}

function summarize(outcomes: readonly Outcome[], seeds: number, seconds: number, options: RunOptions): void {
  const failed = outcomes.filter((outcome) => 'error' in outcome);
  for (const [mode, name] of Object.entries(modeNames)) {
    const modeOutcomes = outcomes.filter(({ seed }) => modeOf(seed, options.mode) === mode);
    if (modeOutcomes.length > 0) summarizeMode(name, modeOutcomes);
  }
  console.log(`${outcomes.length - failed.length} seeds passed, ${failed.length} failed, in ${seconds.toFixed(1)} s`);
  process.exitCode = failed.length > 0 || outcomes.length < seeds ? 1 : 0;
}

/** Prints the counters summed over all runs, which shows whether each fault actually occurred. */
function summarizeMode(name: string, outcomes: readonly Outcome[]): void {
  const totals = new Map<string, number>();
  const add = (label: string, value: unknown): void => {
    if (typeof value === 'number') totals.set(label, (totals.get(label) ?? 0) + value);
    else if (typeof value === 'object' && value !== null)
      for (const [part, count] of Object.entries(value)) add(`${label}: ${part}`, count);
  };
  for (const outcome of outcomes) if ('report' in outcome) add('', { [name]: outcome.report });
  for (const [label, value] of totals) console.log(`${label.slice(2).padEnd(42)} ${Math.round(value)}`);
  const cpuSeconds = outcomes.reduce((sum, { cpuMs }) => sum + cpuMs, 0) / 1_000;
  const simulated = (totals.get(`: ${name}: simulatedMs`) ?? 0) / 1_000;
  console.log(`${name}: ${(simulated / cpuSeconds).toFixed(0)} simulated seconds per CPU second`);
}

function commandFor(seed: number, { members, mode, faultPhaseMs }: RunOptions): string {
  const size = members === null ? '' : ` --members ${members}`;
  return `npm run sim -- --${modeOf(seed, mode)} --seed ${seed}${size} --seconds ${faultPhaseMs / 1_000} --trace`;
}
