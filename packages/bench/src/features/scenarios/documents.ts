import { mkdirSync, writeFileSync } from 'node:fs';
import { setConfigs } from '@conclave/config';
import { command, listOf, type Scenario } from '../scenario.ts';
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

const manyDocuments = (kb: number): Scenario => ({
  size: 20,
  unit: `documents of ${kb} KB with schemas`,
  prepare: async (stage) => {
    writeSource(stage, kb);
    await apply(stage, 'shop/');
  },
  cases: [
    { name: 'cli config apply unchanged', work: 10, run: async (stage) => apply(stage, 'shop/') },
    {
      name: 'cli config export',
      work: 10,
      run: async (stage) => stage.cli('config', 'export', stage.freshName(), '--namespace', 'shop/'),
    },
    { name: 'cli config apply new', work: 10, run: async (stage) => apply(stage, `${stage.freshName()}/`) },
  ],
});

const largeDocument: Scenario = {
  size: 10,
  unit: 'KB in a document',
  prepare: async ({ client, size }) => {
    for (let version = 0; version < 20; version++)
      await setConfigs(client, [{ name: 'routes', text: documentOf(size, version) }]);
  },
  cases: [command('config history routes', 10)],
};

export const documents: readonly Scenario[] = [manyDocuments(2), manyDocuments(100), largeDocument];
