// Tests the public packages as users get them: packed, installed by npm, and used from a separate project.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { checkPackage, createPackageFromTarballData } from '@arethetypeswrong/core';
import { connect } from '@conclave/client';
import { inspectLock } from '@conclave/client/admin';
import { updatePolicy } from '@conclave/config';
import { openBrowser } from '@conclave/harness/processes/browser';
import { Child } from '@conclave/harness/processes/child';
import { killIfRunning } from '@conclave/harness/processes/family';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';
import { build as esbuild, stop as stopEsbuild } from 'esbuild';
import { publint } from 'publint';
import { formatMessage } from 'publint/utils';
import { build, createServer, type Rollup } from 'vite';
import { applicationTests } from './application-tests.ts';
import { installConsumerTools, installPacked, publicPackages, run } from './install.ts';
import { readNamedSamples } from './samples.ts';

const readyTimeoutMs = 60_000;

const directory = temporaryDirectory();
/** A subfolder, so that it finds the tools that are installed in `directory`. */
const project = join(directory.path, 'project');
let cluster: Child | undefined;
let endpoints: readonly string[];

before(async () => {
  installConsumerTools(directory.path);
  installPacked(project);
  cluster = npx('dev', '--json', '--port', '0', '--members', '1');
  ({ endpoints } = JSON.parse(await cluster.line(/"event":"ready"/, readyTimeoutMs)) as { endpoints: string[] });
  process.env['CONCLAVE_ENDPOINTS'] = endpoints.join();
});

after(async () => {
  await stopEsbuild();
  await cluster?.[Symbol.asyncDispose]();
  directory[Symbol.dispose]();
});

function npx(...args: string[]): Child {
  return new Child(['conclave', ...args], { program: 'npx', cwd: project });
}

const installed = (name: string): string => join(project, 'node_modules/@conclave', name);
const entriesOf = (name: string): string[] => {
  const { exports } = JSON.parse(readFileSync(join(installed(name), 'package.json'), 'utf8')) as {
    readonly exports: object;
  };
  const paths = Object.keys(exports).filter((path) => !path.endsWith('.json') && path !== './*.ts');
  return paths.map((path) => `@conclave/${name}${path.slice(1)}`);
};

test('npx conclave dev starts a cluster, and plain JavaScript uses it', () => {
  const program = `
    import { connect } from '@conclave/client';
    const client = await connect();
    const lock = await client.lock('deploy');
    const { ok } = await client.txn({ if: [lock.guard()], then: [{ put: 'release', value: '1.0.7' }] });
    console.log(ok, (await client.get('release')).text());
    await client.close();`;
  writeFileSync(join(project, 'plain.js'), program);
  assert.equal(run(process.execPath, ['plain.js'], project), 'true 1.0.7\n');
});

test('an installed member checks a document with the installed schema of flags', async () => {
  const schema = JSON.parse(readFileSync(join(installed('openfeature'), 'flags.schema.json'), 'utf8'));
  await using client = await connect();
  await updatePolicy(client, 'features', () => ({ schema }), { initialText: '{"flags":{}}' });
  await assert.rejects(client.put('config/features', '{}'), { code: 'POLICY_VIOLATION', message: /flags/ });
});

test('a stack trace names the original functions, and with source maps their TypeScript files', () => {
  const program = `(await import('@conclave/client')).connect({ endpoint: 1 }).catch(({ stack }) => console.log(stack));`;
  const trace = (...flags: string[]): string =>
    run(process.execPath, [...flags, '--input-type=module', '--eval', program], project);
  assert.match(trace(), /at checkOptions .*client\/bundle\//);
  assert.match(trace('--enable-source-maps'), /at checkOptions .*formats\/src\/arguments\/rules\.ts:\d+/);
});

test('every entry point of every package can be imported and required', () => {
  const entries = publicPackages.flatMap(entriesOf);
  assert.ok(entries.includes('@conclave/testing'), entries.join());
  const program = `for (const entry of ${JSON.stringify(entries)}) if (Object.keys(await import(entry)).length === 0) throw new Error(entry);`;
  writeFileSync(join(project, 'entries.js'), program);
  run(process.execPath, ['entries.js'], project);
  run(process.execPath, ['--eval', `for (const entry of ${JSON.stringify(entries)}) require(entry);`], project);
  const isShared = `import('@conclave/client').then(({ connect }) => console.log(connect === require('@conclave/client').connect))`;
  assert.equal(run(process.execPath, ['--eval', isShared], project), 'true\n');
});

test('no entry point of the SDK loads the elliptic curve, which only addMember needs', () => {
  const program = `
    const session = new (require('node:inspector').Session)();
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => console.log(params.url));
    for (const entry of ${JSON.stringify(entriesOf('client'))}) require(entry);
    session.post('Debugger.enable');`;
  const loaded = run(process.execPath, ['--eval', program], project);
  assert.match(loaded, /client\/bundle\/admin\.js/);
  assert.doesNotMatch(loaded, /@noble\/curves/);
});

/**
 * Writes the code samples of the docs into the project, and returns the files of those that use the SDK. Each page gets
 * a folder, in which a first line such as `// name.ts` sets the file name.
 */
function writeSamples(): string[] {
  const pages = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.md') && !name.startsWith('reference/sdk/'),
  );
  const readmes = ['README.md', 'packages/client/README.md', 'packages/openfeature/README.md'];
  return [...readmes, ...pages.map((name) => `docs/${name}`)].flatMap((page) => {
    const blocks = [
      ...readFileSync(join(root, page), 'utf8').matchAll(/```ts\n(?:\/\/ (?<file>\S+\.ts)\n)?(?<code>[^]*?)```/g),
    ];
    return blocks.flatMap(({ groups }, block) => {
      const { code = '', file = `example-${block}.ts` } = groups ?? {};
      const path = join(project, 'samples', page, file);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, code);
      return code.includes("from '@conclave/client") ? [path] : [];
    });
  });
}

test('the packages type-check with node16 and bundler resolution, and so do the samples in the docs', () => {
  const entries = publicPackages.flatMap(entriesOf);
  const uses = `
    import { connect, type StandardSchema } from '@conclave/client';
    export async function perSecond(schema: StandardSchema<{ perSecond: number }>): Promise<number> {
      await using client = await connect({ endpoints: ['ws://127.0.0.1:7401'] });
      const { results } = await client.txn({ then: [{ get: 'k' }, { put: 'k', value: 'v' }] });
      const found: string | undefined = results[0]?.text();
      const limits = await client.config('limits', schema);
      return limits.value.perSecond + (found?.length ?? 0);
    }`;
  const imports = entries.map((entry, i) => `import * as entry${i} from '${entry}';`);
  const all = `${imports.join('\n')}\nexport const entries = [${entries.map((_, i) => `entry${i}`).join()}];`;
  writeFileSync(join(project, 'uses.ts'), uses);
  writeFileSync(join(project, 'all.ts'), all);
  const common = {
    strict: true,
    noEmit: true,
    skipLibCheck: false,
    allowImportingTsExtensions: true,
    target: 'es2022',
    lib: ['es2023', 'esnext.disposable', 'dom'],
  };
  const projects = {
    node16: {
      module: 'node16',
      types: ['node'],
      typeRoots: [join(root, 'node_modules/@types')],
      paths: { 'drizzle-orm/*': [join(root, 'packages/e2e/node_modules/drizzle-orm/*/index.d.ts')] },
      files: ['uses.ts', 'all.ts', ...new Set(writeSamples())],
    },
    bundler: { module: 'esnext', moduleResolution: 'bundler', types: [], files: ['uses.ts'] },
  };
  for (const [name, { files, ...options }] of Object.entries(projects)) {
    const config = `tsconfig.${name}.json`;
    writeFileSync(join(project, config), JSON.stringify({ compilerOptions: { ...common, ...options }, files }));
    const { signal, stderr, stdout } = spawnSync(join(root, 'node_modules/.bin/tsc'), ['--project', config], {
      cwd: project,
      encoding: 'utf8',
    });
    assert.deepEqual({ signal, stderr }, { signal: null, stderr: '' });
    // The declarations of OpenFeature and Drizzle have errors of their own.
    assert.equal(stdout.replaceAll(/^\S*node_modules\/(@openfeature\/server-sdk|drizzle-orm)\/.*\n( .*\n)*/gm, ''), '');
  }
});

test('Vite bundles the whole client into one file', async () => {
  writeFileSync(join(project, 'page.js'), `export * from '@conclave/client';`);
  const built = (await build({
    root: project,
    logLevel: 'error',
    build: { write: false, rollupOptions: { input: 'page.js', preserveEntrySignatures: 'strict' } },
  })) as Rollup.RollupOutput;
  assert.equal(built.output.length, 1);
});

test('every package contains the license', () => {
  for (const name of publicPackages) assert.ok(readdirSync(installed(name)).includes('LICENSE'), `${name} lacks it`);
});

test('no package contains a test or a test helper', () => {
  const found = publicPackages.flatMap((name) =>
    readdirSync(installed(name), { recursive: true, encoding: 'utf8' })
      .filter((path) => !path.startsWith('node_modules') && /^testing\/|\.(test|process)\./.test(path))
      .map((path) => `${name}/${path}`),
  );
  assert.deepEqual(found, []);
});

test('publint finds nothing in any package, and attw nothing in the client', async () => {
  for (const name of publicPackages) {
    const manifest = JSON.parse(readFileSync(join(installed(name), 'package.json'), 'utf8')) as Record<string, unknown>;
    const { messages } = await publint({ pkgDir: installed(name), pack: false });
    const found = messages.map((message) => `${name}: ${formatMessage(message, manifest, { color: false })}`);
    assert.deepEqual(found, []);
  }
  const tarballs = join(project, 'tarballs');
  const tarball = readdirSync(tarballs).find((file) => file.startsWith('conclave-client-')) ?? '';
  const checked = await checkPackage(createPackageFromTarballData(readFileSync(join(tarballs, tarball))));
  assert.ok(checked.types !== false, 'it has types');
  // attw assumes Node.js 16, which cannot require an ES module. The tests below compile and run CommonJS projects.
  // It also tries the resolution `node10`, which TypeScript no longer has.
  const problems = checked.problems.filter(
    (problem) =>
      problem.kind !== 'CJSResolvesToESM' && !(problem.kind === 'NoResolution' && problem.resolutionKind === 'node10'),
  );
  assert.deepEqual(problems, []);
});

/** Creates a folder of the project with its own module type, and returns its path. */
function createApp(name: string, type: 'module' | 'commonjs', files: Readonly<Record<string, string>>): string {
  const folder = join(project, name);
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ type }));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  return folder;
}

const tool = (name: string): string => join(directory.path, 'node_modules/.bin', name);

/** Uses every public entry point of the SDK, against the real cluster and an in-memory one. */
const application = `
  import { type Client, ConclaveError, connect, grantLease } from '@conclave/client';
  import { fileCache } from '@conclave/client/file-cache';
  import { listKeyHistory } from '@conclave/client/admin';
  import { once } from '@conclave/client/jobs';
  import { createTestCluster } from '@conclave/testing';

  async function use(client: Client): Promise<string | undefined> {
    await client.withLock('tools', async () => client.put('config/tools', '1'));
    await once(client, 'tools', () => 1);
    await listKeyHistory(client, 'config/tools');
    const error = await grantLease(client, { ttlMs: -1 }).catch((cause: unknown) => cause);
    if (!(error instanceof ConclaveError)) throw new Error('the SDK was loaded twice');
    return (await client.get('config/tools'))?.text();
  }

  export async function main(): Promise<string> {
    await using client = await connect();
    const cluster = await createTestCluster({ members: 1 });
    const inMemory = await use(await cluster.process().connect());
    await cluster.close();
    return \`\${await use(client)} \${inMemory} \${await fileCache('missing').load()}\`;
  }`;
const expected = '1 1 null';
const programFiles = { 'main.ts': `${application}\nvoid main().then(console.log);` };

for (const type of ['module', 'commonjs'] as const) {
  test(`TypeScript compiles a ${type} project, and it runs`, () => {
    const app = createApp(`tsc-${type}`, type, programFiles);
    const options = ['--strict', '--target', 'es2022', '--lib', 'es2022', '--types', 'node', '--module', 'nodenext'];
    // An earlier test has checked the declaration files.
    run(tool('tsc'), [...options, '--skipLibCheck', 'main.ts'], app);
    assert.equal(run(process.execPath, ['main.js'], app).trim(), expected);
  });

  test(`tsx runs a ${type} project`, () => {
    const app = createApp(`tsx-${type}`, type, programFiles);
    assert.equal(run(process.execPath, ['--import', import.meta.resolve('tsx'), 'main.ts'], app).trim(), expected);
  });
}

for (const [format, file] of [
  ['cjs', 'bundle.cjs'],
  ['esm', 'bundle.mjs'],
] as const) {
  test(`an esbuild bundle for Node.js in ${format} format runs without node_modules`, async () => {
    const app = createApp(`esbuild-${format}`, 'module', programFiles);
    using empty = temporaryDirectory();
    const { warnings } = await esbuild({
      entryPoints: [join(app, 'main.ts')],
      outfile: join(empty.path, file),
      bundle: true,
      platform: 'node',
      target: 'node26',
      format,
    });
    assert.deepEqual(warnings, []);
    assert.equal(run(process.execPath, [file], empty.path).trim(), expected);
  });
}

test('Vitest needs no configuration, under Node.js, jsdom and happy-dom', () => {
  run(tool('vitest'), ['run'], createApp('vitest', 'module', applicationTests('vitest', 'node', 'jsdom', 'happy-dom')));
});

test('Jest needs no configuration, under Node.js and jsdom', () => {
  const cache = `--cacheDirectory=${join(directory.path, 'jest-cache')}`;
  run(tool('jest'), [cache, '--runInBand'], createApp('jest', 'commonjs', applicationTests('jest', 'node', 'jsdom')));
});

test('if fake timers are installed before the import, connect says so', () => {
  const program = `
    (await import('node:test')).mock.timers.enable();
    console.warn = console.log;
    void (await import('@conclave/client')).connect();`;
  const output = run(process.execPath, ['--input-type=module', '--eval', program], project);
  assert.match(output, /fake timers were installed before the SDK was loaded/);
});

test('the docs name the versions of the tools and runtimes that are tested', () => {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const pins = read('packages/e2e/consumer-tools/package.json') + read('packages/e2e/runtimes/package.json');
  const patterns = {
    TypeScript: /"typescript": "(\d+\.\d+)/,
    Bun: /"bun": "(\d+\.\d+)/,
    Deno: /"deno": "(\d+\.\d+)/,
    Jest: /"jest": "(\d+)/,
    Vitest: /"vitest": "(\d+)/,
  };
  for (const [name, pattern] of Object.entries(patterns)) {
    const row = `| ${name} | ${pattern.exec(pins)?.[1]} |`;
    assert.ok(read('docs/guides/runtimes.md').includes(row), `runtimes.md lacks ${row}`);
  }
});

test('the CLI, the npm scripts and the SDK name the Node.js version that they need', () => {
  const runAs = (version: string, ...args: string[]): string => {
    const preload = `data:text/javascript,Object.defineProperty(process.versions,'node',{value:'${version}'})`;
    return run(process.execPath, ['--import', preload, ...args], project);
  };
  const message = /needs Node\.js 26 or later/;
  const cli = [join(installed('cli'), 'bin/conclave.js'), 'version'];
  const sdk = ['--input-type=module', '--eval', 'import "@conclave/client"'];
  for (const args of [cli, sdk, [join(root, 'packages/tooling/bin/prepare.mjs')]]) {
    for (const version of ['20.20.2', '24.17.0', '25.9.0']) assert.throws(() => runAs(version, ...args), message);
  }
});

async function waitUntilGone(child: Child): Promise<void> {
  await waitFor(
    () => child.runningPids.length === 0,
    readyTimeoutMs,
    () => child.output(),
  );
}

for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
  test(`${signal} to npx removes a waiter, stops a command that ignores SIGTERM, and releases the lock`, async () => {
    await using client = await connect();
    const script = 'trap "echo terminated" TERM; echo started; while :; do sleep 1; done';
    await using holder = npx('lock', signal, '--ttl', '5m', '--kill-after', '1s', '--', 'sh', '-c', script);
    await holder.line(/^started$/, readyTimeoutMs);
    await using waiter = npx('lock', signal, '--ttl', '5m', '--', 'true');
    await waitFor(
      async () => (await inspectLock(client, signal))?.waiting === 1,
      readyTimeoutMs,
      () => waiter.output(),
    );
    for (const child of [waiter, holder]) {
      process.kill(child.pid, signal);
      // Where sh is bash, SIGTERM reaches the command, and npx waits for it.
      if (child === holder) await holder.line(/^terminated$/, readyTimeoutMs).then(() => killIfRunning(holder.pid));
      await waitUntilGone(child);
    }
    assert.notEqual(await client.tryLock(signal), null);
  });
}

test('a command that was started in the background outlives npm, and keeps its umask', async () => {
  const script = (name: string, launcher: string): string =>
    `umask 022; nohup ${launcher} lock ${name} -- sh job.sh ${name} & until [ -e ${name} ]; do sleep 0.1; done`;
  const scripts = { direct: script('direct', 'conclave'), nested: 'sh nested.sh', npx: script('npx', 'npx conclave') };
  const app = createApp('background', 'module', {
    'package.json': JSON.stringify({ scripts }),
    'nested.sh': script('nested', 'conclave'),
    // The last pause spans several checks of the launcher.
    'job.sh': 'touch "$1"; until [ -e "$1.exited" ]; do sleep 0.1; done; sleep 1; echo "survived $(umask)"',
  });
  await Promise.all(
    Object.keys(scripts).map(async (name) => {
      await using shell = new Child(['-c', `npm run ${name}; touch ${name}.exited`], { program: 'sh', cwd: app });
      await shell.line(/^survived 0022$/, readyTimeoutMs);
    }),
  );
});

test('on SIGTERM, the Fastify server in servers.md hands over at once, finishes its request, and exits', async () => {
  const cwd = createApp('fastify', 'module', readNamedSamples('docs/guides/servers.md'));
  const start = (): Child => new Child(['server.ts'], { cwd, env: { PORT: '0' } });
  await using client = await connect();
  await using first = start();
  const url = /http:[^"]+/.exec(await first.line(/listening at http:\/\/127/, readyTimeoutMs))?.[0];
  const headers = { 'content-type': 'application/json' };
  assert.equal((await fetch(`${url}/orders/1`, { method: 'PUT', headers, body: '{}' })).status, 200);
  await first.line(/shipped orders\/1/, readyTimeoutMs);
  await using second = start();
  const election = client.election('shipping');
  const standby = await waitFor(
    async () => (await election.candidates())[0],
    readyTimeoutMs,
    () => second.output(),
  );

  // This request stays in flight on a keep-alive connection until its body ends.
  const slow = request(`${url}/orders/2`, { method: 'PUT', headers });
  slow.write('{');
  await first.line(/orders\/2.*incoming request/, readyTimeoutMs);
  first.signal('SIGTERM');
  await waitFor(
    async () => (await election.leader())?.session === standby.session,
    readyTimeoutMs,
    () => first.output(),
  );
  const [response] = (await once(slow.end('}'), 'response')) as [IncomingMessage];
  assert.deepEqual([response.resume().statusCode, response.headers.connection], [200, 'close']);
  assert.equal((await first.waitForExit(readyTimeoutMs)).code, 0, first.output());
  assert.doesNotMatch(first.output(), /"level":50/);
  await second.line(/shipped orders\/2/, readyTimeoutMs);
});

/** Runs the shell blocks of a guide that contain `part`, in order. */
function runCommands(guide: string, part: string, cwd: string): string {
  const blocks = readFileSync(join(root, guide), 'utf8').match(/(?<=```sh\n)[^`]*/g) ?? [];
  const script = blocks
    .filter((block) => block.includes(part))
    .join('')
    .replaceAll('npx conclave', `'${join(project, 'node_modules/.bin/conclave')}'`)
    .replaceAll('# Exits with 1.', '&& exit 2 || test $? = 1');
  assert.notEqual(script, '', `${guide} has no command with ${part}`);
  return run('sh', ['-ec', script], cwd);
}

test('the programs in getting-started.md do what the page says', async () => {
  const guide = 'docs/guides/getting-started.md';
  const shop = createApp('shop', 'module', readNamedSamples(guide));
  const start = (file: string): Child => new Child([file], { cwd: shop });
  assert.equal(run(process.execPath, ['hello.ts'], shop), 'hello\n');

  await using paused = start('deploy.ts');
  await paused.line(/^deploying with fence \d+$/, readyTimeoutMs);
  paused.signal('SIGSTOP');
  await using deploy = start('deploy.ts');

  await using leader = start('billing.ts');
  await leader.line(/^created invoice 1$/, readyTimeoutMs);
  await using successor = start('billing.ts');
  await successor.line(/^waiting/, readyTimeoutMs);
  await leader.kill();

  await using report = start('report.ts');
  await report.line(/^sending the report$/, readyTimeoutMs);
  report.signal('SIGINT');
  assert.equal((await report.waitForExit(readyTimeoutMs)).code, 0, report.output());

  runCommands(guide, 'config policy', shop);
  await using first = start('api.ts');
  await using second = start('api.ts');
  const apis = [first, second];
  for (const api of apis) await api.line(/^started with the limit 100$/, readyTimeoutMs);
  assert.match(runCommands(guide, '--wait', shop), /completed.*rolled-back at step 1 of 2/s);
  for (const api of apis) api.signal('SIGINT');
  for (const api of apis) assert.equal((await api.waitForExit(readyTimeoutMs)).code, 0, api.output());
  const limits = apis.map(({ lines }) => lines.flatMap(({ text }) => /(?<=is now )\d+/.exec(text) ?? []).join());
  assert.match(limits.toSorted().join(' and '), /^200 and 200,5000(,200)?$/);

  await deploy.line(/^written: true$/, readyTimeoutMs);
  paused.signal('SIGCONT');
  assert.equal((await paused.waitForExit(readyTimeoutMs)).code, 1, paused.output());
  assert.match(paused.output(), /LOCK_LOST/);

  const invoice = await successor.line(/^created invoice/, readyTimeoutMs);
  assert.ok(!leader.lines.some(({ text }) => text === invoice), `both instances ${invoice}`);
});

test('the page in browser.md follows changes, and Vite serves no token', {
  skip: requires('chromium'),
}, async (context) => {
  const guide = 'docs/guides/browser.md';
  const files = readNamedSamples(guide);
  const status = files['web/status.ts']?.replace('connect()', `connect(${JSON.stringify({ endpoints })})`) ?? '';
  const app = createApp('status', 'module', { ...files, 'web/status.ts': status, 'admin.token': 'secret' });
  const vite = await createServer({ root: join(app, 'web'), logLevel: 'error', server: { port: 0 } });
  context.after(async () => vite.close());
  await vite.listen();
  assert.equal((await fetch(`${vite.resolvedUrls?.local[0]}@fs${app}/admin.token`)).status, 403);
  await using browser = await openBrowser(join(directory.path, 'profile'));
  const page = await browser.newPage();
  await page.goto(vite.resolvedUrls?.local[0] ?? '');
  await page.getByText('sale: false, instances: 0').waitFor();
  runCommands(guide, 'config set', app);
  await page.getByText('sale: true, instances: 1').waitFor();
});
