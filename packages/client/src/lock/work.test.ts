import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import { listLostLocks } from '../admin/incidents.ts';
import type { Client } from '../client.ts';
import { cron, type JobContext, listCronRuns, once, runAsLeader } from '../jobs.ts';
import type { Held } from './handle.ts';
import type { HoldOptions } from './lock.ts';
import type { WorkOptions } from './work.ts';

type Context = Pick<JobContext, 'extend' | 'guard' | 'remainingMs' | 'signal'>;
type Limited = (client: Client, work: (context: Context) => Promise<void>) => Promise<void>;

const owner = {};
const maxHoldMs = 3_000;
const timeLimit = { code: 'LOCK_LOST', outcome: 'unknown', message: /reached its maxHoldMs of 3000/ };

/** By the name of their lock. Each checks how the call reports the limit. */
const calls: Readonly<Record<string, Limited>> = {
  plain: (client, work) => assert.rejects(client.withLock('plain', work, { maxHoldMs }), timeLimit),
  listed: (client, work) => assert.rejects(client.withLock(['listed', 'b'], work, { maxHoldMs }), timeLimit),
  reentrant: (client, work) =>
    assert.rejects(
      client.withLock('reentrant', async (outer) => client.withLock('reentrant', () => work(outer), { owner }), {
        maxHoldMs,
        owner,
      }),
      timeLimit,
    ),
  'jobs/once/a': async (client, work) => assert.rejects(once(client, 'a', work, { maxHoldMs }), timeLimit),
  'jobs/cron/a': async (client, work) => {
    await using _job = cron(client, 'a', '*/10 * * * * *', work, { maxHoldMs });
    await until(async () => (await listCronRuns(client, 'a'))[0]?.state === 'failed');
  },
};

for (const [name, call] of Object.entries(calls)) {
  test(`maxHoldMs aborts hung work, and only then frees the lock ${name}`, async (context) => {
    const harness = await Harness.start(context, 1);
    const [{ client }, { client: next }] = [await harness.client(), await harness.client()];
    const started: Context[] = [];
    const ended = call(client, async (held) => new Promise(() => void started.push(held)));
    await until(() => started.length > 0);
    const [held] = started as [Context];
    await harness.sleep(maxHoldMs - 100);
    assert.ok(!held.signal.aborted && held.remainingMs() <= 100, `${held.remainingMs()} ms are left`);

    await next.lock(name, { timeoutMs: 500 });
    assert.equal(held.signal.reason.details.cause, 'time-limit');
    assert.throws(() => held.guard(), timeLimit);
    await ended;
    await assertRecordedAsLost(next);
  });
}

async function assertRecordedAsLost(client: Client): Promise<void> {
  const losses = (await listLostLocks(client)).map(({ cause, explanation }) => [cause, explanation]);
  assert.deepEqual(losses, [['expired', 'it reached its maxHoldMs of 3000']]);
}

const acquires: Readonly<Record<string, (client: Client, options: HoldOptions) => Promise<Held | null>>> = {
  lock: (client, options) => client.lock('a', options),
  'a reentrant lock': (client, options) => client.lock('a', { ...options, owner }),
  tryLock: (client, options) => client.tryLock('a', options),
  lockAll: (client, options) => client.lockAll(['a', 'b'], options),
  tryLockAll: (client, options) => client.tryLockAll(['a', 'b'], options),
  acquire: (client, options) => client.semaphore('a', { permits: 1 }).acquire(options),
  tryAcquire: (client, options) => client.semaphore('a', { permits: 1 }).tryAcquire(options),
  campaign: (client, options) => client.election('a').campaign('', options),
};

for (const [name, acquire] of Object.entries(acquires)) {
  test(`a forgotten hold from ${name} ends at its maxHoldMs, and is recorded as lost`, async (context) => {
    const harness = await Harness.start(context, 1);
    const [{ client }, { client: next }] = [await harness.client(), await harness.client()];
    const forgotten = (await acquire(client, { maxHoldMs })) as Held;
    await harness.sleep(maxHoldMs - 100);
    assert.ok(!forgotten.signal.aborted && forgotten.remainingMs() <= 100, `${forgotten.remainingMs()} ms are left`);
    await until(async () => (await acquire(next, {})) !== null);
    assert.equal(forgotten.signal.reason.details.cause, 'time-limit');
    await assertRecordedAsLost(next);
  });
}

test('maxHoldMs ends each term of runAsLeader', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const stop = new AbortController();
  const lead = async ({ signal }: Context): Promise<void> => {
    await until(() => signal.aborted);
    stop.abort();
  };
  await runAsLeader(client, 'a', lead, { maxHoldMs, signal: stop.signal, onError: () => {} });
  await assertRecordedAsLost(client);
});

test('maxHoldMs counts from the grant, and takes effect before its timer after a pause', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client, network } = await harness.client();
  await client.lock('a', { maxHoldMs: 2 * maxHoldMs });
  const lock = await client.lock('a', { maxHoldMs });
  lock.assertHeld();
  network.skippedMs += maxHoldMs;
  assert.throws(() => lock.guard(), timeLimit);
});

test('the maxHoldMs of a reentrant handle ends the lock for all handles, unless it was released', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const outer = await client.lock('a', { owner });
  await client.withLock('a', async () => {}, { owner, maxHoldMs });
  await harness.sleep(2 * maxHoldMs);
  outer.assertHeld();
  await client.lock('a', { owner, maxHoldMs });
  await client.lock('a');
  assert.throws(() => outer.assertHeld(), timeLimit);
});

test('withLock stops waiting for hung work at maxHoldMs, even if the lock was lost earlier', async (context) => {
  const { client } = await (await Harness.start(context, 1)).client();
  const session = await client.session();
  const work = (): Promise<never> => new Promise(() => void session.close());
  await assert.rejects(client.withLock('a', work, { maxHoldMs, session }), { code: 'LOCK_LOST', message: /closed/ });
});

test('work that ends in time is not affected, and leaves no timer', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  assert.equal(await client.withLock('a', async () => 'result', { maxHoldMs }), 'result');
  await client.lock('forgotten', { maxHoldMs });
  assert.deepEqual(await listLostLocks(client), []);
  await client.close();
  assert.equal(network.timersRunning, 0);
});

test('a job that uses up its time without yielding is not done', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  const work = ({ remainingMs }: Context): void => {
    while (remainingMs() > 0) network.skippedMs += 100;
  };
  await assert.rejects(once(client, 'a', work, { maxHoldMs }), timeLimit);
});

type Holding = (client: Client, options: WorkOptions, work: (context: Context) => Promise<void>) => Promise<unknown>;

/** Each settles once its hold has ended. */
const holdings: Readonly<Record<string, Holding>> = {
  ...Object.fromEntries(
    Object.entries(acquires).map(([name, acquire]): [string, Holding] => [
      name,
      async (client, options, work) => {
        const held = (await acquire(client, options)) as Held;
        void work(held);
        await until(() => held.signal.aborted);
      },
    ]),
  ),
  withLock: (client, options, work) => assert.rejects(client.withLock('a', work, options), timeLimit),
  'a reentrant withLock': (client, options, work) =>
    assert.rejects(client.withLock('a', work, { ...options, owner }), timeLimit),
  'an empty list': (client, options, work) => assert.rejects(client.withLock([], work, options), timeLimit),
  once: (client, options, work) => assert.rejects(once(client, 'a', work, options), timeLimit),
  cron: async (client, options, work) => {
    await using _job = cron(client, 'a', '*/10 * * * * *', work, options);
    await until(async () => (await listCronRuns(client, 'a')).some(({ state }) => state === 'failed'));
  },
  runAsLeader: async (client, options, work) => {
    const stop = new AbortController();
    const lead = async (context: Context): Promise<void> => {
      void work(context);
      await until(() => context.signal.aborted);
      stop.abort();
    };
    await runAsLeader(client, 'a', lead, { ...options, signal: stop.signal, onError: () => {} });
  },
};

for (const [name, hold] of Object.entries(holdings)) {
  for (const options of [{}, { maxHoldMs: 1_500 }, { maxHoldMs: 60_000 }]) {
    test(`extend() keeps ${name} with ${JSON.stringify(options)} until the work hangs`, async (context) => {
      const harness = await Harness.start(context, 1);
      const { client } = await harness.client();
      const started: Context[] = [];
      const ended = hold(client, options, async (held) => new Promise(() => void started.push(held)));
      await until(() => started.length > 0);
      const [held] = started as [Context];
      for (let step = 0; step < 5; step++) {
        await harness.sleep(1_000);
        held.extend(maxHoldMs);
      }
      await harness.sleep(maxHoldMs - 100);
      assert.ok(!held.signal.aborted && held.remainingMs() <= 100, `${held.remainingMs()} ms are left`);
      await harness.sleep(101);
      assert.equal(held.signal.reason?.details.cause, 'time-limit');
      assert.throws(() => held.extend(maxHoldMs), timeLimit);
      await ended;
      await harness.sleep(100);
      if (name !== 'an empty list') await assertRecordedAsLost(client);
    });
  }
}

test('extend() revives no hold, even if the timer of its limit has not fired', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  const overrun = async ({ extend }: Context): Promise<void> => {
    network.skippedMs += maxHoldMs;
    assert.throws(() => extend(maxHoldMs), timeLimit);
  };
  await assert.rejects(once(client, 'a', overrun, { maxHoldMs }), timeLimit);
  for (const names of [['a'], []]) {
    const lock = await client.lockAll(names, { maxHoldMs });
    network.skippedMs += maxHoldMs;
    assert.throws(() => lock.extend(maxHoldMs), timeLimit);
  }
});

test('extend() refuses a wrong limit and a released lock, and leaves no timer', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  const lock = await client.lock('a');
  for (const wrong of [0, 1.5, Number.POSITIVE_INFINITY, undefined])
    assert.throws(() => lock.extend(wrong as number), { code: 'INVALID_ARGUMENT', message: /^maxHoldMs must be/ });
  lock.extend(maxHoldMs);
  // Code from Redlock assigns the result, and releases that.
  assert.equal(lock.extend(maxHoldMs), lock);
  await lock.release();
  assert.throws(() => lock.extend(maxHoldMs), { code: 'LOCK_LOST', message: /released/ });
  await once(client, 'a', ({ extend }) => extend(maxHoldMs));
  await client.withLock([], async (empty) => empty.extend(maxHoldMs));
  await client.close();
  assert.equal(network.timersRunning, 0);
});

test('extend() moves only the limit of its own reentrant handle', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const outer = await client.lock('a', { owner, maxHoldMs });
  await client.withLock('a', async (inner) => inner.extend(100), { owner });
  await harness.sleep(1_000);
  const inner = await client.lock('a', { owner });
  inner.extend(10 * maxHoldMs);
  assert.ok(inner.remainingMs() < maxHoldMs, `${inner.remainingMs()} ms are left`);
  await harness.sleep(maxHoldMs);
  assert.throws(() => outer.assertHeld(), timeLimit);
});
