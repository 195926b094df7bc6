// Runs each workload for the minimum number of rounds. The `mixed` workload is in storm.test.ts.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from './options.ts';
import { formatReport, listFailures, type Report } from './report.ts';
import { runFaults } from './runner.ts';

const timeout = 120_000;

async function assertPasses(args: string): Promise<Report> {
  const report = await runFaults(parseOptions([...args.split(' '), '--seconds', '1']));
  // Tests share the machine, so they cannot enforce the latency limit.
  const checks = report.checks.map((check) => (check.name === 'config latency' ? { ...check, violations: [] } : check));
  assert.deepEqual(listFailures({ ...report, checks }), [], formatReport(report));
  return report;
}

function countChecked({ checks }: Report, name: string): number {
  return checks.find((check) => check.name === name)?.checked ?? 0;
}

test('an election never has two leaders when its leader is paused, killed or cut off', { timeout }, async () => {
  const report = await assertPasses('--workload elections --clients 4');
  const takeovers = countChecked(report, 'takeover time');
  assert.ok(takeovers > 1 && countChecked(report, 'observed leaders') > takeovers, formatReport(report));
});

test('a lock never has two holders when members fail', { timeout }, async () => {
  await assertPasses('--workload locks --faults failover --clients 2');
});

test('config subscribers see every version in order and no invalid value when members fail', { timeout }, async () => {
  const { faults } = await assertPasses('--workload config --clients 2');
  const once = { injected: 1, skipped: 0 };
  assert.deepEqual(faults, { kill: once, terminate: once, isolate: once });
});

test('a session that moves between members applies each write once and keeps its lock', { timeout }, async () => {
  const report = await assertPasses('--workload session --clients 64');
  assert.ok(countChecked(report, 'exactly once') >= 4_000, formatReport(report));
  assert.ok((report.stats['reconnects'] ?? 0) > 10, formatReport(report));
});
