// Runs the packed SDK on the newest Node.js, Deno, Bun and workerd, against real members.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { readOutput } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { createAuthority } from '@conclave/server';
import { installRuntimes, pack, run } from './install.ts';
import type { TourOptions } from './runtime-tour.ts';
import { readNamedSamples } from './samples.ts';

const directory = temporaryDirectory();
const project = join(directory.path, 'project');
let programs: ReturnType<typeof installRuntimes>;
let plain: ProcessCluster;
let secure: SecureCluster;

const files = {
  ...readNamedSamples('docs/guides/runtimes.md'),
  'package.json': JSON.stringify({ private: true, type: 'module' }),
  'main.ts': `
    import { tour } from './tour.ts';
    console.log(JSON.stringify(await tour(JSON.parse(process.argv[2]))));`,
  'routes.ts': `
    import { tour } from './tour.ts';
    import recipe from './worker.ts';
    export default {
      async fetch(request, env) {
        if (request.url.endsWith('/recipe')) return recipe.fetch(request, env);
        return Response.json(await tour(await request.json()));
      },
    };`,
};

before(async () => {
  programs = installRuntimes(join(directory.path, 'runtimes'));
  mkdirSync(project);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(project, name), text);
  copyFileSync(join(import.meta.dirname, 'runtime-tour.ts'), join(project, 'tour.ts'));
  const tarball = pack(join(directory.path, 'tarballs')).get('client') ?? '';
  run('npm', ['install', tarball, '--prefer-offline', '--no-audit', '--no-fund'], project);
  plain = await ProcessCluster.start({ members: 1, proxied: 'everything' });
  secure = await SecureCluster.start();
});

after(async () => {
  await plain?.[Symbol.asyncDispose]();
  await secure?.[Symbol.asyncDispose]();
  directory[Symbol.dispose]();
});

type Tour = (options: TourOptions) => Promise<unknown>;

const expected = { watched: 100_000, limit: 2, waited: 'LOCK_BUSY', guarded: true, job: 'done' };
const newNamespace = (): string => `${crypto.randomUUID()}/`;

/** Declares the tests that every runtime must pass. */
function commonTests(tour: Tour): void {
  test('a put, a watch, a lock and a configuration document work, and survive a reset connection', async () => {
    const namespace = newNamespace();
    await using client = await plain.connect();
    const resetOnce = async (): Promise<void> => {
      const isPaused = async (): Promise<unknown> => client.get(`${namespace}paused`);
      await waitFor(isPaused, waitTimeoutMs, () => 'the tour did not pause', 50);
      plain.clientProxies.get(1)?.drop();
      await client.put(`${namespace}continue`, '');
    };
    const [result] = await Promise.all([
      tour({ endpoints: plain.advertisedEndpoints, namespace, pauses: true }),
      resetOnce(),
    ]);
    assert.deepEqual(result, expected);
  });

  test('connect gives up on a closed port', async () => {
    const [port] = await stablePorts(1);
    assert.match(JSON.stringify(await tour({ endpoints: [`ws://127.0.0.1:${port}`] })), /"code":"UNAVAILABLE"/);
  });
}

const commands: Readonly<Record<string, () => readonly string[]>> = {
  'Node.js': () => [process.execPath],
  Deno: () => [programs.deno, 'run', '--allow-net', '--allow-env', '--allow-read'],
  Bun: () => [programs.bun],
};

for (const [name, command] of Object.entries(commands)) {
  /** The program must exit by itself and print no warning. */
  const tour = async (options: TourOptions, env: Readonly<Record<string, string>> = {}): Promise<unknown> => {
    const [program = '', ...args] = command();
    await using child = new Child([...args, 'main.ts', JSON.stringify(options)], { program, cwd: project, env });
    const { code } = await child.waitForExit(waitTimeoutMs);
    assert.deepEqual([code, readOutput(child, 'stderr')], [0, '']);
    return JSON.parse(readOutput(child, 'stdout'));
  };

  describe(name, () => {
    commonTests(tour);

    test('a private CA and a token work as options and as environment variables', async () => {
      const { adminToken: credentials, ca, endpoints, environment } = secure;
      assert.deepEqual(await tour({ endpoints, ca, credentials, namespace: newNamespace() }), expected);
      assert.deepEqual(await tour({ namespace: newNamespace() }, environment), expected);
    });

    test('a certificate from another CA or for another host is refused with a remedy', async () => {
      const { adminToken: credentials, ca, endpoints } = secure;
      const other = await createAuthority('other', 1);
      assert.match(JSON.stringify(await tour({ endpoints, ca: other.cert, credentials })), /Trust the cluster's/);
      const misnamed = endpoints.map((url) => url.replace('127.0.0.1', 'localhost'));
      assert.match(JSON.stringify(await tour({ endpoints: misnamed, ca, credentials })), /Connect under one of/);
    });
  });
}

// The old date has neither `setImmediate` nor `MessageChannel`.
for (const flags of [['--compatibility-flags=nodejs_compat'], ['--compatibility-date=2024-01-01']]) {
  describe(`workerd with ${flags.join(' ')}`, () => {
    let wrangler: Child;
    let url: string;
    const post = async (path: string, body: object = {}): Promise<unknown> => {
      const signal = AbortSignal.timeout(waitTimeoutMs);
      const response = await fetch(`${url}${path}`, { method: 'POST', body: JSON.stringify(body), signal });
      assert.equal(response.status, 200, wrangler.output());
      return response.json();
    };

    before(async () => {
      const variable = `--var=CONCLAVE_ENDPOINTS:${plain.advertisedEndpoints.join()}`;
      const env = {
        NODE_EXTRA_CA_CERTS: secure.environment.CONCLAVE_CA,
        XDG_CONFIG_HOME: directory.path,
        WRANGLER_SEND_METRICS: 'false',
        CLOUDFLARE_CF_FETCH_ENABLED: 'false',
      };
      const args = [programs.wrangler, 'dev', 'routes.ts', '--port=0', '--inspector-port=0', variable, ...flags];
      wrangler = new Child(args, { cwd: project, env });
      url = /http:[\w/.:]+/.exec(await wrangler.line(/Ready on http/, 2 * waitTimeoutMs))?.[0] ?? '';
    });

    after(async () => wrangler?.[Symbol.asyncDispose]());

    commonTests(async (options) => post('/tour', options));

    test('TLS and a token work', async () => {
      const { adminToken: credentials, endpoints } = secure;
      assert.deepEqual(await post('/tour', { endpoints, credentials, namespace: newNamespace() }), expected);
    });

    test('concurrent requests to the recipe take turns', async () => {
      await using client = await plain.connect();
      await client.delete('invoices/last');
      const numbers = [1, 2, 3, 4, 5];
      assert.deepEqual(new Set(await Promise.all(numbers.map(async () => post('/recipe')))), new Set(numbers));
      assert.doesNotMatch(readOutput(wrangler, 'stderr'), /error|promise/i);
    });
  });
}
