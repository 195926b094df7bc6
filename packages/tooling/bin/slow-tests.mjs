// Splits the tests into two suites. `npm test` skips the slow ones, and `npm run test:all` runs both.

/** Every test in these folders is slow. Elsewhere, a slow test is named `*.slow.test.ts`. */
const slowFolders = ['packages/e2e/', 'packages/storage/testing/torture/'];

/** @param {string} path Path of a test file, relative to the repository root. */
export function isSlow(path) {
  return path.endsWith('.slow.test.ts') || slowFolders.some((folder) => path.startsWith(folder));
}
