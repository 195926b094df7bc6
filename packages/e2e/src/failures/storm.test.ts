// This is the longest run. A separate file gives it its own time limit and lets it run in parallel with the others.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from '@conclave/harness/faults/options';
import { countInjected, formatReport, listFailures } from '@conclave/harness/faults/report';
import { runFaults } from '@conclave/harness/faults/runner';

test('a real cluster keeps every promise under overlapping faults', { timeout: 400_000 }, async () => {
  const report = await runFaults(parseOptions(['--workload', 'mixed', '--seconds', '15']));
  const text = formatReport(report);
  assert.deepEqual(listFailures(report), [], text);
  if (process.env['CONCLAVE_TEST_REQUIRE'] === 'all') assert.deepEqual(report.warnings, []);
  assert.ok(countInjected(report) > report.rounds, text);
  const successes = Object.entries(report.stats).filter(([label]) => label.endsWith(': ok'));
  assert.ok(successes.reduce((sum, [, count]) => sum + count, 0) > 100, text);
});
