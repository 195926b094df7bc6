import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Child } from '@conclave/harness/processes/child';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { program, waitForOutput } from './program.ts';

const takeoverTimeoutMs = 30_000;

interface Worker {
  readonly name: string;
  readonly process: Child;
}

interface Line {
  readonly job: number;
  readonly fence: number;
  readonly worker: string;
}

test('another worker takes over with a larger fence when the active one is killed, paused or stopped', async () => {
  await using ledger = program('fenced-ledger.ts', ['0']);
  const ledgerUrl = await waitForOutput(ledger, /the ledger is at (\S+)/);
  await using cluster = await ProcessCluster.start({ members: 1 });
  const env = { ...cluster.environment, LEDGER_URL: ledgerUrl };
  const start = (name: string): Worker => ({ name, process: program('worker-fleet.ts', [name], env) });
  await using ada = start('ada').process;
  await using bob = start('bob').process;
  await using eve = start('eve').process;
  const workers = new Map(Object.entries({ ada, bob, eve }));
  const nameOf = (child: Child): string => [...workers].find(([, one]) => one === child)?.[0] ?? '';

  const lines = async (): Promise<Line[]> => (await (await fetch(ledgerUrl)).json()) as Line[];
  /** Waits for the first ledger line with a fence above `fence`. */
  const writerAfter = async (fence: number): Promise<Line> =>
    waitFor(
      async () => (await lines()).find((line) => line.fence > fence),
      takeoverTimeoutMs,
      () => [...workers].map(([name, { lines: output }]) => `${name}: ${output.at(-1)?.text}`).join('; '),
    );
  const workerOf = ({ worker }: Line): Child => workers.get(worker) as Child;

  const first = await writerAfter(0);
  await workerOf(first).kill();

  const second = await writerAfter(first.fence);
  assert.notEqual(second.worker, first.worker);
  const stopped = workerOf(second);
  stopped.pause();

  const third = await writerAfter(second.fence);
  assert.deepEqual([first.worker, second.worker, third.worker].toSorted(), ['ada', 'bob', 'eve']);
  // Simulate a write that the paused worker had in flight.
  const late = await fetch(ledgerUrl, { method: 'POST', body: JSON.stringify({ ...second, job: second.job + 1 }) });
  assert.equal(late.status, 409);
  stopped.resume();
  await stopped.line(new RegExp(`^${nameOf(stopped)} stops working`), takeoverTimeoutMs);

  // The worker that was paused campaigns again, and is the only one left to take over.
  const terminate = async (child: Child): Promise<void> => {
    child.signal('SIGTERM');
    assert.equal((await child.waitForExit(takeoverTimeoutMs)).code, 0, child.output());
  };
  await terminate(workerOf(third));
  assert.equal((await writerAfter(third.fence)).worker, second.worker);
  await terminate(stopped);

  // Fences never decrease in the ledger, and each fence belongs to one worker.
  const fences = (await lines()).map(({ fence }) => fence);
  assert.deepEqual(
    fences,
    fences.toSorted((a, b) => a - b),
  );
  const termOwners = new Set((await lines()).map(({ fence, worker }) => `${fence} ${worker}`));
  assert.equal(termOwners.size, new Set(fences).size);
});
