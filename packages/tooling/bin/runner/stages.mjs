// Sorts the test files into stages, shards and phases. Paths are relative to the root.
import { availableParallelism } from 'node:os';
import { crc32 } from 'node:zlib';

/** These tests boot container runtimes and servers. */
const deployFolder = 'packages/e2e/src/deploy/';
/** Every other test in these folders is slow. Elsewhere, a slow test is named `*.slow.test.ts`. */
const slowFolders = ['packages/e2e/', 'packages/storage/testing/torture/'];

/**
 * `npm test` runs the fast stage, and `npm run test:all` all three.
 *
 * @returns {'fast' | 'slow' | 'deploy'}
 */
export function stageOf(path) {
  if (path.startsWith(deployFolder)) return 'deploy';
  return path.endsWith('.slow.test.ts') || slowFolders.some((folder) => path.startsWith(folder)) ? 'slow' : 'fast';
}

const inEveryShard = {
  simulator: 'packages/sim/src/members/run.slow.test.ts',
  cost: 'packages/e2e/src/sdk/cost.test.ts',
  P1: 'packages/e2e/src/failures/kill-members.test.ts',
  P2: 'packages/e2e/src/failures/stopped-leader.test.ts',
  P3: 'packages/e2e/src/failures/paused-holder.test.ts',
  P4: 'packages/e2e/src/failures/storm.test.ts',
  P5: 'packages/e2e/src/watches/compacted-watches.test.ts',
  P6: 'packages/e2e/src/overload/same-address.test.ts',
  P7: 'packages/storage/testing/torture/processes.test.ts',
};

/**
 * Returns the files of a shard, whose `index` starts at 1. Neighbors take about equally long, so each shard gets its
 * share of every folder.
 *
 * @param {readonly string[]} paths
 * @param {{ index: number, total: number }} shard
 */
export function selectShard(paths, { index, total }) {
  const required = Object.values(inEveryShard);
  const others = paths.filter((path) => !required.includes(path));
  return [...required, ...others.filter((_, i) => i % total === index - 1)];
}

const cores = availableParallelism();

/** Most tests spend a part of their time waiting for an election or a TTL. */
const ordinary = { concurrency: Math.ceil(1.5 * cores) };

/** Each of these kinds of slow test runs in a phase of its own, because it would starve the clusters of other tests. */
const heavy = [
  // Simulations, installs and compilers.
  {
    files: /^packages\/(sim|state-machine|site|tooling\/src\/model|e2e\/src\/(packaging|release))\//,
    concurrency: cores,
  },
  // Dozens of processes, in control groups that each get their own share of the CPU.
  { files: /^packages\/e2e\/src\/deploy\//, concurrency: 2 },
  // The work of hundreds of machines within the default TTL, and a browser with a live tab for every view.
  { files: /^packages\/e2e\/src\/(failures\/reconnecting\.|dashboard\/walk\/)/, concurrency: 1 },
  // Floods, which take all the CPU time that they can get.
  { files: /^packages\/e2e\/src\/(overload\/|security\/(amplification|exhaustion|fuzz)\.)/, concurrency: 2 },
];

function phaseOf(path) {
  return (stageOf(path) !== 'fast' && heavy.find(({ files }) => files.test(path))) || ordinary;
}

/**
 * Divides the test processes into phases, which run one after another. The order within a phase is a fixed shuffle,
 * because neighbors tend to need the same resource.
 *
 * @template Run
 * @param {readonly Run[]} runs
 * @param {(run: Run) => string} pathOf
 * @returns {{ runs: Run[], concurrency: number }[]}
 */
export function inPhases(runs, pathOf) {
  const rankOf = (run) => crc32(pathOf(run));
  const shuffled = runs.toSorted((a, b) => rankOf(a) - rankOf(b));
  const groups = Map.groupBy(shuffled, (run) => phaseOf(pathOf(run)));
  return [ordinary, ...heavy]
    .filter((phase) => groups.has(phase))
    .map((phase) => ({ runs: groups.get(phase), concurrency: phase.concurrency }));
}

/** In a soak, these fail every call to the file system in turn, run 200 rounds, or deploy the shop for an hour. */
const longSoaks = /storage\/testing\/sweep\/|e2e\/src\/(?:repair\/(?:sweep|supervised-rounds)|examples\/deployments)\./;

/** Returns the time after which a test process counts as hanging. It leaves room for a machine that is much slower. */
export function timeLimitSecondsOf(path) {
  if (process.env.CONCLAVE_TEST_SOAK && longSoaks.test(path)) return 5 * 3_600;
  return (stageOf(path) === 'fast' ? 5 : 25) * 60;
}
