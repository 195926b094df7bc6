// Orders the test processes so that a run neither ends with one long process nor runs all heavy tests at once.
import { dirname } from 'node:path';

/** Parts of the paths of files that take much longer than the others. The runner prints candidates after each run. */
const longFiles = [
  'overload/requests',
  'overload/transport',
  'faults/runner',
  'operations/membership',
  'cli/lock-commands',
  'packaging/packed',
  'packaging/react',
  'dashboard/dashboard',
  'failures/kill-members',
  'storage/src/level.test',
];

/**
 * Returns the long runs and the shared ones first. The others follow with each folder spread over the whole order,
 * because neighbors tend to need the same resource.
 *
 * @param {readonly import('./test-processes.mjs').TestRun[]} runs
 */
export function inStartOrder(runs) {
  const position = (run) => {
    if (run.testFiles.some((file) => longFiles.some((part) => file.includes(part)))) return -2;
    if (run.testFiles.length > 1) return -1;
    const neighbors = runs.filter(({ file }) => dirname(file) === dirname(run.file));
    return neighbors.indexOf(run) / neighbors.length;
  };
  return runs.toSorted((a, b) => position(a) - position(b));
}
