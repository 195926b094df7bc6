import { command, type Scenario, times } from '../scenario.ts';

const value = 'v'.repeat(256);

const manyKeys: Scenario = {
  size: 2_000,
  unit: 'keys',
  prepare: async ({ client, size }) => {
    await times(size, async (i) => client.put(`many/${i}`, value));
    await client.put('one', value);
  },
  cases: [
    {
      name: 'sdk watch catch-up past other keys',
      work: 10,
      run: async ({ client }) => {
        await using watcher = await client.watch('one', { from: 1 });
        for await (const batch of watcher) if (batch.type === 'events') break;
      },
    },
    { name: 'cli (an empty Node.js program)', work: 1, run: async (stage) => stage.node('-e', '') },
    command('get one', 1),
  ],
};

export const keys: readonly Scenario[] = [manyKeys];
