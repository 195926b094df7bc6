import { join } from 'node:path';
import { bundleWorker } from '../worker-program.ts';
import type { Bug } from './bug.ts';
import { PlantedCopy } from './planted-copy.ts';

/** The searches to run for one bug. */
export interface SearchPlan extends Pick<Bug, 'onlyWith' | 'mode'> {
  /** Each search runs consecutive seeds from one of these. */
  readonly starts: readonly number[];
  readonly maxSeeds: number;
  readonly faultPhaseMs: number;
  /** CPU time after which further searches are cut off. The first always finishes, however slow the machine is. */
  readonly budgetMs: number;
  /** Whether to skip the remaining searches once the results are conclusive. */
  readonly stopsEarly: boolean;
}

export interface Replay extends Pick<Bug, 'mode'> {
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

/** The worker sends each seed that it starts, and the result of each search. */
type Progress = number | SearchResult;

/** A worker is killed if one seed takes this long, because a bug can hang it. Most seeds take a second. */
const maxSeedMs = 120_000;

/** Returns the results of the finished searches, at least one. Throws if the worker crashes or hangs. */
export async function search(
  { edits, name, ...filter }: Pick<Bug, 'name' | 'edits' | 'onlyWith' | 'maxSeeds' | 'mode'>,
  options: Omit<SearchPlan, 'onlyWith' | 'mode'>,
): Promise<SearchResult[]> {
  using copy = new PlantedCopy(name, edits);
  const results: SearchResult[] = [];
  let seed: number | null = null;
  const onProgress = (progress: Progress): void => {
    if (typeof progress === 'number') seed = progress;
    else results.push(progress);
  };
  const { code, stderr } = await runIn(copy, { ...options, ...filter }, onProgress, maxSeedMs);
  if (code !== 0) throw new Error(`${name}: the worker exited with ${code} at seed ${seed ?? 'none'}: ${stderr}`);
  return results;
}

/** Runs one seed with the bug planted and prints the result. Returns the exit code. */
export async function replay(bug: Bug, seed: Omit<Replay, 'mode'>): Promise<number> {
  using copy = new PlantedCopy(bug.name, bug.edits);
  const plan: Replay = bug.mode === undefined ? seed : { ...seed, mode: bug.mode };
  const { code, stderr } = await runIn(copy, plan, () => {}, null);
  process.stderr.write(stderr);
  return typeof code === 'number' ? code : 1;
}

async function runIn(
  { directory }: PlantedCopy,
  plan: SearchPlan | Replay,
  onProgress: (progress: Progress) => void,
  maxSilenceMs: number | null,
): Promise<{ readonly code: number | string | null; readonly stderr: string }> {
  const startWorker = await bundleWorker(join(directory, 'packages/sim'), 'bug-bank/search.process.ts');
  const child = startWorker(plan, ['ignore', 'inherit', 'pipe', 'ipc']);
  let stderr = '';
  child.stderr?.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  const timer = maxSilenceMs === null ? undefined : setTimeout(() => child.kill('SIGKILL'), maxSilenceMs);
  child.on('message', (progress: Progress) => {
    timer?.refresh();
    onProgress(progress);
  });
  try {
    return await new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('close', (code, signal) => resolve({ code: code ?? signal, stderr }));
    });
  } finally {
    clearTimeout(timer);
  }
}
