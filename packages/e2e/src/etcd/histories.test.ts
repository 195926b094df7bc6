import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseOptions } from '@conclave/harness/faults/options';
import { formatReport, listFailures } from '@conclave/harness/faults/report';
import { runFaults } from '@conclave/harness/faults/runner';
import { requires } from '@conclave/harness/processes/requires';

test('histories through the etcd and HTTP APIs pass all checkers when the leader is killed, paused or cut off', {
  skip: requires('python'),
  timeout: 180_000,
}, async () => {
  const report = await runFaults(parseOptions(['--workload', 'adapters', '--seconds', '1']));
  assert.deepEqual(listFailures(report), [], formatReport(report));
  const once = { injected: 1, skipped: 0 };
  assert.deepEqual(report.faults, { kill: once, pause: once, isolate: once });
});
