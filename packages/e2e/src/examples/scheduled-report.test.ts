import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { program } from './program.ts';

const waitTimeoutMs = 30_000;
const maxAttempts = 10;

/** Kills an instance in the middle of a report and returns that firing. Retries if the report finished first. */
async function killDuringReport(cluster: ProcessCluster): Promise<string> {
  for (let attempt = 0; attempt < maxAttempts; attempt++) {
    await using ada = program('scheduled-report.ts', ['ada'], cluster.environment);
    const firing = /^ada begins (\S+), attempt 1/.exec(await ada.line(/^ada begins/, waitTimeoutMs))?.[1] ?? '';
    await ada.kill();
    if (!ada.lines.some(({ text }) => text === `ada filed ${firing}`)) return firing;
  }
  throw new Error('the instance always finished its report before it was killed');
}

test('every firing is reported once, and another instance repeats an interrupted one', async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using client = await cluster.connect();
  await using bob = program('scheduled-report.ts', ['bob'], cluster.environment);
  await bob.line(/^bob filed/, waitTimeoutMs);
  const firing = await killDuringReport(cluster);
  const reports = async (): Promise<ReadonlyMap<string, string>> => {
    const { entries } = await client.list({ prefix: 'reports/' });
    return new Map(entries.map((entry) => [entry.key.slice('reports/'.length), entry.text()]));
  };
  const filed = await waitFor(
    async () => {
      const found = await reports();
      return [...found.keys()].filter((at) => at > firing).length >= 3 ? found : undefined;
    },
    waitTimeoutMs,
    () => bob.output(),
  );
  const times = [...filed.keys()].map((at) => new Date(at).getTime());
  const [first = 0] = times;
  assert.deepEqual(
    times,
    times.map((_, n) => first + n * 1_000),
    'no second is left out',
  );
  assert.equal(filed.get(firing), 'bob', 'bob must repeat the interrupted report');
  await bob.line(new RegExp(`^bob begins ${firing}, attempt 2`), waitTimeoutMs);
  bob.signal('SIGTERM');
  assert.equal((await bob.waitForExit(waitTimeoutMs)).code, 0, bob.output());
  const reported = bob.lines.map(({ text }) => /^bob filed (\S+)/.exec(text)?.[1]).filter((at) => at !== undefined);
  assert.equal(new Set(reported).size, reported.length, 'none is filed twice');
});
