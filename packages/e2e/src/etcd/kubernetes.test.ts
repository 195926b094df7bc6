// Moves the control plane of Kubernetes from etcd to three members, as docs/etcd.md describes, and kills each member
// while it leads.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, connect } from '@conclave/client';
import { createToken, setAccessMode, transferLeadership } from '@conclave/client/admin';
import { Child } from '@conclave/harness/processes/child';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { startEtcd } from '@conclave/harness/processes/etcd-server';
import { startKubeApiserver } from '@conclave/harness/processes/kube-apiserver';
import { OpensslPki } from '@conclave/harness/processes/openssl-pki';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { adminSocketPath } from '@conclave/server';
import { codeBlocks, runScript } from './documented-setup.ts';
import { eventually, KubeClient, type KubeObject } from './kube-client.ts';
import { advanceRevision, checkMoved, populate } from './kubernetes-move.ts';

const core = '/api/v1/namespaces/default';
const widgets = '/apis/example.com/v1/namespaces/default/widgets';
const electionLease = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager';
const commonName = 'kube-apiserver-etcd-client';
const eventsPerRound = 7;
const writeIntervalMs = 50;

const namesOf = (objects: readonly KubeObject[]): string[] => objects.map(({ metadata }) => metadata.name);

test('Kubernetes moves from etcd, and keeps working while each member is killed as the leader', {
  skip: requires('etcd', 'openssl', 'kube-apiserver', 'kube-controller-manager'),
  timeout: 290_000,
}, async (context) => {
  using directory = temporaryDirectory();
  const files = writeCertificates(directory.path);
  const auditLog = join(directory.path, 'audit.log');
  await using cluster = await ProcessCluster.start({
    env: {
      CONCLAVE_ETCD: 'true',
      CONCLAVE_ETCD_CLIENT_CA: files.clientCa,
      CONCLAVE_TLS_CERT: files.serverCert,
      CONCLAVE_TLS_KEY: files.serverKey,
      CONCLAVE_AUDIT_LOG: auditLog,
      // Only the test's own probes and admin client use plain text.
      CONCLAVE_PLAINTEXT: 'true',
    },
  });
  await using etcd = await startEtcd();
  const [objects] = await Promise.all([populate(etcd.url), advanceRevision(cluster)]);
  const credentials = await enforceAccess(cluster);
  await using admin = await connect({ endpoints: cluster.endpoints, credentials, timeoutMs: waitTimeoutMs });
  const [setup = ''] = codeBlocks('Kubernetes');
  const env = { ...cluster.environment, CONCLAVE_TOKEN: credentials };
  await runScript(setup, env);
  const { code, stderr } = await runConclave(['import-etcd', etcd.url, '--prefix', '/registry/'], { env });
  assert.deepEqual([code, stderr], [0, '']);

  await using server = await startKubeApiserver({
    storeEndpoints: cluster.endpoints.map((url) => url.replace('ws:', 'https:')),
    flags: [
      `--etcd-cafile=${files.serverCa}`,
      `--etcd-certfile=${files.clientCert}`,
      `--etcd-keyfile=${files.clientKey}`,
      '--etcd-compaction-interval=10s',
      // The server then keeps its address in a key with a short lease.
      '--endpoint-reconciler-type=lease',
      '--advertise-address=192.0.2.1',
    ],
  });
  const kube = new KubeClient(server);
  await context.test('the API server serves the same objects', async () => checkMoved(kube, admin, objects));

  const startControllers = (): Child =>
    new Child(
      [`--kubeconfig=${server.kubeconfig}`, '--controllers=deployment,replicaset,serviceaccount', '--secure-port=0'],
      { program: 'kube-controller-manager' },
    );
  const holder = async (): Promise<unknown> => (await kube.get(electionLease)).spec?.['holderIdentity'];
  await using first = startControllers();
  await first.line(/successfully acquired lease/i, 2 * waitTimeoutMs);
  const firstHolder = await holder();
  await using second = startControllers();

  const start = (await kube.list(`${core}/configmaps`)).metadata.resourceVersion;
  const events = await kube.watch(`${core}/configmaps`, start);
  await using writer = startWriter(kube);
  for (const id of cluster.ids) {
    await context.test(`member ${id} is killed`, async () => {
      await killAsLeader(cluster, admin, id);
      await checkObjects(kube, `round-${id}`);
      await checkEvents(kube, admin, id);
      await checkControllers(kube, `round-${id}`);
      // The next check reads the server's metrics. They take 20 s if it asks a stopped member for its size.
      cluster.run(id);
      await checkConsistentList(kube, `round-${id}`);
    });
  }

  await context.test('the controller manager has kept its lease', async () => {
    assert.deepEqual([await holder(), first.end], [firstHolder, undefined], first.output());
  });
  // Its lease runs out during the next checks.
  await first.kill();

  await context.test('the watch of the API server has missed no event', async () => {
    const written = await writer.stop();
    // Had the server lost its own watch and listed again, it would have ended ours.
    await eventually(async () => assert.equal(events.at(-1), `ADDED ${written.at(-1)}`));
    assert.deepEqual(
      events,
      written.map((name) => `ADDED ${name}`),
    );
    assert.deepEqual(namesOf(await kube.listInPages(`${core}/configmaps`, 25)), written.toSorted());
  });

  await context.test('the API server compacts', async () => {
    const path = `${core}/events?resourceVersion=${start}&resourceVersionMatch=Exact`;
    await eventually(async () => assert.equal((await server.request('GET', path)).status, 410));
  });

  await context.test('the other controller manager takes over', async () => {
    await second.line(/successfully acquired lease/i, 2 * waitTimeoutMs);
    await checkControllers(kube, 'successor');
  });

  await context.test('the documented role allows everything that the API server does', async () => {
    assert.notEqual((await admin.get('/registry/masterleases/192.0.2.1'))?.lease ?? null, null);
    const audit = readFileSync(auditLog, 'utf8');
    assert.ok(audit.includes(`"principal":"cert:${commonName}"`), 'the API server must have signed in');
    assert.doesNotMatch(audit, /"event":"denied"/);
  });
});

function writeCertificates(directory: string) {
  const pki = new OpensslPki(directory);
  const [serverCa, clientCa] = [pki.authority('servers', null), pki.authority('clients', null)];
  const server = pki.server(serverCa);
  const client = pki.client(`/CN=${commonName}`, clientCa, { key: pki.key('RSA', 'rsa_keygen_bits:2048') });
  const write = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  return {
    serverCa: write('servers.crt', serverCa.cert),
    serverCert: write('server.crt', server.cert),
    serverKey: write('server.key', server.key),
    clientCa: write('clients.crt', clientCa.cert),
    clientCert: write('client.crt', client.cert),
    clientKey: write('client.key', client.key),
  };
}

/** Returns an admin token. */
async function enforceAccess(cluster: ProcessCluster): Promise<string> {
  await using host = await connect({ endpoints: [`unix:${adminSocketPath(cluster.directoryOf(1))}`] });
  const { token } = await createToken(host, 'root', { roles: ['admin'] });
  await setAccessMode(host, 'enforce');
  return token;
}

async function killAsLeader(cluster: ProcessCluster, admin: Client, id: number): Promise<void> {
  await eventually(async () => {
    const { leader, members } = await admin.status();
    assert.ok(!members.some(({ role }) => role === 'unreachable'), 'a member has not returned');
    if (leader !== id) await transferLeadership(admin, id);
  });
  await cluster.kill(id);
}

/** Creates ConfigMaps one after the other. `stop` returns their names. */
function startWriter(kube: KubeClient): AsyncDisposable & { stop(): Promise<string[]> } {
  const stopped = new AbortController();
  const write = async (): Promise<string[]> => {
    const names: string[] = [];
    while (!stopped.signal.aborted) {
      const name = `item-${names.length}`;
      await kube.create(`${core}/configmaps`, { metadata: { name } });
      names.push(name);
      await delay(writeIntervalMs);
    }
    return names;
  };
  const written = write();
  written.catch(() => {});
  const stop = async (): Promise<string[]> => {
    stopped.abort();
    return written;
  };
  return { stop, [Symbol.asyncDispose]: async () => void (await stop()) };
}

/** Creates, changes and deletes the largest Secret. The event of the change carries both versions. */
async function checkObjects(kube: KubeClient, name: string): Promise<void> {
  const [before, after] = [0, 1].map(() => ({ key: randomBytes(2 ** 20).toString('base64') }));
  const path = `${core}/secrets/${name}`;
  await kube.create(`${core}/secrets`, { metadata: { name }, data: before });
  const { metadata } = await kube.get(path);
  await kube.send('PATCH', path, { data: after });
  await kube.send('PUT', path, { metadata, data: before }, [409]);
  const { items } = await kube.list(`${core}/secrets`);
  assert.ok(items.length === 1 && items[0]?.data?.['key'] === after?.key, 'the list must have the changed Secret');
  await kube.send('DELETE', path, undefined, [200, 404]);
  await kube.send('GET', path, undefined, [404]);
}

/** The API server does not cache Events, so each page is a read of the store. */
async function checkEvents(kube: KubeClient, admin: Client, round: number): Promise<void> {
  const names = Array.from({ length: round * eventsPerRound }, (_, i) => `event-${100 + i}`);
  const involvedObject = { kind: 'ConfigMap', namespace: 'default', name: 'item-0' };
  for (const name of names.slice(-eventsPerRound)) {
    await kube.create(`${core}/events`, { metadata: { name }, involvedObject });
  }
  const listed = namesOf(await kube.listInPages(`${core}/events`, 5));
  assert.deepEqual(
    listed.filter((name) => name.startsWith('event-')),
    names,
  );
  assert.notEqual((await admin.get(`/registry/events/default/${names[0]}`))?.lease ?? null, null);
}

/** Other keys change all the time, so the cache of the custom resource needs a progress request to become current. */
async function checkConsistentList(kube: KubeClient, name: string): Promise<void> {
  await kube.create(widgets, { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name } });
  await kube.create('/api/v1/namespaces', { metadata: { name } });
  const readsFromCache = async (): Promise<number> => {
    const line = /^apiserver_watch_cache_consistent_read_total\{fallback="false".*"widgets.*success="true"\} (\d+)/m;
    return Number(line.exec(await kube.send('GET', '/metrics'))?.[1] ?? 0);
  };
  const before = await readsFromCache();
  const isServedFromCache = async (): Promise<boolean> => {
    assert.equal(namesOf((await kube.list(widgets)).items).at(-1), name);
    return (await readsFromCache()) > before;
  };
  await waitFor(isServedFromCache, waitTimeoutMs, () => 'every consistent list went to the store', 1_000);
}

async function checkControllers(kube: KubeClient, name: string): Promise<void> {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image: 'app' }] } };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template };
  await kube.create('/apis/apps/v1/namespaces/default/deployments', { metadata: { name }, spec });
  await eventually(async () =>
    assert.equal((await kube.list(`${core}/pods?labelSelector=app=${name}`)).items.length, 2),
  );
}
