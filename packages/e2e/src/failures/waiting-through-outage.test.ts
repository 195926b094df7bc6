// A waiter holds nothing that it could lose, whichever interface it uses.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { inspectLock, revokeSession } from '@conclave/client/admin';
import { Child } from '@conclave/harness/processes/child';
import { conclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';

const ttlMs = 4_000;
const queues = [
  ['lock', 'deploy'],
  ['election', 'scheduler'],
  ['lock', 'jobs/once/migrate'],
] as const;
const pythonWaiter = `
from conclave_lock import Conclave
with Conclave().lock("deploy", ttl_s=${ttlMs / 1_000}, wait_s=600):
    print("my turn")`;

test('the SDK, the commands and Python get their turn after an outage has ended their sessions', {
  skip: requires('python'),
}, async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using holder = await cluster.connect();
  await using waiter = await cluster.connect();
  const patient = { ttlMs: 300_000 };
  const held = [
    await holder.lock('deploy', patient),
    await holder.election('scheduler').campaign('first', patient),
    await holder.lock('jobs/once/migrate', patient),
  ];
  const env = { ...cluster.environment, PYTHONPATH: join(root, 'docs/examples'), PYTHONDONTWRITEBYTECODE: '1' };
  const start = (...words: string[]): Child =>
    conclave([...words, `--ttl=${ttlMs}ms`, '--', 'echo', 'my turn'], { env });
  await using lock = start('lock', 'deploy');
  await using elect = start('elect', 'scheduler', 'standby');
  await using once = start('once', 'migrate');
  await using python = new Child(['-c', pythonWaiter], { program: 'python3', env });
  const sdk = waiter.withLock('deploy', async () => 'my turn', { ttlMs });
  const listWaiting = async (): Promise<number[]> => {
    const locks = await Promise.all(queues.map(async ([kind, name]) => inspectLock(holder, name, { kind })));
    return locks.flatMap(({ queue }) => queue.map(({ session }) => session));
  };
  const isQueuedAfter = async (ended: readonly number[]): Promise<boolean> =>
    (await listWaiting()).filter((session) => !ended.includes(session)).length === 5;
  const describe = (): string => [lock, elect, once, python].map((child) => child.output()).join('\n');
  await waitFor(async () => isQueuedAfter([]), waitTimeoutMs, describe);
  const sessions = await listWaiting();

  // This one starts last, so the others' sessions expire no later.
  const witness = await waiter.session({ ttlMs });
  {
    using _outage = cluster.pause(1);
    await waitFor(() => witness.signal.aborted, waitTimeoutMs, describe);
  }
  // A leader that has been away gives all sessions a new TTL, which Python's would use.
  for (const session of sessions) await revokeSession(holder, session);
  await waitFor(async () => isQueuedAfter(sessions), waitTimeoutMs, describe);

  for (const hold of held) await hold[Symbol.asyncDispose]();
  assert.equal(await sdk, 'my turn');
  for (const child of [lock, elect, once, python]) {
    assert.equal((await child.waitForExit(waitTimeoutMs)).code, 0, child.output());
    assert.match(child.output(), /my turn/);
  }
});
