import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { type CompactionRow, findFailures, measureCompaction, summarize } from './compaction.ts';

const directory = join(import.meta.dirname, '../../../../node_modules/.cache/conclave-bench-test');

test('the benchmark measures both batch sizes in every scenario and cleans up', async () => {
  const report = await measureCompaction({ directory, keys: 50_000, seconds: 0.5, progress: () => {} });
  assert.deepEqual(
    report.rows.map(({ background, entries }) => [background, entries]),
    ['nothing', 'checkpoints', 'full compaction'].flatMap((background) =>
      [1, 64].map((entries) => [background, entries]),
    ),
  );
  for (const { batches, background, maxMs, p50Ms, p99Ms } of report.rows) {
    assert.ok(batches > 0 && p50Ms > 0 && p99Ms >= p50Ms && maxMs >= p99Ms, background);
  }
  // Each record has a 24-byte key and a 256-byte value.
  assert.ok(report.stateBytes >= 50_000 * 280, `${report.stateBytes} bytes`);
  assert.ok(report.checkpointRecordsPerSecond > 0);
  assert.deepEqual(readdirSync(directory), []);
});

function row(p99Ms: number): CompactionRow {
  return { background: 'full compaction', entries: 64, batches: 10, p50Ms: 1, p99Ms, maxMs: 900 };
}

test('a p99 of up to 50 ms meets the target regardless of the maximum', () => {
  assert.deepEqual(findFailures([row(3), row(50)]), []);
  assert.match(summarize([row(3), row(50)]), /at most 50\.00 ms.*stay in one process/);
});

test('a p99 above 50 ms or a missing measurement fails', () => {
  assert.deepEqual(findFailures([row(3), row(50.1)]), [row(50.1)]);
  assert.match(summarize([row(3), row(50.1)]), /full compaction, 64 entries: 50\.10 ms.*separate process/);
  assert.deepEqual(findFailures([row(Number.NaN)]), [row(Number.NaN)]);
});
