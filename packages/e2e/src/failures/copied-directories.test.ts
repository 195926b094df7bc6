// Two processes with the same member identity could vote twice, so the second one must be rejected.
import assert from 'node:assert/strict';
import { cpSync, renameSync, rmSync } from 'node:fs';
import { after, before, test } from 'node:test';
import type { Child } from '@conclave/harness/processes/child';
import { conclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';

let cluster: ProcessCluster;

before(async () => {
  cluster = await ProcessCluster.start();
});
after(async () => cluster?.[Symbol.asyncDispose]());

/** Starts a second process for the member, on different ports. */
async function startDuplicate(id: number, directory: string): Promise<Child> {
  const [clientPort, peerPort] = await stablePorts(2);
  const ports = ['--listen', `127.0.0.1:${clientPort}`, '--listen-peer', `127.0.0.1:${peerPort}`];
  const command = cluster
    .commandOf(id)
    .map((argument) => (argument === cluster.directoryOf(id) ? directory : argument));
  return conclave([...command, ...ports]);
}

test('a second process on the same data directory exits without disturbing the first', async () => {
  const leader = await cluster.leader();
  await using second = await startDuplicate(leader, cluster.directoryOf(leader));
  assert.notEqual((await second.waitForExit(waitTimeoutMs)).code, 0);
  assert.equal(await cluster.leader(), leader);
});

test("peers reject a process that runs on a copy of the leader's directory", async () => {
  const leader = await cluster.leader();
  const copy = `${cluster.directoryOf(leader)}-copy`;
  cpSync(cluster.directoryOf(leader), copy, { recursive: true, filter: (path) => !path.endsWith('.sock') });
  await using second = await startDuplicate(leader, copy);
  await second.line(new RegExp(`another process already runs as member ${leader}`), waitTimeoutMs);
  assert.equal(await cluster.leader(), leader);
});

test('a member detects that its directory was replaced by an old copy', async () => {
  const [member = 0] = await cluster.followers();
  const [directory, copy] = [cluster.directoryOf(member), `${cluster.directoryOf(member)}-old`];
  await using client = await cluster.connect();
  await cluster.kill(member);
  cpSync(directory, copy, { recursive: true, filter: (path) => !path.endsWith('.sock') });
  cluster.run(member);
  await cluster.ready(member);
  for (let i = 0; i < 10; i++) await client.put('k', `${i}`);
  await cluster.kill(member);
  rmSync(directory, { recursive: true });
  renameSync(copy, directory);
  const restarted = cluster.run(member);
  await restarted.waitForExit(waitTimeoutMs);
  assert.match(restarted.output(), /this disk has lost acknowledged entries/);
  assert.equal((await client.get('k'))?.text(), '9');
});
