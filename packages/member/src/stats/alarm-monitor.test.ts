import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startMembers } from '../../testing/cluster.ts';

/** Covers an election, a new leader's grace period, and the expiry of a report. */
const settleMs = 10_000;

test('a member is down for as long as the leader cannot reach it, even if its reports arrive', async (context) => {
  const cluster = await startMembers(3, undefined, { heartbeatMs: 200, electionMs: 800 });
  context.after(() => cluster.stop());
  let deaf: number | null = null;
  const { carry } = cluster.world;
  context.mock.method(cluster.world, 'carry', (...[path, ...rest]: Parameters<typeof carry>) => {
    if (!path.endsWith(`>${deaf}`)) carry(path, ...rest);
  });
  const settledAlarms = async (): Promise<string[]> => {
    await cluster.sleep(settleMs);
    return cluster.member(cluster.leader!)!.stats.alarms.map(({ kind, member }) => `${kind} ${member}`);
  };
  assert.deepEqual(await settledAlarms(), []);

  const follower = cluster.ids.find((id) => id !== cluster.leader)!;
  await cluster.kill(follower);
  assert.deepEqual(await settledAlarms(), [`memberDown ${follower}`]);
  deaf = follower;
  await cluster.restart(follower);
  assert.deepEqual(await settledAlarms(), [`memberDown ${follower}`, `noLeader ${follower}`]);
  deaf = null;
  assert.deepEqual(await settledAlarms(), []);
});
