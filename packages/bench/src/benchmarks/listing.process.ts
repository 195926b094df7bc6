// Reads a prefix in a separate process to isolate its memory use, and prints JSON. Arguments: PREFIX ENDPOINT…
import { connect } from '@conclave/client';
import type { ReadResult } from './listing.ts';

const [prefix = '', ...endpoints] = process.argv.slice(2);
await using client = await connect({ endpoints });
// Warm up before taking the memory baseline.
await client.list({ prefix }, { limit: 1 });
const baselineBytes = process.memoryUsage().rss;
const startMs = performance.now();
let [keys, bytes, newest, peakBytes] = [0, 0, 0, baselineBytes];
for await (const { modRevision, value } of client.list({ prefix })) {
  keys++;
  bytes += value.length;
  newest = Math.max(newest, modRevision);
  if (keys % 1_000 === 0) peakBytes = Math.max(peakBytes, process.memoryUsage.rss());
}
const result: ReadResult = {
  keys,
  bytes,
  newest,
  seconds: (performance.now() - startMs) / 1_000,
  grownBytes: peakBytes - baselineBytes,
};
console.log(JSON.stringify(result));
