// The neighbor. It has its own process, so that its times do not include the load generator's event loop.
// The only argument is an `Access` as JSON. Each message is a number of seconds to read for, and gets the times in ms.
import { on } from 'node:events';
import { connect } from '@conclave/client';
import { randomArrivalsMs, runOpenLoop } from '../harness/open-loop.ts';
import type { Access } from '../harness/production-cluster.ts';

const readsPerSecond = 20;
const key = 'neighbor/setting';

process.on('disconnect', () => process.exit());
const client = await connect(JSON.parse(process.argv[2] ?? '') as Access);
await client.put(key, 'on');
process.send?.([]);
for await (const [seconds] of on(process, 'message') as AsyncIterable<[number]>) {
  const timesMs = await runOpenLoop(randomArrivalsMs(readsPerSecond, seconds), async () => {
    const startMs = performance.now();
    await client.get(key);
    return performance.now() - startMs;
  });
  process.send?.(timesMs);
}
