// Checks the files for Docker with linters and the server's option parser. Needs no container engine.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { conclave, conclaveArguments, runConclave } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';
import { validate } from 'dockerfile-utils';
import { parse } from 'yaml';
import { buildImage } from './dockerfile.ts';

const read = (path: string): string => readFileSync(join(root, 'deploy', path), 'utf8');

async function resolveConfig(env: Readonly<Record<string, string>>): Promise<unknown> {
  const { code, stderr, stdout } = await runConclave(['server', '--print-config'], { env });
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

test('the server accepts the configuration in the Compose file', async () => {
  const { services } = parse(read('docker/compose.yaml'), { merge: true }) as {
    services: Readonly<Record<string, { environment: Readonly<Record<string, string>> }>>;
  };
  const members = await Promise.all(
    Object.entries(services)
      .filter(([name]) => name !== 'setup')
      .map(async ([, { environment }]) => resolveConfig({ ...environment, CONCLAVE_DATA: '/data/member' })),
  );
  const configs = members as readonly { id: number; members: unknown[]; listen: string; insecure: boolean }[];
  assert.deepEqual(
    configs.map(({ id, insecure, listen, members: all }) => [id, listen, all.length, insecure]),
    [
      [1, '0.0.0.0:7401', 3, false],
      [2, '0.0.0.0:7402', 3, false],
      [3, '0.0.0.0:7403', 3, false],
    ],
  );
});

/** Runs `setup` and starts a member, with /data and /secrets moved into a temporary directory. */
async function assertStarts(setup: string, environment: Readonly<Record<string, string>>): Promise<void> {
  using directory = temporaryDirectory();
  const cwd = directory.path;
  const relocate = (text: string): string => text.replaceAll(/\/(?:data|secrets)\b/g, `${cwd}$&`);
  const prelude = `mkdir data secrets; conclave() { ${[process.execPath, ...conclaveArguments([])].join(' ')} "$@"; }`;
  const { status, stderr } = spawnSync('sh', ['-ec', `${prelude}\n${relocate(setup)}`], { cwd, encoding: 'utf8' });
  assert.equal(status, 0, stderr);
  const env = JSON.parse(relocate(JSON.stringify(environment))) as typeof environment;
  await using member = conclave(['server', '--listen', '0.0.0.0:0', '--listen-peer', '0.0.0.0:0'], { cwd, env });
  await member.line(/member is running/, waitTimeoutMs);
  assert.doesNotMatch(member.output(), /--insecure|needs attention/);
}

test('a member of the Compose file starts with the files from the setup service', async () => {
  const { services } = parse(read('docker/compose.yaml'), { merge: true }) as {
    services: { setup: { command: [string] }; 'conclave-1': { environment: Readonly<Record<string, string>> } };
  };
  await assertStarts(services.setup.command[0], {
    ...services['conclave-1'].environment,
    CONCLAVE_DATA: '/data/member',
  });
});

test('the Dockerfile passes the linter', () => {
  assert.deepEqual(validate(read('docker/Dockerfile')), []);
  assert.equal(validate('FORM node').length > 0, true);
});

test('the commands of the Dockerfile install a member that passes its health check and stops cleanly', async () => {
  using directory = temporaryDirectory();
  const image = buildImage(read('docker/Dockerfile'), directory.path);
  const [port, peerPort] = await stablePorts(2);
  const env = {
    ...image.env,
    CONCLAVE_CLUSTER: 'image',
    CONCLAVE_ID: '1',
    CONCLAVE_MEMBERS: `1=ws://127.0.0.1:${port},ws://127.0.0.1:${peerPort}`,
    CONCLAVE_HEALTH_PORT: `${port}`,
  };
  const start = ([program = '', ...args]: readonly string[]): Child => new Child(args, { program, env });
  const checkHealth = async (): Promise<number | null> => {
    await using check = start(image.healthCheck);
    return (await check.waitForExit(waitTimeoutMs)).code;
  };
  await using member = start(image.command);
  await member.line(/member is running/, waitTimeoutMs);
  assert.equal(await checkHealth(), 0);
  member.signal(image.stopSignal);
  assert.equal((await member.waitForExit(waitTimeoutMs)).code, 0);
  assert.equal(await checkHealth(), 1);
});
