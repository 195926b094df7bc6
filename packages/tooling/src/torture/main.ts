// `npm run torture` runs the storage fault tests, and prints their results for the damaged files of
// docs/internals/durability.md and for the faults in their own README. It fails if a row's test fails or does not run.
// Tests that this machine cannot run are skipped, which is also a failure with CONCLAVE_TEST_REQUIRE=all.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from 'node:test';
import { inspect } from 'node:util';
import { guard } from '@conclave/harness/processes/guardian';
import { root } from '../workspace/packages.ts';
import { type Fault, type Outcome, outcomeOf, parseFaults } from './fault-table.ts';

const fileTimeoutMs = 600_000;
const testDirectory = 'packages/storage/testing/torture';
const files = [
  ...readdirSync(join(root, testDirectory))
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => join(root, testDirectory, name)),
  join(root, 'packages/e2e/src/failures/copied-directory.test.ts'),
];

guard();
// Makes outcome-table.test.ts print its table.
process.env['CONCLAVE_TEST_SHOW'] = 'outcomes';

const outcomes = new Map<string, Outcome>();
let table = '';
const stream = run({ files, concurrency: 2, timeout: fileTimeoutMs, forceExit: true });
stream.on('test:pass', ({ name, skip }) => outcomes.set(name, skip === undefined ? 'passed' : `skipped: ${skip}`));
stream.on('test:fail', ({ details, name }) => {
  outcomes.set(name, 'FAILED');
  console.log(`FAILED ${name}\n${inspect(details.error.cause ?? details.error)}\n`);
});
stream.on('test:stdout', ({ message }) => {
  table += message;
});
for await (const _ of stream);

console.log(`Result of opening a directory with one damaged file:\n\n${table}`);
console.log('Other faults:\n');
const faults = parseFaults(readFileSync(join(root, testDirectory, 'README.md'), 'utf8'));
const rows = faults.map((fault): readonly [Fault, Outcome] => [fault, outcomeOf(fault, outcomes)]);
for (const [{ fault, result }, outcome] of rows) console.log(`| ${fault} | ${result} | ${outcome} |`);

const allOutcomes = [...outcomes.values(), ...rows.map(([, outcome]) => outcome)];
const failed = allOutcomes.filter((outcome) => outcome === 'FAILED' || outcome === 'not run').length;
const skipped = [...outcomes.values()].filter((outcome) => outcome.startsWith('skipped')).length;
console.log(
  `\n${outcomes.size - skipped} tests in ${files.length} files, ${skipped} skipped, ${failed} rows or tests failed`,
);
const hasForbiddenSkips = process.env['CONCLAVE_TEST_REQUIRE'] === 'all' && skipped > 0;
process.exitCode = failed > 0 || faults.length === 0 || table === '' || hasForbiddenSkips ? 1 : 0;
