import { compact, listKeyHistory } from '@conclave/client/admin';
import { startEtcd } from '@conclave/harness/processes/etcd-server';
import { Etcd3 } from 'etcd3';
import { command, listOf, page, type Scenario, times } from '../scenario.ts';
import type { Stage } from '../stage.ts';

const value = 'v'.repeat(256);
const deepPrefix = 'registry/apps/production/'.repeat(40);

/** Creates a tenth as many keys as the cluster has, and returns their prefix. */
async function addKeys(stage: Stage, parent = ''): Promise<string> {
  const prefix = `${parent}${stage.freshName()}/`;
  await times(stage.size / 10, async (i) => stage.client.put(`${prefix}${i}`, value));
  return prefix;
}

async function listOverHttp(stage: Stage): Promise<void> {
  for (let cursor = ''; ;) {
    const { next } = await stage.http<{ next: string | null }>('GET', `keys?prefix=many/&limit=1000${cursor}`);
    if (next === null) return;
    cursor = `&cursor=${encodeURIComponent(next)}`;
  }
}

/** Reads the stream of an HTTP watch until the key `one`, which was written after the others. */
async function catchUpOverHttp(stage: Stage, selector: string): Promise<void> {
  const { body } = await stage.fetch(`/v1/watch?${selector}&after=0`);
  let tail = '';
  for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
    if ((tail + chunk).includes('"many/one"')) return;
    tail = chunk.slice(-20);
  }
}

async function catchUpOverEtcd({ etcd }: Stage, prefix: string): Promise<void> {
  const watcher = etcd.watch().prefix(prefix).startRevision('1').watcher();
  await new Promise((resolve, reject) => {
    watcher.on('error', reject).on('put', ({ key }) => key.toString() === 'many/one' && resolve(null));
  });
  await watcher.cancel();
}

async function catchUp({ client }: Stage, prefix: string): Promise<void> {
  await using watcher = await client.watch({ prefix }, { from: 1 });
  for await (const batch of watcher) if (batch.type === 'events' && batch.events[0]?.key === 'many/one') return;
}

const manyKeys: Scenario = {
  size: 2_000,
  unit: 'keys',
  prepare: async ({ client, size }) => {
    await times(size, async (i) => client.put(`many/${i}`, value));
    await client.put('many/one', value);
  },
  cases: [
    { name: 'sdk watch catch-up past other keys', work: 10, run: async (stage) => catchUp(stage, 'many/one') },
    { name: 'http watch catch-up past other keys', work: 10, run: async (s) => catchUpOverHttp(s, 'key=many/one') },
    { name: 'etcd watch catch-up past other keys', work: 10, run: async (s) => catchUpOverEtcd(s, 'many/one') },
    { name: 'sdk watch catch-up of all', work: 10, run: async (stage) => catchUp(stage, 'many/') },
    { name: 'http watch catch-up of all', work: 10, run: async (stage) => catchUpOverHttp(stage, 'prefix=many/') },
    { name: 'etcd watch catch-up of all', work: 10, run: async (stage) => catchUpOverEtcd(stage, 'many/') },
    { name: 'sdk get', work: 1, run: async ({ client }) => client.get('many/one') },
    { name: 'http get', work: 1, run: async (stage) => stage.http('GET', 'keys/many/one') },
    { name: 'etcd get', work: 1, run: async ({ etcd }) => etcd.get('many/one').exec() },
    { name: 'cli (an empty Node.js program)', work: 1, run: async (stage) => stage.node('-e', '') },
    command('get many/one', 1),
    { name: 'sdk list', work: 10, run: async ({ client }) => client.list({ prefix: 'many/' }) },
    { name: 'http list', work: 10, run: listOverHttp },
    { name: 'etcd list', work: 10, run: async ({ etcd }) => etcd.getAll().prefix('many/').exec() },
    command('list many/', 10),
    { name: 'sdk list of 10', work: 1, run: async ({ client }) => client.list({ prefix: 'many/' }, { limit: 10 }) },
    { name: 'http list of 10', work: 1, run: async (stage) => stage.http('GET', 'keys?prefix=many/&limit=10') },
    { name: 'etcd list of 10', work: 1, run: async ({ etcd }) => etcd.getAll().prefix('many/').limit(10).exec() },
    {
      name: 'etcd list of 10 at an old revision',
      work: 1,
      run: async ({ etcd, size }) =>
        etcd
          .getAll()
          .prefix('many/')
          .limit(10)
          .revision(size / 2)
          .exec(),
    },
    {
      name: 'etcd last 10 by key',
      work: 1,
      run: async ({ etcd }) => etcd.getAll().prefix('many/').sort('Key', 'Descend').limit(10).exec(),
    },
    {
      name: 'etcd newest key',
      work: 10,
      run: async ({ etcd }) => etcd.getAll().prefix('many/').sort('Create', 'Descend').limit(1).exec(),
    },
    { name: 'etcd count', work: 1, run: async ({ etcd }) => etcd.getAll().prefix('many/').count() },
    { name: 'sdk mirror', work: 10, run: async ({ client }) => (await client.mirror({ prefix: 'many/' })).close() },
    { name: 'sdk history of one key', work: 1, run: async ({ client }) => listKeyHistory(client, 'many/1') },
    page('keys', 1),
    { name: 'sdk put', work: 1, run: async ({ client }) => client.put('other', value) },
    { name: 'http put', work: 1, run: async (stage) => stage.http('PUT', 'keys/other', { value }) },
    { name: 'etcd put', work: 1, run: async ({ etcd }) => etcd.put('other').value(value).exec() },
    command('put other value', 1),
    {
      name: 'sdk put and delete of a tenth with names of 1 KB',
      work: 10,
      run: async (stage) => stage.client.delete({ prefix: await addKeys(stage, deepPrefix) }),
    },
    {
      name: 'sdk delete of a tenth by prefix',
      work: 10,
      script: async (stage, measure) => {
        const prefix = await addKeys(stage);
        await measure(async () => stage.client.delete({ prefix }));
      },
    },
    {
      name: 'sdk transaction on one key in 50',
      work: 10,
      run: async ({ client, size }) =>
        client.txn({
          if: listOf(size / 50, (i) => ({ key: `many/${i}`, target: 'version', op: '>', value: 0 }) as const),
          // biome-ignore lint/suspicious/noThenProperty: a branch of the transaction
          then: listOf(size / 50, (i) => ({ put: `many/${i}`, value })),
        }),
    },
    {
      name: 'etcd transaction on one key in 200',
      work: 10,
      run: async ({ etcd, size }) =>
        etcd
          .if('many/one', 'Version', '>', 0)
          .then(...listOf(size / 200, (i) => etcd.put(`many/${i}`).value(value)))
          .commit(),
    },
    {
      name: 'sdk compaction of one write',
      work: 1,
      script: async ({ client }, measure) => {
        const putAndCompact = async (): Promise<void> => compact(client, (await client.put('other', value)).revision);
        await putAndCompact();
        await measure(putAndCompact, 10);
      },
    },
    {
      name: 'cli import-etcd of a tenth',
      work: 10,
      script: async (stage, measure) => {
        await using server = await startEtcd();
        const [source, prefix] = [new Etcd3({ hosts: server.url }), `${stage.freshName()}/`];
        await times(stage.size / 10, async (i) => source.put(`${prefix}${i}`).value(value).exec());
        source.close();
        await measure(async () => stage.cli('import-etcd', server.url, '--prefix', prefix));
      },
    },
  ],
};

/** A queue: its keys are deleted soon after they are written, and remain in the history. */
const deletedKeys: Scenario = {
  size: 2_000,
  unit: 'deleted keys and versions of one key',
  prepare: async ({ client, size }) => {
    await times(size, async (i) => Promise.all([client.put(`queue/${i}`, value), client.put('counter', `${i}`)]));
    await client.delete({ prefix: 'queue/' });
    await client.put('queue/last', value);
  },
  cases: [
    { name: 'sdk list of the rest', work: 1, run: async ({ client }) => client.list({ prefix: 'queue/' }) },
    { name: 'etcd list of the rest', work: 1, run: async ({ etcd }) => etcd.getAll().prefix('queue/').exec() },
    { name: 'sdk delete of nothing', work: 1, run: async ({ client }) => client.delete({ prefix: 'queue/1' }) },
    { name: 'sdk get of an old version', work: 1, run: async ({ client }) => client.get('counter', { revision: 9 }) },
    {
      name: 'sdk last 20 versions',
      work: 1,
      run: async ({ client }) => listKeyHistory(client, 'counter', { limit: 20 }),
    },
    { name: 'sdk put of another version', work: 1, run: async ({ client }) => client.put('counter', value) },
  ],
};

export const keys: readonly Scenario[] = [manyKeys, deletedKeys];
