import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client } from '@conclave/client';
import { Harness, until } from '@conclave/client/testing/harness.ts';
import type { TestNetwork } from '@conclave/client/testing/network.ts';
import { type LoadOptions, workloadNames } from './options.ts';
import type { LoadReport } from './report.ts';
import { runLoad } from './run-load.ts';

const small = { endpoints: [], warmupSeconds: 0, outstanding: 8, connections: 2, keys: 64 } as const;

/** Stops after a number of operations instead of a duration, so that tests do not depend on machine speed. */
async function runUntil(operations: number, options: Omit<LoadOptions, 'endpoints'>): Promise<LoadReport> {
  const stopping = new AbortController();
  return runLoad({
    ...small,
    seconds: 600,
    signal: stopping.signal,
    progressMs: 5,
    onProgress: (progress) => {
      if (progress.operations >= operations) stopping.abort();
    },
    ...options,
  });
}

const opener =
  (harness: Harness): (() => Promise<Client>) =>
  async () =>
    (await harness.client()).client;

for (const work of workloadNames) {
  test(`${work}: the run is measured, verified and cleaned up`, async (context) => {
    const connect = opener(await Harness.start(context));
    const report = await runUntil(50, { work, connect, verify: true });
    assert.ok(report.operations > 0);
    assert.equal(report.errors, 0);
    assert.ok(report.p50Ms > 0 && report.p50Ms <= report.p99Ms && report.p99Ms <= report.maxMs);
    if (work === 'put' || work === 'mixed' || work === 'txn') {
      const { acknowledged = 0, ...others } = report.verified ?? {};
      assert.ok(acknowledged > 0);
      assert.deepEqual(others, { missing: 0, repeated: 0, unchecked: 0 });
    } else {
      assert.equal(report.verified, null);
    }
    assert.deepEqual((await (await connect()).list({ prefix: 'load/' })).entries, []);
  });
}

test('keys from an earlier run are reused without being rewritten', async (context) => {
  const connect = opener(await Harness.start(context));
  const left = { work: 'get', prefix: 'p/', keep: true, connect } as const;
  await runUntil(50, left);
  const versions = async (): Promise<readonly number[]> =>
    (await (await connect()).list({ prefix: 'p/' })).entries.map(({ version }) => version);
  const written = await versions();
  assert.deepEqual(
    written,
    Array.from({ length: small.keys }, () => 1),
  );
  const { errors } = await runUntil(50, { ...left, filled: true });
  assert.equal(errors, 0);
  assert.deepEqual(await versions(), written);
});

test('workers take turns on a contended lock', async (context) => {
  const connect = opener(await Harness.start(context));
  const report = await runUntil(50, { work: 'lock', lockNames: 1, connect });
  assert.ok(report.operations > 0);
  assert.equal(report.errors, 0);
});

test('verification detects a deleted key', async (context) => {
  const open = opener(await Harness.start(context));
  let opened = 0;
  const connect = async (): Promise<Client> => {
    const client = await open();
    // The extra connection is the one used for verification.
    if (++opened > small.connections) await client.delete('p/0000007');
    return client;
  };
  const report = await runUntil(50, { work: 'put', prefix: 'p/', keys: 8, connect, verify: true });
  assert.ok((report.verified?.missing ?? 0) > 0);
});

test('the load survives a leader crash without losing writes', async (context) => {
  const harness = await Harness.start(context);
  const networks: TestNetwork[] = [];
  const failovers: Promise<void>[] = [];
  const stopping = new AbortController();
  const killed = harness.cluster.leader as number;
  const failover = async (): Promise<void> => {
    for (const network of networks) await network.kill(killed);
    await until(() => harness.cluster.leader !== null);
  };
  let target = 50;
  const report = await runLoad({
    ...small,
    work: 'put',
    verify: true,
    // onProgress ends the run once the new leader has served some writes.
    seconds: 600,
    connections: 1,
    signal: stopping.signal,
    connect: async () => {
      const { client, network } = await harness.client();
      networks.push(network);
      return client;
    },
    progressMs: 5,
    onProgress: ({ operations, phase }) => {
      if (phase !== 'measure' || operations < target) return;
      if (failovers.length > 0) return stopping.abort();
      failovers.push(failover());
      // Exceed the number in flight at the crash, so that the new leader must serve some.
      target = operations + 50;
    },
  });
  await Promise.all(failovers);
  assert.notEqual(harness.cluster.leader, killed);
  assert.ok((report.verified?.acknowledged ?? 0) > 0);
  assert.equal(report.verified?.missing, 0);
  assert.equal(report.verified?.repeated, 0);
  assert.ok(report.longestGapMs > 0);
});

test('failed operations are counted by code and do not stop the run', async (context) => {
  const open = opener(await Harness.start(context));
  const other = await open();
  const stopping = new AbortController();
  let target = Number.POSITIVE_INFINITY;
  const { errors, errorsByCode, operations, unknown } = await runUntil(50, {
    work: 'get',
    prefix: 'p/',
    keys: 8,
    connect: open,
    signal: stopping.signal,
    onMeasuredTime: (edge) => {
      if (edge === 'begin') void other.delete('p/0000007');
    },
    onProgress: (progress) => {
      if (progress.errors > 0) target = Math.min(target, progress.operations + 50);
      if (progress.operations >= target) stopping.abort();
    },
  });
  assert.ok(errors > 0 && operations >= 50);
  assert.deepEqual({ errorsByCode, unknown }, { errorsByCode: { ABSENT: errors }, unknown: 0 });
});

test('cleanup of large values stays within the log entry limit', async (context) => {
  const connect = opener(await Harness.start(context));
  await runUntil(30, { work: 'get', connect, keys: 30, valueBytes: 1_000_000 });
  assert.deepEqual((await (await connect()).list({ prefix: 'load/' })).entries, []);
});

test('an overloaded open loop reports operations that never started', async (context) => {
  const connect = opener(await Harness.start(context));
  const report = await runUntil(50, { work: 'put', connect, outstanding: 1, connections: 1, rate: 100_000 });
  assert.ok(report.operations > 0);
  assert.ok(report.notStarted > 0);
});

test('aborting the run returns a partial report', async (context) => {
  const connect = opener(await Harness.start(context));
  const report = await runUntil(50, { work: 'put', connect });
  assert.ok(report.operations >= 50);
});

test('a fatal error rejects the run', async (context) => {
  const connect = opener(await Harness.start(context));
  await assert.rejects(runUntil(50, { work: 'put', connect, prefix: 'k'.repeat(5_000) }), {
    code: 'TOO_LARGE',
  });
});
