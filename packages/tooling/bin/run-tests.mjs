#!/usr/bin/env node
// Usage: npm run test:only -- [--slow] [--deploy] [FLAG]... [PART | FILE]...
//
// Runs the fast tests, or those of the given stages (see runner/stages.mjs). With arguments, runs every test file whose
// path contains a PART, and each FILE given by absolute path. The last line is `N passed, N failed, N skipped`.
//
//   --changed            Leaves out each file that has passed with the same inputs (see runner/changed-files.mjs).
//   --budget-seconds N   Runs the files that fit into this time, and stops those that overrun (see runner/budget.mjs).
//   --file-seconds N     Replaces the time limit of each file.
//   --record             Saves the times of the slow files that pass (see runner/recorded-times.mjs).
//   --strict             Fails the run on a FLAKY test.
//
// The run fails if a test fails, a file has no tests, a test leaves a process running, or Node.js prints a warning. A
// file that timed out or could not start a third-party program is retried once (see runner/retries.mjs). If it then
// passes, it is listed as FLAKY and does not fail the run.
//
// With CONCLAVE_TEST_REQUIRE=all, which CI sets, a skipped test also fails the run. CONCLAVE_TEST_SOAK=1 leaves nothing
// out, makes the tests that sweep seeds or random cases run their long version, and implies --strict.
import { mkdtempSync, readdirSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { guard, guardDirectory } from '@conclave/harness/processes/guardian';
import { bundleCommand } from './bundled-command.mjs';
import { root } from './repository.mjs';
import { selectWithinBudget } from './runner/budget.mjs';
import { bundleTests } from './runner/bundled-tests.mjs';
import { selectChanged } from './runner/changed-files.mjs';
import { recordTimes } from './runner/recorded-times.mjs';
import { retryFailed } from './runner/retries.mjs';
import { inSharedProcesses } from './runner/shared-processes.mjs';
import { stageOf, timeLimitSecondsOf } from './runner/stages.mjs';
import { inPhases } from './runner/start-order.mjs';
import { runTestProcesses } from './runner/test-processes.mjs';

/**
 * @typedef {object} Selection
 * @property {string[]} paths The test files to run, relative to the root.
 * @property {() => string[]} [nextBatch] Returns further files after the earlier ones have run, until it has none.
 * @property {(path: string) => number} [limitSecondsOf] Shortens the time limit of a file.
 * @property {() => string[]} [describe] Returns lines that say what was left out.
 * @property {(passed: (path: string) => boolean) => void} [remember] Receives the results.
 */

const requireAll = process.env.CONCLAVE_TEST_REQUIRE === 'all';
const isSoak = Boolean(process.env.CONCLAVE_TEST_SOAK);
/** A run of the fast tests lists only this many of its processes. */
const fastProcessesShown = 5;

const flag = { type: 'boolean' };
const text = { type: 'string' };
const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    slow: flag,
    deploy: flag,
    changed: flag,
    record: flag,
    strict: flag,
    'budget-seconds': text,
    'file-seconds': text,
  },
});
const budgetMs = Number(values['budget-seconds'] ?? Infinity) * 1_000;
if (Number.isNaN(budgetMs))
  throw new Error(`--budget-seconds must be a number, got ${JSON.stringify(values['budget-seconds'])}`);
const selectedStages = values.slow || values.deploy ? ['slow', 'deploy'].filter((stage) => values[stage]) : ['fast'];
const parts = positionals.filter((argument) => !isAbsolute(argument));
const explicitFiles = positionals.filter((argument) => isAbsolute(argument));
const sources = readdirSync(join(root, 'packages')).flatMap((name) =>
  ['src', 'testing'].flatMap((folder) => listFiles(join('packages', name, folder))),
);
const matchedPaths = sources.filter((path) => path.endsWith('.test.ts') && isMatched(path));

/** The test processes and all their descendants. They are killed when this process ends, even by kill -9. */
const { family } = guard();
const directory = realpathSync(mkdtempSync(join(tmpdir(), 'conclave-tests-')));
guardDirectory(directory);
// The first deployment test that needs the container image builds it here for the others.
process.env.CONCLAVE_TEST_IMAGE ??= join(directory, 'image.tar');
// Likewise, the first test that packs the public packages leaves them here.
process.env.CONCLAVE_TEST_PACKED = join(directory, 'packed');

const started = performance.now();
const hasSlowTests = matchedPaths.some((path) => stageOf(path) !== 'fast');
if (hasSlowTests) process.env.CONCLAVE_TEST_PROGRAM = await bundleCommand(root);
/** @type {import('./runner/test-processes.mjs').Usage[]} */
const usages = [];
const results = { fileCount: explicitFiles.length, firstOutcomes: [], outcomes: [], flaky: [] };

const selection = select(matchedPaths);
await runBatch(selection.paths, { extraRuns: explicitFiles.map(createSoloRun) });
for (let paths = selection.nextBatch?.() ?? []; paths.length > 0; paths = selection.nextBatch())
  await runBatch(paths, { stopAtMs: budgetMs });
selection.remember?.((path) => hasPassed(absolute(path)));
if (values.record) recordTimes(usages.filter(({ files }) => files.every(hasPassed)));
report(results);

function isMatched(path) {
  if (positionals.length === 0) return selectedStages.includes(stageOf(path));
  return parts.some((part) => path.includes(part));
}

/** @returns {Selection} */
function select(paths) {
  if (values.changed && !isSoak) return selectChanged(paths);
  if (budgetMs < Infinity && !isSoak) return selectWithinBudget(paths, () => (budgetMs - performance.now()) / 1_000);
  return { paths };
}

/** A retry is never stopped, because only its end tells whether the run has failed. */
async function runBatch(paths, { extraRuns = [], stopAtMs }) {
  const runs = await bundleTests(inSharedProcesses(paths.map(absolute), root, directory), {
    programs: sources.filter((path) => path.endsWith('.process.ts')).map(absolute),
    root,
    folder: join(directory, 'bundles'),
  });
  const firstOutcomes = [];
  for (const phase of inPhases([...runs, ...extraRuns])) firstOutcomes.push(...(await runTogether(phase, stopAtMs)));
  const { flaky, outcomes } = await retryFailed(firstOutcomes, (file) => runTogether([createSoloRun(file)]));
  results.fileCount += paths.length;
  results.firstOutcomes.push(...firstOutcomes);
  results.outcomes.push(...outcomes);
  results.flaky.push(...flaky);
}

async function runTogether(runs, stopAtMs = Infinity) {
  const timeoutMsOf = ({ testFiles }) => 1_000 * limitSecondsOf(relative(root, testFiles[0]));
  return runTestProcesses(runs, { family, timeoutMsOf, stopAtMs, onUsage: (usage) => usages.push(usage) });
}

function limitSecondsOf(path) {
  if (values['file-seconds'] !== undefined) return Number(values['file-seconds']);
  return Math.min(timeLimitSecondsOf(path), selection.limitSecondsOf?.(path) ?? Infinity);
}

function createSoloRun(file) {
  return { file, testFiles: [file] };
}

/** A file that needed a retry or skipped a test has not proven everything, so it runs again next time. */
function hasPassed(file) {
  return !results.firstOutcomes.some(
    ({ files, result }) => files.includes(file) && ['failed', 'skipped', 'stopped'].includes(result),
  );
}

function report({ fileCount, flaky, outcomes }) {
  const count = (result) => outcomes.filter((outcome) => outcome.result === result).length;
  const [passed, failed, skipped] = ['passed', 'failed', 'skipped'].map(count);
  for (const { files, reason, result, test } of outcomes)
    if (result === 'skipped') console.log(`SKIP ${relative(root, files[0])}: ${test}: ${reason}`);
  if (usages.length > 1) printUsages();
  for (const note of selection.describe?.() ?? []) console.log(note);
  for (const { files, result } of outcomes)
    if (result === 'stopped') console.log(`STOPPED at the end of the budget: ${describeFiles(files)}`);
  console.log(`${fileCount} files in ${((performance.now() - started) / 1000).toFixed(1)} s`);
  for (const { files, test } of flaky) console.log(`FLAKY: ${describeFiles(files)}, ${test ?? 'test process'}`);
  // The details of a failure may be an hour further up.
  for (const { files, result, test } of outcomes)
    if (result === 'failed') console.log(`FAILED: ${describeFiles(files)}, ${test ?? 'test process'}`);
  const isEmpty = passed === 0 && fileCount >= matchedPaths.length;
  if (isEmpty) console.error('no test passed, which is a failure');
  console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`);
  const hasFailed =
    isEmpty || failed > 0 || (requireAll && skipped > 0) || ((isSoak || values.strict) && flaky.length > 0);
  process.exitCode = hasFailed ? 1 : 0;
}

function printUsages() {
  const seconds = (ms) => (ms === null ? '?' : (ms / 1000).toFixed(1)).padStart(7);
  const slowestFirst = usages.toSorted((a, b) => b.wallMs - a.wallMs);
  console.log(' wall s  CPU s');
  for (const { cpuMs, files, wallMs } of hasSlowTests ? slowestFirst : slowestFirst.slice(0, fastProcessesShown))
    console.log(`${seconds(wallMs)}${seconds(cpuMs)}  ${describeFiles(files)}`);
}

function describeFiles([first, ...others]) {
  return relative(root, first) + (others.length > 0 ? ` (${others.length + 1} files share its process)` : '');
}

function absolute(path) {
  return join(root, path);
}

function listFiles(folder) {
  try {
    return readdirSync(absolute(folder), { recursive: true })
      .map((name) => join(folder, name))
      .toSorted();
  } catch (error) {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return [];
    throw error;
  }
}
