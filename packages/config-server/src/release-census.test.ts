import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rollbackConfig, setConfigs } from '@conclave/config';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage } from '../testing/documents.ts';
import { ReleaseCensus } from './release-census.ts';

test('a release counts once, ages from its proposal, and a new term counts no earlier ending', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  const { clock, stats } = cluster.hosts.member(1) ?? assert.fail('there is no member');
  const names = ['a', 'b'];
  for (const name of names)
    await manage(client, name, { rollout: { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 } });
  const changes = names.map((name) => ({ name, text: '2' }));
  const census = new ReleaseCensus(stats);
  for (let i = 0; i < 3; i++) {
    await setConfigs(client, changes);
    await rollbackConfig(client, 'b');
  }
  await cluster.sleep(5_000);
  const proposedMs = clock.wallMs();
  await setConfigs(client, changes);
  await cluster.sleep(5_000);
  for (const counter of [census, census, new ReleaseCensus(stats)]) {
    await counter.update(client, {});
    const { endedReleases, openReleases } = stats.meters;
    assert.deepEqual(endedReleases, { completed: 0, 'rolled-back': 3 });
    const ages = openReleases.map(({ sinceMs, state }) => [state, Math.abs((sinceMs ?? 0) - proposedMs) < 1_000]);
    assert.deepEqual(ages, [['rolling', true]]);
  }
  census.close();
  assert.deepEqual(stats.meters.openReleases, []);
});

test('a new term does not read the history of releases that ended before it', async () => {
  await using cluster = await ConfigCluster.start();
  const client = await cluster.connect();
  const { stats } = cluster.hosts.member(1) ?? assert.fail('there is no member');
  for (let i = 0; i < 10; i++) {
    await manage(client, `d${i}`, { rollout: { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 } });
    await setConfigs(client, [{ name: `d${i}`, text: '2' }]);
    await rollbackConfig(client, `d${i}`);
  }
  await cluster.sleep(2_000);
  const before = stats.meters.reads.count;
  await new ReleaseCensus(stats).update(client, {});
  assert.equal(stats.meters.reads.count - before, 2);
});
