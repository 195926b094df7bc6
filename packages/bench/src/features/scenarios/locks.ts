import type { Client, Lock } from '@conclave/client';
import { inspectLock, listLocks } from '@conclave/client/admin';
import { type Case, command, drain, listOf, page, type Scenario, times } from '../scenario.ts';
import type { Stage } from '../stage.ts';

const timeoutMs = 120_000;

async function cycle(client: Client): Promise<void> {
  await (await client.lock('cycled')).release();
}

const heldLocks: Scenario = {
  size: 400,
  unit: 'held locks',
  prepare: async ({ client, size }) => times(size, async (i) => client.lock(`held/${i}`)),
  cases: [
    { name: 'sdk lock cycle of their holder', work: 1, run: async ({ client }) => cycle(client) },
    {
      name: 'http session with a lock cycle',
      work: 1,
      run: async (stage) => {
        const { secret } = await stage.http<{ secret: string }>('POST', 'session', { ttlMs: 15_000 });
        await stage.http('PUT', 'locks/cycled', { sequence: 1, waitMs: 3_000 }, secret);
        await stage.http('DELETE', 'locks/cycled?sequence=1', undefined, secret);
        await stage.http('DELETE', 'session', undefined, secret);
      },
    },
    { name: 'etcd lock cycle', work: 1, run: async ({ etcd }) => etcd.lock('cycled').do(() => null) },
    command('lock cycled -- true', 1),
    command('elect leader me -- true', 1),
    { name: 'sdk listLocks', work: 10, run: async ({ client }) => drain(listLocks(client)) },
    command('locks list', 10),
    command('locks top', 1),
    { name: 'http /metrics', work: 1, run: async (stage) => (await stage.fetch('/metrics')).text() },
    page('locks', 1),
    {
      name: 'sdk lockAll of one name in 40',
      work: 10,
      run: async ({ client, size }) => (await client.lockAll(listOf(size / 40, (i) => `all/${i}`))).release(),
    },
  ],
};

/** A case in which all contenders ask at once, and each releases as soon as it may. */
const contending = (name: string, acquire: (client: Client, index: number) => Promise<Lock>): Case => ({
  name: `sdk ${name}`,
  work: 10,
  run: async ({ client, size }) => Promise.all(listOf(size, async (i) => (await acquire(client, i)).release())),
});

/** Runs `work` while four requests for each contender wait for the lock `busy`. `cancel` withdraws them. */
async function withQueue(stage: Stage, work: (cancel: () => Promise<void>) => Promise<void>): Promise<void> {
  await using _holder = await stage.client.lock('busy');
  await using client = await stage.connect();
  const controllers = listOf(4 * stage.size, () => new AbortController());
  const waiters = Promise.allSettled(controllers.map(async ({ signal }) => client.lock('busy', { signal, timeoutMs })));
  const waitForLength = async (length: number): Promise<void> => {
    while ((await inspectLock(client, 'busy')).waiting !== length) await client.put('barrier', '');
  };
  await waitForLength(controllers.length);
  await work(async () => {
    for (const controller of controllers) controller.abort();
    await waiters;
    await waitForLength(0);
  });
}

const contenders: Scenario = {
  size: 25,
  unit: 'contenders',
  cases: [
    contending('one lock', async (client) => client.lock('one', { timeoutMs })),
    contending('a shared lock', async (client) => client.lock('shared', { mode: 'shared', timeoutMs })),
    contending('a semaphore of 10', async (client) => client.semaphore('ten', { permits: 10 }).acquire({ timeoutMs })),
    contending('lockAll of two', async (client, i) => client.lockAll(['common', `own/${i}`], { timeoutMs })),
    {
      name: 'sdk an election',
      work: 10,
      run: async ({ client, size }) =>
        Promise.all(listOf(size, async () => (await client.election('e').campaign('me', { timeoutMs })).resign())),
    },
    { name: 'sdk four times as many give up', work: 10, script: async (stage, measure) => withQueue(stage, measure) },
    {
      name: 'sdk tryLock behind four times as many',
      work: 1,
      script: async (stage, measure) =>
        withQueue(stage, async () => measure(async () => stage.client.tryLock('busy'), 20)),
    },
  ],
};

export const locks: readonly Scenario[] = [heldLocks, contenders];
