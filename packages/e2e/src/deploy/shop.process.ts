// An application that holds a lock and records orders until it is killed. Appends each acknowledged order to a file.
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@conclave/client';

export interface Order {
  readonly key: string;
  /** The fence of the lock that the application holds all the time. */
  readonly leaderFence: number;
  /** The fence of a lock that it takes for this order alone. */
  readonly fence: number;
}

const [ordersFile = ''] = process.argv.slice(2);
/** Long enough for a failover on a loaded machine. */
const timeoutMs = 60_000;
const pauseMs = 250;

const client = await connect({ timeoutMs, onError: console.error });
let count = 0;

async function lead(): Promise<void> {
  await using leader = await client.lock('shop/leader', { ttlMs: timeoutMs });
  while (!leader.signal.aborted) {
    await using lock = await client.lock('shop/order', { ttlMs: timeoutMs });
    const order: Order = { key: `shop/orders/${++count}`, leaderFence: leader.fence, fence: lock.fence };
    const { ok } = await client.txn({ if: [leader.guard(), lock.guard()], then: [{ put: order.key, value: 'paid' }] });
    if (ok) appendFileSync(ordersFile, `${JSON.stringify(order)}\n`);
    await sleep(pauseMs);
  }
}

for (;;) {
  await lead().catch(console.error);
  await sleep(pauseMs);
}
