import type { Client } from '@conclave/client';
import { setNamespace } from '@conclave/client/internal';
import { once } from '@conclave/client/jobs';
import { setConfigs } from '@conclave/config';
import { command, page, type Scenario, times } from '../scenario.ts';

const creations = 10;

async function addDocumentAndJob(client: Client): Promise<void> {
  await setConfigs(client, [{ name: 'limits', text: '{"max":1}' }]);
  await once(client, 'migrate', () => 1);
}

const emptyNamespaces: Scenario = {
  size: 100,
  unit: 'empty namespaces',
  prepare: async ({ client, size }) => {
    await times(size, async (i) => setNamespace(client, `team${i}/`, `team${i}`));
    await addDocumentAndJob(client.namespace('team0/'));
  },
  cases: [
    command('config list', 1),
    command('jobs list', 1),
    command('jobs check', 1),
    command('timeline', 1),
    command('role list', 10),
    command('token list', 1),
    command('namespace create team0/', 1),
    {
      name: 'sdk create a namespace',
      work: 1,
      script: async ({ client }, measure) => {
        // The large cluster has as many namespaces as it may.
        await times(creations, async (i) => setNamespace(client, `team${i + 1}/`, null));
        await measure(async (i) => setNamespace(client, `team${i + 1}/`, `team${i + 1}`), creations);
      },
    },
  ],
};

const usedNamespaces: Scenario = {
  size: 100,
  unit: 'namespaces with a document and a job',
  prepare: async ({ client, size }) =>
    times(size, async (i) => {
      await setNamespace(client, `team${i}/`, `team${i}`);
      await addDocumentAndJob(client.namespace(`team${i}/`));
    }),
  cases: [
    command('config list', 10),
    command('jobs list', 10),
    command('timeline', 10),
    command('namespace list', 10),
    command('config list --namespace team1/', 1),
    { name: 'sdk put in one', work: 1, run: async ({ client }) => client.put('team1/a', 'v') },
    { name: 'sdk lock cycle in one', work: 1, run: async ({ client }) => (await client.lock('team1/a')).release() },
    { name: 'http /metrics', work: 10, run: async (stage) => (await stage.fetch('/metrics')).text() },
    page('overview', 10),
    page('overview?namespace=team1/', 1),
  ],
};

export const namespaces: readonly Scenario[] = [emptyNamespaces, usedNamespaces];
