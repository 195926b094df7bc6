// Orders the test processes so that a run neither ends with one long process nor runs all heavy tests at once.
import { dirname, relative } from 'node:path';
import { root } from '../repository.mjs';
import { wallSecondsOf } from './recorded-times.mjs';
import { phaseOf, phases } from './stages.mjs';

/** Files that take longer than this start first. */
const longSeconds = 60;

/**
 * Returns the runs of each phase in start order. A phase must end before the next one begins.
 *
 * @param {readonly import('./test-processes.mjs').TestRun[]} runs
 */
export function inPhases(runs) {
  return phases.map((phase) => inStartOrder(runs.filter((run) => phaseOf(pathOf(run)) === phase)));
}

function pathOf({ testFiles }) {
  return relative(root, testFiles[0]);
}

/**
 * Returns the long runs and the shared ones first. The others follow with each folder spread over the whole order,
 * because neighbors tend to need the same resource.
 */
function inStartOrder(runs) {
  const position = (run) => {
    const seconds = wallSecondsOf(pathOf(run));
    if (seconds > longSeconds) return -seconds;
    if (run.testFiles.length > 1) return -1;
    const neighbors = runs.filter(({ file }) => dirname(file) === dirname(run.file));
    return neighbors.indexOf(run) / neighbors.length;
  };
  return runs.toSorted((a, b) => position(a) - position(b));
}
