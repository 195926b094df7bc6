// Installs tarballs with each package manager, in a blank project and without overrides, and runs what was installed.
// The rehearsal of a release covers npm.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { connect } from '@conclave/client';
import { updatePolicy } from '@conclave/config';
import { Child } from '@conclave/harness/processes/child';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { installRuntimes, pack, run } from './install.ts';

const directory = temporaryDirectory();
let cluster: ProcessCluster;
let tarballs: ReadonlyMap<string, string>;

before(async () => {
  tarballs = pack(join(directory.path, 'tarballs'));
  cluster = await ProcessCluster.start({ members: 1 });
  Object.assign(process.env, cluster.environment);
});

after(async () => {
  await cluster?.[Symbol.asyncDispose]();
  directory[Symbol.dispose]();
});

interface PackageManager {
  /** The command that adds the packages that follow it. */
  readonly add: readonly string[];
  /** The command that runs the installed program that follows it. */
  readonly exec: readonly string[];
  /** Yarn keeps packages in zip files, which only its own `node` can import. */
  readonly node?: readonly string[];
}

const npx = (name: string, program: string): string[] => ['npx', '--yes', '--prefer-offline', '-p', name, program];
const pnpm = npx('pnpm@12.32.0', 'pnpm');
const yarn = npx('@yarnpkg/cli-dist@4.19.0', 'yarn');
// Yarn 1 caches a tarball by its version, so a shared cache would install the packages of an earlier run.
const yarnClassic = [...npx('yarn@1.22.22', 'yarn'), '--cache-folder', join(directory.path, 'yarn-cache')];
const { bun } = installRuntimes(join(directory.path, 'runtimes'));

const managers: Readonly<Record<string, PackageManager>> = {
  // pnpm fails if a dependency has an install script.
  pnpm: { add: [...pnpm, 'add', '--prefer-offline'], exec: [...pnpm, 'exec'] },
  Yarn: { add: [...yarn, 'add'], exec: [...yarn, 'run'], node: [...yarn, 'node'] },
  'Yarn 1': { add: [...yarnClassic, 'add'], exec: [...yarnClassic, '--silent', 'run'] },
  Bun: { add: [bun, 'add'], exec: [bun, 'run', '--silent'] },
};

function runIn(project: string, [program = '', ...args]: readonly string[]): string {
  return run(program, args, project);
}

function createProject(name: string): string {
  const project = join(directory.path, name.replaceAll(' ', '-'));
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), JSON.stringify({ name: 'blank', private: true, type: 'module' }));
  return project;
}

/** The package manager itself starts through npx, and this suite runs at a low priority. */
const readyTimeoutMs = 120_000;

const useSdk = `
  import { connect } from '@conclave/client';
  const client = await connect();
  await client.withLock('install', async () => client.put('installed', 'yes'));
  console.log((await client.get('installed')).text());
  await client.close();`;

/** The internals of the SDK refuse a client that another copy of the SDK has created. */
const useBindings = `
  import { inspectConfig } from '@conclave/config';
  import { createTestCluster } from '@conclave/testing';
  const cluster = await createTestCluster({ members: 1 });
  await inspectConfig(await cluster.connect(), 'limits');
  await cluster.close();`;

for (const [name, { add, exec, node = [process.execPath] }] of Object.entries(managers)) {
  const install = (project: string, ...packages: string[]): void =>
    void runIn(project, [...add, ...packages.map((which) => tarballs.get(which) ?? which)]);

  test(`${name} installs the SDK alone, and then its bindings`, () => {
    const project = createProject(`${name} sdk`);
    writeFileSync(join(project, 'sdk.js'), useSdk);
    writeFileSync(join(project, 'bindings.js'), useBindings);
    install(project, 'client');
    assert.equal(runIn(project, [...node, 'sdk.js']), 'yes\n');
    install(project, 'config', 'testing');
    runIn(project, [...node, 'bindings.js']);
  });

  test(`${name} installs the command line alone, which runs a member with its dashboard and validator`, async () => {
    const project = createProject(`${name} cli`);
    install(project, 'cli');
    const [program, ...args] = [...exec, 'conclave', 'dev', '--json', '--port', '0', '--members', '1'];
    await using dev = new Child(args, { program, cwd: project });
    const ready = JSON.parse(await dev.line(/"event":"ready"/, readyTimeoutMs)) as { readonly endpoints: string[] };
    const [endpoint = ''] = ready.endpoints;
    assert.match(await (await fetch(endpoint.replace('ws', 'http'))).text(), /<script type="module"/);
    await using client = await connect({ endpoints: [endpoint] });
    await updatePolicy(client, 'count', () => ({ schema: { type: 'integer' } }), { initialText: '1' });
    await assert.rejects(client.put('config/count', '"many"'), { code: 'POLICY_VIOLATION', message: /type "integer"/ });
    runIn(project, [...exec, 'conclave', 'snapshot', 'save', 'backup', '--endpoints', endpoint]);
  });
}
