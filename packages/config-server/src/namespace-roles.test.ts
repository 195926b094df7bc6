// Tries each role of a namespace against each action, in its own namespace and in a neighbor's.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import { type Client, ConclaveError } from '@conclave/client';
import {
  createToken,
  deletePrincipal,
  inspectLock,
  listMembers,
  listRoles,
  revokeLock,
  setRole,
} from '@conclave/client/admin';
import {
  controlCron,
  listEpisodes,
  listLostLocks,
  listNamespaces,
  perform,
  setNamespace,
} from '@conclave/client/internal';
import { deleteCron, inspectOnce, once } from '@conclave/client/jobs';
import {
  approveRelease,
  deleteConfig,
  inspectConfig,
  listConfigHistory,
  listInstances,
  rollbackConfig,
  setConfigs,
  updatePolicy,
} from '@conclave/config';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage } from '../testing/documents.ts';

const everyone = ['app', 'editor', 'reviewer', 'owner', 'oncall', 'reader'];
const people = everyone.slice(1, -1);
const initialText = '{"sale":true}';

interface Scene {
  /** Both clients use the namespace under test. */
  readonly user: Client;
  readonly admin: Client;
  readonly namespace: string;
  /** A new managed document has this name, and nothing else does. */
  readonly name: string;
}

/** An action is refused if it throws a refusal, or returns `null` or `false`. */
type Row = readonly [action: string, allowed: readonly string[], run: (scene: Scene) => Promise<unknown>];

async function propose(client: Client, name: string, force = false): Promise<number> {
  await setConfigs(client, [{ name, text: `${initialText}\n` }], { force });
  return (await inspectConfig(client, name)).revisions.release;
}

async function readHolder({ admin, name, user }: Scene) {
  await admin.lock(name);
  return (await inspectLock(user, name)).holders[0] ?? null;
}

async function register({ admin, name }: Scene): Promise<unknown> {
  return admin.put(`jobs/cron/${name}`, JSON.stringify({ schedule: '@daily', timezone: 'UTC', last: new Date(0) }));
}

const rows: readonly Row[] = [
  [
    'list the namespace',
    everyone,
    async (s) => (await listNamespaces(s.user)).some(({ prefix }) => prefix === s.namespace),
  ],
  ['read a document', everyone, async (s) => inspectConfig(s.user, s.name)],
  ['read its history', everyone, async (s) => listConfigHistory(s.user, s.name)],
  ['see its instances', everyone, async (s) => listInstances(s.user, s.name)],
  ['see a job', everyone, async (s) => once(s.admin, s.name, () => {}).then(async () => inspectOnce(s.user, s.name))],
  ['see a lock', everyone, readHolder],
  ['write a key', ['app'], async (s) => s.user.put(s.name, '1')],
  ['hold a lock', ['app'], async (s) => s.user.lock(s.name)],
  ['run a job', ['app'], async (s) => once(s.user, s.name, () => {})],
  ['pause a job', ['app', 'oncall'], async (s) => register(s).then(async () => controlCron(s.user, s.name, 'pause'))],
  ['delete a job', ['app', 'oncall'], async (s) => register(s).then(async () => deleteCron(s.user, s.name))],
  ["change a one-time job's record", ['app'], async (s) => s.user.put(`jobs/once/${s.name}`, '')],
  ['create a document', people, async (s) => propose(s.user, `${s.name}-new`)],
  ['propose', people, async (s) => propose(s.user, s.name)],
  ['roll back', people, async (s) => propose(s.admin, s.name).then(async () => rollbackConfig(s.user, s.name))],
  [
    'approve',
    ['reviewer'],
    async (s) => approveRelease(s.user, s.name, { ifRevision: await propose(s.admin, s.name) }),
  ],
  ['change a schema', ['owner'], async (s) => updatePolicy(s.user, s.name, () => ({ schema: true }))],
  ['force a value', ['owner'], async (s) => propose(s.user, s.name, true)],
  ['delete a managed document', ['owner'], async (s) => deleteConfig(s.user, s.name)],
  ["see a holder's host", ['oncall'], async (s) => /web-1/.test((await readHolder(s))?.process ?? '')],
  ['revoke', ['oncall'], async (s) => revokeLock(s.user, s.name, { fence: (await s.admin.lock(s.name)).fence })],
  ['delete the namespace', [], async (s) => setNamespace(s.user, s.namespace, null)],
];

async function isAllowed(action: Promise<unknown>): Promise<boolean> {
  try {
    const result = await action;
    return result !== null && result !== false;
  } catch (error) {
    if (ConclaveError.is(error, 'PERMISSION_DENIED') || ConclaveError.is(error, 'POLICY_VIOLATION')) return false;
    throw error;
  }
}

for (const job of everyone) {
  test(`the role ${job} can do its job, and nothing in a neighbor's namespace`, async () => {
    await using cluster = await ConfigCluster.start();
    await cluster.secure();
    const namespaces = ['shop/', 'shop2/'];
    for (const namespace of namespaces) await createNamespace(cluster.admin, namespace);
    const connect = async (principal: string, role: string): Promise<Client> => {
      const { token } = await createToken(cluster.admin, principal, { roles: [role] });
      return cluster.connect({ credentials: token, metadata: { host: 'web-1' }, onError: () => {} });
    };
    const [user, admin] = [await connect('ana', `shop-${job}`), await connect('bo', 'admin')];
    const done: string[] = [];
    for (const namespace of namespaces) {
      for (const [i, [action, , run]] of rows.entries()) {
        const scene = { user: user.namespace(namespace), admin: admin.namespace(namespace), namespace, name: `n${i}` };
        await manage(scene.admin, scene.name, { approval: namespace.replace('/', '-reviewer') }, initialText);
        if (await isAllowed(run(scene))) done.push(`${action} in ${namespace}`);
      }
    }
    const expected = rows.filter(([, allowed]) => allowed.includes(job)).map(([action]) => `${action} in shop/`);
    assert.deepEqual(done, expected);
    assert.equal(await isAllowed(listMembers(user)), job === 'oncall', "see the cluster's health");
  });
}

test('creating a namespace is repeatable, and its roles are listed as built in', async () => {
  await using cluster = await ConfigCluster.start();
  await cluster.secure();
  const { admin } = cluster;
  const create = async (): Promise<boolean> => (await createNamespace(admin, 'prod/shop/')).changed;
  assert.deepEqual([await create(), await create()], [true, false]);
  await assert.rejects(setRole(admin, 'prod-shop-app', ['keys read shared/']), /belongs to the namespace prod\/shop\//);
  assert.equal((await listRoles(admin)).find(({ name }) => name === 'prod-shop-app')?.builtIn, true);
});

test('a namespace that is created again inherits nothing', async () => {
  await using cluster = await ConfigCluster.start();
  await cluster.secure();
  const { admin } = cluster;
  const old = admin.namespace('shop/');
  await createNamespace(admin, 'shop/');
  const { revision } = await old.put('key', 'old');
  await manage(old, 'sale', { approval: 'shop-reviewer' }, initialText);
  await propose(old, 'sale');
  const { fence } = await old.lock('checkout', { session: await old.session() });
  await assert.rejects(old.lock('checkout', { timeoutMs: 2_000 }));
  await revokeLock(old, 'checkout', { fence });
  await cluster.sleep(2_000);
  await rollbackConfig(old, 'sale');
  await deleteConfig(old, 'sale');
  await updatePolicy(old, 'sale', () => null);
  await old.delete('key');

  const findTraces = async (): Promise<string[]> => {
    const { token } = await createToken(admin, 'ana', { roles: ['shop-oncall'] });
    await using user = await cluster.connect({ credentials: token });
    const changes = async (key: string): Promise<unknown[]> => {
      const query = { type: 'history', key: new TextEncoder().encode(key), before: null, limit: 0 } as const;
      return [...(await perform(user, query)).changes];
    };
    const replay = async (): Promise<unknown> => {
      await using watcher = await user.watch({ prefix: 'shop/' }, { from: revision });
      for await (const batch of watcher) return batch;
      return null;
    };
    const unlessCompacted = async (read: Promise<unknown>): Promise<unknown[]> =>
      read.then(
        (result) => [result],
        (error: unknown) => (ConclaveError.is(error, 'COMPACTED') ? [] : Promise.reject(error)),
      );
    const traces = {
      values: await changes('shop/config/sale'),
      policies: await changes('conclave/policy/shop/config/sale'),
      proposals: await changes('conclave/release/shop/config/sale'),
      keys: await changes('shop/key'),
      reads: await unlessCompacted(user.get('shop/key', { revision })),
      watches: await unlessCompacted(replay()),
      losses: await listLostLocks(user),
      episodes: await listEpisodes(user, 'shop/'),
      statistics: cluster.hosts.member(1)!.stats.locks.tracked,
    };
    await deletePrincipal(admin, 'ana');
    return Object.entries(traces).flatMap(([name, found]) => (found.length > 0 ? name : []));
  };
  assert.equal((await findTraces()).length, 9);
  await setNamespace(admin, 'shop/', null);
  await createNamespace(admin, 'shop/');
  // An episode that was still open would be recorded again when it ends.
  await cluster.sleep(40_000);
  assert.deepEqual(await findTraces(), []);
});
