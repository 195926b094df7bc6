import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  approveRelease,
  deleteConfig,
  inspectConfig,
  rollbackConfig,
  setConfigs,
  updatePolicy,
} from '@conclave/config';
import { type DocumentHistory, listDocumentHistory } from '@conclave/config/internal';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage, refused } from '../testing/documents.ts';

const rollout = { steps: ['100%'], bakeMs: 1_000, maxFailedPercent: 0 };

function describe({ revisions }: DocumentHistory): string[] {
  return revisions.map((item) => {
    if ('policy' in item) return `policy ${Object.keys(JSON.parse(item.policy.after ?? '{}')).join()}`;
    return 'release' in item ? `failed ${item.release.text}` : (item.entry?.text() ?? '');
  });
}

test('the history has each failed release and policy change once, at every page size, if it may be read', async () => {
  await using cluster = await ConfigCluster.start();
  const connectAs = await cluster.secure();
  const ann = await connectAs('ann', 'editor', ['keys read,write *']);
  await manage(ann, 'limits', { rollout });
  const config = await cluster.follow(ann, {
    id: 'web',
    health: () => assert.ok(config.value === 1 || config.value === 4, 'bad'),
  });
  for (const text of ['2', '3', '4']) {
    await setConfigs(ann, [{ name: 'limits', text }], { reason: `try ${text}` });
    await cluster.ended(ann);
  }
  await rollbackConfig(ann, 'limits');
  await config.close();
  await setConfigs(ann, [{ name: 'limits', text: '5' }]);
  await setConfigs(ann, [{ name: 'limits', text: '6' }], { force: true });
  await updatePolicy(ann, 'limits', () => ({ schema: true, rollout }));

  const expected = ['policy schema,rollout', '6', 'failed 5', '1', '4', 'failed 3', 'failed 2', '1', 'policy rollout'];
  const whole = await listDocumentHistory(ann, 'config/limits');
  assert.deepEqual(describe(whole), expected);
  assert.deepEqual([whole.revisions[5]?.author, whole.revisions[5]?.reason], ['ann', 'try 3']);
  for (let limit = 1; limit <= expected.length; limit++) {
    let page = await listDocumentHistory(ann, 'config/limits', { limit });
    const paged = describe(page);
    while (page.next !== null) {
      page = await listDocumentHistory(ann, 'config/limits', { limit, before: page.next });
      paged.push(...describe(page));
    }
    assert.deepEqual(paged, expected, `limit ${limit}`);
  }
  const reader = await connectAs('web', 'app', ['keys read config/*']);
  assert.deepEqual(describe(await listDocumentHistory(reader, 'config/limits')), ['6', '1', '4', '1']);
});

test('a completed release has the people and the reason of its proposal, although the leader wrote it', async () => {
  await using cluster = await ConfigCluster.start();
  const connectAs = await cluster.secure();
  const ann = await connectAs('ann', 'editor', ['keys read,write *']);
  const bo = await connectAs('bo', 'reviewer', ['keys read,write *']);
  await manage(ann, 'limits', { approval: 'reviewer' });
  await setConfigs(ann, [{ name: 'limits', text: '2' }], { reason: 'more traffic' });
  const ifRevision = (await inspectConfig(bo, 'limits')).revisions.release;
  await approveRelease(bo, 'limits', { ifRevision, reason: 'tested' });
  await cluster.ended(ann);
  await rollbackConfig(bo, 'limits', { reason: 'too much' });
  const [undone, completed] = (await listDocumentHistory(ann, 'config/limits')).revisions;
  assert.deepEqual(undone, { ...undone, author: 'bo', credits: undefined });
  const credits = { author: 'ann', reason: 'more traffic', approver: 'bo', comment: 'tested' };
  assert.deepEqual(completed, { ...completed, credits });
});

test('a policy outlives its document, and only an owner can bring back a document that needs approval', async () => {
  await using cluster = await ConfigCluster.start();
  const connectAs = await cluster.secure();
  const ann = await connectAs('ann', 'editor', ['keys read *', 'keys write config/', 'keys write conclave/release/']);
  const { admin } = cluster;
  const policy = { schema: { type: 'integer' }, approval: 'editor', rollout };
  await manage(admin, 'limits', policy);
  const to = (await inspectConfig(admin, 'limits')).revisions.text;
  for (const options of [{}, { to }, { to, force: true }]) {
    await deleteConfig(admin, 'limits');
    assert.equal((await deleteConfig(admin, 'limits')).deleted, false);
    const deleted = await inspectConfig(ann, 'limits');
    assert.deepEqual([deleted.text, deleted.policy, deleted.release], [null, policy, null]);
    await refused(setConfigs(ann, [{ name: 'limits', text: '2' }]), 'transition', /config set --force/);
    await refused(ann.put('config/limits', '2'), 'release-required');
    await refused(setConfigs(admin, [{ name: 'limits', text: '"many"' }], { force: true }), 'schema');
    await assert.rejects(rollbackConfig(ann, 'limits', options), { code: 'PERMISSION_DENIED' });
    await rollbackConfig(admin, 'limits', options);
    const restored = await inspectConfig(ann, 'limits');
    assert.deepEqual([restored.text, restored.policy], ['1', policy]);
  }
  await refused(setConfigs(ann, [{ name: 'limits', text: '"many"' }]), 'schema');

  await deleteConfig(admin, 'limits');
  await updatePolicy(admin, 'limits', () => ({ approval: 'editor' }));
  await updatePolicy(admin, 'limits', () => null);
  await rollbackConfig(ann, 'limits');
  assert.equal((await inspectConfig(ann, 'limits')).policy, null, 'a policy that was removed stays removed');
});
