// Reviews under access control: the grants of each party, R3 and approval.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import type { Client } from '@conclave/client';
import { createToken, deleteRole, listLocks, setPrincipal, setQuota, setRole } from '@conclave/client/admin';
import { perform, unwrap } from '@conclave/client/internal';
import { once } from '@conclave/client/jobs';
import {
  approveRelease,
  deleteConfig,
  inspectConfig,
  inspectRelease,
  listInstances,
  rollbackConfig,
  setConfigs,
} from '@conclave/config';
import { policyKey, releaseKey } from '@conclave/config/internal';
import { anything, ConfigCluster } from '../testing/cluster.ts';
import { manage, refused } from '../testing/documents.ts';
import type { Validate } from './review.ts';
import { validate } from './validate.ts';

const key = 'shop/config/limits';
const instances = `conclave/instances/${key}@*`;
const editor = [
  `keys read,write ${key}`,
  `keys read,write ${releaseKey(key)}`,
  `keys read ${policyKey(key)}`,
  `keys read ${instances}`,
];
const grants = {
  reader: [`keys read ${key}`],
  instance: [`keys read ${key}`, `keys read ${releaseKey(key)}`, `keys read,write ${instances}`],
  editor,
  reviewer: editor,
  owner: [...editor, `keys write ${policyKey(key)}`],
} as const;
const denied = { code: 'PERMISSION_DENIED' };

/** Returns a function that connects a principal with one of the roles, in the namespace `shop/`. */
async function secure(cluster: ConfigCluster): Promise<(name: string, role: keyof typeof grants) => Promise<Client>> {
  const connect = await cluster.secure();
  return async (name, role) => (await connect(name, role, grants[role])).namespace('shop/');
}

const propose = async (client: Client, text: string, force = false): Promise<unknown> =>
  setConfigs(client, [{ name: 'limits', text }], { force, reason: 'sale' });

async function approve(client: Client, ifRevision?: number): Promise<{ readonly ok: boolean }> {
  const status = await inspectRelease(client, 'limits');
  return approveRelease(client, 'limits', { ifRevision: ifRevision ?? status?.revision ?? 0 });
}

test('the documented grants suffice for each party, from the first policy to the deletion', async () => {
  await using cluster = await ConfigCluster.start();
  const as = await secure(cluster);
  const [owner, ana, bo] = [await as('olga', 'owner'), await as('ana', 'editor'), await as('bo', 'reviewer')];
  await manage(owner, 'limits', { approval: 'reviewer', rollout: { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 } });
  const plain = await (await as('browser', 'reader')).config('limits', anything);
  const web = await cluster.follow(await as('web', 'instance'), { id: 'web' });
  assert.equal((await listInstances(ana, 'limits')).length, 1);
  await propose(ana, '2');
  await cluster.sleep(5_000);
  assert.deepEqual([web.value, plain.value], [1, 1]);
  await approve(bo);
  const { release } = await cluster.ended(ana);
  assert.deepEqual([release.state, release.author, release.approver], ['completed', 'ana', 'bo']);
  assert.deepEqual([web.value, plain.value], [2, 2]);
  await rollbackConfig(ana, 'limits');

  await assert.rejects(propose(ana, '3', true), denied);
  await refused(deleteConfig(ana, 'limits'), 'delete');
  await propose(owner, '3', true);
  assert.equal((await deleteConfig(owner, 'limits')).deleted, true);
  assert.deepEqual(
    cluster.hosts.logs.map(({ fields }) => fields['principal']),
    ['ana'],
  );
});

/** Sets up the namespace `shop/`, and connects a principal with each of its roles. */
async function setUpShop(cluster: ConfigCluster): Promise<Record<'app' | 'editor' | 'reviewer', Client>> {
  await cluster.secure();
  for (const _ of [1, 2]) await createNamespace(cluster.admin, 'shop/');
  const connect = async (role: string): Promise<Client> =>
    cluster.connect({ credentials: (await createToken(cluster.admin, role, { roles: [role] })).token });
  const rollout = { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 };
  await manage(cluster.admin.namespace('shop/'), 'limits', { approval: 'shop-reviewer', rollout });
  return {
    app: await connect('shop-app'),
    editor: await connect('shop-editor'),
    reviewer: await connect('shop-reviewer'),
  };
}

test('the roles of a namespace suffice for a rollout, and let people see the locks of the application', async () => {
  await using cluster = await ConfigCluster.start();
  const roles = await setUpShop(cluster);
  const [app, ana] = [roles.app.namespace('shop/'), roles.editor.namespace('shop/')];
  const web = await cluster.follow(app, { id: 'web' });
  assert.equal((await listInstances(ana, 'limits')).length, 1);
  await propose(ana, '2');
  await refused(approve(ana), 'approval');
  await approve(roles.reviewer.namespace('shop/'));
  assert.deepEqual([(await cluster.ended(ana)).release.state, web.value], ['completed', 2]);
  await rollbackConfig(ana, 'limits');

  for (const own of ['cart', 'config', 'config0', 'visits']) await app.put(own, '1');
  await once(app, 'migration', () => {});
  await app.lock('checkout');
  await cluster.admin.lock('shopping');
  const names: string[] = [];
  for await (const { name } of listLocks(ana)) names.push(name);
  assert.deepEqual(names, ['checkout']);
  await assert.rejects(listLocks(unwrap(ana).root, { prefix: 'shop' }).next(), denied);
});

test('the roles of a namespace reach no policy and no other namespace, and its application no release', async () => {
  await using cluster = await ConfigCluster.start();
  const { app, editor: ana, reviewer } = await setUpShop(cluster);
  await propose(ana.namespace('shop/'), '2');
  await assert.rejects(approve(app.namespace('shop/')));
  await assert.rejects(app.put(releaseKey(key), '{}'), denied);
  await assert.rejects(rollbackConfig(app.namespace('shop/'), 'limits'), denied);
  for (const document of [key, 'shop/config/new']) await assert.rejects(app.put(document, '3'), denied);
  await assert.rejects(ana.put(`conclave/instances/${key}@live/forged`, '{}'), denied);
  for (const client of [app, ana, reviewer]) {
    await assert.rejects(client.put(policyKey(key), '{}'), denied);
    await assert.rejects(client.delete(policyKey(key)), denied);
    for (const prefix of ['', 'conclave/policy/', 'conclave/release/', 'conclave/instances/'])
      for (const other of ['shop2/config/limits', 'shop0config/limits', 'config/limits']) {
        await assert.rejects(client.get(prefix + other), denied);
        await assert.rejects(client.put(prefix + other, '{}'), denied);
      }
  }
  await app.put('conclave/instances/shop/1', '');
  await setQuota(cluster.admin, { prefix: 'shop/', keys: 2 });
  await cluster.sleep(2_000);
  await assert.rejects(app.put('conclave/instances/shop/2', ''), { code: 'LIMIT_EXCEEDED' });
  for (const namespace of ['shop', 'shop:', 'conclave/', 'shop/config/'])
    await assert.rejects(createNamespace(cluster.admin, namespace), /a namespace must/);
});

test('past a later proposal, an editor can restore the value before the live release, and no other', async () => {
  await using cluster = await ConfigCluster.start();
  const roles = await setUpShop(cluster);
  const [ana, bo] = [roles.editor.namespace('shop/'), roles.reviewer.namespace('shop/')];
  await cluster.follow(roles.app.namespace('shop/'), { id: 'web' });
  const versions = [await inspectConfig(ana, 'limits')];
  for (const text of ['2', '3']) {
    await propose(ana, text);
    await approve(bo);
    await cluster.ended(ana);
    versions.push(await inspectConfig(ana, 'limits'));
  }
  const [first = 0, second = 0, third = 0] = versions.map(({ revisions }) => revisions.text);
  const restore = async (to: number): Promise<unknown> => {
    const result = await rollbackConfig(ana, 'limits', { to });
    return [result.ok && result.proposed, (await inspectConfig(ana, 'limits')).text];
  };
  /** Claims to undo each earlier record, including the rejected one. */
  const forge = async (value: string): Promise<void> => {
    const current = await inspectConfig(ana, 'limits');
    for (const { release } of [...versions.slice(1), current]) {
      const record = JSON.stringify({ ...release, state: 'rolled-back', outcome: 'forged', text: current.text });
      const then = [
        { put: key, value },
        { put: releaseKey(key), value: record },
      ];
      await refused(roles.editor.txn({ then }), 'transition');
    }
  };
  assert.deepEqual(await restore(first), [true, '3']);
  await rollbackConfig(ana, 'limits');
  await assert.rejects(rollbackConfig(ana, 'limits'), { code: 'NOT_FOUND' });
  for (const value of ['1', '4']) await forge(value);
  await propose(ana, '4');
  assert.deepEqual(await restore(second), [false, '2']);
  for (const value of ['1', '3', '4']) await forge(value);
  assert.deepEqual(await restore(third), [true, '2']);
});

test('R3: the permission for a record gives no access to its document', async () => {
  await using cluster = await ConfigCluster.start();
  const connect = await cluster.secure();
  await cluster.admin.put(key, '"SECRET"');
  for (const [name, extra] of Object.entries({ none: [], read: [`keys read ${key}`], write: [`keys write ${key}`] })) {
    const client = await connect(name, name, ['keys read,write conclave/*', ...extra]);
    // A schema could probe the value, and neither a guess nor a malformed record may get another answer.
    for (const value of ['{"schema":{"pattern":"^S"}}', '{"schema":{"pattern":"^X"}}', 'garbage'])
      for (const record of [policyKey(key), releaseKey(key)]) await assert.rejects(client.put(record, value), denied);
    await assert.rejects(client.delete(policyKey(key)), denied);
  }
});

test('a writer needs no permission for the policy, which binds it all the same', async () => {
  await using cluster = await ConfigCluster.start();
  const client = (await (await cluster.secure())('job', 'job', [`keys write ${key}`])).namespace('shop/');
  await manage(cluster.admin.namespace('shop/'), 'limits', { schema: { type: 'number' } });
  await propose(client, '2');
  await refused(propose(client, '""'), 'schema');
});

test('a policy under which nobody could approve is refused, but a lost role blocks no forced change', async () => {
  await using cluster = await ConfigCluster.start();
  await cluster.secure();
  const { admin } = cluster;
  for (const prefix of ['shop/', 'bank/']) await createNamespace(admin, prefix);
  await admin.put(key, '1');
  const write = async (policy: object): Promise<unknown> => admin.put(policyKey(key), JSON.stringify(policy));
  for (const approval of ['bank-reviewer', 'shop-app', 'viewer'])
    await refused(write({ approval }), 'approval', /cannot approve, because it may not change shop\/config\/limits/);
  await refused(write({ approval: 'admni' }), 'approval', /there is no role admni\. Did you mean admin\?/);
  await refused(write({ approval: 'admin', people: 'okta' }), 'approval', /there is no issuer okta/);
  await setRole(admin, 'lead', []);
  for (const approval of ['shop-reviewer', 'lead']) await write({ approval });
  await assert.rejects(deleteRole(admin.namespace('bank/'), 'lead'), /in use by the policy of shop\/config\/limits$/);
  await perform(admin, { type: 'rulesSet', changes: [{ type: 'roleDelete', name: 'lead' }], ifIndex: null });
  await propose(admin.namespace('shop/'), '2', true);
});

test('an approval takes a second principal with the role, and holds only for the values that it has read', async () => {
  await using cluster = await ConfigCluster.start();
  const as = await secure(cluster);
  const [ana, bo, eve] = [await as('ana', 'reviewer'), await as('bo', 'reviewer'), await as('eve', 'editor')];
  await manage(cluster.admin.namespace('shop/'), 'limits', { approval: 'reviewer' });
  await propose(ana, '2');
  await refused(approve(ana), 'approval', /ana is its author/);
  await refused(approve(eve), 'approval', /eve lacks the role reviewer/);
  await refused(approve(cluster.admin.namespace('shop/')), 'approval', /root lacks the role/);

  const { release, revisions } = await inspectConfig(ana, 'limits');
  const { token: credentials } = await createToken(cluster.admin, 'bo');
  const raw = await cluster.connect({ credentials, author: 'host/1' });
  const forge = async (fields: object): Promise<unknown> =>
    raw.put(releaseKey(key), JSON.stringify({ ...release, ...fields }));
  await refused(forge({ approver: 'carl' }), 'approval', /must be the caller/);
  await refused(forge({ approver: 'bo', text: '666' }), 'transition', /text/);
  await refused(forge({ approver: 'bo', author: 'carl' }), 'transition', /author/);
  await refused(forge({ state: 'rolling' }), 'transition', /only by the leader/);

  await rollbackConfig(ana, 'limits', { ifRevision: revisions.release });
  await propose(ana, '666');
  assert.equal((await approve(bo, revisions.release)).ok, false);
  await cluster.sleep(2_000);
  assert.equal((await ana.get('config/limits'))?.text(), '1');
});

test('a revocation during a review stops the write', async () => {
  let meanwhile: (() => Promise<unknown>) | null = null;
  const validator: Validate = async (validation) => {
    const run = meanwhile;
    meanwhile = null;
    await run?.();
    return validate(validation);
  };
  await using cluster = await ConfigCluster.start({ validator });
  const connect = await cluster.secure();
  await manage(cluster.admin, 'a', {});
  await cluster.admin.put('config/b', '1');
  const olga = await connect('olga', 'owner', ['keys read,write con*']);
  // Only R3 needs this grant, so the verdict must not outlive the revocation.
  meanwhile = async () => setRole(cluster.admin, 'owner', ['keys read,write conclave/*']);
  await assert.rejects(olga.put(policyKey('config/b'), '{}'), denied);

  const ana = await connect('ana', 'editor', ['keys read,write con*']);
  meanwhile = async () => setPrincipal(cluster.admin, 'ana', []);
  await assert.rejects(ana.put('config/a', '2'), denied);
});
