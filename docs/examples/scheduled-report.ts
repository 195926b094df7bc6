// Every second, one of the running instances files a report. If you kill it midway, another instance starts over.
//
//   npx tsx docs/examples/scheduled-report.ts ada       (and bob, in another shell)
//
// The write uses `guard()`, so the cluster rejects an instance that has lost the job without noticing. A write to
// another store needs the fence, as in fenced-ledger.ts.
import { setTimeout as pause } from 'node:timers/promises';
import { connect } from '@conclave/client';
import { type CronContext, cron } from '@conclave/client/jobs';

const name = process.argv[2] ?? `instance-${process.pid}`;

const shutdown = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => shutdown.abort());

await using client = await connect({ author: name });
// After a kill -9, reports stop for the two-second TTL. The next instance then catches up on the missed ones.
await using _ = cron(client, 'report', '* * * * * *', report, { by: name, catchUp: 'all', ttlMs: 2_000 });
await new Promise((resolve) => shutdown.signal.addEventListener('abort', resolve));

async function report({ attempt, firing, guard, signal }: CronContext): Promise<void> {
  const at = firing.toISOString();
  console.log(`${name} begins ${at}, attempt ${attempt}`);
  await pause(200, null, { signal });
  const { ok } = await client.txn({ if: [guard()], then: [{ put: `reports/${at}`, value: name }] });
  if (ok) console.log(`${name} filed ${at}`);
}
