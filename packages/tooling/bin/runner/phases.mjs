// Decides which test processes run side by side, and for how long. Paths are relative to the root.
import { availableParallelism } from 'node:os';
import { crc32 } from 'node:zlib';
import { isSlow } from './groups.mjs';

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
  return (isSlow(path) && heavy.find(({ files }) => files.test(path))) || ordinary;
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
  return (isSlow(path) ? 25 : 5) * 60;
}
