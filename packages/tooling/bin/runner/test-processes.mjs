// Runs test files in child processes, prints each failure as it happens, and returns the outcome of each test.
import { relative } from 'node:path';
import { run } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { inspect } from 'node:util';
import { memberExitPrefix } from '@conclave/harness/processes/child';
import {
  describeProcess,
  familyOfTestFile,
  findProcesses,
  killFamily,
  killIfRunning,
} from '@conclave/harness/processes/family';
import { root } from '../repository.mjs';
import { parseCpuTime } from './cpu-time.mjs';
import { mapOnSpareCpu } from './spare-cpu.mjs';

/**
 * @typedef {object} TestRun One test process.
 * @property {string} file The file that the process runs, which may be a bundle (bundled-tests.mjs).
 * @property {string[]} testFiles The test files in it: several if they share the process (shared-processes.mjs).
 *
 * @typedef {object} Outcome
 * @property {string[]} files The test file. Several if a shared process failed, the most likely cause first.
 * @property {string | null} test The name of the test, or null if the process failed outside of its tests.
 * @property {'passed' | 'failed' | 'skipped' | 'stopped' | null} result `null` for a suite or the parent of a failed
 *   subtest.
 * @property {string} [reason] Why the test was skipped.
 * @property {string} [detail] Why the test failed.
 * @property {string[]} [memberExits] The members that exited by themselves in the process of a failed test.
 *
 * @typedef {object} Usage The cost of one test process.
 * @property {string[]} files
 * @property {number} wallMs
 * @property {number | null} cpuMs Includes its children. `null` if the process did not report it.
 */

/** Time that processes started by a test have to exit after the last test process. */
const lingerMs = 5_000;
const maxNamesPrinted = 5;
/** Node.js starts each warning with the pid. */
const nodeWarning = /^\(node:\d+\) .*/gm;

// Test processes inherit these flags. They get the preloads below instead of those of the runner.
process.execArgv = process.execArgv.filter((flag, i, flags) => flag !== '--import' && flags[i - 1] !== '--import');
// V8 starts with a small young generation. A large one saves 15 to 30% of the CPU time of short tests.
process.execArgv.push('--min-semi-space-size=32', '--max-semi-space-size=32', '--enable-source-maps');
for (const preload of ['expected-warnings.mjs', 'preload.mjs'])
  process.execArgv.push('--import', new URL(preload, import.meta.url).href);

/**
 * Runs the test processes, several at a time. They and their descendants belong to `family`. A process that a test
 * leaves running is killed and counts as a failure. Files that have not ended by `stopAtMs` count as stopped.
 *
 * @param {readonly TestRun[]} runs
 * @param {object} options
 * @param {string} options.family
 * @param {(run: TestRun) => number} options.timeoutMsOf
 * @param {number} options.stopAtMs On the clock of `performance.now()`.
 * @param {(usage: Usage) => void} options.onUsage
 * @returns {Promise<Outcome[]>}
 */
export async function runTestProcesses(runs, options) {
  const outcomes = (await mapOnSpareCpu(runs, async (next) => runTestProcess(next, options))).flat();
  if (!outcomes.some(({ result }) => result === 'stopped'))
    return [...outcomes, ...(await killLeakedProcesses(runs, options.family))];
  // A stopped file had no chance to end its processes.
  await waitForProcesses(options.family);
  await killFamily(options.family);
  return outcomes;
}

async function runTestProcess(testRun, { family, onUsage, stopAtMs, timeoutMsOf }) {
  const { file, testFiles } = testRun;
  const timeoutMs = timeoutMsOf(testRun);
  const startedMs = performance.now();
  const stopped = { files: testFiles, test: null, result: 'stopped' };
  if (startedMs >= stopAtMs) return [stopped];
  let cpuMs = null;
  const outcomes = [];
  /** Top-level tests that have no outcome yet. */
  const unfinished = [];
  /** Errors that occurred outside any test. */
  const errors = [];
  const memberExits = [];
  const filesOf = (test) => (testFiles.includes(test.file) ? [test.file] : testFiles);

  // The `timeout` of `run()` limits the file on Node.js 20. On 24 it limits each test, and cannot stop a busy loop.
  const deadline = new AbortController();
  const timer = setTimeout(
    () => {
      killTestProcess(file, family);
      deadline.abort();
    },
    Math.min(timeoutMs, stopAtMs - startedMs),
  );

  for await (const { type, data } of run({ files: [file], signal: deadline.signal })) {
    if (type === 'test:stdout') process.stdout.write(data.message);
    else if (type === 'test:stderr' && data.message.startsWith(memberExitPrefix)) memberExits.push(data.message.trim());
    else if (type === 'test:stderr' && parseCpuTime(data.message) !== null) cpuMs = parseCpuTime(data.message);
    else if (type === 'test:stderr') {
      process.stderr.write(data.message);
      errors.push(...(data.message.match(nodeWarning) ?? []));
    } else if (type === 'test:diagnostic' && data.message.includes('asynchronous activity')) errors.push(data.message);
    else if (data.name === file) {
      // This event describes the process. Use `test:complete`, because `test:fail` is omitted if a test also failed.
      const error = type === 'test:complete' ? data.details.error : undefined;
      if (error === undefined || isExitOfFailedTest(error) || deadline.signal.aborted) continue;
      errors.push(describeExit(error));
    } else if (type === 'test:enqueue' && data.nesting === 0) unfinished.push(data);
    else if (type === 'test:pass' || type === 'test:fail') {
      const index = unfinished.findIndex((test) => isSame(test, data));
      if (index >= 0) unfinished.splice(index, 1);
      const outcome = { files: filesOf(data), test: data.name, memberExits, ...resultOf(type, data) };
      if (outcome.result === 'failed') printFailure(outcome);
      outcomes.push(outcome);
    }
  }
  clearTimeout(timer);
  if (deadline.signal.aborted) {
    if (stopAtMs < startedMs + timeoutMs && errors.length === 0) return [...outcomes, stopped];
    errors.unshift(`the test process timed out after ${timeoutMs}ms`);
  }
  onUsage({ files: testFiles, wallMs: performance.now() - startedMs, cpuMs });

  const untested = testFiles.filter(
    (testFile) => !outcomes.some(({ files, result }) => result !== null && files.includes(testFile)),
  );
  if (unfinished.length > 0) errors.push(`no outcome of: ${formatNames(unfinished)}`);
  if (errors.length === 0) return [...outcomes, ...untested.map((testFile) => fail([testFile], 'holds no test'))];
  // Any file in the process can be the cause. List the unfinished ones first, as the most likely.
  const suspects = new Set([...unfinished.flatMap(filesOf), ...untested, ...testFiles]);
  return [...outcomes, { ...fail([...suspects], errors.join('\n')), memberExits }];
}

function isSame(test, other) {
  return ['name', 'file', 'line', 'column'].every((key) => test[key] === other[key]);
}

function formatNames(tests) {
  const names = tests.slice(0, maxNamesPrinted).map(({ name }) => name);
  return `${names.join('; ')}${tests.length > names.length ? `; and ${tests.length - names.length} more` : ''}`;
}

function resultOf(type, { details, skip }) {
  if (details.error?.failureType === 'subtestsFailed') return { result: null };
  if (type === 'test:fail') return { result: 'failed', detail: formatError(details.error) };
  if (details.type === 'suite') return { result: null };
  if (skip === undefined) return { result: 'passed' };
  return { result: 'skipped', reason: typeof skip === 'string' ? skip : 'no reason given' };
}

/** Prints and returns a failure of the process as a whole. */
function fail(files, detail) {
  const outcome = { files, test: null, result: 'failed', detail };
  printFailure(outcome);
  return outcome;
}

export function printFailure({ detail, files, test }) {
  const title = files.map((file) => relative(root, file)).join(', ');
  console.log(`FAIL ${title}${test === null ? '' : `: ${test}`}\n${detail.replaceAll(/^/gm, '     ')}`);
}

/** Returns whether the exit code only reflects a failed test, which is already reported separately. */
function isExitOfFailedTest({ exitCode, failureType }) {
  return failureType === 'subtestsFailed' && exitCode === 1;
}

function describeExit(error) {
  const { exitCode, signal } = error;
  if (signal) return `the test process was killed by ${signal}`;
  return exitCode ? `the test process exited with code ${exitCode}` : formatError(error);
}

function formatError(error) {
  return inspect(error?.cause ?? error, { depth: 6 });
}

/** Kills a timed-out test process, which may be too busy to handle SIGTERM. Its descendants are killed with it. */
function killTestProcess(file, family) {
  for (const pid of findProcesses(family)) if (describeProcess(pid).split(' ').includes(file)) killIfRunning(pid);
}

async function waitForProcesses(family) {
  const deadline = performance.now() + lingerMs;
  while (findProcesses(family).length > 0 && performance.now() < deadline) await delay(20);
}

/** Kills leaked processes and returns a failure for each test process that leaked one. */
async function killLeakedProcesses(runs, family) {
  await waitForProcesses(family);
  const leaked = findProcesses(family);
  if (leaked.length === 0) return [];
  const leaksByRun = runs.map(({ file, testFiles }) => ({
    files: testFiles,
    pids: findProcesses(family, familyOfTestFile(file)),
  }));
  const attributed = new Set(leaksByRun.flatMap(({ pids }) => pids));
  leaksByRun.push({
    files: runs.flatMap(({ testFiles }) => testFiles),
    pids: leaked.filter((pid) => !attributed.has(pid)),
  });
  const outcomes = leaksByRun
    .filter(({ pids }) => pids.length > 0)
    .map(({ files, pids }) =>
      fail(files, `left running by a test, and killed now:\n${pids.map(describeProcess).join('\n')}`),
    );
  await killFamily(family);
  return outcomes;
}
