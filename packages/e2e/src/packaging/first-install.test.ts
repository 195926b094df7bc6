// Follows the install commands of the README and of installing.md, as a new user in empty folders.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { programPath, requires } from '@conclave/harness/processes/requires';
import { root } from '@conclave/tooling/workspace';
import { publicPackages, version } from './install.ts';
import { NewUser, timeoutMs } from './new-user.ts';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const readme = read('README.md');
const guide = read('docs/guides/installing.md');

/** Returns the first line of the page that starts with `prefix`, with the URL of the user's repository. */
function documented(page: string, prefix: string, user: NewUser): string {
  const line = page.split('\n').find((text) => text.startsWith(prefix)) ?? assert.fail(`no line starts with ${prefix}`);
  return line.replace(/https:\S+\.git/, `file://${user.repository}`);
}

async function install(context: TestContext, user: NewUser, line: string, folder: string): Promise<void> {
  const startMs = performance.now();
  await user.run(line, folder);
  context.diagnostic(`the install took ${((performance.now() - startMs) / 1000).toFixed(1)} s`);
}

/** Starts a cluster with `command`, and checks its dashboard. Runs `program` against it, if there is one. */
async function useCluster(user: NewUser, folder: string, command: string, program?: string): Promise<void> {
  await using dev = user.start(`${command} --json --port 0`, folder);
  const { endpoints } = JSON.parse(await dev.line(/"event":"ready"/, timeoutMs)) as { readonly endpoints: string[] };
  const dashboard = endpoints[0]?.replace('ws', 'http') ?? '';
  const script = /<script type="module"[^>]* src="([^"]+)"/.exec(await (await fetch(dashboard)).text())?.[1];
  const response = await fetch(new URL(script ?? assert.fail('the dashboard has no script'), dashboard));
  assert.match(await response.text(), /Overview/);
  if (program === undefined) return;
  const output = await user.run(`CONCLAVE_ENDPOINTS=${endpoints.join()} ${program}`, folder);
  assert.match(output, /^release written: true, fence \d+$/);
}

async function runFirstProgram(user: NewUser, project: string): Promise<void> {
  writeFileSync(join(project, 'deploy.mts'), /(?<=```ts\n)[^]*?(?=```)/.exec(readme)?.[0] ?? '');
  await useCluster(user, project, 'npx conclave dev', 'node deploy.mts');
  // The help loads every command, and so fails if one of them needs a package that is not installed.
  await user.run('npx conclave help', project);
}

/** The internals of the SDK refuse a client that another copy of the SDK has created. */
const useAllPackages = `
  import { connect } from '@conclave/client';
  import { listKeyHistory } from '@conclave/client/admin';
  import { fileCache } from '@conclave/client/file-cache';
  import { once } from '@conclave/client/jobs';
  import { inspectConfig } from '@conclave/config';
  import * as openfeature from '@conclave/openfeature/server';
  import * as react from '@conclave/react';
  import { createTestCluster } from '@conclave/testing';

  // @ts-expect-error -- The types must be the real ones, and not any.
  export const misuse = async () => connect({ endpoints: 1 });
  export const loaded = [fileCache, openfeature, react];

  void createTestCluster({ members: 1 }).then(async (cluster) => {
    const client = await cluster.connect();
    await client.put('config/limits', '1');
    await once(client, 'install', () => 1);
    await listKeyHistory(client, 'config/limits');
    await inspectConfig(client, 'limits');
    console.log((await client.get('config/limits'))?.text());
    await cluster.close();
  });`;

/** The third-party packages that `useAllPackages` needs. */
const libraries = '@openfeature/server-sdk@1 @types/react@19 @types/node@26';

async function runAllPackages(user: NewUser, project: string): Promise<void> {
  for (const file of ['all.mts', 'all.cts']) writeFileSync(join(project, file), useAllPackages);
  const tsc = `npx --yes --package typescript@7 tsc --strict --target es2022 --lib es2023,esnext.disposable,dom`;
  await user.run(`${tsc} --skipLibCheck --types node --module nodenext all.mts all.cts`, project);
  for (const file of ['all.mjs', 'all.cjs']) assert.equal(await user.run(`node ${file}`, project), '1');
}

describe('a new user', { skip: requires('linux', 'git', 'setpriv', 'node26') }, () => {
  let user: NewUser;
  let gitProject: string;

  before(() => {
    user = new NewUser(programPath('node26') ?? 'node26');
  });
  after(() => user?.[Symbol.dispose]());

  test("runs the README's commands as they are printed, and then its first program", async (context) => {
    const [clone, project] = [join(user.home, 'conclave'), join(user.home, 'shop')];
    assert.match(await user.run('id -u; node --version', user.home), /^[1-9]\d*\nv26\./);
    await user.run(`git clone ${user.repository} ${clone}`, user.home);
    const [first = '', second = ''] = readme.match(/(?<=```sh\n)[^]*?(?=```)/g) ?? [];
    assert.match(first, /^npm start +#.*\nnpm test +#.*\n$/);
    await install(context, user, second, clone);
    await runFirstProgram(user, project);
  });

  test('installs all packages with pnpm, and installs them again from the lockfile', async (context) => {
    const project = await user.createFolder('with-pnpm');
    const pnpm = `npx --yes ${JSON.parse(read('package.json')).packageManager}`;
    await user.run('npm init --yes; cp -r ../tarballs vendor', project);
    await install(context, user, documented(guide, 'pnpm add', user).replace('pnpm', pnpm), project);
    await user.run(`${pnpm} add ${libraries}; rm -r node_modules; ${pnpm} install --frozen-lockfile`, project);
    await runFirstProgram(user, project);
    await runAllPackages(user, project);
  });

  test("installs from Git, starts a cluster and runs the README's first program", async (context) => {
    gitProject = await user.createFolder('git');
    await install(context, user, documented(guide, 'npm install @conclave/client@git+', user), gitProject);
    await runFirstProgram(user, gitProject);
  });

  test('adds the other packages, which share the SDK from Git in ES modules and CommonJS, with types', async () => {
    const others = publicPackages.filter((name) => name !== 'client' && name !== 'cli');
    await user.run(`npm install ${others.map((name) => user.tarballs.get(name)).join(' ')} ${libraries}`, gitProject);
    assert.match(await user.run('npm ls @conclave/client', gitProject), /\(git\+file:\S+#[\da-f]{40}\)/);
    await runAllPackages(user, gitProject);
  });

  test('is refused the Git URL under the name of another package', async () => {
    const line = `npm install @conclave/config@git+file://${user.repository}`;
    await assert.rejects(user.run(line, await user.createFolder('misnamed')), /and not @conclave\/config\./);
  });

  test('installs the bare URL, which gives the command', async () => {
    const project = await user.createFolder('bare');
    await user.run(`npm install git+file://${user.repository}`, project);
    assert.equal(await user.run('npx --no conclave version', project), version);
  });

  test('installs the command globally, and is told if --install-links is missing', async () => {
    const line = documented(guide, 'npm install --global', user);
    await assert.rejects(user.run(line.replace(' --install-links', ''), user.home), /needs --install-links/);
    await user.run(line, user.home);
    await useCluster(user, await user.createFolder('global'), 'conclave dev --members 1');
  });

  test('runs npm install in a clone, before and after npm start, and the clone stays clean', async () => {
    const clone = join(user.home, 'clone');
    const example = 'node docs/examples/ten-lines.ts';
    await user.run(`git clone ${user.repository} ${clone}`, user.home);
    await user.run('npm install', clone);
    await useCluster(user, clone, 'npm start -- --members 1', example);
    await user.run('npm install', clone);
    assert.equal(await user.run('npx --no conclave version', clone), version);
    await user.run('npm run test:only -- workspace/tidy', clone);
    // Without the `prepare` script, the next npm script has to bring back pnpm's links.
    await user.run('npm install --ignore-scripts', clone);
    await useCluster(user, clone, 'npm start -- --members 1', example);
    assert.equal(await user.run('git status --porcelain', clone), '');
  });
});
