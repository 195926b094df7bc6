import { type BankReport, runBank, type Verdict } from './bank.ts';
import { bugs } from './bugs.ts';
import { replay } from './search.ts';

export interface BankCommand {
  /** The bugs to plant. Empty means all. */
  readonly names: readonly string[];
  /** If set, replays this seed with the named bug planted instead of searching. */
  readonly seed: number | null;
  readonly from: number | null;
  /** Number of searches per bug, or null to search only until the results are conclusive. */
  readonly starts: number | null;
  readonly faultPhaseMs: number;
  readonly trace: boolean;
}

/** A search gives up after this many seeds. */
const maxSeeds = 1_000;
const maxStarts = 20;
/** CPU time per bug. Except for the first, searches that do not finish within it are not counted. */
const budgetMs = 30_000;

/** Runs `--bug-bank` and returns the exit code: 1 if a bug was missed, a patch is stale, or the control failed. */
export async function runBankCommand(command: BankCommand): Promise<number> {
  const { from, names, faultPhaseMs, seed, starts, trace } = command;
  const unknown = names.find((name) => bugs.every((bug) => bug.name !== name));
  if (unknown !== undefined || (seed !== null && names.length === 0)) {
    const problem = unknown === undefined ? '--seed requires --bug NAME' : `unknown bug ${unknown}`;
    console.error(`${problem}. Available bugs: ${bugs.map(({ name }) => name).join(', ')}`);
    return 2;
  }
  const chosen = names.length === 0 ? bugs : bugs.filter(({ name }) => names.includes(name));
  const [only] = chosen;
  if (only !== undefined && seed !== null) return replay(only, { seed, faultPhaseMs, trace });
  // Exit normally on a signal, so that the exit handlers remove the temporary copies.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
  console.log(formatRow('bug', 'median seeds', 'found from', 'caught by'));
  const options = { bugs: chosen, from, maxSeeds, faultPhaseMs, budgetMs, starts: starts ?? maxStarts };
  const report = await runBank({ ...options, stopsEarly: starts === null }, (verdict) => printRow(verdict, command));
  printSummary(report, command);
  const isClean = report.control.failures.length === 0;
  return isClean && report.verdicts.every(({ missed }) => missed === null) ? 0 : 1;
}

function printRow(
  { bug, caught, caughtBy, example, medianSeeds, missed, tried }: Verdict,
  { faultPhaseMs }: BankCommand,
): void {
  if (missed !== null) {
    console.log(`${bug.padEnd(nameWidth)}MISSED: ${missed}`);
    return;
  }
  const by = caughtBy.map(([name, count]) => (caughtBy.length === 1 ? name : `${name} ${count}`)).join(', ');
  console.log(formatRow(bug, String(medianSeeds), `${caught} of ${tried}`, by));
  console.log(
    `    npm run sim -- --bug-bank --bug ${bug} --seed ${example?.seed} --seconds ${faultPhaseMs / 1_000} --trace`,
  );
}

const nameWidth = 36;

function formatRow(bug: string, seeds: string, caught: string, by: string): string {
  return `${bug.padEnd(nameWidth)}${seeds.padStart(12)}  ${caught.padEnd(10)}  ${by}`;
}

function printSummary({ control, from, seconds, verdicts }: BankReport, { faultPhaseMs, starts }: BankCommand): void {
  const { failures, seeds } = control;
  if (failures.length === 0) console.log(`control: the ${seeds} failing seeds pass without a planted bug`);
  for (const failure of failures) console.log(`CONTROL FAILED without a planted bug on ${failure}`);
  const missed = verdicts.filter((verdict) => verdict.missed !== null).length;
  console.log(`${verdicts.length - missed} bugs caught, ${missed} missed, in ${seconds.toFixed(0)} s`);
  const startsFlag = starts === null ? '' : ` --starts ${starts}`;
  console.log(`to repeat: npm run sim -- --bug-bank --from ${from}${startsFlag} --seconds ${faultPhaseMs / 1_000}`);
}
