import { once } from 'node:events';
import type { Client } from '@conclave/client';
import { runAsLeader, runShards } from '@conclave/client/jobs';
import { createFences, withFence } from '@conclave/client/postgres';
import { PostgresServer } from '@conclave/harness/processes/postgres-server';
import { requires } from '@conclave/harness/processes/requires';
import { Pool } from 'pg';
import { type Case, command, page, type Scenario, times } from '../scenario.ts';

/** Starts an instance, and resolves once it runs `owned` shards. Disposing of it gives them up. */
async function joinShards(client: Client, name: string, count: number, owned: number): Promise<AsyncDisposable> {
  const stopping = new AbortController();
  const { promise, resolve } = Promise.withResolvers<void>();
  let started = 0;
  const work = async ({ signal }: { readonly signal: AbortSignal }): Promise<unknown> => {
    if (++started === owned) resolve();
    return signal.aborted || once(signal, 'abort');
  };
  const running = runShards(client, name, count, work, { signal: stopping.signal });
  await Promise.race([promise, running]);
  return {
    [Symbol.asyncDispose]: async () => {
      stopping.abort();
      await running;
    },
  };
}

const shards: Scenario = {
  size: 50,
  unit: 'shards',
  cases: [
    {
      name: 'sdk runShards starts and stops alone',
      work: 10,
      run: async (stage) => {
        await using _instance = await joinShards(stage.client, stage.freshName(), stage.size, stage.size);
      },
    },
    {
      name: 'sdk runShards takes half from another instance',
      work: 10,
      script: async (stage, measure) => {
        const [name, { size }] = [stage.freshName(), stage];
        await using stack = new AsyncDisposableStack();
        const second = stack.use(await stage.connect());
        stack.use(await joinShards(stage.client, name, size, size));
        await measure(async () => stack.use(await joinShards(second, name, size, size / 2)));
      },
    },
  ],
};

/** Lets the leader of an election throw once. */
async function failOnce(client: Client, name: string): Promise<void> {
  const stopping = new AbortController();
  const options = { signal: stopping.signal, onError: () => stopping.abort() };
  await runAsLeader(client, name, async () => Promise.reject(new Error('a bug')), options);
}

const fencedTransaction: Case = {
  name: 'sdk withFence',
  work: 1,
  script: async ({ client }, measure) => {
    await using server = await PostgresServer.start();
    await using stack = new AsyncDisposableStack();
    const pool = stack.adopt(new Pool({ connectionString: server.url }), async (opened) => opened.end());
    // `end` resolves before the connections have closed, so they can still see the server stop.
    pool.on('error', () => {});
    await pool.query(createFences);
    await using lock = await client.lock('fenced');
    const transact = async (): Promise<unknown> => withFence(pool, lock, async (db) => db.query('select 1'));
    await transact();
    await measure(transact, 50);
  },
};

const failedLeaders: Scenario = {
  size: 50,
  unit: 'elections whose leader has failed',
  prepare: async ({ client, size }) => times(size, async (i) => failOnce(client, `relay-${i}`)),
  cases: [
    { name: 'sdk one more leader fails', work: 1, run: async (stage) => failOnce(stage.client, stage.freshName()) },
    {
      name: 'sdk a leader exits, and the next takes over',
      work: 1,
      run: async (stage) => {
        const program = `import { connect } from '${import.meta.resolve('@conclave/client')}';
          await (await connect()).election('exits').campaign('first');
          process.exit();`;
        await stage.node('--input-type=module', '--eval', program);
        await (await stage.client.election('exits').campaign('next')).resign();
      },
    },
    ...(requires('postgres') === false ? [fencedTransaction] : []),
    command('timeline', 10),
    page('timeline', 10),
  ],
};

export const leaders: readonly Scenario[] = [shards, failedLeaders];
