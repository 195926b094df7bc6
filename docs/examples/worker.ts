import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@conclave/client';
import { cron, type LeaderContext, runAsLeader } from '@conclave/client/jobs';
import { z } from 'zod';

await using client = await connect();

// Configuration: `limits.value` is always the latest valid document.
const limits = await client.config('limits', z.object({ batch: z.number() }), { default: { batch: 10 } });

// Cron: one instance sends each report.
await using _report = cron(client, 'report', '* * * * *', () => console.log('sending the report'));

// A leader: one instance bills, and another takes over if it stops or dies.
async function bill({ signal }: LeaderContext): Promise<void> {
  while (!signal.aborted) {
    console.log(`billing ${limits.value.batch} orders`);
    await sleep(1_000, null, { signal });
  }
}
const shutdown = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => shutdown.abort());
await runAsLeader(client, 'billing', bill, { signal: shutdown.signal });
