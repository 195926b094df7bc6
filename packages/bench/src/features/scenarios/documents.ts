import { mkdirSync, writeFileSync } from 'node:fs';
import { diffConfig, listConfigHistory, setConfigs, updateConfig, updatePolicy } from '@conclave/config';
import { anything, type Case, command, listOf, page, type Scenario, times } from '../scenario.ts';
import type { Stage } from '../stage.ts';

const route = {
  type: 'object',
  properties: { path: { type: 'string' }, upstream: { type: 'string' }, timeoutMs: { type: 'integer' } },
  required: ['path', 'upstream'],
};
const schema = {
  type: 'object',
  properties: { version: { type: 'integer' }, routes: { type: 'array', items: route } },
};
const routesPerKb = 16;
/** An age public key. No case decrypts. */
const recipient = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';

function documentOf(kb: number, version: number): string {
  const routes = listOf(kb * routesPerKb, (i) => ({ path: `/api/v1/r${i}`, upstream: `web-${i % 50}`, timeoutMs: i }));
  return JSON.stringify({ version, routes });
}

/** Writes the directory `source`, in the layout of `config export`. */
function writeSource(stage: Stage, kb: number): void {
  for (const folder of ['documents', 'policies']) mkdirSync(stage.path(`source/${folder}`), { recursive: true });
  for (let i = 0; i < stage.size; i++) {
    writeFileSync(stage.path(`source/documents/d${i}.json`), documentOf(kb, i));
    writeFileSync(stage.path(`source/policies/d${i}.json`), JSON.stringify({ schema }));
  }
}

async function apply(stage: Stage, namespace: string): Promise<void> {
  await stage.cli('config', 'apply', 'source', '--namespace', namespace, '--timeout', '2m');
}

const manyDocuments = (kb: number, moreCases: readonly Case[] = []): Scenario => ({
  size: 20,
  unit: `documents of ${kb} KB with schemas`,
  prepare: async (stage) => {
    writeSource(stage, kb);
    await apply(stage, 'shop/');
  },
  cases: [
    ...moreCases,
    { name: 'cli config apply unchanged', work: 10, run: async (stage) => apply(stage, 'shop/') },
    {
      name: 'cli config export',
      work: 10,
      run: async (stage) => stage.cli('config', 'export', stage.freshName(), '--namespace', 'shop/'),
    },
    { name: 'cli config apply new', work: 10, run: async (stage) => apply(stage, `${stage.freshName()}/`) },
  ],
});

const amongDocuments: readonly Case[] = [
  command('config list --namespace shop/', 10),
  command('config get d1 --namespace shop/', 1),
  page('config', 10),
  {
    name: 'sdk setConfigs of one',
    work: 1,
    run: async ({ client }) => setConfigs(client.namespace('shop/'), [{ name: 'd1', text: documentOf(2, 1) }]),
  },
  {
    name: 'sdk config of each',
    work: 10,
    run: async ({ client, size }) => {
      const shop = client.namespace('shop/');
      await times(size, async (i) => (await shop.config(`d${i}`, anything)).close());
    },
  },
];

const largeDocument: Scenario = {
  size: 10,
  unit: 'KB in a document',
  prepare: async ({ client, size }) => {
    await updatePolicy(client, 'checked', () => ({ schema }), { initialText: documentOf(size, 0) });
    for (let version = 0; version < 20; version++)
      await setConfigs(client, [{ name: 'routes', text: documentOf(size, version) }]);
  },
  cases: [
    command('config history routes', 10),
    command('config diff routes', 10),
    command('config get routes', 10),
    {
      name: 'cli config apply of YAML',
      work: 10,
      script: async (stage, measure) => {
        const lines = listOf(stage.size * routesPerKb, (i) => `- path: /api/v1/r${i}\n  upstream: web-${i % 50}`);
        mkdirSync(stage.path('yaml/documents'), { recursive: true });
        writeFileSync(stage.path('yaml/documents/routes.yaml'), `routes:\n${lines.join('\n')}\n`);
        await measure(async () => stage.cli('config', 'apply', 'yaml', '--namespace', `${stage.freshName()}/`));
      },
    },
    {
      name: 'cli config schema --encrypt of a secret for every 2 KB',
      work: 10,
      script: async (stage, measure) => {
        const [name, fields] = [stage.freshName(), listOf(stage.size / 2, (i) => `password${i}`)];
        const withEach = (value: unknown): object => Object.fromEntries(fields.map((field) => [field, value]));
        const initialText = JSON.stringify(withEach('secret'));
        await updatePolicy(stage.client, name, () => ({ recipients: [recipient] }), { initialText });
        const properties = withEach({ type: 'string', writeOnly: true });
        writeFileSync(stage.path('schema.json'), JSON.stringify({ properties }));
        await measure(async () => stage.cli('config', 'schema', name, 'schema.json', '--encrypt'));
      },
    },
    { name: 'sdk listConfigHistory', work: 10, run: async ({ client }) => listConfigHistory(client, 'routes') },
    { name: 'sdk diffConfig', work: 10, run: async ({ client }) => diffConfig(client, 'routes') },
    { name: 'sdk config', work: 10, run: async ({ client }) => (await client.config('routes', anything)).close() },
    {
      name: 'sdk updateConfig with a schema',
      work: 10,
      run: async ({ client }) =>
        updateConfig<{ version: number }>(client, 'checked', (document) => void document.version++),
    },
  ],
};

export const documents: readonly Scenario[] = [manyDocuments(2, amongDocuments), manyDocuments(100), largeDocument];
