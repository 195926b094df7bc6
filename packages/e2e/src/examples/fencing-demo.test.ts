import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { program } from './program.ts';

const ttlMs = '1000';

test("a paused holder's late write is accepted without the fence, and rejected with it", {
  timeout: 120_000,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using demo = program('fencing-demo.ts', [ttlMs], cluster.environment);
  assert.equal((await demo.waitForExit(60_000)).code, 0, demo.output());
  const lines = demo.lines.map(({ text }) => text.replace(/fence \d+/, 'fence N'));
  const until = (verdict: string): string[] => [
    'ada holds the lock, with fence N',
    'ada is paused before she writes (SIGSTOP); her lock has a TTL of 1000 ms',
    'bob holds the lock, with fence N',
    'bob writes under fence N: accepted',
    'ada resumes (SIGCONT), unaware that her lock has expired',
    `ada writes under fence N: ${verdict}`,
  ];
  assert.deepEqual(lines, [
    '— Without the fence —',
    ...until('accepted'),
    "the store has ada's value: bob's write is lost",
    '',
    '— With the fence —',
    ...until('rejected'),
    "the store has bob's value: ada's late write changed nothing",
    '',
  ]);
});
