// Sorts the test files into stages, and by the load that they put on the machine. Paths are relative to the root.

/** These tests boot container runtimes and servers. */
const deployFolder = 'packages/e2e/src/deploy/';
/** Every other test in these folders is slow. Elsewhere, a slow test is named `*.slow.test.ts`. */
const slowFolders = ['packages/e2e/', 'packages/storage/testing/torture/'];

const loads = {
  /** Does not depend on real time, so a busy machine only makes it slower. */
  computation: /^packages\/(sim|state-machine|tooling\/src\/model)\//,
  /** Installs packages or runs compilers. */
  build: /^packages\/(e2e\/src\/(packaging|release)|site)\//,
  /** Runs dozens of processes, in control groups that each get their own share of the CPU. */
  containers: /^packages\/e2e\/src\/deploy\//,
  /** Does the work of hundreds of machines within the default TTL, so it needs the cores for itself. */
  fleet: /^packages\/e2e\/src\/failures\/reconnecting\./,
  /** Takes all the CPU time that it can get, on purpose. */
  flood: /^packages\/e2e\/src\/(overload\/|security\/(amplification|exhaustion|fuzz)\.)/,
};

/**
 * `npm test` runs the fast stage, and `npm run test:all` all three.
 *
 * @returns {'fast' | 'slow' | 'deploy'}
 */
export function stageOf(path) {
  if (path.startsWith(deployFolder)) return 'deploy';
  return path.endsWith('.slow.test.ts') || slowFolders.some((folder) => path.startsWith(folder)) ? 'slow' : 'fast';
}

/** @returns {keyof typeof loads | 'ordinary'} */
function loadOf(path) {
  if (stageOf(path) === 'fast') return 'ordinary';
  return Object.keys(loads).find((load) => loads[load].test(path)) ?? 'ordinary';
}

/** The loads that run together, in order. Containers or a flood would starve the clusters of other tests. */
export const phases = [['ordinary', 'build'], ['containers'], ['fleet'], ['flood', 'computation']];

export function phaseOf(path) {
  return phases.find((phase) => phase.includes(loadOf(path)));
}

/** Returns whether the file yields the CPU to clusters, which would otherwise miss their heartbeats. */
export function hasLowPriority(path) {
  return ['computation', 'build'].includes(loadOf(path));
}

/** In a soak, these fail every call to the file system in turn, run 200 rounds, or deploy the shop for an hour. */
const longSoaks = /storage\/testing\/sweep\/|e2e\/src\/(?:repair\/(?:sweep|supervised-rounds)|examples\/deployments)\./;
/** Each of these files is one long story in a browser or on another system, whose steps have limits of their own. */
const longStories = /^packages\/e2e\/src\/(dashboard\/|platforms\/|examples\/deployments\.)/;

/** Returns the time after which a test process counts as hanging. */
export function timeLimitSecondsOf(path) {
  if (process.env.CONCLAVE_TEST_SOAK && longSoaks.test(path)) return 5 * 3_600;
  if (longStories.test(path)) return (process.env.CONCLAVE_TEST_SOAK ? 20 : 10) * 60;
  return (loadOf(path) === 'ordinary' ? 5 : 25) * 60;
}
