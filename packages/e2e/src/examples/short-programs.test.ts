import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { program } from './program.ts';

test('thirty lines use a document, a lock, an election and a watch', async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using child = program('thirty-lines.ts', [], cluster.environment);
  assert.equal((await child.waitForExit(waitTimeoutMs)).code, 0, child.output());
  const [limit, ...lines] = child.lines.map(({ text }) => text);
  assert.equal(limit, '10 per second');
  assert.match(lines[0] ?? '', /^host-a:8080 leads, fence \d+$/);
  assert.match(lines[1] ?? '', /^orders\/42: paid, fence \d+$/);
  assert.deepEqual(lines.slice(2), []);
  await using client = await cluster.connect();
  assert.equal(await client.election('scheduler').leader(), null, 'it resigned when it ended');
});
