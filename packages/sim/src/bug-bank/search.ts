import { join } from 'node:path';
import { bundleWorker } from '../worker-program.ts';
import type { Bug } from './bug.ts';
import { PlantedCopy } from './planted-copy.ts';

/** The searches to run for one bug. */
export interface SearchPlan extends Pick<Bug, 'onlyWith' | 'level'> {
  /** Each search runs consecutive seeds from one of these. */
  readonly starts: readonly number[];
  readonly maxSeeds: number;
  readonly faultPhaseMs: number;
  /** CPU time after which no further seed is started. */
  readonly budgetMs: number;
}

export interface Replay extends Pick<Bug, 'level'> {
  readonly seed: number;
  readonly faultPhaseMs: number;
  readonly trace: boolean;
}

export interface SearchResult {
  readonly start: number;
  /** Number of seeds tried, including the failing one. */
  readonly seeds: number;
  readonly caught: { readonly seed: number; readonly by: string; readonly message: string } | null;
}

/** Wall-clock time allowed per unit of CPU budget, since the machine may be busy. */
const wallClockFactor = 10;
/** Extra time to start up and finish the last seed. After that the worker is killed, because a bug can hang it. */
const graceMs = 30_000;

/** Returns the results of the searches that finished within the budget. Throws if the worker crashes or hangs. */
export async function search(
  bug: Pick<Bug, 'name' | 'edits' | 'onlyWith' | 'budgetFactor' | 'level'>,
  options: Omit<SearchPlan, 'onlyWith' | 'level'>,
): Promise<SearchResult[]> {
  using copy = new PlantedCopy(bug.name, bug.edits);
  const { name: _name, edits: _edits, budgetFactor: factor = 1, ...runFilter } = bug;
  const plan: SearchPlan = {
    ...runFilter,
    ...options,
    maxSeeds: factor * options.maxSeeds,
    budgetMs: factor * options.budgetMs,
  };
  const results: SearchResult[] = [];
  const timeoutMs = wallClockFactor * plan.budgetMs + graceMs;
  const { code, stderr } = await runIn(copy, plan, (result) => results.push(result), timeoutMs);
  if (code !== 0) throw new Error(`${bug.name}: the worker exited with ${code}: ${stderr}`);
  return results;
}

/** Runs one seed with the bug planted and prints the result. Returns the exit code. */
export async function replay(bug: Bug, seed: Omit<Replay, 'level'>): Promise<number> {
  using copy = new PlantedCopy(bug.name, bug.edits);
  const plan: Replay = bug.level === undefined ? seed : { ...seed, level: bug.level };
  const { code, stderr } = await runIn(copy, plan, () => {}, null);
  process.stderr.write(stderr);
  return typeof code === 'number' ? code : 1;
}

async function runIn(
  { directory }: PlantedCopy,
  plan: SearchPlan | Replay,
  onResult: (result: SearchResult) => void,
  timeoutMs: number | null,
): Promise<{ readonly code: number | string | null; readonly stderr: string }> {
  const startWorker = await bundleWorker(join(directory, 'packages/sim'), 'bug-bank/search.process.ts');
  const child = startWorker(plan, ['ignore', 'inherit', 'pipe', 'ipc']);
  child.on('message', onResult);
  let stderr = '';
  child.stderr?.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  const timer = timeoutMs === null ? undefined : setTimeout(() => child.kill('SIGKILL'), timeoutMs);
  try {
    return await new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('close', (code, signal) => resolve({ code: code ?? signal, stderr }));
    });
  } finally {
    clearTimeout(timer);
  }
}
