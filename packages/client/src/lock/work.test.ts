import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import type { Client } from '../client.ts';
import { cron, listCronRuns, once } from '../jobs.ts';
import type { Held } from './handle.ts';

type Context = Pick<Held, 'guard' | 'remainingMs' | 'signal'>;
type Limited = (client: Client, work: (context: Context) => Promise<void>) => Promise<void>;

const owner = {};
const maxHoldMs = 3_000;
const timeLimit = { code: 'LOCK_LOST', outcome: 'unknown', message: /reached its maxHoldMs of 3000/ };

/** By the name of their lock. Each checks how the call reports the limit. */
const calls: Readonly<Record<string, Limited>> = {
  plain: (client, work) => assert.rejects(client.withLock('plain', work, { maxHoldMs }), timeLimit),
  reentrant: (client, work) =>
    assert.rejects(
      client.withLock('reentrant', async (outer) => client.withLock('reentrant', () => work(outer), { owner }), {
        maxHoldMs,
        owner,
      }),
      timeLimit,
    ),
  'jobs/once/a': async (client, work) => assert.equal((await once(client, 'a', work, { maxHoldMs })).state, 'failed'),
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
  });
}

test('work that ends in time is not affected, and leaves no timer', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  assert.equal(await client.withLock('a', async () => 'result', { maxHoldMs }), 'result');
  await client.close();
  assert.equal(network.timersRunning, 0);
});

test('a job that uses up its time without yielding is not done', async (context) => {
  const { client, network } = await (await Harness.start(context, 1)).client();
  const work = ({ remainingMs }: Context): void => {
    while (remainingMs() > 0) network.skippedMs += 100;
  };
  assert.equal((await once(client, 'a', work, { maxHoldMs })).state, 'failed');
});
