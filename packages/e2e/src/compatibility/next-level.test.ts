// Upgrades from the working tree to an invented release, for what no two real releases show yet.
// See "Upgrades" in packages/e2e/README.md.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect, grantLease } from '@conclave/client';
import { addMember, inspectLock } from '@conclave/client/admin';
import { inspectMember } from '@conclave/client/internal';
import { openBrowser } from '@conclave/harness/processes/browser';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { RecordedLoad } from '@conclave/harness/workers/recorded-load';
import { buildDashboard, expectText, saveScreenshot } from '../dashboard/harness.ts';
import { Deployment, type Release, writesBetweenSteps } from './deployment.ts';
import { buildNextRelease, nextLevel, nextVersion } from './next-level.ts';

const older: Release = conclaveArguments([]);
const newer: Release = [await buildNextRelease()];

test('a new command and record field wait for finalization, and then survive a crash of all members', {
  timeout: 180_000,
}, async () => {
  await using deployment = await Deployment.start(older);
  const { cluster } = deployment;
  await using load = await RecordedLoad.start(cluster);
  await using client = await cluster.connect();
  // On a slow machine, the total outage lasts longer than the default TTL.
  await using hold = await client.lock('throughout', { ttlMs: 120_000 });
  const grant = async (): Promise<string> => `${await grantLease(client, { ttlMs: 3_600_000 })}`;

  await deployment.roll(load, newer, 1, 2);
  await deployment.eventually(/cannot finalize yet. Upgrade member 3 to 99.0.0/, newer, 'upgrade', 'finalize', '--yes');
  await cluster.member(1).line(/received a greeting/, waitTimeoutMs);
  const early = await grant();
  // The older release can still read the lease that the newer one has stored.
  await deployment.roll(load, older, 1);
  await deployment.roll(load, newer, 1, 3);
  assert.match(await deployment.fail(newer, 'label', early, 'a'), /leaseLabel needs a cluster at level/);

  await deployment.eventually(new RegExp(`at level ${nextLevel}$`, 'm'), newer, 'upgrade', 'finalize', '--yes');
  await deployment.eventually(/^none$/m, newer, 'label', early, 'a');
  const late = await grant();
  await deployment.crashAndAssertRefusal(older, nextLevel);
  await load.waitForProgress(writesBetweenSteps);
  assert.equal(await deployment.succeed(newer, 'label', early, 'b'), 'a');
  assert.equal(await deployment.succeed(newer, 'label', late, 'b'), 'new');

  await load.verify();
  hold.signal.throwIfAborted();
  assert.equal((await inspectLock(client, 'throughout')).holders[0]?.fence, hold.fence);
  deployment.assertMembersAgreed();
});

test('an older SDK, command line and member carry on when a newer member sends what they do not know', {
  timeout: 180_000,
}, async () => {
  await using deployment = await Deployment.start(older);
  const { cluster } = deployment;
  await deployment.install(newer, 1);
  const [throughNewer, throughOlder] = [cluster.endpoint(1), cluster.endpoint(2)];
  for (const endpoint of [throughNewer, throughOlder])
    await deployment.eventually(/^note +Alarm sunspots \(member 1\).*: many/m, older, 'check', '--endpoints', endpoint);

  await using client = await connect({ endpoints: [throughNewer], preferLeader: false });
  const { revision } = await client.put('key', 'value');
  for await (const batch of await client.watch('key', { from: revision })) {
    assert.deepEqual(batch.type === 'events' && batch.events.map(({ key, type }) => [type, key]), [['put', 'key']]);
    break;
  }
  const unknownCode = { code: 'INTERNAL', message: /there is no member 9/, outcome: 'not-applied' };
  await assert.rejects(inspectMember(client, { member: 9 }), unknownCode);
});

test('a newer command line works with older members, which refuse only what is new', { timeout: 180_000 }, async () => {
  await using deployment = await Deployment.start(older, 1);
  await deployment.succeed(newer, 'put', 'key', 'value');
  assert.equal(await deployment.succeed(newer, 'get', 'key'), 'value');
  await deployment.succeed(newer, 'status');
  assert.match(await deployment.fail(newer, 'label', '1', 'a'), /unknown operation/);
});

test('backups and new members keep to the level', { timeout: 180_000 }, async (context) => {
  await buildDashboard();
  await using deployment = await Deployment.start(older, 1);
  const { cluster } = deployment;
  const path = (name: string): string => join(cluster.directory.path, name);
  await deployment.install(newer, 1);
  await using client = await cluster.connect();
  const lease = `${await grantLease(client, { ttlMs: 3_600_000 })}`;
  await deployment.succeed(newer, 'snapshot', 'save', path('before'));
  await context.test('the dashboard shows the release and the next step', { skip: requires('chromium') }, async () => {
    await using browser = await openBrowser(path('profile'));
    const page = await browser.newPage();
    page.setDefaultTimeout(waitTimeoutMs);
    await page.goto(`${cluster.endpoint(1).replace('ws:', 'http:')}/#/cluster`);
    await expectText(page.getByRole('region', { name: 'Upgrade in progress' }), /run conclave upgrade finalize/);
    await expectText(page.locator('[data-member="1"]'), nextVersion);
    await expectText(page.getByRole('region', { name: 'Alarm sunspots' }), /many/);
    await saveScreenshot(page, 'upgrade');
  });
  assert.match(await deployment.fail(newer, 'upgrade', 'finalize'), /not confirmed/);
  await deployment.succeed(newer, 'upgrade', 'finalize', '--yes');
  await deployment.succeed(newer, 'label', lease, 'a');
  await deployment.succeed(newer, 'snapshot', 'save', path('after'));

  await context.test('a restore keeps the level of its backup, which the previous release may refuse', async () => {
    assert.match(await deployment.fail(older, 'snapshot', 'inspect', path('after')), /is too new/);
    for (const [file, level] of [
      ['before', nextLevel - 1],
      ['after', nextLevel],
    ] as const) {
      const { urls } = await cluster.allocateAddress();
      const flags = ['--data', path(`${file}-restored`), '--id', '1', '--cluster', 'test', '--member', `1=${urls}`];
      await deployment.succeed(newer, 'snapshot', 'restore', path(file), '--incarnation=2', '--keep-tokens', ...flags);
      {
        await using member = new Child([...newer, 'server', ...flags]);
        await member.line(/saved the member table/, waitTimeoutMs);
        const endpoints = ['--endpoints', urls.split(',')[0] ?? ''];
        assert.equal(
          JSON.parse(await deployment.succeed(newer, 'upgrade', 'status', '--json', ...endpoints)).level,
          level,
        );
      }
      const { code } = await deployment.run(older, 'data', 'verify', path(`${file}-restored`));
      assert.equal(code === 0, level < nextLevel, `the exit code of the previous release is ${code}`);
    }
  });

  await context.test('a member that joins with the previous release is refused, and keeps its token', async () => {
    const address = await cluster.allocateAddress();
    const [clientUrl = '', peerUrl = ''] = address.urls.split(',');
    const { id, token } = await addMember(client, { clientUrl, peerUrl });
    await deployment
      .use(older)
      .join(id, token, address)
      .line(/run a newer release/, waitTimeoutMs);
    await deployment.install(newer, id);
    await deployment.eventually(new RegExp(`^${id} +${nextVersion} +${nextLevel}`, 'm'), newer, 'upgrade', 'status');
  });
});

test('a new cluster starts at the newest level', { timeout: 180_000 }, async () => {
  await using deployment = await Deployment.start(newer, 1);
  await deployment.eventually(new RegExp(`at level ${nextLevel}. There is nothing`), newer, 'upgrade', 'status');
});
