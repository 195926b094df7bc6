// Follows "Move Kubernetes" in docs/etcd.md, as the first part of `kubernetes.test.ts`.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Client } from '@conclave/client';
import { inspectLease } from '@conclave/client/admin';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { startKubeApiserver } from '@conclave/harness/processes/kube-apiserver';
import type { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { eventually, KubeClient, type KubeObject } from './kube-client.ts';

const core = '/api/v1/namespaces/moved';
const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const widgets = '/apis/example.com/v1/namespaces/moved/widgets';
const collections = [
  ...['configmaps', 'secrets', 'events'].map((name) => `${core}/${name}`),
  '/api/v1/services',
  '/api/v1/namespaces',
  definitions,
  widgets,
];

const widgetDefinition = {
  metadata: { name: 'widgets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
};

/** Backs up a new cluster and restores it, which advances its revision. */
export async function advanceRevision(cluster: ProcessCluster): Promise<void> {
  const conclave = async (...args: string[]): Promise<void> => {
    const { code, stderr } = await runConclave(args, { env: cluster.environment });
    assert.equal(code, 0, stderr);
  };
  const backup = join(cluster.directory.path, 'backup');
  await conclave('snapshot', 'save', backup, '--data', cluster.directoryOf(1));
  await cluster.kill(...cluster.ids);
  const members = cluster.ids.flatMap((id) => ['--member', `${id}=${cluster.urlsOf(id).join(',')}`]);
  for (const id of cluster.ids) {
    const data = cluster.directoryOf(id);
    rmSync(data, { recursive: true });
    await conclave(
      'snapshot',
      'restore',
      backup,
      '--incarnation=2',
      '--keep-tokens',
      '--data',
      data,
      '--id',
      `${id}`,
      '--cluster',
      cluster.name,
      ...members,
    );
  }
  for (const id of cluster.ids) cluster.run(id);
  await cluster.leader();
}

/** Runs an API server on etcd, creates objects and the resource `widgets`, and stops it. Returns what it served. */
export async function populate(etcdUrl: string): Promise<KubeObject[]> {
  await using server = await startKubeApiserver({ storeEndpoints: [etcdUrl] });
  const kube = new KubeClient(server);
  // A new resource answers 404 until it is ready.
  const create = async (path: string, name: string, fields: object): Promise<void> =>
    eventually(async () => kube.create(path, { metadata: { name }, ...fields }));
  await kube.create(definitions, widgetDefinition);
  await create('/api/v1/namespaces', 'moved', {});
  await create(widgets, 'gear', { apiVersion: 'example.com/v1', kind: 'Widget', spec: { teeth: 12 } });
  await create(`${core}/secrets`, 'large', { data: { blob: Buffer.alloc(1_048_576, 7).toString('base64') } });
  await create(`${core}/events`, 'started', { involvedObject: { namespace: 'moved' }, message: 'started' });
  await create(`${core}/configmaps`, 'settings', { data: { color: 'red' } });
  await kube.send('PATCH', `${core}/configmaps/settings`, { data: { color: 'green' } });
  return await listAll(kube);
}

async function listAll(kube: KubeClient): Promise<KubeObject[]> {
  const lists = await Promise.all(collections.map(async (path) => eventually(async () => kube.list(path))));
  return lists.flatMap(({ items }) => items);
}

/** Checks that an API server on Conclave serves the objects that `populate` returned. */
export async function checkMoved(kube: KubeClient, admin: Client, before: readonly KubeObject[]): Promise<void> {
  const after = await listAll(kube);
  const withoutVersion = (item: KubeObject): object => ({
    ...item,
    metadata: { ...item.metadata, resourceVersion: '' },
  });
  assert.deepEqual(after.map(withoutVersion), before.map(withoutVersion));
  const versions = (items: readonly KubeObject[]): number[] =>
    items.map(({ metadata }) => Number(metadata.resourceVersion));
  const lastVersion = Math.max(...versions(before));
  assert.ok(Math.min(...versions(after)) > lastVersion, 'a resource version has decreased');

  // A controller that resumes its watch is told to list again, and its update of a stale object is refused.
  const events = await kube.watch(`${core}/configmaps`, `${lastVersion}`);
  await eventually(async () => assert.match(events.join(), /too old resource version/));
  const update = async (items: readonly KubeObject[], status: number): Promise<unknown> => {
    const settings = items.find(({ metadata }) => metadata.name === 'settings');
    return kube.send('PUT', `${core}/configmaps/settings`, { ...settings, data: { color: 'blue' } }, [status]);
  };
  await update(before, 409);
  await update(after, 200);

  const event = await admin.get('/registry/events/moved/started');
  const { ttlMs } = (await inspectLease(admin, event!.lease!))!;
  assert.ok(ttlMs > 3_000_000 && ttlMs <= 3_661_000, `the Event has a TTL of ${ttlMs} ms`);
}
