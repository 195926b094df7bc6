// Follows docs/operations/kubernetes.md on a real cluster, while an application holds a lock and writes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { root } from '@conclave/tooling/workspace';
import { parse } from 'yaml';
import { credentials } from '../operations/object-store.ts';
import { registryHost, startCompany } from './company.ts';
import { imageArchive } from './image.ts';
import { KubernetesCluster, kubernetesFacilities } from './kubernetes-cluster.ts';
import { blocks, Reader, stepTimeoutMs } from './kubernetes-reader.ts';
import type { Order } from './shop.process.ts';
import { Shop } from './shop.ts';

const chart = join(root, 'deploy/helm/conclave');
const { version } = parse(readFileSync(join(chart, 'Chart.yaml'), 'utf8')) as { version: string };
const nextVersion = '99.0.0';
const kubectl = 'kubectl -n conclave';
const conclave = `${kubectl} exec conclave-0 -- conclave`;

/** A pod with an empty volume rejoins after 300 election timeouts, so the default would take five minutes. */
const fasterRejoin = { extraEnv: [{ name: 'CONCLAVE_ELECTION_TIMEOUT', value: '400ms' }] };

test('the Kubernetes page leads from an empty cluster through every task', {
  skip: requires(...kubernetesFacilities, 'age', 'curl', 'docker-registry', 'podman', 'seaweedfs'),
}, async (context) => {
  const archive = await imageArchive();
  await using cluster = await KubernetesCluster.start();
  const { sandbox } = cluster;
  const names = [version, nextVersion].map((tag) => `docker.io/library/conclave:${tag}`);
  const [services] = await Promise.all([startCompany(cluster), cluster.loadImage(archive, ...names)]);
  await using company = services;
  const reader = new Reader(sandbox);
  const shop = new Shop(sandbox);
  await prepareMachine(reader);

  /** Each step builds on the previous ones, so the first failure ends the test. */
  const step = async (name: string, body: () => Promise<void>): Promise<void> => {
    let hasPassed = false;
    await context.test(name, async () => {
      await body();
      hasPassed = true;
    });
    if (!hasPassed) assert.fail(`"${name}" failed in this state:\n${await cluster.describe('conclave')}`);
  };

  await step('the pods found a cluster, and an application connects', async () => {
    reader.setValues(fasterRejoin);
    await reader.follow('Install');
    await reader.follow('Connect applications');
    for (const key of ['token', 'ca.crt'])
      reader.save(`shop.${key}`, await readSecret(reader, 'shop', 'conclave', key));
    shop.start(blocks('Connect applications', 'ini').join().replaceAll('/conclave/', 'shop.').trim().split('\n'));
    await shop.ordersOfCurrentLeader();
  });

  await step("the leader's pod is deleted and comes back", async () => {
    const leader = `$(${conclave} member list | grep -oP 'leader +wss://\\Kconclave-\\d')`;
    await reader.run(`until pod=${leader}; do sleep 1; done`, `${kubectl} delete pod $pod`);
    await reader.run(`${kubectl} rollout status statefulset/conclave`);
    await shop.ordersOfCurrentLeader();
  });

  const [download = '', rollBack = ''] = blocks('Upgrade');
  await step('an upgrade adds a webhook, to which the leader sends signed events', async () => {
    await reader.run(download.replace('NEW_VERSION', nextVersion));
    reader.save('webhook.secret', company.receiver.secret);
    await reader.follow('Send notifications', {
      'url=slack.url': 'url=slack.url --from-file secret=webhook.secret',
      'existingSecret: conclave-slack': 'existingSecret: conclave-slack, signed: true',
    });
    assert.deepEqual(await readFirstPods(reader, 'spec.containers[0].image'), [`conclave:${nextVersion}`]);
    await company.receiver.next('webhook.test');
    await company.receiver.next('policy.changed');
  });

  await step('the upgrade is rolled back', async () => {
    await reader.run(rollBack, download.replace('NEW_VERSION', version));
    reader.setValues({ webhooks: undefined, dashboardUrl: undefined });
    assert.deepEqual(await readFirstPods(reader, 'spec.containers[0].image'), [`conclave:${version}`]);
  });

  await step('the settings of the ServiceMonitor are enough to scrape a member', async () => {
    await reader.follow('Monitor');
    await reader.follow('Change a value');
    assert.match(await scrape(reader), /^conclave_has_leader \d$/m);
  });

  await step('the cluster grows to five without restarting a member', async () => {
    const containers = await readFirstPods(reader, 'status.containerStatuses[0].containerID');
    for (const replicas of [4, 5]) {
      reader.setValues({ replicas });
      await reader.follow('Grow to five members', { 'conclave-3': `conclave-${replicas - 1}` });
    }
    await waitForNewVoter(reader, 'conclave-3', 3);
    await waitForNewVoter(reader, 'conclave-4', 4);
    assert.deepEqual(await readFirstPods(reader, 'status.containerStatuses[0].containerID'), containers);
  });

  const [loseVolume = '', replaceMember = ''] = blocks('Replace a pod that lost its volume');
  let replacement: Promise<unknown> | undefined;
  await step('two pods lose their volumes, and one is replaced by hand', async () => {
    await reader.run(loseVolume);
    // These commands end only when the other pod is ready too.
    replacement = reader.run(`${loseVolume}${replaceMember}`.replaceAll('conclave-2', 'conclave-3'));
    await Promise.race([replacement, waitForNewVoter(reader, 'conclave-3', 5)]);
  });

  await step('meanwhile, a person signs in', async () => {
    const [addIssuer = '', forward = '', login = ''] = blocks('Sign in with your identity provider');
    await reader.run(addIssuer);
    await using forwarding = sandbox.spawn(['bash', '-c', forward]);
    await forwarding.line(/^Forwarding from/, stepTimeoutMs);
    const env = { NODE_EXTRA_CA_CERTS: 'company-ca.crt' };
    await using signingIn = sandbox.spawn(['bash', '-c', `${login.trim()} --yes --no-browser`], { env });
    const url = (await signingIn.line(/^To sign in, open /, stepTimeoutMs)).replace(/.*(?=https:)/, '');
    const browser = 'curl --fail --silent --location --cacert company-ca.crt --cookie jar --cookie-jar jar';
    const form = await reader.run(`${browser} --output /dev/null --write-out '%{url_effective}' '${url}'`);
    await reader.run(`${browser} '${form}?name=bo'`);
    await signingIn.line(/^signed in as acme\/bo@acme.example, with the roles admin/, stepTimeoutMs);
  });

  await step('meanwhile, a job saves a backup in S3', async () => {
    const variables = blocks('Back up to S3', 'ini').join();
    reader.save('s3.env', variables.replace('…', credentials.accessKey).replace('…', credentials.secretKey));
    assert.match(await reader.follow('Back up to S3'), /^s3:\/\/acme\/conclave\/\S+\.age: .* verified by a test/m);
    const checkBackup = blocks('Check a backup').join();
    assert.match(await reader.run('export NODE_EXTRA_CA_CERTS=company-ca.crt', checkBackup), /all verified/);
  });

  await step('the other pod repairs itself', async () => {
    await replacement;
    await waitForNewVoter(reader, 'conclave-2', 5);
  });

  await step('the cluster shrinks, but only after its members are removed', async () => {
    reader.setValues({ replicas: 3 });
    const upgrade = 'helm upgrade conclave ./conclave -n conclave -f values.yaml';
    for (const command of [upgrade, `${kubectl} scale statefulset conclave --replicas 0`]) {
      assert.match(await reader.refusal(command), /Remove them with `conclave member remove` first/);
    }
    await reader.follow('Shrink to three members');
    assert.equal((await reader.run(`${conclave} member list`)).match(/ voter +voter /g)?.length, 3);
  });

  let orders: Order[] = [];
  await step('the application has kept its lock and all of its writes', async () => {
    orders = await shop.ordersOfCurrentLeader();
    assert.deepEqual(orders[0], shop.orders[0]);
    await assertStored(reader, orders);
  });

  await step('two of three pods lose their volumes, and do not found an empty cluster', async () => {
    const pods = ['conclave-1', 'conclave-2'];
    // One command per pod: `kubectl delete` can hang on several pods of a StatefulSet (Kubernetes issue 135562).
    await Promise.all(pods.map((pod) => reader.run(loseVolume.replaceAll('conclave-2', pod))));
    for (const pod of pods) {
      await reader.waitForOutput(`${kubectl} logs ${pod}`, /needs a repair|cannot found a cluster/);
    }
  });

  const choose = (incarnation: number): string => `CHOICES='--incarnation ${incarnation} --keep-tokens'`;
  const [listFiles = '', fetchFile = '', restoreFile = ''] = blocks('Restore from a file');
  await step('the volumes are restored from S3, and then from an export of the survivor', async () => {
    await reader.follow('Stop the members');
    await reader.follow('Restore from a surviving member');
    const [listUrls = '', restoreUrl = ''] = blocks('Restore from S3');
    const restored = await reader.run(`URL=$(${listUrls.trim()} | tail -n 1)`, choose(2), restoreUrl);
    assert.equal(restored.match(/^restored \/data\/member as member \d/gm)?.length, 3, restored);
    await reader.run(choose(2), restoreFile);
    await reader.follow('Start the members');
    orders.push(...(await shop.ordersOfCurrentLeader()));
    await assertStored(reader, orders);
  });

  await step('a backup on a volume outlives the release, and is restored', async () => {
    await reader.follow('Back up to a volume');
    await reader.run(`${kubectl} delete job first-backup`, blocks('Back up to S3').at(-1) ?? '');
    await reader.follow('Uninstall');
    await reader.follow('Stop the members');
    await reader.run(`FILE=$(${listFiles.trim()} | tail -n 1)`, fetchFile, choose(3), restoreFile);
    await reader.follow('Start the members');
    await assertStored(reader, [...orders, ...(await shop.ordersOfCurrentLeader())]);
  });

  await step('fences have only risen, and only a restore has ended the lock', async () => {
    const all = shop.orders;
    context.diagnostic(`the application has made ${all.length} orders`);
    const falling = all.filter(({ fence }, i) => fence <= (all[i - 1]?.fence ?? 0));
    assert.equal(falling.length, 0, `violation: these fences did not rise: ${JSON.stringify(falling)}`);
    assert.equal(new Set(all.map(({ leaderFence }) => leaderFence)).size, 3);
  });

  await step('the API server accepts every option, the longest names, and a new chart version', async () => {
    const namespace = '1'.repeat(63);
    const everyOption = join(import.meta.dirname, '../chart/every-option.yaml');
    const release = `${'r'.repeat(53)} --namespace ${namespace} --values ${everyOption}`;
    await reader.run(
      `kubectl create namespace ${namespace}`,
      `helm template ${release} ./conclave | kubectl create --dry-run=server --validate=strict --filename -`,
      `helm install ${release} ./conclave`,
      `kubectl -n ${namespace} wait statefulset --all --for jsonpath='{.status.replicas}'=5`,
      `helm upgrade ${release} conclave-${nextVersion}.tgz --set maintenance=true`,
    );
  });
});

/** Provides what the page takes for granted: the command line, a published chart, and the reader's other software. */
async function prepareMachine(reader: Reader): Promise<void> {
  reader.save('conclave.sh', `#!/bin/sh\nexec ${[process.execPath, ...conclaveArguments([])].join(' ')} "$@"\n`);
  await reader.run(
    'install conclave.sh /usr/local/bin/conclave',
    `helm package ${chart}`,
    `helm package ${chart} --version ${nextVersion} --app-version ${nextVersion}`,
    `for file in conclave-*.tgz; do helm push $file oci://${registryHost}/charts; done`,
    `kubectl create --filename ${join(import.meta.dirname, 'kubernetes/custom-resources.yaml')}`,
    'kubectl create namespace shop',
  );
}

async function readSecret(reader: Reader, namespace: string, name: string, key: string): Promise<string> {
  const json = await reader.run(`kubectl -n ${namespace} get secret ${name} --output jsonpath='{.data}'`);
  return Buffer.from((JSON.parse(json) as Record<string, string>)[key] ?? '', 'base64').toString();
}

/** Returns the different values that a field has in the first three pods. */
async function readFirstPods(reader: Reader, path: string): Promise<string[]> {
  const output = await reader.run(`${kubectl} get pods conclave-{0,1,2} --output jsonpath='{.items[*].${path}}'`);
  return [...new Set(output.split(' '))];
}

/** Waits until the pod runs a voter with a higher ID than `lastId`. */
async function waitForNewVoter(reader: Reader, pod: string, lastId: number): Promise<void> {
  const row = new RegExp(`^[${lastId + 1}-9] .* voter +voter +(follower|leader) +wss://${pod}\\.`, 'm');
  await reader.waitForOutput(`${conclave} member list`, row);
}

async function assertStored(reader: Reader, orders: readonly Order[]): Promise<void> {
  const stored = new Set((await reader.run(`${conclave} list shop/orders/ --keys-only`)).split('\n'));
  const lost = orders.filter(({ key }) => !stored.has(key));
  assert.equal(lost.length, 0, `violation: acknowledged writes are lost: ${JSON.stringify(lost)}`);
}

/** Fetches the metrics as the ServiceMonitor tells Prometheus to. */
async function scrape(reader: Reader): Promise<string> {
  const json = await reader.run(`${kubectl} get servicemonitor conclave --output jsonpath='{.spec.endpoints[0]}'`);
  type SecretKey = { name: string; key: string };
  const { authorization, scheme, tlsConfig } = JSON.parse(json) as {
    scheme: string;
    authorization: { credentials: SecretKey };
    tlsConfig: { serverName: string; ca: { secret: SecretKey } };
  };
  const read = async ({ key, name }: SecretKey): Promise<string> => readSecret(reader, 'conclave', name, key);
  reader.save('scrape.crt', await read(tlsConfig.ca.secret));
  const token = await read(authorization.credentials);
  assert.doesNotMatch(token, /\s/);
  const url = `${scheme}://${tlsConfig.serverName}:7400/metrics`;
  return reader.run(`curl --silent --fail --retry 5 --cacert scrape.crt --oauth2-bearer ${token} ${url}`);
}
