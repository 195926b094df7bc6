import assert from 'node:assert/strict';
import { test } from 'node:test';
import { approveRelease, inspectConfig, rollbackConfig, setConfigs } from '@conclave/config';
import { type DocumentHistory, listDocumentHistory } from '@conclave/config/internal';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage } from '../testing/documents.ts';

const rollout = { steps: ['100%'], bakeMs: 1_000, maxFailedPercent: 0 };

function describe({ revisions }: DocumentHistory): string[] {
  return revisions.map((item) => ('release' in item ? `failed ${item.release.text}` : (item.entry?.text() ?? '')));
}

test('the history has each failed release once, at every page size, for those who may read releases', async () => {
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

  const expected = ['6', 'failed 5', '1', '4', 'failed 3', 'failed 2', '1'];
  const whole = await listDocumentHistory(ann, 'config/limits');
  assert.deepEqual(describe(whole), expected);
  assert.deepEqual([whole.revisions[4]?.author, whole.revisions[4]?.reason], ['ann', 'try 3']);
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
