// Follows the guides for React and Next.js with the packed packages, real Next.js and a browser.
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';
import { context as createBundler, stop as stopEsbuild } from 'esbuild';
import type { Page } from 'playwright-core';
import { installLocked, pack, run } from './install.ts';
import { namedSamples, readNamedSamples } from './samples.ts';

type Environment = Readonly<Record<string, string>>;

const timeoutMs = 120_000;
const skip = requires('chromium', 'openssl');
const guide = readFileSync(join(root, 'docs/guides/nextjs.md'), 'utf8');
const [development = '', production = ''] = guide.split('\n## Go to production\n');

const directory = temporaryDirectory();
/** A subfolder, so that it finds React and Next.js in `directory`. */
const shop = join(directory.path, 'shop');

before(() => {
  installLocked('react-tools', directory.path);
  const tarballs = pack(join(shop, 'tarballs'));
  write({ 'package.json': '{}', ...namedSamples(development) });
  const packages = [...tarballs].filter(([name]) => name === 'client' || name === 'react').map(([, path]) => path);
  const options = ['--legacy-peer-deps', '--no-package-lock', '--prefer-offline', '--ignore-scripts', '--no-audit'];
  run('npm', ['install', ...packages, ...options], shop);
});

after(async () => {
  await stopEsbuild();
  directory[Symbol.dispose]();
});

function write(files: Readonly<Record<string, string>>): void {
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(shop, file)), { recursive: true });
    writeFileSync(join(shop, file), text);
  }
}

function next(env: Environment, ...args: string[]): Child {
  const program = join(directory.path, 'node_modules/next/dist/bin/next');
  return new Child([program, ...args], { cwd: shop, env: { ...env, NEXT_TELEMETRY_DISABLED: '1' } });
}

function startWorker(env: Environment): Child {
  return new Child(['worker.mts'], { cwd: shop, env });
}

async function succeeds(child: Child): Promise<void> {
  await using running = child;
  assert.equal((await running.waitForExit(timeoutMs)).code, 0, running.output());
}

async function openPage(context: TestContext): Promise<Page> {
  const profile = temporaryDirectory();
  const browser = await openBrowser(profile.path, ['--ignore-certificate-errors']);
  context.after(async () => browser.close().finally(() => profile[Symbol.dispose]()));
  browser.setDefaultTimeout(timeoutMs);
  return browser.newPage();
}

const download = async (url: string): Promise<string> => (await fetch(url)).text();

/** Waits until the HTML has the stored flag. On a busy machine, the first response may have the default. */
async function rendersSale(server: Child, url: string): Promise<void> {
  await server.line(/Ready in/, timeoutMs);
  const hasSale = async (): Promise<boolean> => (await download(url)).includes('<h1>Sale: $80</h1>');
  await waitFor(hasSale, timeoutMs, () => server.output(), 200);
}

test('the application in react.md type-checks, and does what the page says', { skip }, async (context) => {
  await using cluster = await ProcessCluster.start({ members: 1, allowOrigin: 'http://localhost:*' });
  await using client = await cluster.connect();
  const files = readNamedSamples('docs/guides/react.md');
  write({ ...files, 'src/main.tsx': `${files['src/main.tsx']}`.replace('ws://127.0.0.1:7401', cluster.endpoint(1)) });
  const options = ['--strict', '--noEmit', '--skipLibCheck', '--jsx', 'react-jsx', '--module', 'preserve'];
  run(join(root, 'node_modules/.bin/tsc'), ['--ignoreConfig', ...options, 'src/main.tsx'], shop);
  write({ 'public/index.html': '<div id="root"></div><script src="main.js"></script>' });
  const servedir = join(shop, 'public');
  const entryPoints = [join(shop, 'src/main.tsx')];
  const bundler = await createBundler({ entryPoints, outdir: servedir, bundle: true, jsx: 'automatic' });
  const { port } = await bundler.serve({ servedir, host: 'localhost', port: 0 });

  const page = await openPage(context);
  await page.goto(`http://localhost:${port}`);
  await page.getByText('config flags: there is no document').waitFor();
  await client.put('config/flags', '{"sale":true}');
  await page.getByText('Price: 80').waitFor();
  await page.getByRole('button').click();
  await page.getByText('Hello').waitFor();
});

test('under next dev, the flag is live, one worker leads, and ten edits leak nothing', { skip }, async (context) => {
  const [port] = await stablePorts(1);
  const url = `http://localhost:${port}`;
  await using cluster = await ProcessCluster.start({ members: 1, allowOrigin: url });
  const env = { ...cluster.environment, NEXT_PUBLIC_CONCLAVE_ENDPOINTS: cluster.endpoint(1) };
  const setSale = async (sale: boolean): Promise<void> => {
    await using client = await cluster.connect();
    await client.put('config/flags', JSON.stringify({ sale }));
  };
  const waitForUsage = async (connections: number, watches: number): Promise<void> => {
    const expected = [`conclave_client_connections ${connections}`, `conclave_watches ${watches}`];
    let found: string[] = [];
    const matches = async (): Promise<boolean> => {
      const metrics = await download(`${cluster.endpoint(1).replace('ws', 'http')}/metrics`);
      found = metrics.replaceAll(/\{.*\}/g, '').match(/^conclave_(client_connections|watches) .*/gm) ?? [];
      return expected.every((line) => found.includes(line));
    };
    await waitFor(matches, timeoutMs, () => found.join(), 100);
  };
  await setSale(true);
  await using server = next(env, 'dev', '--port', `${port}`);
  await rendersSale(server, url);
  await waitForUsage(1, 1);

  const page = await openPage(context);
  const errors = await collectPageErrors(page);
  await page.route('**/favicon.ico', async (route) => route.fulfill());
  await page.goto(url);
  await page.getByText('Flags: live').waitFor();
  await setSale(false);
  await page.getByText('Price: $100').waitFor();

  await using first = startWorker(env);
  await page.getByText(`worker ${first.pid}`).waitFor();
  await using second = startWorker(env);
  await second.line(/waiting/, timeoutMs);
  for (const worker of [first, second]) {
    await page.getByText(`worker ${worker.pid}`).waitFor();
    await worker.line(/^created invoice/, timeoutMs);
    worker.signal('SIGINT');
    await succeeds(worker);
  }

  // Each edit logs a line, which proves that the server has run the module again.
  const edited = ['lib/conclave.ts', 'lib/flags.ts', 'app/providers.tsx', 'lib/conclave.ts', 'app/shop.tsx'];
  for (const [edit, file] of [...edited, ...edited].entries()) {
    const line = `edit ${edit} is running`;
    appendFileSync(join(shop, file), `console.log('${line}');\n`);
    const hasRun = async (): Promise<boolean> =>
      (await download(url)).includes('Price: $100') && server.lines.some(({ text }) => text === line);
    await waitFor(hasRun, timeoutMs, () => server.output(), 200);
  }
  await setSale(true);
  await page.getByText('Sale: $80').waitFor();
  await waitForUsage(2, 3);
  assert.deepEqual(errors, []);
  await page.close();
  await waitForUsage(1, 1);
});

// `next build` takes as much CPU time as the rest of this file.
if (process.env['CONCLAVE_TEST_SOAK']) {
  test('after next build, a visitor can read the flag and the leader, and nothing else', { skip }, async (context) => {
    const [port] = await stablePorts(1);
    const url = `http://localhost:${port}`;
    await using cluster = await SecureCluster.start({ member: { allowOrigins: [url] } });
    await cluster.admin.put('config/flags', '{"sale":true}');
    write(namedSamples(guide));
    const command = [process.execPath, ...conclaveArguments([])].join(' ');
    const script = /```sh\n([^]*?)```/.exec(production)?.[1]?.replaceAll('npx conclave', command) ?? '';
    await succeeds(new Child(['-ec', script], { program: 'sh', cwd: shop, env: cluster.environment }));

    await succeeds(next({ NEXT_PUBLIC_CONCLAVE_ENDPOINTS: cluster.endpoints.join() }, 'build'));
    const env = {
      CONCLAVE_ENDPOINTS: cluster.endpoints.join(),
      CONCLAVE_CA: cluster.environment.CONCLAVE_CA,
      CONCLAVE_TOKEN: readFileSync(join(shop, 'shop.token'), 'utf8'),
      VISITOR_SIGNING_KEY: readFileSync(join(shop, 'web.key'), 'utf8'),
    };
    await using server = next(env, 'start', '--port', `${port}`);
    await using worker = startWorker(env);
    await rendersSale(server, url);

    const page = await openPage(context);
    await page.goto(url);
    await page.getByText(`worker ${worker.pid}`).waitFor();
    await worker.line(/^created invoice/, timeoutMs);
    await cluster.admin.put('config/flags', '{"sale":false}');
    await page.getByText('Price: $100').waitFor();

    const visitor = await cluster.connect(await (await fetch(`${url}/conclave-token`, { method: 'POST' })).text());
    await assert.rejects(visitor.get('invoices/last'), { code: 'PERMISSION_DENIED' });
    await assert.rejects(visitor.session(), { code: 'LIMIT_EXCEEDED' });
  });
}
