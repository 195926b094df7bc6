// How the cluster treats a process that says that it is exiting. `e2e/src/sdk/exit.test.ts` has real processes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wireLimits } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import { listLostLocks } from '../admin/incidents.ts';
import { inspectLock } from '../admin.ts';
import { getCore } from '../client-handle.ts';
import { inspectOnce, once } from '../jobs.ts';

const ttlMs = 15_000;

test('locks and terms pass on half a second after the connection has closed, and keys go at once', async (context) => {
  const harness = await Harness.start(context);
  const [{ client, network }, { client: next }] = [await harness.client(), await harness.client()];
  const [lock, term] = [await client.lock('l'), await client.election('e').campaign('', { ttlMs: 60_000 })];
  await client.lock('delayed', { lockDelayMs: 3_000 });
  await client.announce('web/1', '');
  const watcher = await next.watch('web/1');
  const granted: string[] = [];
  for (const waiting of [next.lock('l'), next.election('e').campaign(''), next.lock('delayed')])
    void waiting.then(({ name }) => granted.push(name));

  network.beginExit(3);
  assert.deepEqual([lock.signal.reason.details.cause, term.signal.aborted], ['exited', true]);
  await harness.sleep(2_000);
  assert.deepEqual(granted, [], 'the process may still run its exit listeners');
  network.endProcess();
  await harness.sleep(450);
  assert.deepEqual([granted, await next.get('web/1')], [[], null]);
  await harness.sleep(150);
  assert.deepEqual(new Set(granted), new Set(['e', 'l']));
  await harness.sleep(2_500);
  assert.equal(granted.length, 3);

  const losses = await listLostLocks(next);
  assert.deepEqual(
    losses.map(({ cause, explanation }) => `${cause} ${explanation}`),
    Array(3).fill('exited exit code 3'),
  );
  for await (const batch of watcher) {
    if (batch.type !== 'events') continue;
    assert.partialDeepStrictEqual(batch.events, [{ type: 'delete', leaseEnd: 'expired' }]);
    break;
  }
});

test('an interrupted job runs again', async (context) => {
  const harness = await Harness.start(context, 1);
  const [{ client, network }, { client: next }] = [await harness.client(), await harness.client()];
  void once(client, 'migrate', () => new Promise(() => {})).catch(() => {});
  await until(async () => (await inspectOnce(next, 'migrate')) !== null);
  network.beginExit(0);
  network.endProcess();
  assert.equal(await once(next, 'migrate', ({ attempt }) => attempt, { timeoutMs: 1_000 }), 2);
});

test('the standby connection carries the message if the other one cannot', async (context) => {
  const harness = await Harness.start(context);
  const [{ client, network }, { client: next }] = [await harness.client(), await harness.client()];
  await client.lock('l');
  await until(() => network.connections.some(({ isOpen, isStandby }) => isOpen && isStandby));
  await harness.sleep(100);
  network.current?.silence();
  network.beginExit(1);
  await harness.sleep(10);
  network.endProcess();
  await next.lock('l', { timeoutMs: 1_000 });
});

test('a closed connection alone, or a wrong secret, ends nothing before the TTL', async (context) => {
  const harness = await Harness.start(context, 1);
  const [{ client, network }, other, { client: observer }] = await Promise.all([
    harness.client(),
    harness.client(),
    harness.client(),
  ]);
  const { session } = (await client.lock('l')).guard().holder;
  const secret = new Uint8Array(wireLimits.sessionSecretBytes).fill(1);
  getCore(other.client).link.send({ type: 'exiting', sessions: [{ session, secret }], explanation: 'forged' });
  await harness.sleep(10);
  for (const each of [other.network, network]) each.endProcess();
  await harness.sleep(ttlMs - 1_000);
  assert.partialDeepStrictEqual((await inspectLock(observer, 'l')).holders, [{ session, delayMs: null }]);
});

test('a client sends nothing to a member of an earlier release, and stops listening once it is closed', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  network.filters.replace = (message) => (message.type === 'welcome' ? { ...message, version: 2 } : message);
  network.current?.cut();
  const lock = await client.lock('l');
  network.beginExit(0);
  assert.deepEqual(
    [lock.signal.aborted, network.framesSent.flat().some(({ type }) => type === 'exiting')],
    [true, false],
  );
  await client.close();
  assert.equal(network.exitListeners.size, 0);
});
