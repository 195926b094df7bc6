// Splits the tests into two suites. `npm test` must finish in under four minutes from a fresh clone on two cores, so it
// skips the files listed here. `npm run test:all` runs both suites.

/** Path prefixes under packages/. These tests run many simulator seeds, or start real clusters and browsers. */
const slowPrefixes = [
  'bench/src/main',
  'sim/src/bug-bank/bank',
  'sim/src/members/run',
  'sim/src/run',
  'storage/src/torture/',
  'testkit/src/attacks/',
  'testkit/src/dashboard/',
  'testkit/src/edges/',
  'testkit/src/examples/',
  'testkit/src/faults/runner',
  'testkit/src/faults/storm',
  'testkit/src/fencing/',
  'testkit/src/hostile/',
  'testkit/src/operations/',
  'testkit/src/packed/',
  'testkit/src/pressure/',
  'testkit/src/processes/',
];

/** @param {string} path Path of a test file, relative to the repository root. */
export function isSlow(path) {
  return slowPrefixes.some((prefix) => path.startsWith(`packages/${prefix}`));
}
