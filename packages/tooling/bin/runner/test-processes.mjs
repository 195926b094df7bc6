// Runs test processes with node:test, and adds the checks that it lacks: a file must end in time, run to its end, cause
// no warning, and leave no process running.
import { relative } from 'node:path';
import { run } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { describeProcess, findProcesses, killFamily, killIfRunning } from '@conclave/harness/processes/family';
import { root } from '../repository.mjs';

/**
 * @typedef {object} TestRun One test process.
 * @property {string} file The file that the process runs, which may be a bundle (bundled-tests.mjs).
 * @property {string[]} testFiles The test files in it: several if they share the process (shared-processes.mjs).
 *
 * @typedef {object} Outcome
 * @property {string[]} files The test file, or all that may have caused the failure of a process.
 * @property {string} title The files and the name of the test.
 * @property {'passed' | 'failed' | 'skipped'} result
 */

/** Adds a test of its own to each process. */
const preload = import.meta.resolve('./preload.mjs');
const execArgv = [
  // V8 starts with a small young generation. A large one saves 15 to 30% of the CPU time of short tests.
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
  '--enable-source-maps',
  `--import=${preload}`,
];
/** Time that processes started by a test have to exit after the last test process. */
const lingerMs = 5_000;
/** Node.js starts each warning with the pid. Only tests call `v8.queryObjects()`, so its warning is expected. */
const nodeWarning = /^\(node:\d+\) (?!ExperimentalWarning: v8\.queryObjects)/;

/**
 * Runs the test processes, which belong to `family` with their descendants. Prints each failure and skip.
 *
 * @param {readonly TestRun[]} runs
 * @param {{ concurrency: number, family: string, timeoutMsOf: (run: TestRun) => number }} options
 * @returns {Promise<{ outcomes: Outcome[], durations: { title: string, ms: number }[] }>}
 */
export async function runTestProcesses(runs, { concurrency, family, timeoutMsOf }) {
  const processes = new Map(runs.map((testRun) => [testRun.file, { ...testRun, problems: [], testCount: 0 }]));
  const outcomes = [];
  const durations = [];

  for await (const { type, data } of run({ files: [...processes.keys()], concurrency, execArgv, forceExit: true })) {
    const current = processes.get(data.entryFile ?? data.file);
    if (current === undefined) continue;
    const { file, problems, testFiles } = current;
    // Only the events from inside a process have an entry file.
    const isProcess = data.entryFile === undefined;

    if (type === 'test:stdout') process.stdout.write(data.message);
    else if (type === 'test:stderr') {
      process.stderr.write(data.message);
      if (nodeWarning.test(data.message)) problems.push(data.message.trim());
    } else if (type === 'test:diagnostic' && data.message.includes('asynchronous activity'))
      problems.push(data.message);
    else if (type === 'test:summary') current.testCount = data.counts.tests - 1;
    else if (type === 'test:dequeue' && isProcess) {
      // The `timeout` of node:test limits each test, and cannot stop a busy loop.
      current.timer = setTimeout(() => {
        problems.push(`the test process timed out after ${timeoutMsOf(current)}ms`);
        killTestProcess(file, family);
      }, timeoutMsOf(current));
    } else if (type === 'test:complete' && isProcess) {
      clearTimeout(current.timer);
      durations.push({ title: describeFiles(testFiles), ms: data.details.duration_ms });
      problems.push(...describeExit(data.details.error));
    } else if ((type === 'test:pass' || type === 'test:fail') && !isProcess) {
      outcomes.push(...outcomesOf(data, testFiles.includes(data.file) ? [data.file] : testFiles));
    }
  }

  for (const { problems, testCount, testFiles } of processes.values()) {
    if (problems.length === 0 && testCount === 0) problems.push('the file has no test, or exited before its end');
    if (problems.length > 0) outcomes.push(fail(testFiles, describeFiles(testFiles), problems.join('\n')));
  }
  const leaked = await killLeakedProcesses(family);
  if (leaked.length > 0) {
    const suspects = runs.flatMap(({ testFiles }) => testFiles);
    outcomes.push(fail(suspects, 'a test left processes running, which are now killed', leaked.join('\n')));
  }
  return { outcomes, durations };
}

/** Returns no outcome for a suite, or for a test whose only fault is a failed subtest. */
function outcomesOf({ details: { error, type }, file, name, skip }, files) {
  const title = `${describeFiles(files)}: ${name}`;
  if (error?.failureType === 'subtestsFailed') return [];
  if (error !== undefined) return [fail(files, title, inspect(error.cause ?? error, { depth: 6 }))];
  if (type === 'suite' || file === fileURLToPath(preload)) return [];
  if (skip === undefined) return [{ files, title, result: 'passed' }];
  console.log(`SKIP ${title}: ${typeof skip === 'string' ? skip : 'no reason given'}`);
  return [{ files, title, result: 'skipped' }];
}

function fail(files, title, detail) {
  console.log(`FAIL ${title}\n${detail.replaceAll(/^/gm, '     ')}`);
  return { files, title, result: 'failed' };
}

function describeFiles([first, ...others]) {
  return relative(root, first) + (others.length > 0 ? ` (${others.length + 1} files share its process)` : '');
}

/** Returns nothing for an exit code that only reflects a failed test, which has its own outcome. */
function describeExit(error) {
  if (error === undefined || (error.failureType === 'subtestsFailed' && error.exitCode === 1)) return [];
  if (error.signal) return [`the test process was killed by ${error.signal}`];
  return [error.exitCode ? `the test process exited with code ${error.exitCode}` : inspect(error.cause ?? error)];
}

/** The process may be too busy to handle SIGTERM. Its guardian then kills its descendants. */
function killTestProcess(file, family) {
  for (const pid of findProcesses(family)) if (describeProcess(pid).split(' ').includes(file)) killIfRunning(pid);
}

/** Returns the command lines of the processes that it has killed. */
async function killLeakedProcesses(family) {
  const deadline = performance.now() + lingerMs;
  while (findProcesses(family).length > 0 && performance.now() < deadline) await delay(20);
  const leaked = findProcesses(family).map(describeProcess);
  await killFamily(family);
  return leaked;
}
