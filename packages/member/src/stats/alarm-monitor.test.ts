import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberId } from '@conclave/core';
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
  assert.equal(cluster.member(cluster.leader!)!.stats.toleratedFailures, 0);
  deaf = null;
  assert.deepEqual(await settledAlarms(), []);
});

for (const [store, waitMs, isReady] of [
  ['log', settleMs, false],
  ['state', 90_000, true],
] as const) {
  test(`a hung write to the ${store} raises an alarm, and the member counts as failed`, async (context) => {
    const cluster = await startMembers(3, undefined, { heartbeatMs: 200, electionMs: 800 });
    context.after(() => cluster.stop());
    await cluster.sleep(settleMs);
    const [stalled, other] = cluster.ids.filter((id) => id !== cluster.leader) as [MemberId, MemberId];
    const observe = (): object => {
      const { alarms, toleratedFailures } = cluster.member(other)!.stats;
      const kinds = alarms.map(({ kind, member }) => `${kind} ${member}`);
      return { kinds, toleratedFailures, isReady: cluster.member(stalled)!.unready === null };
    };
    const resume = cluster.stallDisk(stalled, store);
    // The next leader writes an entry.
    await cluster.member(cluster.leader!)!.transferLeadership(other);
    await cluster.sleep(waitMs);
    assert.deepEqual(observe(), { kinds: [`diskStalled ${stalled}`], toleratedFailures: 0, isReady });
    resume();
    await cluster.sleep(settleMs);
    assert.deepEqual(observe(), { kinds: [], toleratedFailures: 1, isReady: true });
  });
}
