// A quick tour: a configuration document, a lock, an election and a watch.
import { connect } from '@conclave/client';
import { z } from 'zod';

await using client = await connect({ author: 'thirty-lines' });

const Limits = z.object({ perSecond: z.number() }); // or any other Standard Schema
await using limits = await client.config('payments/limits', Limits, { default: { perSecond: 10 } });
console.log(`${limits.value.perSecond} per second`); // always the latest valid value

await using lock = await client.lock('orders/42', { ttlMs: 10_000 });
await client.txn({ if: [lock.guard()], then: [{ put: 'orders/42', value: `paid, fence ${lock.fence}` }] });

const election = client.election('scheduler');
await using leadership = await election.campaign('host-a'); // resolves when this candidate leads
await leadership.proclaim('host-a:8080');
for await (const leader of await election.observe()) {
  console.log(`${leader?.text()} leads, fence ${leader?.fence}`); // the current leader first, then every change
  break;
}

for await (const batch of await client.watch({ prefix: 'orders/' }, { initial: 'snapshot' })) {
  if (batch.type === 'snapshot') for (const entry of batch.entries) console.log(`${entry.key}: ${entry.text()}`);
  if (batch.type === 'events') for (const event of batch.events) console.log(`${event.type} ${event.key}`);
  if (batch.type === 'snapshot' && batch.last) break; // remove this line to keep watching
}
