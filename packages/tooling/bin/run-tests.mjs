#!/usr/bin/env node
// Usage: npm run test:only -- [--slow] [--deploy] [--file-seconds N] [PART | FILE]...
//
// Runs the fast tests, or those of the given stages (see stages.mjs). With arguments, runs every test file whose path
// contains a PART, and each FILE given by absolute path. A file that timed out or needs a third-party program is
// retried once, alone (see repeatable.mjs). If it then passes, it is listed as FLAKY and does not fail the run. The
// last line is `N passed, N failed, N skipped`.
//
// The run fails if a test fails, a file has no tests, a test leaves a process running, or Node.js prints a warning.
// With CONCLAVE_TEST_REQUIRE=all, which CI sets, a skipped test also fails the run. CONCLAVE_TEST_SOAK=1 makes the
// tests that sweep seeds or random cases run their long version, and a FLAKY test then fails the run too.
import { mkdtempSync, readdirSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { guard, guardDirectory } from '@conclave/harness/processes/guardian';
import { bundleCommand } from './bundled-command.mjs';
import { bundleTests } from './bundled-tests.mjs';
import { isRepeatable } from './repeatable.mjs';
import { inSharedProcesses } from './shared-processes.mjs';
import { onlyComputes, stageOf } from './stages.mjs';
import { inStartOrder } from './start-order.mjs';
import { printFailure, root, runTestProcesses } from './test-processes.mjs';

const requireAll = process.env.CONCLAVE_TEST_REQUIRE === 'all';
const isSoak = Boolean(process.env.CONCLAVE_TEST_SOAK);

/** Time limit for one test process, so that a hanging test fails the run. */
const defaultFileSeconds = 5 * 60;
const deployFileSeconds = 25 * 60;
/** If more files fail, the build is considered broken and nothing is retried. Exceeds one shared process. */
const maxRetriedFiles = 24;
/** Time budget for retries. A retry that has already started runs until its own timeout. */
const maxRetryMs = 10 * 60_000;
const slowFilesShown = 10;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { slow: { type: 'boolean' }, deploy: { type: 'boolean' }, 'file-seconds': { type: 'string' } },
});
const selectedStages = values.slow || values.deploy ? ['slow', 'deploy'].filter((stage) => values[stage]) : ['fast'];
const parts = positionals.filter((argument) => !isAbsolute(argument));
const explicitFiles = positionals.filter((argument) => isAbsolute(argument));
const sources = readdirSync(join(root, 'packages')).flatMap((name) =>
  ['src', 'testing'].flatMap((folder) => listFiles(join(root, 'packages', name, folder))),
);
const matchedFiles = sources.filter((file) => file.endsWith('.test.ts') && isSelected(relative(root, file)));

/** The test processes and all their descendants. They are killed when this process ends, even by kill -9. */
const { family } = guard();
const directory = realpathSync(mkdtempSync(join(tmpdir(), 'conclave-tests-')));
guardDirectory(directory);
// The first deployment test that needs the container image builds it here for the others.
process.env.CONCLAVE_TEST_IMAGE ??= join(directory, 'image.tar');
// Likewise, the first test that packs the public packages leaves them here.
process.env.CONCLAVE_TEST_PACKED = join(directory, 'packed');

const started = performance.now();
if (matchedFiles.some((file) => stageOfFile(file) !== 'fast'))
  process.env.CONCLAVE_TEST_PROGRAM = await bundleCommand(root);
const bundledRuns = await bundleTests(inSharedProcesses(matchedFiles, root, directory), {
  programs: sources.filter((file) => file.endsWith('.process.ts')),
  root,
  folder: join(directory, 'bundles'),
});
const runs = [...bundledRuns, ...explicitFiles.map(createSoloRun)];
const deployRuns = runs.filter(isDeployRun);
// The deployment tests often leave a core idle, so they run together with the tests that do not depend on real time.
const lastRuns = deployRuns.length > 0 ? [...deployRuns, ...runs.filter(isComputingRun)] : [];
const firstRuns = inStartOrder(runs.filter((run) => !lastRuns.includes(run)));
const firstOutcomes = [...(await runTogether(firstRuns)), ...(await runTogether(lastRuns))];
report(await retryFailed(firstOutcomes));

function isSelected(path) {
  if (positionals.length === 0) return selectedStages.includes(stageOf(path));
  return parts.some((part) => path.includes(part));
}

function stageOfFile(file) {
  return stageOf(relative(root, file));
}

function isDeployRun({ testFiles }) {
  return stageOfFile(testFiles[0]) === 'deploy';
}

function isComputingRun({ testFiles }) {
  return onlyComputes(relative(root, testFiles[0]));
}

async function runTogether(someRuns) {
  const seconds = values['file-seconds'] ?? (someRuns.some(isDeployRun) ? deployFileSeconds : defaultFileSeconds);
  return runTestProcesses(someRuns, { family, timeoutMs: Number(seconds) * 1_000 });
}

function createSoloRun(file) {
  return { file, testFiles: [file] };
}

/**
 * Retries each failed file once, alone and from source, if all its failures are repeatable. The new outcomes replace
 * the first ones, so no test is counted twice.
 *
 * @param {Outcome[]} outcomes
 * @returns {Promise<{ outcomes: Outcome[], flaky: Outcome[] }>} `flaky` has the failures that did not occur again.
 */
async function retryFailed(outcomes) {
  const failures = outcomes.filter(isFailure);
  for (const exit of new Set(failures.flatMap(({ memberExits = [] }) => memberExits))) console.log(exit);
  const final = new Set(failures.filter((failure) => !isRepeatable(failure)).flatMap(({ files }) => files));
  const failed = new Set(failures.flatMap(({ files }) => files));
  const retried = await retryEach([...failed].filter((file) => !final.has(file)));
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
async function retryEach(files) {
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
    retried.set(file, await runTogether([createSoloRun(file)]));
  }
  return retried;
}

function isFailure({ result }) {
  return result === 'failed';
}

function report({ flaky, outcomes }) {
  const count = (result) => outcomes.filter((outcome) => outcome.result === result).length;
  const [passed, failed, skipped] = ['passed', 'failed', 'skipped'].map(count);
  for (const { files, reason, result, test } of outcomes)
    if (result === 'skipped') console.log(`SKIP ${relative(root, files[0])}: ${test}: ${reason}`);
  if (runs.length > slowFilesShown || deployRuns.length > 1) printSlowest(outcomes);
  console.log(
    `${matchedFiles.length + explicitFiles.length} files in ${((performance.now() - started) / 1000).toFixed(1)} s`,
  );
  for (const { files, test } of flaky) {
    const others = files.length > 1 ? ` (or ${files.length - 1} others in its process)` : '';
    console.log(`FLAKY: ${relative(root, files[0])}${others}, ${test ?? 'test process'}`);
  }
  if (passed === 0) console.error('no test passed, which is a failure');
  console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`);
  const hasFailed = passed === 0 || failed > 0 || (requireAll && skipped > 0) || (isSoak && flaky.length > 0);
  process.exitCode = hasFailed ? 1 : 0;
}

function printSlowest(outcomes) {
  const spentMs = new Map();
  for (const { files, ms } of outcomes) spentMs.set(files[0], (spentMs.get(files[0]) ?? 0) + ms);
  const slowest = [...spentMs].toSorted(([, a], [, b]) => b - a).slice(0, slowFilesShown);
  for (const [file, ms] of slowest) console.log(`${(ms / 1000).toFixed(1).padStart(7)} s  ${relative(root, file)}`);
}

function listFiles(folder) {
  try {
    return readdirSync(folder, { recursive: true })
      .map((name) => join(folder, name))
      .toSorted();
  } catch (error) {
    if (error.code === 'ENOENT') return [];
    throw error;
  }
}
