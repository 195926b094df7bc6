import assert from 'node:assert/strict';
import { test } from 'node:test';
import { realTime } from '../../testing/cluster.ts';
import { clientUrls, MemberCluster, Timeline } from '../testing/index.ts';

/** Covers an election, a new leader's grace period, and the expiry of a report. */
const settleMs = 10_000;

test('a member is down for as long as the leader cannot reach it, even if its reports arrive', async (context) => {
  const timeline = new Timeline({
    host: realTime,
    seed: 1,
    time: 'virtual',
    limitMs: 600_000,
    tick: null,
    wallMs: 0,
    fail: assert.ifError,
  });
  const world = timeline.world();
  let deaf: number | null = null;
  const carry: typeof world.carry = (path, ...rest) => {
    if (!path.endsWith(`>${deaf}`)) world.carry(path, ...rest);
  };
  const cluster = new MemberCluster({ ...world, carry }, { urls: clientUrls(3), heartbeatMs: 200, electionMs: 800 });
  context.after(async () => {
    await cluster.stop();
    timeline.end();
  });
  const settledAlarms = async (): Promise<string[]> => {
    await timeline.sleep(settleMs);
    return cluster.member(cluster.leader!)!.stats.alarms.map(({ kind, member }) => `${kind} ${member}`);
  };
  await cluster.start();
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
