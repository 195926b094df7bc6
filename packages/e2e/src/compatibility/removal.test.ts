// Upgrades a cluster whose previous release has accepted a removal that it cannot complete.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clusterHealth } from '@conclave/client/internal';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { countVoters, supportedLevels } from '@conclave/protocol';
import { Deployment, type Release } from './deployment.ts';
import { loadPreviousRelease } from './previous-release.ts';

const newer: Release = conclaveArguments([]);
const call = { timeoutMs: waitTimeoutMs };

test('a cluster is upgraded in the middle of a removal, raises an alarm, and completes the removal', {
  skip: requires('git-history'),
  timeout: 180_000,
}, async () => {
  const older = (await loadPreviousRelease()).command;
  await using deployment = await Deployment.start(older);
  const { cluster } = deployment;
  const until = async (condition: () => boolean | Promise<boolean>, problem: string): Promise<boolean> =>
    waitFor(condition, waitTimeoutMs, () => `${problem}\n${cluster.output()}`);
  await deployment.succeed(older, 'put', 'before', 'kept');
  await cluster.kill(3);
  await deployment.eventually(/^3 .* unreachable /m, older, 'member', 'list');
  await deployment.succeed(older, 'member', 'remove', '2');
  await until(() => cluster.output().includes('without 2 the reachable voters'), 'the removal does not wait');

  await deployment.install(newer, 1);
  await deployment.install(newer, 2);
  await using client = await cluster.connect();
  const isStuck = async (): Promise<boolean> =>
    (await clusterHealth(client, call)).alarms.some(({ kind }) => kind === 'membershipStuck');
  await client.put('during', 'kept', call);
  await until(isStuck, 'no alarm was raised');
  assert.deepEqual(countVoters((await client.status(call)).members), { voters: 3, reachable: 2, needed: 2 });
  assert.match(
    await deployment.fail(newer, 'member', 'remove', '2', '--wait', '--timeout', '5s'),
    /The change is stuck: without member 2, .*start or replace member 3/,
  );

  deployment.use(newer).run(3);
  await cluster.member(2).line(/this member was removed from the cluster/, waitTimeoutMs);
  assert.equal(await cluster.isReady(2), false);
  await until(async () => !(await isStuck()), 'the alarm stays');
  const { maxLevel } = supportedLevels;
  await deployment.eventually(new RegExp(`at level ${maxLevel}$`, 'm'), newer, 'upgrade', 'finalize', '--yes');
  assert.deepEqual(
    (await client.status(call)).members.map(({ id, membership }) => [id, membership]),
    [
      [1, 'voter'],
      [3, 'voter'],
    ],
  );
  for (const key of ['before', 'during'])
    assert.equal(await deployment.succeed(newer, 'get', key, '--endpoints', cluster.endpoint(2)), 'kept');
  deployment.assertMembersAgreed();
});
