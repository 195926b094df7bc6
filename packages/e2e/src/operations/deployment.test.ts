// Checks the files in deploy/ against their schemas and the server's option parser. Needs no container engine.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { conclave, conclaveArguments, runConclave } from '@conclave/testkit/processes/conclave-program';
import { programPath, requires } from '@conclave/testkit/processes/requires';
import { temporaryDirectory } from '@conclave/testkit/processes/temporary-directory';
import { waitTimeoutMs } from '@conclave/testkit/processes/test-cluster';
import { root } from '@conclave/tooling/workspace';
import { validate } from 'dockerfile-utils';
import { StatefulSet } from 'kubernetes-models/apps/v1/StatefulSet';
import { NetworkPolicy } from 'kubernetes-models/networking.k8s.io/v1/NetworkPolicy';
import { PodDisruptionBudget } from 'kubernetes-models/policy/v1/PodDisruptionBudget';
import { ConfigMap } from 'kubernetes-models/v1/ConfigMap';
import { Namespace } from 'kubernetes-models/v1/Namespace';
import { Service } from 'kubernetes-models/v1/Service';
import { parse, parseAllDocuments } from 'yaml';

const read = (path: string): string => readFileSync(join(root, 'deploy', path), 'utf8');
const kinds = { ConfigMap, Namespace, NetworkPolicy, PodDisruptionBudget, Service, StatefulSet };

interface Manifest {
  readonly kind: keyof typeof kinds;
  readonly data?: Readonly<Record<string, string>>;
}

const manifests = parseAllDocuments(read('kubernetes/conclave.yaml')).map((document) => document.toJS() as Manifest);

async function resolveConfig(args: readonly string[], env: Readonly<Record<string, string>>): Promise<unknown> {
  const { code, stderr, stdout } = await runConclave(['server', '--print-config', ...args], { env });
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

test('the Kubernetes manifests match their schemas', () => {
  assert.equal(manifests.length, 6);
  for (const manifest of manifests) new kinds[manifest.kind](manifest).validate();
  const invalid = { ...manifests.find(({ kind }) => kind === 'StatefulSet'), spec: { replicas: 'three' } };
  assert.throws(() => new StatefulSet(invalid as never).validate());
});

test('the server accepts the configuration in the manifests and the Compose file', async () => {
  using directory = temporaryDirectory();
  const file = join(directory.path, 'conclave.json');
  writeFileSync(file, manifests.find(({ kind }) => kind === 'ConfigMap')?.data?.['conclave.json'] ?? '');
  const kubernetes = (await resolveConfig(['--config', file, '--id', '2'], {})) as { members: unknown[] };
  assert.equal(kubernetes.members.length, 3);
  const { services } = parse(read('docker/compose.yaml'), { merge: true }) as {
    services: Readonly<Record<string, { environment: Readonly<Record<string, string>> }>>;
  };
  const members = await Promise.all(
    Object.entries(services)
      .filter(([name]) => name !== 'setup')
      .map(async ([, { environment }]) => resolveConfig([], { ...environment, CONCLAVE_DATA: '/data/member' })),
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

test('a member of the StatefulSet starts with the certificate that its comment creates', async () => {
  const setup = `${/conclave certs create .*/.exec(read('kubernetes/conclave.yaml'))?.[0]}
    mkdir /secrets/tls /secrets/founding
    for type in crt key; do cp certs/conclave.conclave.svc.$type /secrets/tls/tls.$type; done
    openssl rand -hex 32 > /secrets/founding/secret
    echo '${manifests.find(({ kind }) => kind === 'ConfigMap')?.data?.['conclave.json']}' > conclave.json`;
  await assertStarts(setup, { CONCLAVE_CONFIG: 'conclave.json', CONCLAVE_ID: '2' });
});

test('the Dockerfile passes the linter', () => {
  assert.deepEqual(validate(read('docker/Dockerfile')), []);
  assert.equal(validate('FORM node').length > 0, true);
});

test('the systemd unit is valid and hardened', { skip: requires('systemd') }, () => {
  using directory = temporaryDirectory();
  const unit = join(directory.path, 'conclave.service');
  // systemd-analyze requires the executable to exist.
  writeFileSync(unit, read('systemd/conclave.service').replace('/usr/local/bin/conclave', process.execPath));
  const analyze = (...args: string[]): string => {
    const run = spawnSync(programPath('systemd') ?? '', [...args, unit], { encoding: 'utf8' });
    assert.equal(run.status, 0, `${run.stdout}${run.stderr}`);
    return `${run.stdout}${run.stderr}`;
  };
  assert.equal(analyze('verify'), '');
  // The threshold is an exposure of 2.0, on a scale from 0 (best) to 10.
  analyze('security', '--offline=yes', '--threshold=20');
});
