// Follows docs/operations/kubernetes.md against a real control plane. Each step runs in a new shell.
import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments, readOutput } from '@conclave/harness/processes/conclave-program';
import { startEtcd } from '@conclave/harness/processes/etcd-server';
import { startKubeApiserver } from '@conclave/harness/processes/kube-apiserver';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';
import { shellBlocks } from '../operations/shell-blocks.ts';
import { ContainerRuntime } from './container-runtime.ts';
import { Kubelet } from './kubelet.ts';

const stepTimeoutMs = 120_000;
const section = (heading: string): string => shellBlocks('kubernetes.md', heading).join('\n');
const [_chartPath, functions = ''] = shellBlocks('kubernetes.md');
const prelude = `
  CHART=${join(root, 'deploy/helm/conclave')}
  conclave() { ${[process.execPath, ...conclaveArguments([])].join(' ')} "$@"; }
  ${functions}`;
const controllers = 'statefulset,job,garbagecollector,serviceaccount,pvc-protection';

interface Scrape {
  readonly scheme: string;
  readonly authorization: { readonly credentials: SecretKey };
  readonly tlsConfig: { readonly serverName: string; readonly ca: { readonly secret: SecretKey } };
}

interface SecretKey {
  readonly name: string;
  readonly key: string;
}

test('the Kubernetes guide leads from an empty namespace through every task', {
  skip: requires(
    'namespaces',
    'curl',
    'openssl',
    'etcd',
    'helm',
    'kubectl',
    'kube-apiserver',
    'kube-controller-manager',
  ),
  timeout: 290_000,
}, async (context) => {
  using home = temporaryDirectory();
  await using etcd = await startEtcd();
  await using api = await startKubeApiserver({ storeEndpoints: [etcd.url] });
  await using _controllers = new Child(
    [`--kubeconfig=${api.kubeconfig}`, `--controllers=${controllers}`, '--leader-elect=false', '--secure-port=0'],
    { program: 'kube-controller-manager' },
  );
  await using runtime = new ContainerRuntime();
  await runtime.start();
  await using kubelet = new Kubelet(api, runtime, 'conclave');

  const path = `${kubelet.bin}:${process.env['PATH']}`;
  // Helm and kubectl exit before garbage collection would pay off.
  const env = { HOME: home.path, KUBECONFIG: api.kubeconfig, PATH: path, GOGC: 'off' };
  const run = async (...lines: readonly string[]): Promise<string> => {
    const script = [prelude, ...lines].join('\n');
    await using shell = new Child(['-euo', 'pipefail', '-c', script], { program: 'bash', cwd: home.path, env });
    const end = await shell.waitForExit(stepTimeoutMs).catch(() => null);
    assert.equal(end?.code, 0, `${shell.output()}\n${kubelet.logs()}`);
    return readOutput(shell, 'stdout');
  };
  /** Returns the output of a command that must fail. */
  const refusal = async (command: string): Promise<string> => run(`if (${command}) 2>&1; then exit 1; fi`);
  /** Returns the ID of the voter in each pod. */
  const voters = async (): Promise<number[]> => {
    const { members } = JSON.parse(await run('admin member list --json')) as {
      members: { id: number; membership: string; peerUrl: string }[];
    };
    const sorted = members.toSorted((a, b) => a.peerUrl.localeCompare(b.peerUrl));
    return sorted.filter(({ membership }) => membership === 'voter').map(({ id }) => id);
  };
  const loseVolume = async (pod: string, complaint: RegExp): Promise<void> => {
    await run(`k delete pvc data-${pod} --wait=false`, `k delete pod ${pod} --wait=false`);
    const output = (): string => kubelet.containers(pod).at(-1)?.process.output() ?? '';
    await waitFor(() => complaint.test(output()), waitTimeoutMs, output);
  };
  const replace = async (pod: string): Promise<string> =>
    run(
      `until admin member list | grep "//${pod}\\." | grep -q unreachable; do sleep 1; done`,
      section('Replace a pod that lost its volume').replaceAll('conclave-2', pod),
    );
  await run(`kubectl create --filename ${join(import.meta.dirname, 'custom-resources.yaml')}`);

  await context.test('the pods found a cluster under the restricted Pod Security Standard', async () => {
    await run(section('Install'), 'admin put greeting hello');
  });

  await context.test('the settings of the ServiceMonitor are enough to scrape a member', async () => {
    await run(section('Monitor'));
    const json = await run(`k get servicemonitor conclave --output jsonpath='{.spec.endpoints[0]}'`);
    const { authorization, scheme, tlsConfig } = JSON.parse(json) as Scrape;
    const read = async ({ key, name }: SecretKey): Promise<string> => (await kubelet.readSecret(name))?.[key] ?? '';
    const ca = join(home.path, 'scrape.crt');
    writeFileSync(ca, await read(tlsConfig.ca.secret));
    const credentials = ['--cacert', ca, '--oauth2-bearer', await read(authorization.credentials)];
    const target = ['--connect-to', `::${kubelet.containers('conclave-1')[0]?.address}:`];
    const metrics = await runtime.curl(...credentials, ...target, `${scheme}://${tlsConfig.serverName}:7400/metrics`);
    assert.match(metrics, /^conclave_has_leader 1$/m);
  });

  await context.test('a job takes a backup', async () => {
    await run(section('Schedule backups'), 'admin put greeting "after the backup"');
  });

  await context.test('a healthy member is not replaced, but one that lost its volume is', async () => {
    const [command = ''] = section('Replace a pod that lost its volume').split('\n');
    assert.match(await refusal(command), /member 3 is still running/);
    assert.equal(kubelet.containers('conclave-2').length, 1);
    await loseVolume('conclave-2', /cannot found a cluster/);
    assert.match(await replace('conclave-2'), /^member 4 has replaced member 3$/m);
  });

  await context.test('the cluster grows to five without restarting a member', async () => {
    await run(section('Grow to five members'));
    assert.deepEqual(await voters(), [1, 2, 4, 5, 6]);
    assert.equal(kubelet.containers('conclave-0').length, 1);
  });

  await context.test('an added member is replaced in the same way', async () => {
    await loseVolume('conclave-3', /needs a join token/);
    assert.match(await replace('conclave-3'), /^member 7 has replaced member 5$/m);
  });

  await context.test('a new image restarts every member, with no token or founding secret left', async () => {
    await run(
      'sed -i s/registry.example/mirror.example/ values.yaml',
      'k rollout status statefulset/conclave',
      // The alarm about the member that was just replaced takes a moment to clear.
      'until admin check; do sleep 1; done',
      section('Upgrade or change a value'),
    );
    assert.equal(kubelet.containers('conclave-0').length, 2);
    assert.deepEqual(await voters(), [1, 2, 4, 7, 6]);
  });

  await context.test('the pods of members cannot be scaled away until the members are removed', async () => {
    for (const command of ['deploy --set replicas=3', 'k scale statefulset conclave --replicas 0']) {
      assert.match(await refusal(command), /Remove them with `conclave member remove` first/);
    }
    await run(section('Shrink to three members'));
    assert.deepEqual(await voters(), [1, 2, 4]);
  });

  await context.test('the backup is restored', async () => {
    const backup = readdirSync(home.path).find((name) => name.endsWith('.snapshot'));
    await run(`BACKUP=${backup}`, section('Restore a backup'));
    assert.equal(await run('admin get greeting'), 'hello');
  });

  await context.test('the data and the backups outlive the release', async () => {
    await run(section('Uninstall'), 'k wait pod/conclave-{0,1,2} --for delete', 'k get pvc conclave-backup');
    await run('deploy', 'k rollout status statefulset/conclave');
    assert.equal(await run('admin get greeting'), 'hello');
  });

  await context.test('the API server accepts every option, the longest names, and a new chart version', async () => {
    const values = join(import.meta.dirname, 'every-option.yaml');
    const namespace = '1'.repeat(63);
    const release = `${'r'.repeat(53)} --namespace ${namespace} --values ${values}`;
    await run(
      `k() { kubectl --namespace ${namespace} "$@"; }`,
      `kubectl create namespace ${namespace}`,
      `kubectl label namespace ${namespace} pod-security.kubernetes.io/enforce=restricted`,
      `helm template ${release} $CHART | kubectl create --dry-run=server --validate=strict --filename -`,
      `helm install ${release} $CHART`,
      `k wait statefulset --all --for jsonpath='{.status.replicas}'=5`,
      'helm package $CHART --version 9.9.9 --app-version 9.9.9',
      `helm upgrade ${release} conclave-9.9.9.tgz`,
    );
  });
});
