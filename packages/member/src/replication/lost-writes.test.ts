// The leader's disk is rolled back to an old copy while one member lags (docs/operations/runbooks/data-lost.md).
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Member } from '@conclave/member';
import { type ClusterSettings, startMembers, type VirtualCluster } from '../../testing/cluster.ts';
import { put, RawClient } from '../../testing/raw-client.ts';
import { until } from '../../testing/until.ts';

const shortLog = { tuning: { raft: { keptLogEntries: 1 } } };
const noCheckpoint = { tuning: { checkpointIntervalMs: 60_000 } };

async function write(cluster: VirtualCluster, count: number, value: string): Promise<void> {
  await until(() => cluster.leader !== null);
  const client = new RawClient(cluster.member(cluster.leader as number) as Member);
  await client.wait('welcome');
  // Members take a digest at the first entry of each second.
  await cluster.sleep(1_000);
  for (let i = 0; i < count; i++) await client.call(put(`key${i}`, value));
  // Lets the members exchange digests and write a checkpoint.
  await cluster.sleep(2_000);
}

/** Resolves when the cluster runs without `lost` writes. Only the `witness` has them, and it is down. */
async function loseWrites(
  context: TestContext,
  lost: number,
  later: number,
  { hasElection = false, ...settings }: ClusterSettings & { readonly hasElection?: boolean },
): Promise<{ cluster: VirtualCluster; witness: number; applied: number }> {
  const cluster = await startMembers(3, undefined, settings);
  context.after(() => cluster.stop());
  cluster.mayQuarantine = true;
  await write(cluster, 1, 'shared');
  const leader = cluster.leader as number;
  const [laggard = 0, witness = 0] = cluster.ids.filter((id) => id !== leader);
  await cluster.kill(laggard);
  const copy = cluster.disk(leader).clone();
  if (hasElection) await cluster.kill(leader).then(async () => cluster.restart(leader));
  await write(cluster, lost, 'lost');
  // The log learns of a commit with the next entry, so only a checkpoint shows that of the last one.
  const applied = (cluster.member(witness) as Member).applied - (settings.tuning === noCheckpoint.tuning ? 1 : 0);
  // A clean stop would write a checkpoint.
  const crashed = cluster.disk(witness).clone();
  for (const id of [witness, leader]) await cluster.kill(id);
  cluster.replaceDisk(witness, crashed);
  cluster.replaceDisk(leader, copy);
  for (const id of [leader, laggard]) await cluster.restart(id);
  await write(cluster, later, 'later');
  return { cluster, witness, applied };
}

for (const [name, lost, later, settings] of [
  ["the leader's log is shorter", 20, 0, {}],
  ['both logs end at the same index, so that their digests differ', 5, 4, {}],
  ["the leader's log is longer", 1, 20, {}],
  ['the leader has used their term again', 20, 1, { hasElection: true }],
  ['it replays them, and the leader has used their term again', 20, 1, { hasElection: true, ...noCheckpoint }],
  ['it has compacted the conflict', 20, 0, shortLog],
  ['the leader offers an older snapshot', 40, 10, shortLog],
  ['the leader offers a newer snapshot', 5, 40, shortLog],
] as const) {
  test(`a member keeps the writes that the cluster has lost, if ${name}`, async (context) => {
    const { applied, cluster, witness } = await loseWrites(context, lost, later, settings);
    // A slow disk lets the digests arrive before Raft has found the conflict.
    cluster.world.timers.after(2_000, cluster.stallDisk(witness, 'log'));
    await cluster.restart(witness);
    const member = cluster.member(witness) as Member;
    await until(() => cluster.member(witness) === undefined);
    const { cause, finding } = cluster.disk(witness).quarantine ?? {};
    assert.equal(cause, 'cluster-lost-writes');
    assert.match(finding ?? '', new RegExp(`^the cluster has lost writes: .* committed up to entry ${applied} `));
    assert.equal(member.applied, applied);
    await write(cluster, 1, 'the others continue');
    assert.deepEqual(
      cluster.logs.filter(({ fields }) => fields['alarm'] === 'diverged'),
      [],
    );
  });
}
