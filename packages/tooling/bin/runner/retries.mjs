// Gives a second chance to failures that the machine can explain. A wrong result never gets one: a consensus bug shows
// once in many runs, so a repeat would hide it.
import { relative } from 'node:path';
import { root } from '../repository.mjs';
import { printFailure } from './test-processes.mjs';

/** @typedef {import('./test-processes.mjs').Outcome} Outcome */

/** The words of `node:assert`, the history checkers, the simulator, the fault runner, the fuzzer and fast-check. */
const wrongResult = /AssertionError|ERR_ASSERTION|violation|counterexample|property failed/i;
const timeout = /timed out|TimeoutError|DEADLINE_EXCEEDED|within \d+ ms|still running after \d+ ms/;
/** The message of `startThirdParty()` in the harness. */
const failedStart = /^Error: the third-party program \S+ did not start/;

/** If more files fail, the build is considered broken and nothing is retried. Exceeds one shared process. */
const maxRetriedFiles = 24;
/** Time budget for retries. A retry that has already started runs until its own timeout. */
const maxRetryMs = 10 * 60_000;

/**
 * Retries each failed file once, if all its failures are repeatable. The new outcomes replace the first ones, so no
 * test is counted twice.
 *
 * @param {readonly Outcome[]} outcomes
 * @param {(file: string) => Promise<Outcome[]>} runAlone
 * @returns {Promise<{ outcomes: Outcome[], flaky: Outcome[] }>} `flaky` has the failures that did not occur again.
 */
export async function retryFailed(outcomes, runAlone) {
  const failures = outcomes.filter(isFailure);
  for (const exit of new Set(failures.flatMap(({ memberExits = [] }) => memberExits))) console.log(exit);
  const final = new Set(failures.filter((failure) => !isRepeatable(failure)).flatMap(({ files }) => files));
  const failed = new Set(failures.flatMap(({ files }) => files));
  const repeatable = [...failed].filter((file) => !final.has(file));
  const retried = await retryEach(repeatable, runAlone);
  const wasRetried = ({ files }) => files.every((file) => retried.has(file));
  const latest = [...outcomes.filter((outcome) => !wasRetried(outcome)), ...[...retried.values()].flat()];
  const flaky = [];
  for (const failure of failures.filter(wasRetried)) {
    const retryOutcomes = failure.files.flatMap((file) => retried.get(file));
    if (retryOutcomes.some(isFailure)) continue;
    if (
      failure.test === null ||
      retryOutcomes.some(({ result, test }) => result === 'passed' && test === failure.test)
    ) {
      flaky.push(failure);
    } else {
      printFailure({ ...failure, detail: 'failed, and was skipped or missing when its file was repeated' });
      latest.push(failure);
    }
  }
  return { outcomes: latest, flaky };
}

/** Returns the new outcomes by file. Omits files that were not retried because a limit was reached. */
async function retryEach(files, runAlone) {
  const retried = new Map();
  if (files.length > maxRetriedFiles) {
    console.log(`${files.length} files failed. None is repeated, because that is more than ${maxRetriedFiles}.`);
    return retried;
  }
  const deadline = performance.now() + maxRetryMs;
  for (const file of files) {
    if (performance.now() > deadline) {
      const remaining = files.length - retried.size;
      console.log(
        `${remaining} failed files are not repeated, because the others took ${maxRetryMs / 60_000} minutes.`,
      );
      break;
    }
    console.log(`Repeating ${relative(root, file)} alone.`);
    retried.set(file, await runAlone(file));
  }
  return retried;
}

function isFailure({ result }) {
  return result === 'failed';
}

function isRepeatable({ detail, memberExits = [] }) {
  if (memberExits.length > 0 || wrongResult.test(detail)) return false;
  return failedStart.test(detail) || headlinesOf(detail).some((line) => timeout.test(line));
}

/** Returns the lines that name an error or its causes. The others may quote the log of a member. */
function headlinesOf(detail) {
  return detail.split('\n').filter((line, i) => i === 0 || /^\s*(\[cause\]|code): /.test(line));
}
