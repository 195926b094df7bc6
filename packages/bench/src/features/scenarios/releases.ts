import { setTimeout as sleep } from 'node:timers/promises';
import { transferLeadership } from '@conclave/client/admin';
import { instance, listInstances, rollbackConfig, setConfigs, updatePolicy } from '@conclave/config';
import { anything, command, page, type Scenario, times } from '../scenario.ts';
import type { Stage } from '../stage.ts';

const rollout = { steps: ['10%', '100%'], bakeMs: 0, maxFailedPercent: 0 };

async function propose(stage: Stage, name: string): Promise<void> {
  await setConfigs(stage.client, [{ name, text: JSON.stringify({ version: stage.freshName() }) }]);
}

const instances: Scenario = {
  size: 20,
  unit: 'instances',
  prepare: async (stage) => {
    await updatePolicy(stage.client, 'limits', () => ({ rollout }), { initialText: '{}' });
    await times(stage.size, async (i) =>
      (await stage.connect()).config('limits', anything, { rollout: instance({ id: `api-${i}` }) }),
    );
  },
  cases: [
    {
      name: 'sdk roll out in two steps',
      work: 10,
      run: async (stage) => {
        await using watcher = await stage.client.watch('config/limits');
        await propose(stage, 'limits');
        for await (const batch of watcher) if (batch.type === 'events') break;
      },
    },
    {
      name: 'sdk start and stop one more instance',
      work: 1,
      run: async (stage) => {
        await using client = await stage.connect();
        await client.config('limits', anything, { rollout: instance({ id: stage.freshName() }) });
      },
    },
    { name: 'sdk listInstances', work: 10, run: async ({ client }) => listInstances(client, 'limits') },
    command('config status limits', 10),
    page('config?key=config/limits', 10),
    {
      name: 'sdk change and roll back another document',
      work: 1,
      run: async (stage) => {
        await propose(stage, 'other');
        await propose(stage, 'other');
        await rollbackConfig(stage.client, 'other');
      },
    },
  ],
};

/** Proposes a value for a document that no instance follows, and waits until the leader has started its rollout. */
async function startRelease(stage: Stage, name: string): Promise<void> {
  await using watcher = await stage.client.watch(`conclave/release/config/${name}`);
  await propose(stage, name);
  for await (const batch of watcher)
    for (const event of batch.type === 'events' ? batch.events : [])
      if (event.type === 'put' && event.entry.text().includes('"rolling"')) return;
}

const managedDocuments: Scenario = {
  size: 50,
  unit: 'ended releases, and a waiting one for every 5',
  prepare: async (stage) => {
    const manage = async (name: string): Promise<unknown> =>
      updatePolicy(stage.client, name, () => ({ rollout }), { initialText: '{}' });
    await manage('next');
    await times(stage.size, async (i) => {
      await manage(`ended-${i}`);
      await propose(stage, `ended-${i}`);
      await rollbackConfig(stage.client, `ended-${i}`);
    });
    await times(stage.size / 5, async (i) => {
      await manage(`waiting-${i}`);
      await startRelease(stage, `waiting-${i}`);
    });
    await sleep(1_000);
  },
  cases: [
    { name: 'sdk idle second', work: 1, run: async () => sleep(1_000) },
    {
      name: 'sdk change the leader, and start and end a release',
      work: 10,
      run: async (stage) => {
        await transferLeadership(stage.client);
        await startRelease(stage, 'next');
        await rollbackConfig(stage.client, 'next');
      },
    },
  ],
};

export const releases: readonly Scenario[] = [instances, managedDocuments];
