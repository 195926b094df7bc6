import assert from 'node:assert/strict';
import { mock, type TestContext, test } from 'node:test';
import { ConclaveError } from '@conclave/client';
import { cron, type LeaderContext, runAsLeader } from '@conclave/client/jobs';
import { createTestCluster, type TestCluster, type TestClusterOptions } from './index.ts';

async function start(context: TestContext, options: TestClusterOptions = {}): Promise<TestCluster> {
  const cluster = await createTestCluster(options);
  context.after(() => cluster.close());
  return cluster;
}

test('a paused process loses its lock after the TTL, and finds out when it resumes', async (context) => {
  const cluster = await start(context);
  const [one, other] = [cluster.process(), await cluster.connect()];
  const lock = await (await one.connect()).lock('report', { ttlMs: 10_000 });
  one.pause();
  const pausedMs = cluster.nowMs;
  assert.equal(await other.tryLock('report'), null);
  const next = await other.lock('report', { ttlMs: 10_000 });
  assert.ok(next.fence > lock.fence && cluster.nowMs - pausedMs >= 9_900, `after ${cluster.nowMs - pausedMs} ms`);
  assert.equal(lock.signal.aborted, false, 'the signal aborted during the pause');
  one.resume();
  await cluster.until(() => lock.signal.aborted);
  assert.throws(() => lock.assertHeld(), { code: 'LOCK_LOST' });
});

test('jobs follow the start time, which can be in the past or the future', async (context) => {
  for (const year of [1970, 2024, 9999]) {
    const cluster = await start(context, { members: 1, startTime: new Date(`${year}-06-30T23:59:50Z`) });
    const firings: string[] = [];
    cron(await cluster.connect(), 'monthly', '@monthly', ({ firing }) => void firings.push(firing.toISOString()));
    await cluster.sleep(15_000);
    assert.deepEqual(firings, [`${year}-07-01T00:00:00.000Z`]);
    await cluster.close();
  }
  for (const startTime of ['2026-01-01', 0, new Date(Number.NaN), new Date(-1)] as Date[])
    await assert.rejects(createTestCluster({ startTime }), /startTime must be a Date in the years 1970 to 9999, got /);
});

test('a killed process settles no promises, and its lock goes to the next waiter', async (context) => {
  const cluster = await start(context);
  const [one, other] = [cluster.process(), await cluster.connect()];
  const client = await one.connect();
  await client.lock('report', { ttlMs: 5_000 });
  let isSettled = false;
  void client.lock('report').finally(() => (isSettled = true));
  one.kill();
  await other.lock('report');
  await cluster.sleep(60_000);
  assert.equal(isSettled, false);
});

test('data stays available while members are killed and restarted', async (context) => {
  const cluster = await start(context);
  const client = await cluster.connect();
  for (const member of cluster.members) {
    await client.put('last', `${member}`);
    await cluster.kill(member);
    assert.equal((await client.get('last'))?.text(), `${member}`);
    await cluster.restart(member);
  }
  await assert.rejects(cluster.kill(4), { message: 'member must be an integer from 1 to 3, got 4' });
});

test('a client in a minority partition cannot write until the partition heals', async (context) => {
  const cluster = await start(context);
  const [one, other] = [cluster.process(), await cluster.connect()];
  const client = await one.connect();
  const { leader } = cluster;
  cluster.partition([leader ?? 0, one]);
  const failure = await client.put('k', 'lost', { timeoutMs: 20_000 }).catch((error: unknown) => error);
  assert.ok(ConclaveError.is(failure), String(failure));
  await other.put('k', 'kept');
  assert.notEqual(cluster.leader, leader);
  cluster.heal();
  await client.put('own', 'kept');
  assert.equal((await client.get('k'))?.text(), 'kept');
});

test('the same seed repeats a run, and another seed changes it', async () => {
  const run = async (seed: number): Promise<string> => {
    await using cluster = await createTestCluster({ seed });
    const clients = await Promise.all([1, 2, 3].map(() => cluster.connect()));
    const order = await Promise.all(
      clients.map(async (client) => {
        const lock = await client.lock('k');
        const line = `${lock.fence} at ${cluster.nowMs}`;
        await lock.release();
        return line;
      }),
    );
    return order.join();
  };
  const [first, again, another] = [await run(7), await run(7), await run(8)];
  assert.equal(again, first);
  assert.notEqual(another, first);
});

test('tick drives mock timers with cluster time', async (context) => {
  mock.timers.enable({ apis: ['setTimeout'] });
  context.after(() => mock.timers.reset());
  const cluster = await start(context, { members: 1, tick: (ms) => mock.timers.tick(ms) });
  const startedMs = cluster.nowMs;
  await new Promise((resolve) => setTimeout(resolve, 60_000));
  const passedMs = cluster.nowMs - startedMs;
  assert.ok(passedMs >= 59_980 && passedMs <= 60_020, `${passedMs} ms passed`);
});

test('in real time, sleep takes the full duration', async (context) => {
  const cluster = await start(context, { members: 1, time: 'real' });
  const client = await cluster.connect();
  const startedMs = performance.now();
  await client.put('k', 'v');
  await cluster.sleep(30);
  assert.ok(performance.now() - startedMs >= 30, 'sleep returned early');
});

test('createTestCluster rejects invalid options', async () => {
  await assert.rejects(createTestCluster({ members: 0 }), { message: 'members must be an integer from 1 to 7, got 0' });
  await assert.rejects(createTestCluster({ seed: 0.5 }), { message: 'seed must be an integer, got 0.5' });
});

test("process.sleep takes a signal in both forms, and ends a leader's loop without an error", async (context) => {
  const cluster = await start(context, { members: 1 });
  const [app, shutdown] = [cluster.process(), new AbortController()];
  const seen: unknown[] = [];
  const loop = async ({ signal }: LeaderContext): Promise<void> => {
    for (;;) seen.push(await app.sleep(1_000, { signal }), await app.sleep(9_000, 'value', { signal }));
  };
  const options = { signal: shutdown.signal, onError: (error: unknown) => seen.push(error) };
  const leading = runAsLeader(await app.connect(), 'relay', loop, options);
  await cluster.sleep(25_000);
  const stoppedMs = cluster.nowMs;
  shutdown.abort('deploy');
  await leading;
  assert.deepEqual([seen, cluster.nowMs - stoppedMs < 1_000], [[undefined, 'value', undefined, 'value'], true]);
  await assert.rejects(app.sleep(1, { signal: shutdown.signal }), { name: 'AbortError', cause: 'deploy' });
});
