import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { requires } from '@conclave/harness/processes/requires';
import { formatFeatures, measureFeatures } from './features.ts';

const directory = join(import.meta.dirname, '../../../../node_modules/.cache/conclave-bench-features-test');

test('the benchmark measures a case of each interface, and cleans up', { skip: requires('chromium') }, async () => {
  const only = 'sdk one more session|http put with a TTL|etcd list leases|cli lease list|dashboard clients';
  const report = await measureFeatures({ directory, only, rounds: 1, progress: () => {} });
  assert.deepEqual(
    report.rows.map(({ name }) => name.split(' ')[0]),
    ['sdk', 'http', 'etcd', 'cli', 'dashboard'],
  );
  for (const { large, name, usual } of report.rows)
    assert.ok(usual.requests >= 1 && large.requests >= 1, `${name} has made no request`);
  assert.match(formatFeatures(report), /^cli lease list, 100\/1,000 sessions.* x10 /m);
  assert.deepEqual(readdirSync(directory), []);
});
