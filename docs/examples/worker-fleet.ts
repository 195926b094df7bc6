// A fleet with one active worker. Start several, kill the active one, and another takes over.
//
//   npx tsx docs/examples/fenced-ledger.ts
//   npx tsx docs/examples/worker-fleet.ts ada       (and bob and eve, in other shells)
//
// Every write is protected against a paused former leader. Writes to Conclave use `leadership.guard()`. Writes to the
// ledger carry the fence, which fenced-ledger.ts checks.
//
// A job can run twice: if a worker is killed between the two writes, the next leader repeats the job.
import { setTimeout as pause } from 'node:timers/promises';
import { ConclaveError, connect, type Leadership } from '@conclave/client';

const name = process.argv[2] ?? `worker-${process.pid}`;
const ledger = process.env['LEDGER_URL'] ?? 'http://127.0.0.1:8090';

const shutdown = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => shutdown.abort());

await using client = await connect({ author: name });
const election = client.election('fleet');

while (!shutdown.signal.aborted) {
  try {
    // After a kill -9 of the leader, work stops for the three-second TTL.
    await using leadership = await election.campaign(name, { ttlMs: 3_000, signal: shutdown.signal });
    console.log(`${name} leads, fence ${leadership.fence}`);
    await work(leadership);
  } catch (error) {
    if (!shutdown.signal.aborted) {
      if (!ConclaveError.is(error)) throw error;
      console.error(error.message); // In an outage, any call can fail. Campaign again.
      await pause(1_000);
    }
  }
  console.log(`${name} is no longer the leader`);
}

async function work(leadership: Leadership): Promise<void> {
  const stop = AbortSignal.any([leadership.signal, shutdown.signal]);
  while (!stop.aborted) {
    const job = Number((await client.get('fleet/done'))?.text() ?? 0) + 1;
    if (!(await record(job, leadership.fence))) return;
    const guarded = { if: [leadership.guard()], then: [{ put: 'fleet/done', value: `${job}` }] } as const;
    if (!(await client.txn(guarded)).ok) return;
    console.log(`${name} did job ${job}, fence ${leadership.fence}`);
    await pause(100, null, { signal: stop }).catch(() => {});
  }
}

/** Returns false if a newer leader has already written to the ledger. */
async function record(job: number, fence: number): Promise<boolean> {
  const { status } = await fetch(ledger, { method: 'POST', body: JSON.stringify({ job, fence, worker: name }) });
  if (status !== 201 && status !== 409) throw new Error(`the ledger answered ${status}`);
  return status === 201;
}
