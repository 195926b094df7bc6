// The child process of a WatcherGroup. Arguments: KEY FROM CONNECTIONS WATCHES ENDPOINT…
import { connect, type WatchBatch } from '@conclave/client';
import { type DeliveryStats, monotonicMs } from './watcher-group.ts';

const [key = '', from, connections, watches, ...endpoints] = process.argv.slice(2);

/** The last sequence number received by each watcher. */
const lastSequences: number[] = [];
/** A histogram with one bucket per millisecond. */
const latencies = new Float64Array(60_001);
let outOfOrder = 0;
let delivered = 0;

/** Caches the last parsed change, to keep parsing out of the measurement. */
let change = { revision: 0, number: 0, writtenMs: 0 };

function handle(watcher: number, batch: WatchBatch): void {
  if (batch.type !== 'events') return;
  const { revision } = batch;
  if (change.revision !== revision) {
    const [event] = batch.events;
    const [number = 0, writtenMs = 0] = event?.type === 'put' ? event.entry.text().split(' ').map(Number) : [];
    change = { revision, number, writtenMs };
  }
  if (change.number !== (lastSequences[watcher] ?? 0) + 1) outOfOrder++;
  lastSequences[watcher] = change.number;
  delivered++;
  const bucket = Math.min(latencies.length - 1, Math.max(0, Math.round(monotonicMs() - change.writtenMs)));
  latencies[bucket] = (latencies[bucket] ?? 0) + 1;
}

function percentile(share: number): number {
  let remaining = delivered * share;
  return latencies.findIndex((count) => (remaining -= count) <= 0);
}

const clients = await Promise.all(
  Array.from({ length: Number(connections) }, async (_, i) =>
    connect({ endpoints: [endpoints[i % endpoints.length] as string], timeoutMs: 60_000 }),
  ),
);
for (const client of clients) {
  for (let count = 0; count < Number(watches); count++) {
    const watcher = lastSequences.push(0) - 1;
    client
      .watch(key, (batch) => handle(watcher, batch), { from: Number(from), progressMs: null })
      .done.catch((error) => {
        console.error(error);
        process.exit(1);
      });
  }
}

process.on('message', (request) => {
  if (request === 'begin') {
    latencies.fill(0);
    delivered = 0;
  }
  const stats: DeliveryStats = {
    delivered,
    outOfOrder,
    slowest: Math.min(...lastSequences),
    p50Ms: percentile(0.5),
    p99Ms: percentile(0.99),
  };
  process.send?.(stats);
});
process.on('disconnect', () => process.exit());
process.send?.('ready');
