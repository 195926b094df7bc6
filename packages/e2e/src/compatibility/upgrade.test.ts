// Upgrades from the previous release to the working tree. See "Upgrades" in packages/e2e/README.md.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Lock } from '@conclave/client';
import { inspectLock } from '@conclave/client/admin';
import { perform } from '@conclave/client/internal';
import { once } from '@conclave/client/jobs';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { WebhookReceiver } from '@conclave/harness/processes/webhook-receiver';
import { RecordedLoad } from '@conclave/harness/workers/recorded-load';
import { supportedLevels } from '@conclave/protocol';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { ClusterAccess } from './cluster-access.ts';
import { CounterLoad } from './counter-load.ts';
import { Deployment, type Release, writesBetweenSteps } from './deployment.ts';
import {
  approve,
  largeValue,
  lastingQueries,
  otherQueries,
  storeBlob,
  storeDocuments,
  storeJobs,
  storeKeysAndLocks,
  storeSettings,
} from './frozen-contents.ts';
import type { Answers } from './frozen-release.ts';
import { LargeValuesLoad } from './large-values-load.ts';
import { loadPreviousRelease, previousLevel } from './previous-release.ts';

const newer: Release = conclaveArguments([]);
const { maxLevel } = supportedLevels;
const addsLevel = maxLevel > previousLevel;

const skip = requires('git-history');
const rollbacks = process.env['CONCLAVE_TEST_SOAK'] ? 5 : 1;

/** Waits until all members run one release, and the cluster is at `level`. */
async function waitForPhase(deployment: Deployment, phase: 'complete' | 'ready', level: number): Promise<void> {
  const expected = new RegExp(`"level": ?${level},[^[]*"phase": ?"${phase}"`);
  await deployment.eventually(expected, newer, 'upgrade', 'status', '--json');
}

async function finalize(deployment: Deployment): Promise<void> {
  await waitForPhase(deployment, addsLevel ? 'ready' : 'complete', previousLevel);
  await deployment.eventually(new RegExp(`at level ${maxLevel}$`, 'm'), newer, 'upgrade', 'finalize', '--yes');
  await waitForPhase(deployment, 'complete', maxLevel);
}

/** Removes what the load, an election or a new level changes. */
function withoutMovingParts(answers: Answers): Answers {
  const copy = JSON.parse(JSON.stringify(answers));
  delete copy['list'].revision;
  delete copy['cluster inspect'].level;
  delete copy['auth status'].roles;
  delete copy['quota list'].member;
  for (const member of copy['member list'].members) delete member.role;
  for (const quota of copy['quota list'].principals) delete quota.used;
  // The webhook's cursor moves on. The test checks it by the events that arrive.
  copy['list'].entries = copy['list'].entries.filter(({ key }: { key: string }) => key !== 'conclave/webhooks/test');
  return copy;
}

test('a release adds at most one level', () => {
  assert.ok(maxLevel <= previousLevel + 1, `the previous release has level ${previousLevel}, and this one ${maxLevel}`);
});

test('a cluster is upgraded, rolled back, upgraded and finalized under faults, and no lock is lost', {
  skip,
  timeout: 600_000 * rollbacks,
}, async () => {
  const previous = await loadPreviousRelease();
  const older = previous.command;
  await using deployment = await Deployment.start(older);
  const { cluster } = deployment;
  await using load = await RecordedLoad.start(cluster);
  await using olderClient = await previous.connect({ endpoints: cluster.endpoints, timeoutMs: 10_000 });
  await using client = await cluster.connect();
  await using olderHold = await olderClient.lock('older-sdk');
  await using newerHold = await client.lock('newer-sdk');
  const assertHeld = async ({ fence, name, signal }: Lock): Promise<void> => {
    signal.throwIfAborted();
    assert.equal((await inspectLock(client, name)).holders[0]?.fence, fence);
  };

  const uncreated = olderClient.namespace('uncreated/');
  const { revision: documentRevision } = await uncreated.put('config/limits', '10');
  await uncreated.put('config/limits', '5000');

  await deployment.roll(load, newer, 1, 2);
  if (addsLevel)
    await deployment.eventually(/cannot finalize yet. Upgrade member 3/, newer, 'upgrade', 'finalize', '--yes');
  await deployment.roll(load, newer, 3);

  for (let round = 0; round < rollbacks; round++) {
    await deployment.roll(load, older, 3, 1, 2);
    await waitForPhase(deployment, 'complete', previousLevel);
    await deployment.roll(load, newer, 2, 3, 1);
  }

  await cluster.kill(2);
  await deployment.eventually(/Start or remove member 2/, newer, 'upgrade', 'status');
  cluster.run(2);
  await finalize(deployment);
  await deployment.roll(load, newer, await cluster.leader());
  await assertHeld(olderHold);
  await assertHeld(newerHold);

  if (addsLevel) {
    // On a slow machine, the total outage lasts longer than the default TTL.
    await using patientHold = await olderClient.lock('outage', { ttlMs: 120_000 });
    await deployment.crashAndAssertRefusal(older, maxLevel);
    await load.waitForProgress(writesBetweenSteps);
    await assertHeld(patientHold);
  }

  await load.verify();
  await perform(client, { type: 'compact', revision: (await client.put('later', '')).revision, keepExtended: true });
  assert.equal((await uncreated.get('config/limits', { revision: documentRevision }))?.text(), '10');
  deployment.assertMembersAgreed();
});

test('data of every kind stays whole through an upgrade, a rollback and a second upgrade under load', {
  skip,
  timeout: 300_000,
}, async () => {
  const older = (await loadPreviousRelease()).command;
  await using receiver = await WebhookReceiver.start();
  await using deployment = await Deployment.start(older, 3, receiver.environment);
  const access = new ClusterAccess(deployment.cluster.endpoints);
  const tokens = await storeSettings(access, { hasLearner: false });
  deployment.token = tokens.admin;
  await using client = await access.connect(tokens.admin);
  await using reviewer = await access.connect(tokens.reviewer);
  await storeDocuments(client, reviewer, await identityToRecipient(await generateIdentity()));
  await storeJobs(client);
  await using _checkpointed = await storeKeysAndLocks(access, tokens.admin, 'checkpointed/');
  const largeRevision = await storeBlob(access, tokens.admin, join(deployment.cluster.directory.path, 'backup'));
  await using _logged = await storeKeysAndLocks(access, tokens.admin, 'logged/');

  const answer = async (): Promise<Answers> => access.answer(tokens.admin, [...lastingQueries, ...otherQueries]);
  const stored = withoutMovingParts(await answer());
  const assertWhole = async (): Promise<void> => {
    // Lists may grow, because the load adds a key and a lock, and a level may add roles.
    assert.partialDeepStrictEqual(await answer(), stored);
    assert.equal(await client.get('logged/deleted'), null);
    const large = await client.get('large', { revision: largeRevision });
    assert.equal(Buffer.compare(large!.value, largeValue), 0);
  };

  const delivered = receiver.events.length;
  await using writer = await access.connect(tokens.admin);
  await using load = new CounterLoad(writer);
  for (const release of [newer, older, newer]) {
    await deployment.roll(load, release, 1, 2, 3);
    await assertWhole();
  }
  await finalize(deployment);
  await deployment.roll(load, newer, 1, 2, 3);
  await assertWhole();

  await assert.rejects(reviewer.put('key', ''), { code: 'PERMISSION_DENIED' });
  assert.equal(await once(client, 'migrate', () => 'again'), 'migrated');
  await approve(reviewer);
  for (const reason of ['completes', 'waits'])
    assert.equal((await receiver.next('release.completed')).data['reason'], reason);
  const earlier = new Set(receiver.events.slice(0, delivered).map(({ id }) => id));
  const repeated = receiver.events
    .slice(delivered)
    .filter(({ id, type }) => type.startsWith('release.') && earlier.has(id));
  assert.deepEqual(repeated, []);
  deployment.assertMembersAgreed();
});

test('large values reach the watches of both SDKs through an upgrade, a rollback and the new level', {
  skip,
  timeout: 300_000,
}, async () => {
  const previous = await loadPreviousRelease();
  await using deployment = await Deployment.start(previous.command);
  await using olderClient = await previous.connect({ endpoints: deployment.cluster.endpoints });
  await using client = await deployment.cluster.connect();
  await using load = new LargeValuesLoad([olderClient, client]);
  for (const release of [newer, previous.command, newer]) await deployment.roll(load, release, 1, 2, 3);
  await finalize(deployment);
  // A client learns the level when it connects.
  await deployment.roll(load, newer, 1, 2, 3);
  await load.waitForProgress(writesBetweenSteps);
  deployment.assertMembersAgreed();
});

test('the command line of each release works with a member of the other', { skip, timeout: 180_000 }, async () => {
  const older = (await loadPreviousRelease()).command;
  await using deployment = await Deployment.start(older, 1);
  const use = async (release: Release, name: string): Promise<void> => {
    await deployment.succeed(release, 'put', 'key', name);
    assert.equal(await deployment.succeed(release, 'get', 'key'), name);
    await deployment.succeed(release, 'config', 'set', name, '{}');
    await deployment.succeed(release, 'namespace', 'create', `${name}/`);
    assert.match(await deployment.succeed(release, 'role', 'list'), new RegExp(`${name}-app`));
    await deployment.succeed(release, 'token', 'create', name, '--role', `${name}-app`);
    assert.match(await deployment.succeed(release, 'config', 'list'), new RegExp(name));
    for (const line of ['status', 'timeline', 'locks list']) await deployment.succeed(release, ...line.split(' '));
  };

  await use(newer, 'before');
  await deployment.install(newer, 1);
  await finalize(deployment);
  await use(older, 'after');
});

test('the previous release reads new backups until the level rises', { skip, timeout: 180_000 }, async () => {
  const older = (await loadPreviousRelease()).command;
  await using deployment = await Deployment.start(older, 1);
  const path = (name: string): string => join(deployment.cluster.directory.path, name);
  await deployment.install(newer, 1);
  await deployment.succeed(newer, 'config', 'set', 'limits', '{}');
  await deployment.succeed(newer, 'snapshot', 'save', path('before'));
  await deployment.succeed(older, 'snapshot', 'inspect', path('before'));

  if (addsLevel) {
    await finalize(deployment);
    await deployment.succeed(newer, 'snapshot', 'save', path('after'));
    assert.match(await deployment.fail(older, 'snapshot', 'inspect', path('after')), /is too new/);
  }
});
