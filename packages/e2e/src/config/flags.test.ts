// Runs docs/guides/flags.md in a namespace of a secured cluster, and its page in Chromium as a visitor.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { createNamespace } from '@conclave/admin-tasks';
import type { Client } from '@conclave/client';
import { createToken } from '@conclave/client/admin';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { Child } from '@conclave/harness/processes/child';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';
import { type BuildOptions, build, stop as stopEsbuild } from 'esbuild';
import { readNamedSamples } from '../packaging/samples.ts';

const namespace = 'shop/';
const timeoutMs = 30_000;
const maxProviderBytes = 49_000;

const guide = readFileSync(join(root, 'docs/guides/flags.md'), 'utf8');
const samples = readNamedSamples('docs/guides/flags.md');
const block = (language: string): string => new RegExp(`\`\`\`${language}\n([^]*?)\`\`\``).exec(guide)?.[1] ?? '';

let script = '';
const site = createServer((request, response) => {
  if (request.url === '/page.js') response.writeHead(200, { 'content-type': 'text/javascript' }).end(script);
  else {
    const headers = { 'content-type': 'text/html', 'content-security-policy': "script-src 'self'" };
    response.writeHead(200, headers).end('<!doctype html><script type="module" src="/page.js"></script>');
  }
});
let origin: string;
let cluster: SecureCluster;
/** An editor. */
let client: Client;
/** The environment of the application. */
let env: Readonly<Record<string, string>>;

before(async () => {
  await once(site.listen(0, '127.0.0.1'), 'listening');
  origin = `http://127.0.0.1:${(site.address() as AddressInfo).port}`;
  cluster = await SecureCluster.start({ member: { allowOrigins: [origin] } });
  await createNamespace(cluster.admin, namespace);
  const enroll = async (role: string): Promise<typeof cluster.environment> => {
    const path = join(cluster.directory.path, `${role}.token`);
    writeFileSync(path, (await createToken(cluster.admin, role, { roles: [role] })).token, { mode: 0o600 });
    return { ...cluster.environment, CONCLAVE_TOKEN_FILE: path };
  };
  env = await enroll('shop-app');
  const editor = await enroll('shop-editor');
  client = (await cluster.connect(readFileSync(editor.CONCLAVE_TOKEN_FILE, 'utf8'))).namespace(namespace);
  // From source, the validator can take longer to start than a command waits.
  await cluster.admin.put('conclave/policy/config/warm-up', '{"schema":true}');
  for (const [index, command] of block('sh').trim().split('\n').entries()) {
    const line = command.replace('conclave ', '').replace('node_modules/@conclave', join(root, 'packages'));
    const args = line.replace('"$(cat flags.json)"', 'FILE').split(' ');
    const { code, stderr } = await runConclave(
      args.map((arg) => (arg === 'FILE' ? block('json') : arg)),
      { env: { ...(index === 0 ? editor : cluster.environment), CONCLAVE_NAMESPACE: namespace } },
    );
    assert.equal(code, 0, stderr);
  }
});

after(async () => {
  site.close();
  await stopEsbuild();
  await cluster[Symbol.asyncDispose]();
});

function readSample(name: string, options: object = {}): string {
  return samples[name]?.replace('connect()', `connect(${JSON.stringify({ namespace, ...options })})`) ?? '';
}

function start(sample: string): Child {
  const options = ['--conditions=conclave-source', '--input-type=module-typescript'];
  return new Child([...options, '--eval', readSample(sample)], { cwd: import.meta.dirname, env });
}

async function bundle(contents: string, options: BuildOptions = {}): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents, loader: 'ts', resolveDir: import.meta.dirname },
    bundle: true,
    format: 'esm',
    minify: true,
    target: 'es2022',
    conditions: ['conclave-source', 'module'],
    ...options,
    write: false,
  });
  return outputFiles[0]?.text ?? '';
}

test('the server prints what the guide says, and exits', async () => {
  await using server = start('checkout.ts');
  assert.equal((await server.waitForExit(timeoutMs)).code, 0, server.output());
  assert.equal(server.lines.map(({ text }) => `${text}\n`).join(''), block('text'));
});

test('the schema that the guide stores refuses a mistake', async () => {
  await assert.rejects(client.put('config/flags', block('json').replace('targeting', 'targetting')), {
    code: 'POLICY_VIOLATION',
    message: /targetting/,
  });
});

test('the web provider stays small', async (context) => {
  const external = ['@conclave/client', '@openfeature/core', '@openfeature/web-sdk'];
  const bytes = gzipSync(await bundle("export * from '@conclave/openfeature/web';", { external }), { level: 9 }).length;
  context.diagnostic(`${bytes} bytes gzipped`);
  assert.ok(bytes <= maxProviderBytes, `${bytes} bytes gzipped, the limit is ${maxProviderBytes}`);
});

test('a page without unsafe-eval evaluates rules and follows a change', { skip: requires('chromium') }, async () => {
  const credentials = await cluster.tokenFor('visitor', `keys read ${namespace}config/web-flags`);
  script = await bundle(readSample('web/checkout.ts', { endpoints: cluster.endpoints, credentials }));
  await client.put('config/web-flags', block('json'));
  using profile = temporaryDirectory();
  await using browser = await openBrowser(profile.path, ['--ignore-certificate-errors']);
  const page = await browser.newPage();
  const errors = await collectPageErrors(page);
  await page.goto(origin);
  await page.getByText('New checkout').waitFor();
  await client.put('config/web-flags', block('json').replace('ENABLED', 'DISABLED'));
  await page.getByText('Old checkout').waitFor();
  // Now the rule reaches `fractional`.
  await client.put('config/web-flags', block('json').replace('@example.com', '@other').replace('90', '0'));
  await page.getByText('New checkout').waitFor();
  assert.deepEqual(errors, []);
});
