// Orders the test processes so that a run neither ends with one long process nor runs all heavy tests at once.
import { dirname, relative } from 'node:path';
import { root } from '../repository.mjs';
import { loadOf } from './stages.mjs';

/** The loads that run together. A flood would cause elections in the clusters of other tests. */
const phases = [['ordinary', 'build'], ['fleet'], ['flood', 'computation']];

/** Parts of the paths of files that take much longer than the others, in start order. Each run prints candidates. */
const longFiles = [
  'e2e/src/deploy/',
  'overload/requests',
  'overload/transport',
  'repair/crashes',
  'site/src/site',
  'packaging/package-managers',
  'release/rehearsal',
  'tooling/src/model/spin',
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
 * Returns the runs of each phase in start order. A phase must end before the next one begins.
 *
 * @param {readonly import('./test-processes.mjs').TestRun[]} runs
 */
export function inPhases(runs) {
  return phases.map((loads) => inStartOrder(runs.filter((run) => loads.includes(loadOfRun(run)))));
}

function loadOfRun({ testFiles }) {
  return loadOf(relative(root, testFiles[0]));
}

/**
 * Returns the long runs and the shared ones first. The others follow with each folder spread over the whole order,
 * because neighbors tend to need the same resource.
 */
function inStartOrder(runs) {
  const position = (run) => {
    const rank = longFiles.findIndex((part) => run.testFiles.some((file) => file.includes(part)));
    if (rank >= 0) return rank - longFiles.length - 1;
    if (run.testFiles.length > 1) return -1;
    const neighbors = runs.filter(({ file }) => dirname(file) === dirname(run.file));
    return neighbors.indexOf(run) / neighbors.length;
  };
  return runs.toSorted((a, b) => position(a) - position(b));
}
