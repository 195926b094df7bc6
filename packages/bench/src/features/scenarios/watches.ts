import type { Client, Watcher } from '@conclave/client';
import { type Scenario, times } from '../scenario.ts';

async function openWatches(client: Client, size: number, parent: string): Promise<Watcher[]> {
  return times(size, async (i) => client.watch({ prefix: `${parent}/${i}/` }));
}

const manyWatches: Scenario = {
  size: 400,
  unit: 'watches',
  prepare: async ({ client, size }) => openWatches(client, size, 'watched'),
  cases: [
    { name: 'sdk put of a watched key', work: 1, run: async ({ client }) => client.put('watched/1/a', 'v') },
    { name: 'sdk open and close one more', work: 1, run: async ({ client }) => (await client.watch('a')).close() },
    {
      name: 'sdk open one more, put and close',
      work: 1,
      run: async ({ client }) => {
        await using watcher = await client.watch({ prefix: 'a/' });
        await Promise.all([client.put('a/1', 'v'), watcher.next()]);
      },
    },
    {
      name: 'sdk open and close as many again',
      work: 10,
      run: async (stage) => {
        await using client = await stage.connect();
        await Promise.all((await openWatches(client, stage.size, 'more')).map(async (watcher) => watcher.close()));
        await client.get('a');
      },
    },
    {
      name: 'sdk resume as many again after a write to each',
      work: 10,
      script: async (stage, measure) => {
        const [client, parent] = [await stage.connect(), stage.freshName()];
        const { revision } = await client.put(parent, 'v');
        await times(stage.size, async (i) => client.put(`${parent}/${i}`, 'v'));
        await measure(async () =>
          times(stage.size, async (i) => (await client.watch(`${parent}/${i}`, { from: revision })).next()),
        );
        await client.close();
      },
    },
    {
      name: 'etcd open and close a tenth as many',
      work: 10,
      run: async ({ etcd, size }) => {
        const watchers = await times(size / 10, async (i) => etcd.watch().prefix(`more/${i}/`).create());
        await Promise.all(watchers.map(async (watcher) => watcher.cancel()));
      },
    },
    {
      name: 'http a tenth as many long polls',
      work: 10,
      run: async (stage) => {
        const { revision } = await stage.client.put('polled', 'v');
        const poll = async (): Promise<unknown> => stage.http('GET', `keys/polled?seenRevision=${revision}&waitMs=100`);
        await times(stage.size / 10, poll);
      },
    },
  ],
};

export const watches: readonly Scenario[] = [manyWatches];
