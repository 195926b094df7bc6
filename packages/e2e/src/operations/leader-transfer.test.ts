import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { RecordedLoad } from '@conclave/harness/workers/recorded-load';

const timeout = 120_000;
const writesBetweenMoves = 50;

test('leader transfer under load elects the target and loses, repeats or reorders nothing', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using load = await RecordedLoad.start(cluster);
  await load.waitForProgress(writesBetweenMoves);
  for (let round = 0; round < 3; round++) {
    const [to = 0, other = 0] = await cluster.followers();
    // Send the request through the other follower.
    const args = ['leader', 'transfer', `${to}`, '--endpoints', cluster.endpoint(other), '--json'];
    const transfer = await load.pace.atFullSpeed(async () => runConclave(args));
    assert.equal(transfer.code, 0, transfer.stderr);
    assert.deepEqual(JSON.parse(transfer.stdout), { leader: to });
    assert.equal(await cluster.leader(), to);
    await load.waitForProgress(writesBetweenMoves);
  }
  await load.verify();
});

test('a leader transfers leadership before it exits on SIGTERM', {
  timeout,
}, async () => {
  // The election timeout is long enough that only a transfer can produce a new leader in time.
  await using cluster = await ProcessCluster.start({ heartbeatMs: 2_000, electionMs: 6_000 });
  const leader = await cluster.leader();
  const others = await cluster.followers();
  const clients = await Promise.all(others.map(async (id) => connect({ endpoints: [cluster.endpoint(id)] })));
  await clients[0]?.put('k', 'v');
  const oldLeader = cluster.member(leader);
  oldLeader.signal('SIGTERM');
  assert.equal((await oldLeader.waitForExit(waitTimeoutMs)).code, 0, oldLeader.output());
  const seen = await Promise.all(clients.map(async (client) => (await client.status()).leader));
  assert.ok(
    others.some((id) => seen.includes(id)),
    `leaders reported after the exit: ${seen.join()}`,
  );
  await clients[1]?.put('k', 'w');
  assert.equal((await clients[0]?.get('k'))?.text(), 'w');
  await Promise.all(clients.map(async (client) => client.close()));
});

test('leader transfer explains an invalid target', { timeout }, async () => {
  await using cluster = await ProcessCluster.start();
  const run = async (...args: readonly string[]): Promise<{ code: number | null; stderr: string }> =>
    runConclave(['leader', ...args, '--endpoints', cluster.endpoints.join(',')]);
  const unknown = await run('transfer', '9');
  assert.equal(unknown.code, 2, unknown.stderr);
  assert.match(unknown.stderr, /member 9 not found \(members: 1, 2, 3\); member \d is still the leader/);
  const toLeader = await run('transfer', `${await cluster.leader()}`);
  assert.equal(toLeader.code, 0, toLeader.stderr);
  const notNumeric = await run('transfer', 'x');
  assert.equal(notNumeric.code, 2, notNumeric.stderr);
  assert.match(notNumeric.stderr, /ID must be an integer of at least 1, got "x"/);
  const noArguments = await run();
  assert.equal(noArguments.code, 2, noArguments.stderr);
  assert.match(noArguments.stderr, /leader transfer \[ID\]/);
});
