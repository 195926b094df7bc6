// Uses the state as a queue, and claims so much garbage that a compaction is always running.
// Usage: DIRECTORY LENGTH. Prints the number of each record once it is durable.
import { stateGarbageBytes } from '../../src/bounds.ts';
import { founders, position } from '../conformance/fixtures.ts';
import { reopen } from './directories.ts';
import { headKey, queueKey, queueValue, readHead } from './queue-records.ts';

const [directory = '', length] = process.argv.slice(2);
const digest = new Uint8Array(0);
const storage = await reopen(directory);
for (let head = readHead(storage.state) + 1; ; head++) {
  const expired = head - Number(length);
  const changes = [
    { key: headKey, value: queueKey(head) },
    { key: queueKey(head), value: queueValue(head) },
    ...(expired > 0 ? [{ key: queueKey(expired), value: null, freedBytes: stateGarbageBytes }] : []),
  ];
  await storage.state.checkpoint({ position: position(0, 0), configuration: founders, digest, changes });
  console.log(head);
}
