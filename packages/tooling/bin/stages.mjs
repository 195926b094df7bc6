// Splits the tests into stages. `npm test` runs the fast one, and `npm run test:all` all three.

/** These tests boot container runtimes and servers, so they run last, and get more time. */
const deployFolder = 'packages/e2e/src/deploy/';
/** Every other test in these folders is slow. Elsewhere, a slow test is named `*.slow.test.ts`. */
const slowFolders = ['packages/e2e/', 'packages/storage/testing/torture/'];
/** The tests in these folders do not depend on real time, so a busy machine only makes them slower. */
const computingFolders = ['packages/sim/', 'packages/state-machine/', 'packages/tooling/src/model/'];

/**
 * @param {string} path Path of a test file, relative to the repository root.
 * @returns {'fast' | 'slow' | 'deploy'}
 */
export function stageOf(path) {
  if (path.startsWith(deployFolder)) return 'deploy';
  return path.endsWith('.slow.test.ts') || slowFolders.some((folder) => path.startsWith(folder)) ? 'slow' : 'fast';
}

/** @param {string} path Path of a test file, relative to the repository root. */
export function onlyComputes(path) {
  return computingFolders.some((folder) => path.startsWith(folder));
}
