import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setRole } from '@conclave/client/admin';
import { anything, ConfigCluster } from '../testing/cluster.ts';

test('a document catches up with every valid revision once its missing grant is back', async () => {
  await using cluster = await ConfigCluster.start();
  const connectAs = await cluster.secure();
  const { admin } = cluster;
  const grants = ['keys read config/limits'];
  const errors: unknown[] = [];
  const client = await connectAs('web', 'reader', grants, { onError: (error) => void errors.push(error) });
  await admin.put('config/limits', '1');
  const limits = await client.config('limits', anything);
  const seen: unknown[] = [];
  limits.on('change', ({ value }) => void seen.push(value));
  for (const outages of [1, 2]) {
    await setRole(admin, 'reader', ['keys read other']);
    for (const text of [`${outages}0`, `${outages}1`, 'broken']) await admin.put('config/limits', text);
    await cluster.sleep(120_000);
    assert.equal(errors.length, outages);
    assert.ok(limits.stalenessMs >= 120_000, `${limits.stalenessMs}`);
    await setRole(admin, 'reader', grants);
    await cluster.until(() => seen.length === 2 * outages);
  }
  assert.deepEqual(seen, [10, 11, 20, 21]);
  for (const error of errors) assert.match(String(error), /lacks the permission keys read/);
});
