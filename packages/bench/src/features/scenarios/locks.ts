import { type Scenario, times } from '../scenario.ts';

const heldLocks: Scenario = {
  size: 400,
  unit: 'held locks',
  prepare: async ({ client, size }) => times(size, async (i) => client.lock(`held/${i}`)),
  cases: [
    { name: 'sdk lock cycle of their holder', work: 1, run: async ({ client }) => (await client.lock('a')).release() },
  ],
};

export const locks: readonly Scenario[] = [heldLocks];
