// A member that runs twice, or from an old copy of its data directory, could vote twice or forget acknowledged writes.
import assert from 'node:assert/strict';
import { cpSync, existsSync, renameSync } from 'node:fs';
import { test } from 'node:test';
import type { Child } from '@conclave/harness/processes/child';
import { conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';

const timeout = 120_000;

function copyDirectory(directory: string): string {
  const copy = `${directory}-copy`;
  // A running member may rename a temporary file during the copy.
  cpSync(directory, copy, { recursive: true, filter: (path) => !/\.(?:sock|new)$/.test(path) });
  return copy;
}

/** Starts a second process for the member, on different ports. */
async function startDuplicate(cluster: ProcessCluster, id: number, directory: string): Promise<Child> {
  const [clientPort, peerPort] = await stablePorts(2);
  const ports = ['--listen', `127.0.0.1:${clientPort}`, '--listen-peer', `127.0.0.1:${peerPort}`];
  const command = cluster
    .commandOf(id)
    .map((argument) => (argument === cluster.directoryOf(id) ? directory : argument));
  return conclave([...command, ...ports]);
}

test('a second process on the same data directory exits without disturbing the first', { timeout }, async () => {
  await using cluster = await ProcessCluster.start();
  const leader = await cluster.leader();
  await using second = await startDuplicate(cluster, leader, cluster.directoryOf(leader));
  assert.notEqual((await second.waitForExit(waitTimeoutMs)).code, 0);
  assert.equal(await cluster.leader(), leader);
});

test("a member started on a copy of a running member's directory is rejected, and both sides log why", {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  const leader = await cluster.leader();
  const [follower = 0, witness = 0] = await cluster.followers();
  await cluster.ready(follower);
  await cluster.kill(follower);
  const followerCopy = copyDirectory(cluster.directoryOf(follower));
  cluster.run(follower);
  await cluster.ready(follower);

  const assertRejected = async (original: number, copy: string, peer: number): Promise<void> => {
    await using duplicate = await startDuplicate(cluster, original, copy);
    const problem = new RegExp(`another process already runs as member ${original}: was its data directory copied`);
    await Promise.all([duplicate.line(problem, waitTimeoutMs), cluster.member(peer).line(problem, waitTimeoutMs)]);
    await cluster.ready(original);
  };
  await assertRejected(follower, followerCopy, leader);
  await assertRejected(leader, copyDirectory(cluster.directoryOf(leader)), witness);
  assert.equal(await cluster.leader(), leader);
});

// An old copy of a data directory is internally consistent, so only the member's peers can detect the rollback.
test('a member restored from an old copy of its directory is quarantined, even if its vote is needed', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using client = await cluster.connect();
  await client.put('old', '1');
  const [rolledBack = 0, other = 0] = await cluster.followers();
  const directory = cluster.directoryOf(rolledBack);
  await waitFor(
    () => existsSync(`${directory}/roster.json`),
    waitTimeoutMs,
    () => cluster.output(),
  );
  await cluster.kill(rolledBack);
  const copy = copyDirectory(directory);
  cluster.run(rolledBack);
  await cluster.ready(rolledBack);

  // These writes reach only the leader and the member that will be rolled back.
  await cluster.kill(other);
  for (let index = 0; index < 20; index++) await client.put(`new/${index}`, `${index}`);
  const leader = await cluster.leader();
  await cluster.kill(rolledBack);
  renameSync(directory, `${directory}-newer`);
  renameSync(copy, directory);
  // The copy passes verification.
  assert.equal((await runConclave(['data', 'verify', directory])).code, 0);

  // The leader detects the rollback. The member must stop, or it could vote for a peer that lacks the writes.
  const started = cluster.run(rolledBack);
  started.expectExit();
  await cluster
    .member(leader)
    .line(/has lost acknowledged entries: its disk has \d+ in term \d+, expected \d+/, waitTimeoutMs);
  await started.line(/Quarantined /, waitTimeoutMs);
  assert.match(started.output(), /this disk has lost acknowledged entries, according to member \d/);
  await cluster.kill(rolledBack);

  // The quarantine is persistent: after a restart, the member only asks for a repair, which needs the third one.
  const countRejections = (): number =>
    cluster.member(leader).output().split('has lost acknowledged entries: its disk').length;
  const rejections = countRejections();
  const again = cluster.run(rolledBack);
  await again.line(/this member needs a repair/, waitTimeoutMs);
  assert.match(again.output(), /is quarantined .* has lost acknowledged entries, according to member \d/);
  assert.equal(countRejections(), rejections, cluster.output());
  await cluster.kill(rolledBack);
  const verified = await runConclave(['data', 'verify', directory]);
  assert.deepEqual([verified.code, verified.stdout], [1, '']);
  assert.match(verified.stderr, /is quarantined/);
  // The data can still be exported as a last resort.
  const exported = await runConclave(['data', 'export', directory, `${directory}.snapshot`, '--json']);
  assert.equal(exported.code, 0, exported.stderr);
  assert.match(
    exported.stderr,
    /^conclave data: warning: .* is quarantined .* this disk has lost acknowledged entries/,
  );
  assert.equal((await runConclave(['snapshot', 'inspect', `${directory}.snapshot`])).code, 0);

  // Two of three members are down, so writes must fail.
  await assert.rejects(client.put('unconfirmed', '1', { timeoutMs: 2_000 }));

  // The third member restores the quorum and catches up from the leader.
  cluster.run(other);
  assert.equal(await cluster.leader(), leader);
  for (let index = 0; index < 20; index++)
    assert.ok((await client.get(`new/${index}`)) !== null, `new/${index} is lost`);
});
