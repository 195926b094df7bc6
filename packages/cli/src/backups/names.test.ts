import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { InspectedSnapshot } from '@conclave/server';
import { backupName, isOfCluster, isOneHistory, listBackups, ownerOf } from './names.ts';
import type { BackupStore } from './store.ts';

const owner = (clusterId: string, incarnation: number, foundedAtMs = 1): string =>
  ownerOf({ head: { clusterId }, contents: { incarnation }, foundedAtMs } as InspectedSnapshot);
const id = 'shop/eu-1-0123456789ab';
const [original, restored] = [owner(id, 1), owner(`${id}~00000001`, 2)];

test('a name carries its owner, whatever characters the name of the cluster has', async () => {
  const name = backupName(new Date(0), restored, true);
  assert.match(name, /^backup-19700101T000000000Z-shop_eu-1-0123456789ab-2-\w{8}\.snapshot\.age$/);
  const listed = await listBackups({ list: async () => [name, `${name}.keep`] } as BackupStore);
  assert.deepEqual(listed, [{ name, owner: restored }]);
  for (const cluster of ['shop/eu-1', id, `${id}~00000001`, restored])
    assert.ok(isOfCluster(listed[0]!, cluster), cluster);
  for (const cluster of ['shop/eu', original]) assert.ok(!isOfCluster(listed[0]!, cluster), cluster);
});

test('a restored cluster continues the history of its original, unless both take backups', () => {
  const isOne = (...owners: (string | null)[]): boolean =>
    isOneHistory(owners.map((each) => ({ name: '', owner: each })));
  assert.equal(isOne(original, original, restored), true);
  assert.equal(isOne(null, null), true);
  assert.equal(isOne(null, original), false);
  assert.equal(isOne(original, restored, original), false);
  assert.equal(isOne(restored, owner(`${id}~00000001`, 2, 2)), false);
  assert.equal(isOne(original, owner('shop/eu-1-ba9876543210~00000001', 2)), false);
  assert.equal(isOne(original, null), false);
});
