#!/usr/bin/env node
// Usage: npm run test:only -- [FLAG]... [PART | FILE]...
//
// Runs the fast tests. With arguments, runs every test file whose path contains a PART, and each FILE given by absolute
// path. The last line is `N passed, N failed, N skipped`.
//
//   --group NAME       Runs that group instead (see runner/groups.mjs). The name `slow` stands for all but `fast`.
//   --changed          Leaves out each file that has passed with the same inputs (see runner/changed-files.mjs).
//   --file-seconds N   Replaces the time limit of each file.
//
// With CONCLAVE_TEST_REQUIRE=all, which CI sets, a skipped test fails the run. CONCLAVE_TEST_SOAK=1 ignores --changed,
// and makes the tests that sweep seeds or random cases run their long version.
import { globSync, mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { guard, guardDirectory } from '@conclave/harness/processes/guardian';
import { bundleCommand } from './bundled-command.mjs';
import { root } from './repository.mjs';
import { bundleTests } from './runner/bundled-tests.mjs';
import { selectChanged } from './runner/changed-files.mjs';
import { groupOf, groups, isSlow } from './runner/groups.mjs';
import { inPhases, timeLimitSecondsOf } from './runner/phases.mjs';
import { inSharedProcesses } from './runner/shared-processes.mjs';
import { runTestProcesses } from './runner/test-processes.mjs';

/** A run of the fast tests lists the times of only this many processes. */
const fastProcessesShown = 5;

const { positionals, values } = parseCommandLine();
const { group = 'fast' } = values;
if (![...groups, 'slow'].includes(group)) refuse(`unknown group "${group}"`);
if (values.group !== undefined && positionals.length > 0) refuse('expected either one group or parts of paths');
const parts = positionals.filter((argument) => !isAbsolute(argument));
const explicitFiles = positionals.filter((argument) => isAbsolute(argument));
const sources = globSync('packages/*/{src,testing}/**/*.{test,process}.ts', { cwd: root }).toSorted();
const matched = sources.filter((path) => path.endsWith('.test.ts') && isMatched(path));
const changed = values.changed && !process.env.CONCLAVE_TEST_SOAK ? selectChanged(matched) : null;
const paths = changed?.paths ?? matched;

/** The test processes and all their descendants. They are killed when this process ends, even by kill -9. */
const { family } = guard();
const directory = realpathSync(mkdtempSync(join(tmpdir(), 'conclave-tests-')));
guardDirectory(directory);
// The first deployment test that needs the container image builds it here for the others.
process.env.CONCLAVE_TEST_IMAGE ??= join(directory, 'image.tar');
// Likewise, the first test that packs the public packages leaves them here.
process.env.CONCLAVE_TEST_PACKED = join(directory, 'packed');

const hasSlowTests = paths.some(isSlow);
if (hasSlowTests) process.env.CONCLAVE_TEST_PROGRAM = await bundleCommand(root);
const bundledRuns = await bundleTests(inSharedProcesses(paths.map(absolute), root, directory), {
  programs: sources.filter((path) => path.endsWith('.process.ts')).map(absolute),
  root,
  folder: join(directory, 'bundles'),
});
const runs = [...bundledRuns, ...explicitFiles.map((file) => ({ file, testFiles: [file] }))];

const results = [];
for (const { concurrency, runs: together } of inPhases(runs, pathOf))
  results.push(await runTestProcesses(together, { concurrency, family, timeoutMsOf }));
const outcomes = results.flatMap((result) => result.outcomes);
// A file that skipped a test has not proven everything, so it runs again next time.
const unproven = new Set(outcomes.filter(({ result }) => result !== 'passed').flatMap(({ files }) => files));
changed?.remember((path) => !unproven.has(absolute(path)));
printDurations(results.flatMap((result) => result.durations));
report();

function isMatched(path) {
  if (positionals.length > 0) return parts.some((part) => path.includes(part));
  return group === 'slow' ? isSlow(path) : groupOf(path) === group;
}

function parseCommandLine() {
  const options = { group: { type: 'string' }, changed: { type: 'boolean' }, 'file-seconds': { type: 'string' } };
  try {
    return parseArgs({ allowPositionals: true, options });
  } catch (error) {
    return refuse(error.message);
  }
}

function refuse(message) {
  console.error(`${message}\nThe groups are ${groups.join(', ')}, and slow for all but the first.`);
  process.exit(2);
}

function absolute(path) {
  return join(root, path);
}

function pathOf({ testFiles }) {
  return relative(root, testFiles[0]);
}

function timeoutMsOf(run) {
  return 1_000 * Number(values['file-seconds'] ?? timeLimitSecondsOf(pathOf(run)));
}

function printDurations(durations) {
  const slowestFirst = durations.toSorted((a, b) => b.ms - a.ms);
  for (const { ms, title } of hasSlowTests ? slowestFirst : slowestFirst.slice(0, fastProcessesShown))
    console.log(`${(ms / 1_000).toFixed(1).padStart(7)} s  ${title}`);
}

function report() {
  const { failed = [], passed = [], skipped = [] } = Object.groupBy(outcomes, ({ result }) => result);
  const unchanged = matched.length - paths.length;
  if (unchanged > 0) console.log(`Left out: ${unchanged} files that have passed with the same inputs.`);
  console.log(`${paths.length + explicitFiles.length} files in ${(performance.now() / 1_000).toFixed(1)} s`);
  // The details of a failure may be an hour further up.
  for (const { title } of failed) console.log(`FAILED: ${title}`);
  const isEmpty = passed.length === 0 && unchanged === 0;
  if (isEmpty) console.error('no test passed, which is a failure');
  console.log(`${passed.length} passed, ${failed.length} failed, ${skipped.length} skipped`);
  const hasForbiddenSkip = process.env.CONCLAVE_TEST_REQUIRE === 'all' && skipped.length > 0;
  process.exitCode = isEmpty || failed.length > 0 || hasForbiddenSkip ? 1 : 0;
}
