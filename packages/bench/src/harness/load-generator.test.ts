import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client } from '@conclave/client';
import { Harness } from '@conclave/client/testing/harness.ts';
import { type LoadOptions, type LoadReport, runLoad } from './load-generator.ts';

const size = { endpoints: [], seconds: 600, warmupSeconds: 0, outstanding: 8, connections: 2, keys: 64 };

/** Stops after 50 measured operations instead of a duration, so that tests do not depend on machine speed. */
async function run(harness: Harness, options: Pick<LoadOptions, 'work'> & Partial<LoadOptions>): Promise<LoadReport> {
  const stopping = new AbortController();
  let remaining = Number.POSITIVE_INFINITY;
  return runLoad({
    ...size,
    connect: async (): Promise<Client> => (await harness.client()).client,
    signal: stopping.signal,
    onMeasuredTime: () => {
      remaining = 50;
    },
    onOperation: () => {
      if (--remaining === 0) stopping.abort();
    },
    ...options,
  });
}

for (const work of ['put', 'get', 'mixed', 'lock'] as const) {
  test(`${work}: the run is measured and cleaned up`, async (context) => {
    const harness = await Harness.start(context);
    const { errors, operations, p50Ms, p99Ms } = await run(harness, { work });
    assert.ok(operations >= 50 && p50Ms > 0 && p50Ms <= p99Ms);
    assert.equal(errors, 0);
    assert.deepEqual((await (await harness.client()).client.list({ prefix: 'load/' })).entries, []);
  });
}

test('keys from an earlier run are reused without being rewritten, and must exist', async (context) => {
  const harness = await Harness.start(context);
  const kept = { work: 'get', prefix: 'p/', keep: true } as const;
  await assert.rejects(run(harness, { ...kept, filled: true }), /is missing/);
  await run(harness, kept);
  await run(harness, { ...kept, filled: true });
  const { entries } = await (await harness.client()).client.list({ prefix: 'p/' });
  assert.equal(entries.filter(({ version }) => version === 1).length, size.keys);
});
