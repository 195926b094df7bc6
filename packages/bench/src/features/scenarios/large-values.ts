import { setTimeout as sleep } from 'node:timers/promises';
import { versionsOf } from '../../documents/documents.ts';
import { type Case, listOf, type Scenario, times } from '../scenario.ts';
import type { Stage } from '../stage.ts';

const changes = 10;
const watchers = 20;
const settleMs = 100;

/** A case that writes consecutive versions of a document. `prepare` returns the function that writes one. */
const editing = (
  name: Case['name'],
  prepare: (stage: Stage) => Promise<(value: Buffer) => Promise<unknown>>,
): Case => ({
  name,
  work: 10,
  script: async (stage, measure) => {
    const versions = [...versionsOf(stage.size * 1_024, 'one field').take(changes + 1)];
    const write = await prepare(stage);
    await write(versions[changes]!);
    await sleep(settleMs);
    await measure(async (i) => write(versions[i]!), changes);
  },
});

const largeValue: Scenario = {
  size: 50,
  unit: 'KB of JSON in a value',
  prepare: async ({ client, size }) => client.put('read', versionsOf(size * 1_024, 'one field').next().value),
  cases: [
    editing(
      'sdk put',
      async ({ client }) =>
        async (value) =>
          client.put('written', value),
    ),
    editing(
      'etcd put',
      async ({ etcd }) =>
        async (value) =>
          etcd.put('written').value(value).exec(),
    ),
    editing(`sdk change of one field for ${watchers} clients`, async (stage) => {
      const key = stage.freshName();
      const watches = await times(watchers, async () => (await stage.connect()).watch(key, { progressMs: null }));
      return async (value) =>
        Promise.all([stage.client.put(key, value), ...listOf(watchers, (i) => watches[i]!.next())]);
    }),
    { name: 'sdk get', work: 10, run: async ({ client }) => client.get('read') },
    { name: 'http get', work: 10, run: async (stage) => stage.http('GET', 'keys/read') },
    { name: 'etcd get', work: 10, run: async ({ etcd }) => etcd.get('read').buffer() },
  ],
};

export const largeValues: readonly Scenario[] = [largeValue];
